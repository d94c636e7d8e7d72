//! `fleetctl traffic`.

use fleet_site::protocol::{ChangeFloor, ClosedRegion, FloorHolder, GetTraffic, Location, Traffic as Floor};
use fleet_zenoh::site::shared::traffic::refused;

use super::Failure;
use super::args::numbers;
use super::asker::Asker;
use super::show::{self, plain, printable};
use crate::names;
use crate::out::outln;

/// Places with delays that the text names.
const DELAYS: usize = 3;

/// What to do with the floor. Without a command it is shown.
#[derive(clap::Args, Clone)]
pub(crate) struct Traffic {
    #[command(subcommand)]
    command: Option<Command>,
}

#[derive(clap::Subcommand, Clone)]
enum Command {
    /// Let robots drive at a new site, after you have seen that all robots on the floor are listed
    ///
    /// The others do not avoid a robot that has not reported.
    Start,
    /// Free the floor of a robot, after you have taken the robot away
    ///
    /// A robot holds its floor however long it is silent. Look first: the next robot drives there at once. The robot
    /// must be halted, or lost.
    Remove {
        /// The name of the robot
        robot: String,
    },
    /// Keep robots out of a rectangle. This is no safety function
    ///
    /// A robot that is inside, or too near to stop, is named, and leaves by the shortest way. A robot without a link may still
    /// drive the way that it holds.
    Close {
        /// Any name for the closure
        name: String,
        /// One corner, in metres
        #[arg(value_name = "X1,Y1", value_parser = corner, allow_hyphen_values = true)]
        from: [f64; 2],
        /// The opposite corner
        #[arg(value_name = "X2,Y2", value_parser = corner, allow_hyphen_values = true)]
        to: [f64; 2],
        /// The level of the map; by default the first
        #[arg(long, allow_hyphen_values = true)]
        level: Option<String>,
    },
    /// End a closure
    Open {
        /// The name of the closure
        name: String,
    },
}

fn corner(text: &str) -> Result<[f64; 2], &'static str> {
    numbers(text).ok_or("give two numbers, as 1.5,-2")
}

pub(super) fn run(asker: &Asker, traffic: &Traffic, json: bool) -> Result<(), Failure> {
    let mut order = ChangeFloor::default();
    let done = match &traffic.command {
        None => return show::ask(asker, &GetTraffic::default(), json, print),
        Some(Command::Start) => {
            order.start = true;
            "grants have started".to_owned()
        }
        Some(Command::Remove { robot }) => {
            order.remove = Some(robot.clone());
            format!("{robot} holds no floor any more. If it still runs, it reports its place again")
        }
        Some(Command::Close {
            name,
            from,
            to,
            level,
        }) => {
            order.level.clone_from(level);
            (order.close, order.region) = (Some(name.clone()), Some([from[0], from[1], to[0], to[1]]));
            format!("{name} is closed")
        }
        Some(Command::Open { name }) => {
            order.open = Some(name.clone());
            format!("{name} is open")
        }
    };
    show::ask(asker, &order, json, |floor| {
        outln!("{done}");
        let closures = floor.closures.iter();
        closures
            .filter(|it| order.close.as_ref() == Some(&it.name))
            .for_each(name_robots);
    })
}

fn name_robots(closure: &ClosedRegion) {
    for robot in &closure.robots {
        let text = format!("{robot} is inside {}, or may be too near to stop", closure.name);
        outln!("{}", printable(&text));
    }
}

fn print(floor: &Floor) {
    let count = floor.robots.len();
    match (floor.started, floor.expected) {
        (true, _) => outln!("grants have started"),
        (false, Some(expected)) => outln!(
            "grants have not started: {count} of {expected} robots have reported. If no other is on the floor, run `fleetctl traffic start`"
        ),
        (false, None) => outln!(
            "grants have not started. When all robots on the floor are listed here, run `fleetctl traffic start`"
        ),
    }
    if !floor.leads {
        outln!("no orchestrator that leads has answered: this may be out of date, and lacks who waits");
    }
    if count > 0 {
        let head = ["robot", "at", "holds up to", "waiting", "reason"];
        show::table(&head, floor.robots.iter().map(row));
    }
    for holder in floor.robots.iter().filter(|holder| holder.silent) {
        let robot = printable(&holder.robot);
        outln!(
            "silent: {robot} keeps its floor. Start it again, or take it off the floor and run `fleetctl traffic remove {robot}`"
        );
    }
    for holder in &floor.robots {
        for sighting in &holder.sightings {
            let (robot, at, metres) = (
                printable(&holder.robot),
                place(&sighting.location),
                sighting.radius,
            );
            outln!("also taken: {metres:.2} m around {at}, where {robot} may be");
        }
    }
    for closure in &floor.closures {
        let [x1, y1, x2, y2] = closure.region;
        let level = String::from_iter(closure.level.iter().map(|level| format!(" on {level}")));
        let text = format!(
            "{}, from ({x1:.2}, {y1:.2}) to ({x2:.2}, {y2:.2}){level}",
            closure.name
        );
        outln!("closed: {}", printable(&text));
        name_robots(closure);
    }
    for robot in &floor.refused {
        outln!("refused: {}", refused(&printable(&names::readable(robot))));
    }
    let delays = floor.delays.iter().filter(|delay| delay.seconds >= 1.0);
    let delays = delays.map(|delay| format!("{:.0} s at {}", delay.seconds, place(&delay.location)));
    let delays: Vec<String> = delays.take(DELAYS).collect();
    if !delays.is_empty() {
        outln!("robots have waited most: {}", delays.join(", "));
    }
}

fn row(holder: &FloorHolder) -> Vec<String> {
    let ahead = holder.way.last().filter(|_| holder.way.len() > 1);
    vec![
        holder.robot.clone(),
        holder.way.first().map_or("-".to_owned(), place),
        ahead.map_or("-".to_owned(), place),
        holder
            .seconds
            .map_or("-".to_owned(), |seconds| format!("{seconds:.0} s")),
        holder.waits.clone().unwrap_or_default(),
    ]
}

fn place(location: &Location) -> String {
    let (x, y) = (plain(&location.x), plain(&location.y));
    printable(&match (&location.site, &location.level) {
        (Some(site), _) => site.to_string(),
        (None, Some(level)) => format!("({x}, {y}, {level})"),
        (None, None) => format!("({x}, {y})"),
    })
}
