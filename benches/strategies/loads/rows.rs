//! The loads that come with the program.

use Arrivals::{Backlog, Stream, Wave};
use Extra::{
    Abilities, Batteries, Deadlines, DueTimes, Overruns, Priorities, ScarceChargers, Teams, Visits, Warehouse,
};
use Places::{Clustered, Even, Stations};

/// When tasks come.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum Arrivals {
    /// A Poisson stream. Stops and drives with a load take this share of the fleet's time, so from 1 on no dispatcher
    /// keeps up.
    Stream(f64),
    /// All at once.
    Wave,
    /// Most tasks at once. The others are urgent calls, which come evenly spread over the next hour.
    Backlog,
}

/// Where the stops are.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Places {
    Even,
    Clustered,
    Stations,
}

/// How a load differs from plain deliveries on an open floor.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Extra {
    Visits,
    Warehouse,
    Priorities,
    DueTimes,
    Deadlines,
    Batteries,
    Abilities,
    Overruns,
    ScarceChargers,
    Teams,
}

/// One kind of load, and its size.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Row {
    pub(super) name: &'static str,
    pub(super) robots: usize,
    pub(super) tasks_per_robot: usize,
    pub(super) arrivals: Arrivals,
    pub(super) places: Places,
    pub(super) extras: &'static [Extra],
}

const fn row(
    name: &'static str,
    (robots, tasks_per_robot): (usize, usize),
    arrivals: Arrivals,
    places: Places,
    extras: &'static [Extra],
) -> Row {
    Row {
        name,
        robots,
        tasks_per_robot,
        arrivals,
        places,
        extras,
    }
}

pub(super) const WAVE: Row = row("wave", (30, 50), Wave, Even, &[]);

pub(super) const ROWS: [Row; 26] = [
    row("calm", (10, 12), Stream(0.4), Even, &[]),
    row("busy", (10, 20), Stream(0.7), Even, &[]),
    row("overload", (10, 20), Stream(1.3), Even, &[Priorities]),
    row("long-overload", (5, 60), Stream(1.4), Even, &[]),
    row("long-visits", (4, 150), Stream(0.95), Even, &[Visits]),
    row("stations", (10, 15), Stream(0.7), Stations, &[Priorities]),
    row("visits", (8, 25), Stream(0.3), Clustered, &[Visits]),
    row("warehouse", (10, 15), Stream(0.6), Even, &[Warehouse]),
    row("due", (10, 15), Stream(0.75), Even, &[DueTimes]),
    row("deadlines", (10, 15), Stream(0.8), Even, &[Deadlines]),
    row("batteries", (8, 20), Stream(0.5), Even, &[Batteries]),
    row("abilities", (9, 15), Stream(0.6), Even, &[Abilities]),
    row("overruns", (10, 30), Stream(0.05), Stations, &[Visits, Overruns]),
    row("chargers", (10, 40), Stream(0.3), Even, &[ScarceChargers]),
    row("backlog", (4, 75), Backlog, Even, &[]),
    row("wave-10", (12, 10), Wave, Even, &[]),
    row("wave-visits", (8, 25), Wave, Even, &[Visits]),
    row("wave-clusters", (8, 25), Wave, Clustered, &[Priorities]),
    row("wave-warehouse", (8, 25), Wave, Stations, &[Warehouse]),
    row("wave-due", (6, 35), Wave, Even, &[DueTimes]),
    row("wave-deadlines", (6, 35), Wave, Even, &[Deadlines]),
    row("wave-batteries", (6, 50), Wave, Even, &[Batteries]),
    row("wave-abilities", (6, 35), Wave, Even, &[Abilities]),
    row("teams", (15, 4), Wave, Even, &[Visits, Teams]),
    WAVE,
    row("wave-500", (3, 500), Wave, Even, &[]),
];

impl Row {
    pub(super) fn has(&self, extra: Extra) -> bool {
        self.extras.contains(&extra)
    }

    fn words(&self) -> String {
        let arrivals = match self.arrivals {
            Stream(share) => format!("stream at {share}"),
            Wave => "wave".to_owned(),
            Backlog => "a backlog of an hour, with high and critical calls".to_owned(),
        };
        let places = match self.places {
            Even => "even",
            Clustered => "clustered",
            Stations => "between stations",
        };
        let extras = self.extras.iter().map(|extra| match extra {
            Visits => "visits",
            Warehouse => "the bundled warehouse",
            Priorities => "four priorities",
            DueTimes => "due times",
            Deadlines => "deadlines",
            Batteries => "batteries",
            Abilities => "mixed abilities",
            Overruns => "work that overruns, a robot that cannot move, critical orders with due times",
            ScarceChargers => "low batteries, three chargers for one robot each, one of them dead",
            Teams => "5 to 50 s each, by teams of 1 to 4 out of 5 kinds of robots",
        });
        let words: Vec<&str> = [arrivals.as_str(), places].into_iter().chain(extras).collect();
        words.join(", ")
    }
}

/// The loads, for `--help`.
pub(crate) fn legend() -> String {
    let line = |row: &Row| {
        let (name, robots, each) = (row.name, row.robots, row.tasks_per_robot);
        format!("  {name:<15}{robots:>3} x {each:<4} {}\n", row.words())
    };
    format!(
        "Loads (robots x tasks for each):\n{}\n\
         Unless a load says otherwise, tasks are deliveries on an open floor of 80 x 50 m. Robots drive 1 m/s, carry\n\
         one load and stop for 5 s. In a stream at 0.7, stops and drives with a load take 0.7 of the fleet's time.\n",
        ROWS.iter().map(line).collect::<String>()
    )
}
