//! The gauges, which are read only when Prometheus asks. A scrape costs O(tasks + programs × checks).

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use fleet_core::health::{Effect, Level};
use fleet_core::membership::{HaltState, Member};
use fleet_core::{Condition, Phase, Priority, Turn};
use fleet_site::protocol::TaskCounts;
use fleet_site::retirement::Roster;
use fleet_zenoh::link::LinkReport;
use prometheus_client::encoding::text::{encode_eof, encode_registry};
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;

use super::counters::{set, waited};
use super::incidents;
use crate::health::{Program, Report, State};
use crate::names;

/// After this time a scrape goes without the node's gauges.
const PATIENCE: Duration = Duration::from_secs(2);
const ROBOT_STATES: [&str; 9] = [
    "silent",
    "halted",
    "unfit",
    "drained",
    "blocked",
    "idle",
    "travelling",
    "working",
    "charging",
];

struct Gauges(Registry);

pub(super) fn text(state: &Arc<State>) -> Result<String, fmt::Error> {
    let (mut text, mut gauges) = (String::new(), Gauges::new(state));
    let version = env!("CARGO_PKG_VERSION");
    gauges.by(
        "build_info",
        "Name and version of this program",
        ["node", "version"],
    )([&state.name(), version], 1.0);
    gauges.one("ready", "1 if /readyz succeeds", state.readiness().is_ok());
    if let Some((node, links)) = state.node() {
        let (state, mut links) = (state.clone(), links.reports());
        let answer = node.ask(move |turn| {
            let roster = Roster::of(turn.node, turn.now);
            let retired = Vec::from_iter(roster.retired().map(|(robot, _)| robot.node()));
            (Gauges::of_node(&state, turn, &roster), retired)
        });
        if let Ok((of_node, retired)) = answer.wait(PATIENCE) {
            encode_registry(&mut text, &of_node.0)?;
            links.retain(|link| !retired.contains(&link.node));
        }
        gauges.links(&links);
    }
    match state.program {
        Program::Orchestrator => gauges.fleet_health(state),
        _ => gauges.health(&[(state.name(), Arc::new(state.report()))]),
    }
    state.counters.clone().register(state.program, &mut gauges.0);
    encode_registry(&mut text, &gauges.0)?;
    encode_eof(&mut text)?;
    Ok(text)
}

impl Gauges {
    fn new(state: &State) -> Self {
        let labels = [
            ("fleet".into(), state.fleet.to_string().into()),
            ("program".into(), state.program.name().into()),
        ];
        Gauges(Registry::with_prefix_and_labels("fleet", labels.into_iter()))
    }

    fn one(&mut self, name: &str, help: &str, value: impl Into<f64>) {
        let gauge = Gauge::<f64, AtomicU64>::default();
        gauge.set(value.into());
        self.0.register(name, help, gauge);
    }

    /// Adds a gauge with labels, and returns the function that sets its series.
    fn by<const N: usize>(
        &mut self,
        name: &str,
        help: &str,
        keys: [&'static str; N],
    ) -> impl Fn([&str; N], f64) + use<N> {
        let family = Family::<[(&'static str, String); N], Gauge<f64, AtomicU64>>::default();
        self.0.register(name, help, family.clone());
        move |labels, value| {
            family
                .get_or_create(&std::array::from_fn(|k| (keys[k], labels[k].to_owned())))
                .set(value);
        }
    }

    fn of_node(state: &State, turn: &Turn<'_>, roster: &Roster<'_>) -> Self {
        let mut gauges = Gauges::new(state);
        gauges.one(
            "hears_majority",
            "1 if this node hears most orchestrators",
            turn.node.hears_majority(),
        );
        state.counters.copy_traffic(turn.node);
        for (cause, drops) in turn.node.drops() {
            set(&state.counters.dropped(&cause.name()), drops.frames);
        }
        if state.program == Program::Orchestrator {
            gauges.one("leader", "1 if this orchestrator leads", turn.leads());
            gauges.tasks(turn);
            gauges.one(
                "stranded_loads",
                "Loads on robots that no task moves on",
                turn.node.stranded_loads().len() as f64,
            );
            gauges.robots(turn, roster, state.size);
            gauges.incidents(turn);
        } else {
            gauges.one(
                "planned_stops",
                "Stops in this robot's plan",
                turn.node.plan().count() as f64,
            );
        }
        gauges
    }

    fn tasks(&mut self, turn: &Turn<'_>) {
        let (mut rows, now) = (
            Priority::ALL.map(|_| ([0.0; TaskCounts::PHASES.len()], 0.0_f64)),
            turn.utc(),
        );
        for record in turn.node.records() {
            let ((counts, longest), phase) =
                (&mut rows[record.task.priority() as usize], &record.state.phase);
            if let Some(at) = TaskCounts::PHASES.iter().position(|name| *name == phase.name()) {
                counts[at] += 1.0;
            }
            if !(phase.is_terminal() || matches!(phase, Phase::Running(_)) || record.order.paused) {
                *longest = longest.max(waited(record, now));
            }
        }
        let tasks = self.by(
            "tasks",
            "Tasks that this orchestrator keeps",
            ["state", "priority"],
        );
        let waits = self.by(
            "longest_wait_seconds",
            "Longest wait of a task that has not begun",
            ["priority"],
        );
        for (priority, (counts, longest)) in Priority::ALL.map(Priority::name).into_iter().zip(rows) {
            TaskCounts::PHASES
                .iter()
                .zip(counts)
                .for_each(|(state, count)| tasks([state, priority], count));
            waits([priority], longest);
        }
    }

    fn robots(&mut self, turn: &Turn<'_>, roster: &Roster<'_>, size: Option<usize>) {
        let states: Vec<&str> = roster.members().map(|member| robot_state(turn, member)).collect();
        let robots = self.by("robots", "Robots that this orchestrator knows", ["state"]);
        count(&ROBOT_STATES, &states, robots);
        let body = |member: &Member| Some(turn.node.body_condition(turn.now, member.robot().id())?.name());
        let found = Vec::from_iter(roster.members().filter_map(body));
        let bodies = self.by("bodies", "Robots whose body takes no commands", ["condition"]);
        count(&["fallen", "pose in doubt", "in manual mode"], &found, bodies);
        let overrun = |member: &Member| match turn.node.condition(turn.now, member.robot().id())? {
            Condition::Overdue(overrun) => Some(overrun.by().as_secs_f64()),
            _ => None,
        };
        self.one(
            "longest_overrun_seconds",
            "How long the robot that is most overdue with its work or its drive has been so",
            roster.members().filter_map(overrun).fold(0.0, f64::max),
        );
        if let Some(size) = size {
            self.one(
                "robots_expected",
                "The setting `size`, less the retired robots",
                roster.expected(size) as f64,
            );
        }
    }

    fn incidents(&mut self, turn: &Turn<'_>) {
        let help = "Robots, tasks or programs with this kind of incident";
        let gauge = self.by("incidents", help, ["kind"]);
        for (kind, total) in incidents::by_kind(turn) {
            gauge([&kind], total as f64);
        }
        let waits = incidents::gate_waits(turn);
        self.one(
            "robots_at_gates",
            "Robots that wait for their turn at a gate",
            waits.len() as f64,
        );
        let longest = waits.into_iter().max().unwrap_or_default();
        self.one(
            "longest_gate_wait_seconds",
            "Longest wait of those robots",
            longest.as_secs_f64(),
        );
    }

    fn links(&mut self, links: &[LinkReport]) {
        let peers: Vec<String> = links.iter().map(|link| names::node(link.node)).collect();
        let mut add = |name, help, read: fn(&LinkReport) -> Option<f64>| {
            let gauge = self.by(name, help, ["peer"]);
            for (peer, link) in peers.iter().zip(links) {
                read(link).into_iter().for_each(|value| gauge([peer], value));
            }
        };
        add("link_round_trip_seconds", "Median round trip", |link| {
            Some(link.round_trip?.as_secs_f64())
        });
        add("link_jitter_seconds", "Jitter of round trips", |link| {
            Some(link.jitter.as_secs_f64())
        });
        add(
            "link_loss_ratio",
            "Share of the last 64 probes that were lost",
            |link| Some(link.loss),
        );
        add("link_silence_seconds", "Time since the last answer", |link| {
            Some(link.silence.as_secs_f64())
        });
        add("link_received_bytes_per_second", "Recent throughput", |link| {
            Some(link.bytes_per_second)
        });
    }

    fn fleet_health(&mut self, state: &State) {
        let board = state.board.snapshot();
        self.one(
            "health_fleet_level",
            "Level of the whole fleet",
            number(board.fleet.level()),
        );
        let cells = self.by("health_cell_level", "Level of a cell", ["cell"]);
        board
            .cells
            .iter()
            .for_each(|(name, cell)| cells([name], number(cell.level())));
        self.health(&board.nodes);
    }

    fn health(&mut self, nodes: &[(String, Arc<Report>)]) {
        let levels = self.by(
            "health_level",
            "Level of a program: 0 OK, 1 WARN, 2 ERROR, 3 STALE",
            ["node", "cell"],
        );
        let checks = self.by("health_check_level", "Level of a check", ["node", "check"]);
        let values = self.by(
            "health_check_value",
            "Reading of a check, in the unit of its limits",
            ["node", "check"],
        );
        let unfit = self.by(
            "health_unfit",
            "1 if a robot takes no tasks because of its health",
            ["node"],
        );
        let lost = self.by(
            "health_ability_lost",
            "1 for each ability that a robot has lost",
            ["node", "ability"],
        );
        for (name, report) in nodes {
            levels([name, &report.cell], number(report.level()));
            unfit([name], (report.restriction.effect != Effect::None).into());
            report
                .restriction
                .lost
                .iter()
                .for_each(|ability| lost([name, ability.as_str()], 1.0));
            for check in &report.checks {
                checks([name, &check.name], number(check.level));
                check
                    .value
                    .into_iter()
                    .for_each(|value| values([name, &check.name], value));
            }
        }
    }
}

/// Sets a series for each of the `labels`, to how often it is among the `found`.
fn count(labels: &[&str], found: &[&str], gauge: impl Fn([&str; 1], f64)) {
    for label in labels {
        gauge([label], found.iter().filter(|one| *one == label).count() as f64);
    }
}

fn number(level: Level) -> f64 {
    (level as u8).into()
}

fn robot_state(turn: &Turn<'_>, member: &Member) -> &'static str {
    let id = member.robot().id();
    if !member.is_responsive(turn.now, turn.node.config()) {
        "silent"
    } else if turn.node.halt_of(id) != HaltState::Free {
        "halted"
    } else if !member.is_fit() {
        "unfit"
    } else if turn.node.drain_of(id).is_some() {
        "drained"
    } else if matches!(turn.node.condition(turn.now, id), Some(Condition::Blocked(_))) {
        "blocked"
    } else {
        member.activity().name()
    }
}
