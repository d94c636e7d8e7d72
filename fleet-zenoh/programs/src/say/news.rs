//! What a node tells, as sentences for operators.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::time::Instant;

use fleet_core::ledger::Phase;
use fleet_core::{Decline, Event, Mode, NodeId, RobotId, Strategy, TaskId};
use fleet_zenoh::site::shared::news::about_witnesses;
use fleet_zenoh::site::shared::traffic;
use fleet_zenoh::{Handle, Turn};
use tracing::{Level, debug, error, info, warn};

use super::frames::Frames;
use super::gate::about_gate;
use super::limit::{Limit, WINDOW};
use super::line::{Line, line};
use crate::names;

/// Sentences that wait to be said; more are dropped.
const ROOM: usize = 1_024;
/// Tasks of which it is remembered that nobody can do them.
const IMPOSSIBLE: usize = 10_000;
/// Robots that are named in one sentence.
const NAMED: usize = 3;

/// How many tasks have come how far since that was last said.
#[derive(Debug, Default)]
struct Tasks {
    accepted: AtomicU64,
    done: AtomicU64,
    failed: AtomicU64,
    cancelled: AtomicU64,
}

/// The sender of the event logger: takes a node's events on the node's thread, and never makes it wait.
pub struct Teller {
    to: SyncSender<Line>,
    tasks: Arc<Tasks>,
    /// Robots that were lost and are not back.
    lost: BTreeSet<RobotId>,
    impossible: BTreeSet<TaskId>,
}

/// Logs the events that a [`Teller`] has taken from the node.
pub struct Reader {
    from: Receiver<Line>,
    tasks: Arc<Tasks>,
    limit: Limit,
    frames: Frames,
    counted: Instant,
}

/// Returns the two ends of the channel that carries a node's events to the standard error.
pub fn channel() -> (Teller, Reader) {
    let (to, from) = sync_channel(ROOM);
    let tasks = Arc::<Tasks>::default();
    let logger = Teller {
        to,
        tasks: tasks.clone(),
        lost: BTreeSet::new(),
        impossible: BTreeSet::new(),
    };
    let reader = Reader {
        from,
        tasks,
        limit: Limit::default(),
        frames: Frames::default(),
        counted: Instant::now(),
    };
    (logger, reader)
}

impl Teller {
    /// Passes an `event` of the node on to the log.
    pub fn tell(&mut self, event: &Event, turn: &Turn<'_>) {
        let me = names::node(turn.node.id());
        let line = match event {
            Event::Halted => line(
                Level::WARN,
                "orders to stand still",
                format!("{me} stops, as people ordered"),
            ),
            Event::NotStored { name, why } => line(
                Level::ERROR,
                "decisions that were not stored",
                format!("{me} cannot store its decision on {name}, and keeps trying: {why}"),
            ),
            Event::RobotRefused(robot) => line(
                Level::ERROR,
                "robots that are refused",
                traffic::refused(&names::robot(*robot)),
            ),
            Event::RobotOutdated(robot) => line(
                Level::ERROR,
                "robots that are refused",
                format!(
                    "{} does not know the resources in the fleet's settings, so it gets no tasks: upgrade its program, or move \
                     the resources into the orchestrators' files",
                    names::robot(*robot)
                ),
            ),
            Event::Resumed => line(
                Level::INFO,
                "orders to go on",
                format!("{me} may move again, as people ordered"),
            ),
            Event::LeftBehind(witness) if *witness == turn.node.id() => line(
                Level::INFO,
                "news of the witnesses",
                format!(
                    "{me} has been away for longer than timing.remember: it gets its tasks anew from the others"
                ),
            ),
            Event::Witnesses(_)
            | Event::MajorityLost(_)
            | Event::LeftBehind(_)
            | Event::Stranger(_)
            | Event::NotAccepted(_)
            | Event::OtherFormat { .. }
            | Event::LinkTooNarrow => about_witnesses(event).and_then(|(needs_person, text)| {
                let level = if needs_person { Level::ERROR } else { Level::INFO };
                line(level, "news of the witnesses", format!("{me}: {text}"))
            }),
            Event::RobotJoined(_) | Event::RobotLost(_) | Event::Drained(_) => self.about_robot(event, turn),
            _ => about_fleet(event, turn)
                .or_else(|| about_gate(&me, event, turn.node))
                // All orchestrators hear of tasks: it is enough if one says so.
                .or_else(|| turn.leads().then(|| self.about_task(event))?),
        };
        if let Some(line) = line {
            let _ = self.to.try_send(line); // what finds no room is the least of the worries then
        }
    }

    /// Says that `robot` has left in good order, in place of the event that it is lost.
    pub(crate) fn left(&mut self, robot: RobotId) {
        self.lost.insert(robot);
        let text = format!("{} has drained and left", names::robot(robot));
        if let Some(line) = line(Level::INFO, "robots that have left", text) {
            let _ = self.to.try_send(line);
        }
    }

    fn about_robot(&mut self, event: &Event, turn: &Turn<'_>) -> Option<Line> {
        match event {
            Event::RobotJoined(robot) => {
                let is = if self.lost.remove(robot) {
                    "is back"
                } else {
                    "has joined"
                };
                let mut members = turn.node.members();
                let member = members.find(|member| member.robot().id() == *robot);
                let boot = member.map_or(0, |member| member.boot());
                let text = format!("{} {is}, start {boot}", names::robot(*robot));
                line(Level::INFO, "robots that joined or came back", text)
            }
            Event::RobotLost(robot) => {
                self.lost.insert(*robot);
                let text = format!(
                    "{} is lost: nothing was heard of it until its leases had run out",
                    names::robot(*robot)
                );
                line(Level::WARN, "robots that are lost", text)
            }
            Event::Drained(robot) => {
                let text = format!(
                    "{} is out of service and has nothing left to do",
                    names::robot(*robot)
                );
                line(Level::INFO, "robots out of service", text)
            }
            _ => None,
        }
    }

    fn about_task(&mut self, event: &Event) -> Option<Line> {
        let count = |counter: &AtomicU64| {
            counter.fetch_add(1, Ordering::Relaxed);
            None
        };
        match event {
            Event::Accepted(_) => count(&self.tasks.accepted),
            Event::Task { task, phase, .. } if phase.is_terminal() => {
                self.impossible.remove(task);
                match phase {
                    Phase::Failed(reason) => {
                        self.tasks.failed.fetch_add(1, Ordering::Relaxed);
                        let text = format!("{} has failed: {reason}", names::task(*task));
                        line(Level::WARN, "tasks that failed", text)
                    }
                    Phase::Cancelled => count(&self.tasks.cancelled),
                    _ => count(&self.tasks.done),
                }
            }
            Event::Unsold { task, declined } if is_impossible(declined) => {
                let is_new = self.impossible.len() < IMPOSSIBLE && self.impossible.insert(*task);
                let text = format!(
                    "no robot that is there can do {}: {}. It is offered again",
                    names::task(*task),
                    reasons(declined)
                );
                is_new.then(|| line(Level::WARN, "tasks that no robot can do", text))?
            }
            Event::Unsold { task, .. } => {
                let text = format!("no robot takes {} now: it is offered again", names::task(*task));
                line(Level::DEBUG, "tasks that no robot takes now", text)
            }
            Event::Lost { task, robot } => {
                let text = format!(
                    "{} waits for {}, which is lost or has stopped: get that robot going again. Or check that its work is not done, and give the task to another one with `fleetctl reopen {0}`. Before that, take any load back to where it was picked up, and clear it. By default the next robot does not repeat the other finished stops",
                    names::task(*task),
                    names::robot(*robot)
                );
                line(Level::WARN, "tasks that wait for a lost robot", text)
            }
            Event::Stranded(load) => {
                // Without the task, the command would clear the robot's other loads too.
                let task = load.task().map(|task| format!(" {}", names::task(task)));
                let load = fleet_site::protocol::StrandedLoad::of(load, None);
                let text = format!(
                    "a load is stranded: {load}. If you take it off, run `fleetctl clear {}{}`",
                    load.robot,
                    task.unwrap_or_default()
                );
                line(Level::WARN, "stranded loads", text)
            }
            Event::Duplicated { task, robot, .. } => {
                let text = format!(
                    "{} worked at {}, which another robot did too",
                    names::robot(*robot),
                    names::task(*task)
                );
                line(Level::WARN, "tasks that were done twice", text)
            }
            Event::Conflict(task) => {
                let text = format!(
                    "two different tasks were submitted as {}: one of them is refused",
                    names::task(*task)
                );
                line(Level::WARN, "tasks that were submitted under one id", text)
            }
            _ => None,
        }
    }
}

/// Whether all robots that were asked lack something that waiting does not change.
fn is_impossible(declined: &[(RobotId, Decline)]) -> bool {
    let lasts = |decline: &Decline| {
        matches!(
            decline,
            Decline::Needs(_) | Decline::Unreachable | Decline::Load | Decline::Deadline
        )
    };
    !declined.is_empty() && declined.iter().all(|(_, decline)| lasts(decline))
}

fn reasons(declined: &[(RobotId, Decline)]) -> String {
    // All robots but the one that a task is for give the same reason.
    let is_for_another =
        |decline: &Decline| matches!(decline, Decline::Needs(need) if need.robot().is_some());
    let (others, declined): (Vec<_>, Vec<_>) =
        declined.iter().partition(|(_, decline)| is_for_another(decline));
    let words = |decline: &Decline| decline.describe(&|id| names::name(id.as_u128()));
    let mut reasons = Vec::from_iter(others.first().map(|(_, decline)| words(decline)));
    let named = declined.iter().take(NAMED);
    reasons.extend(named.map(|(robot, decline)| format!("{} {}", names::robot(*robot), words(decline))));
    if declined.len() > NAMED {
        reasons.push(format!("and {} more cannot either", declined.len() - NAMED));
    }
    reasons.join(", ")
}

fn about_fleet(event: &Event, turn: &Turn<'_>) -> Option<Line> {
    let list =
        |nodes: &mut dyn Iterator<Item = NodeId>| nodes.map(names::node).collect::<Vec<_>>().join(", ");
    match event {
        Event::Leader(leader) => {
            let (level, text) = match *leader {
                Some(leader) if leader == turn.node.id() => (Level::INFO, "this orchestrator leads".into()),
                Some(leader) => (Level::INFO, format!("{} leads", names::node(leader))),
                None => (Level::WARN, "no orchestrator that leads is heard".into()),
            };
            line(level, "changes of the leader", text)
        }
        Event::WitnessSilent(node) if turn.node.unanswered().any(|silent| silent == *node) => {
            let text = format!(
                "{} is silent, and has never answered: it is down, or the link to it is. Or, with certificates, the \
                 access.json at the other end of the link lacks {}: a program reads that when it starts",
                names::node(*node),
                names::node(turn.node.id())
            );
            line(Level::WARN, "orchestrators that fell silent", text)
        }
        Event::WitnessSilent(node) => {
            let text = format!(
                "{} is silent: it is down, or the link to it is",
                names::node(*node)
            );
            line(Level::WARN, "orchestrators that fell silent", text)
        }
        Event::WitnessHeard(node) => line(
            Level::INFO,
            "orchestrators that are back",
            format!("{} is heard again", names::node(*node)),
        ),
        Event::Majority(false) => {
            let silent = list(&mut turn.node.silent_witnesses());
            let text = format!(
                "no majority of the orchestrators is heard: no task is accepted or given to a robot until one of these is back: {silent}"
            );
            line(Level::ERROR, "losses of the majority", text)
        }
        Event::Majority(true) => line(
            Level::INFO,
            "returns of the majority",
            "a majority of the orchestrators is heard again",
        ),
        Event::Mode { before, now } => {
            let level = if now < before { Level::INFO } else { Level::WARN };
            line(level, "changes of the mode", mode(*now))
        }
        Event::Strategy(strategy) => line(
            Level::INFO,
            "changes of the strategy",
            format!("the strategy is {} now", strategy_name(*strategy)),
        ),
        Event::CalendarCorrected { own, fleet, .. } if own == fleet => line(
            Level::INFO,
            "changes of the clock",
            "the clock of this machine is right again",
        ),
        Event::CalendarCorrected { own, fleet, .. } => {
            let text = format!(
                "the clock of this machine shows {own}, and the fleet's {fleet}: {} goes by the fleet's. Set the clock, or check NTP",
                names::node(turn.node.id())
            );
            line(Level::WARN, "changes of the clock", text)
        }
        Event::CalendarUnset(task) => {
            let text = format!(
                "{} has a time, and this node was not told what time it is",
                names::task(*task)
            );
            line(Level::ERROR, "tasks with a time", text)
        }
        _ => None,
    }
}

fn mode(mode: Mode) -> &'static str {
    match mode {
        Mode::Centralized => "the orchestrator that leads gives this robot its tasks",
        Mode::Hybrid => "this robot chooses its tasks itself, with the robots of its cell",
        Mode::Distributed => "this robot chooses its tasks itself, with the robots that it hears",
        Mode::Alone => {
            "this robot hears nobody, so it goes on with an exclusive task only until the lease ends"
        }
    }
}

fn strategy_name(strategy: Strategy) -> &'static str {
    match strategy {
        Strategy::Centralized => "centralized",
        Strategy::Distributed => "distributed",
        Strategy::Hybrid => "hybrid",
    }
}

impl Reader {
    /// Says what has come, and now and then what else there is to say of the node. Call it several times a second.
    pub fn say(&mut self, node: &Handle) {
        let now = Instant::now();
        while let Ok(line) = self.from.try_recv() {
            // What is not shown does not use up the room of what is.
            if line.level == Level::DEBUG || self.limit.may_say(line.level, line.kind, now) {
                say(line.level, &line.text);
            }
        }
        for (level, kind, lines) in self.limit.take_unsaid(now) {
            say(
                level,
                &format!("... {lines} more {kind} in the last {} s", WINDOW.as_secs()),
            );
        }
        if now.duration_since(self.counted) >= WINDOW {
            self.counted = now;
            self.count(node);
        }
    }

    /// Says the rest, when the program is about to stop its node.
    pub fn end(mut self, node: &Handle) {
        self.say(node);
        self.count(node);
    }

    fn count(&mut self, node: &Handle) {
        self.count_tasks();
        self.frames.look(node);
    }

    fn count_tasks(&self) {
        let counts = [
            ("accepted", &self.tasks.accepted),
            ("done", &self.tasks.done),
            ("failed", &self.tasks.failed),
            ("cancelled", &self.tasks.cancelled),
        ];
        let counts = counts.map(|(what, count)| (what, count.swap(0, Ordering::Relaxed)));
        let counts = counts.iter().filter(|(_, count)| *count > 0);
        let counts: Vec<String> = counts.map(|(what, count)| format!("{count} {what}")).collect();
        if !counts.is_empty() {
            info!("tasks since the last count: {}", counts.join(", "));
        }
    }
}

/// The macros of `tracing` take a level that is known when the program is built.
fn say(level: Level, text: &str) {
    match level {
        Level::ERROR => error!("{text}"),
        Level::WARN => warn!("{text}"),
        Level::INFO => info!("{text}"),
        _ => debug!("{text}"),
    }
}
