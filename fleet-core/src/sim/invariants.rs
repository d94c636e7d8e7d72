//! What is promised, checked while a fleet runs. The numbers are those of the book's chapter on guarantees.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::frame_budget::FrameBudget;
use super::happening::{Doing, Happening, Observer};
use super::mishap::{Trouble, Wish};
use super::storm::Storm;
use super::waits::{longest_gate, longest_wait};
use super::world::Sim;
use crate::ability;
use crate::ability::{Abilities, Ability};
use crate::config::Config;
use crate::epoch::Epoch;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::Phase;
use crate::output::Event;
use crate::robot::Robot;
use crate::sorted::{SortedMap, SortedSet};
use crate::task::{Assurance, Task};
use crate::time::Time;

/// More than this does not happen in one moment.
const AT_ONCE: u32 = 100_000;

/// So late may a word be, the pauses of who says and who hears it included.
const LATE: Duration = Duration::from_secs(40);

/// A promise of the library that was broken in a simulation.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{at:?}: {promise}: {what}")]
pub struct Violation {
    /// Number of the promise in the manual's chapter on guarantees, such as `S1`. It is `setup` if the simulation could
    /// not start.
    pub promise: &'static str,
    /// Simulated time at which the promise was broken.
    pub at: Time,
    /// What happened, in words.
    pub what: String,
}

/// A robot's process: two can have one name, and a body each.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Process {
    pub(super) robot: RobotId,
    /// Which of those of its name, from 0.
    pub(super) number: u32,
}

impl fmt::Debug for Process {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.robot, f)?;
        (0..self.number).try_for_each(|_| f.write_str("'"))
    }
}

/// Checks the promises of the library while a simulation runs. Use it as the [`Observer`] of the run, call
/// [`look`](Self::look) after each step, and [`finish`](Self::finish) at the end.
pub struct Invariants {
    robots: SortedMap<Process, Body>,
    tasks: SortedMap<TaskId, TrackedTask>,
    calm: Time,
    /// How long an idle robot and a task that it could do may both wait once all is calm.
    idle: Duration,
    frame_budget: FrameBudget,
    loads: super::loads::Checks,
    pub(super) stops: super::loads::Stops,
    config: Config,
    next_look: Time,
    /// What a robot has just set out for, for the first time.
    set_out: Option<(Process, Arc<Task>)>,
    /// A task of a team that has just begun.
    began: Option<(Process, Arc<Task>)>,
    /// Whether a body has just begun to work.
    works: bool,
    /// For how long a robot's word that it was there may be taken for true, and for how long a team may wait for robots.
    word: Duration,
    team: Duration,
    /// When a task of a team was last seen to be open: robots that wait for others leave less urgent tasks alone.
    team_open: Time,
    /// Within which time a process has to be let in that nothing speaks against, where processes ask.
    gate: Option<Duration>,
    /// Since when such processes are outside, by their places.
    outside: SortedMap<usize, Time>,
    /// Whether there is one witness: if that loses its memory, what only it knew may be done again, under epochs that begin anew.
    alone: Option<NodeId>,
    /// Of which process of its name the next happening is.
    process: u32,
    /// The present moment, and how much has happened in it.
    moment: (Time, u32),
    violations: Vec<Violation>,
}

struct Body {
    abilities: Abilities,
    battery: bool,
    at: Option<TaskId>,
    idle_since: Option<Time>,
    drained: bool,
}

struct TrackedTask {
    task: Arc<Task>,
    accepted: bool,
    /// Who started it last, and under which epoch.
    started: Option<(Process, Epoch)>,
    /// All who ever did.
    starters: SortedSet<(Process, Epoch)>,
    /// How it ended, and under which epoch; what every node says.
    ended: Option<(Phase, Epoch)>,
    told: SortedSet<(NodeId, u32)>,
    /// The only witness has forgotten how it ended.
    forgotten: bool,
    open_since: Option<Time>,
    at_work: SortedSet<Process>,
    /// Of a task of a team: robots that wait at its first stop, or did until then; and whether any has ever begun.
    waited: SortedMap<Process, Time>,
    begun: bool,
}

/// The first process of this name.
fn first(robot: RobotId) -> Process {
    Process { robot, number: 0 }
}

/// Whether one can be taken from each list, none twice and none that is taken.
fn can_be_distinct(lists: &[Vec<Process>], taken: &mut Vec<Process>) -> bool {
    let Some((first, rest)) = lists.split_first() else {
        return true;
    };
    first.iter().any(|robot| {
        let free = !taken.contains(robot);
        taken.push(*robot);
        let fits = free && can_be_distinct(rest, taken);
        taken.pop();
        fits
    })
}

impl Invariants {
    /// Creates the checks for a run of this storm.
    pub fn new(storm: &Storm) -> Self {
        Self::of(&storm.config, &storm.robots, storm.calm())
    }

    /// Creates the checks for a run of these robots with these settings. From `calm` on, the network must be good, and
    /// nothing may be broken or cut off. Only from then on L5 is checked: no idle robot and open task may both wait too
    /// long. Pass [`Time::NEVER`] if the calm never comes.
    pub fn of(config: &Config, robots: &[Robot], calm: Time) -> Self {
        let body = |robot: &Robot| Body {
            abilities: robot
                .abilities()
                .iter()
                .cloned()
                .chain([Ability::of_robot(robot.id())])
                .collect(),
            battery: robot.battery().is_some(),
            at: None,
            idle_since: Some(Time::ZERO),
            drained: false,
        };
        Invariants {
            robots: robots
                .iter()
                .map(|robot| (first(robot.id()), body(robot)))
                .collect(),
            tasks: SortedMap::new(),
            calm,
            idle: longest_wait(config),
            frame_budget: FrameBudget::new(config, robots.len()),
            loads: super::loads::Checks::default(),
            stops: super::loads::Stops::default(),
            config: config.clone(),
            next_look: calm,
            set_out: None,
            began: None,
            works: false,
            word: config.lease.length() + config.lease.guard() + LATE,
            team_open: Time::ZERO,
            team: longest_wait(config) + config.team_found * 2 + (config.reoffer + config.commit) * 32,
            gate: None,
            outside: SortedMap::new(),
            alone: (config.witnesses.len() == 1).then(|| config.witnesses[0]),
            process: 0,
            moment: (Time::ZERO, 0),
            violations: Vec::new(),
        }
    }

    /// The same where processes ask before they take part: a task may have to wait for a robot that is let in.
    pub(super) fn with_gate(mut self, config: &Config) -> Self {
        let gate = longest_gate(config);
        (self.idle, self.team, self.gate) = (self.idle + gate, self.team + gate, Some(gate));
        self
    }

    /// Returns the first violation that was found, or `None`.
    pub fn violation(&self) -> Option<&Violation> {
        self.violations.first()
    }

    /// Returns the first violation of each promise, in the order in which they were found.
    pub fn violations(&self) -> &[Violation] {
        &self.violations
    }

    fn fail(&mut self, at: Time, promise: &'static str, what: String) {
        if self.violations.iter().all(|known| known.promise != promise) {
            self.violations.push(Violation { promise, at, what });
        }
    }

    /// Checks the promises about the present moment. Call this after each [`Sim::step`], but only if all ways are
    /// straight: the check of L1 assumes that. S1, S2 and S4 are checked also without this call.
    pub fn look(&mut self, sim: &Sim) {
        let now = sim.now();
        if let Err(what) = self.frame_budget.check(now, self.tasks.len()) {
            self.fail(now, "L7", what);
        }
        if let Some(length) = self.frame_budget.too_long {
            self.fail(now, "M2", format!("a frame of {length} bytes"));
        }
        if let Some((promise, what)) = sim.succession.broken.clone() {
            self.fail(now, promise, what);
        }
        if let Err(what) = self.loads.look(sim) {
            self.fail(now, "B1", what);
        }
        if let Err(what) = self.stops.look(sim) {
            self.fail(now, "B5", what);
        }
        let before = if self.moment.0 == now { self.moment.1 } else { 0 };
        self.moment = (now, before + 1);
        if before > AT_ONCE {
            self.fail(now, "L7", "time stands still".into());
        }
        if let Some((robot, task)) = self.set_out.take() {
            self.nothing_urgent_waits(sim, robot, &task);
        }
        if let Some((robot, task)) = self.began.take() {
            self.a_team_begins_together(sim, robot, &task);
        }
        if std::mem::take(&mut self.works)
            && let Err(what) = sim.check_actions(|task| Some(&self.tasks.get(&task)?.task))
        {
            self.fail(now, "S6", what);
        }
        if now >= self.next_look {
            self.next_look = now + Duration::from_secs(1);
            self.nobody_stays_outside(sim);
            self.nobody_waits_in_vain(sim);
            self.no_team_waits_in_vain(now);
        }
    }

    /// L8: a process that nothing speaks against does not stay outside for longer than a bound.
    fn nobody_stays_outside(&mut self, sim: &Sim) {
        let Some(gate) = self.gate else { return };
        let (now, before) = (sim.now(), std::mem::take(&mut self.outside));
        for place in sim.outsiders() {
            let since = before.get(&place).copied().unwrap_or(now);
            self.outside.insert(place, since);
            let process = sim.process_at(place);
            if let Some(body) = self.robots.get_mut(&process) {
                body.idle_since = body.idle_since.map(|_| now); // it cannot be given anything
            }
            if now.since(since) > gate {
                self.fail(now, "L8", format!("{process:?} is not let in"));
            }
        }
    }

    /// L1: a robot sets out for nothing that keeps a more urgent task of its own waiting.
    fn nothing_urgent_waits(&mut self, sim: &Sim, robot: Process, task: &Task) {
        if sim.has_begun(robot, task.id()) {
            return;
        }
        let tasks = self.tasks.iter();
        let tasks = tasks.map(|(id, known)| (*id, Arc::clone(&known.task))).collect();
        if let Some(waits) = sim.made_to_wait(robot, task, &tasks) {
            let what = format!("{robot:?} sets out for {:?}, and {waits:?} waits", task.id());
            self.fail(sim.now(), "L1", what);
        }
    }

    /// S5: a task of a team is begun only if each of the others is another robot's that is there, or was a moment ago, or has
    /// begun.
    fn a_team_begins_together(&mut self, sim: &Sim, robot: Process, task: &Arc<Task>) {
        let (now, word) = (sim.now(), self.word);
        let fellows = || task.team().iter().filter_map(|fellow| self.tasks.get(fellow));
        let begun = fellows().any(|fellow| fellow.begun);
        let robots = |fellow: &TrackedTask| -> Vec<Process> {
            let waited = fellow.waited.iter().filter(|(_, until)| **until + word > now);
            waited.map(|(robot, _)| *robot).collect()
        };
        let waited: Vec<Vec<Process>> = fellows().map(robots).collect();
        let there = can_be_distinct(&waited, &mut vec![robot]);
        let together = begun || (there && waited.len() == task.team().len());
        let node = sim.process(robot);
        let clock = sim.clock_of(robot.robot.node());
        let holds = |fellow: &&TaskId| node.is_some_and(|node| node.permit(**fellow, clock).is_some());
        let both = task.team().iter().find(holds).copied();
        if let Some(known) = self.tasks.get_mut(&task.id()) {
            known.begun = true;
        }
        if !together {
            self.fail(
                now,
                "S5",
                format!("{robot:?} begins {:?} without its team", task.id()),
            );
        }
        if let Some(fellow) = both {
            self.fail(
                now,
                "S5",
                format!("{robot:?} has {:?} and {fellow:?} of one team", task.id()),
            );
        }
    }

    /// L5 for teams: as many idle robots, each able to do any of it, and a team that is open do not all last longer than a
    /// bound.
    fn no_team_waits_in_vain(&mut self, now: Time) {
        let (longest, calm) = (self.team, self.calm);
        let open = |known: &TrackedTask| known.open_since.is_some_and(|since| now.since(since) > longest);
        let idle = |body: &&Body| {
            let since = body.idle_since.map(|since| since.max(calm));
            let idle = since.is_some_and(|since| now.since(since) > longest);
            idle && !body.battery && !body.drained
        };
        let idle: Vec<&Body> = self.robots.values().filter(idle).collect();
        let mut found = None;
        for (id, known) in self
            .tasks
            .iter()
            .filter(|(_, known)| !known.task.team().is_empty() && open(known))
        {
            let fellows: Vec<&TrackedTask> = known
                .task
                .team()
                .iter()
                .filter_map(|id| self.tasks.get(id))
                .collect();
            let all = || fellows.iter().copied().chain([known]);
            let able =
                |body: &Body| all().all(|one| ability::missing(one.task.needs(), &body.abilities).is_none());
            let enough = idle.iter().filter(|body| able(body)).count() > known.task.team().len();
            if fellows.len() == known.task.team().len() && all().all(open) && enough {
                found = Some(format!("the team of {id:?} and as many idle robots wait"));
            }
        }
        if let Some(what) = found {
            self.fail(now, "L5", what);
        }
    }

    /// L5: an idle able robot and an open feasible task do not both last longer than a bound.
    fn nobody_waits_in_vain(&mut self, sim: &Sim) {
        let now = sim.now();
        let done: SortedSet<TaskId> = self
            .tasks
            .iter()
            .filter(|(_, known)| known.is_done())
            .map(|(id, _)| *id)
            .collect();
        // A robot that failed at it leaves it to others for a while.
        let pause = |failures: u32| match failures {
            0 => Duration::ZERO,
            failures => self.config.pause_after(failures),
        };
        // A robot whose load is stranded, and a task that its commitment keeps, wait for a person.
        let (committed, loaded) = sim.kept_by_commitments();
        for (_, body) in self
            .robots
            .iter_mut()
            .filter(|(body, _)| loaded.contains(&body.robot))
        {
            body.idle_since = body.idle_since.map(|_| now);
        }
        let open: SortedMap<TaskId, Duration> = sim
            .records()
            .filter(|record| !committed.contains(&record.task.id()))
            .filter(|record| record.state.phase == Phase::Open && !record.order.stops())
            .filter(|record| record.task.after().iter().all(|before| done.contains(before)))
            .map(|record| (record.task.id(), pause(record.state.failures)))
            .collect();
        let of_team = |known: &TrackedTask| !known.task.team().is_empty();
        if open.keys().any(|id| self.tasks.get(id).is_some_and(of_team)) {
            self.team_open = now;
        }
        let (team_open, shorter, longer) = (self.team_open, self.idle, self.team);
        let too_long = |since: Time| now.since(since.max(team_open)) > shorter || now.since(since) > longer;
        let mut found = None;
        for (id, known) in &mut self.tasks {
            known.open_since = open.get(id).map(|pause| known.open_since.unwrap_or(now + *pause));
            let waits = known.open_since.is_some_and(too_long);
            if !waits || known.task.deadline().is_some() || of_team(known) {
                continue;
            }
            let able = |body: &Body| ability::missing(known.task.needs(), &body.abilities).is_none();
            let calm = self.calm;
            let idle = |body: &Body| {
                let since = body.idle_since.map(|since| since.max(calm));
                !body.battery && !body.drained && since.is_some_and(too_long) && able(body)
            };
            let suits = |robot: &Process| !sim.is_way_closed(robot.robot, &known.task);
            if let Some((robot, _)) = self
                .robots
                .iter()
                .find(|(robot, body)| idle(body) && suits(robot))
            {
                found = Some(format!("{robot:?} and {id:?} both wait"));
            }
        }
        if let Some(what) = found {
            self.fail(now, "L5", what);
        }
    }

    /// Checks the result of the run. Call this when all tasks should have ended. Every task must have ended unless it
    /// was refused (L3), and all witnesses must report the same end (S4). No ledger may be beyond its limit (L7).
    pub fn finish(&mut self, sim: &Sim) {
        let now = sim.now();
        let open = |known: &&TrackedTask| known.ended.is_none();
        if let Some(known) = self.tasks.values().find(open) {
            let what = format!("{:?} never ended; accepted: {}", known.task.id(), known.accepted);
            self.fail(now, "L3", what);
        }
        let limit = self.config.limits.tasks;
        for node in sim.nodes() {
            for record in node.records().filter(|record| record.state.settled) {
                let ended = self
                    .tasks
                    .get(&record.task.id())
                    .filter(|known| !known.forgotten)
                    .and_then(|known| known.ended.as_ref());
                if ended.is_some_and(|(phase, _)| *phase != record.state.phase) {
                    let what = format!("{:?} says {:?}, others {ended:?}", node.id(), record.state);
                    return self.fail(now, "S4", what);
                }
            }
            if node.records().count() > limit {
                return self.fail(now, "L7", "a ledger beyond its limit".into());
            }
        }
    }

    /// The body of a process; a second one of its name is as able as the first one.
    fn body_of(&mut self, robot: Process) -> Option<&mut Body> {
        if !self.robots.contains_key(&robot) {
            let known = self.robots.get(&first(robot.robot))?;
            let body = Body {
                abilities: known.abilities.clone(),
                battery: known.battery,
                at: None,
                idle_since: None,
                drained: known.drained,
            };
            self.robots.insert(robot, body);
        }
        self.robots.get_mut(&robot)
    }

    fn body(&mut self, now: Time, robot: Process, doing: Doing) {
        let Some(body) = self.body_of(robot) else {
            return;
        };
        let at = match doing {
            Doing::Travelling(task) | Doing::Waiting(task) | Doing::Working(task) => Some(task),
            _ => None,
        };
        body.idle_since = (doing == Doing::Idle).then_some(now);
        let before = std::mem::replace(&mut body.at, at);
        if let Some(known) = before.and_then(|task| self.tasks.get_mut(&task)) {
            known.at_work.remove(&robot);
            if let Some(waits) = known.waited.get_mut(&robot) {
                *waits = now.min(*waits);
            }
        }
        let Some(known) = at.and_then(|task| self.tasks.get_mut(&task)) else {
            return;
        };
        known.at_work.insert(robot);
        if !known.task.team().is_empty() {
            match doing {
                Doing::Waiting(_) => drop(known.waited.insert(robot, Time::NEVER)),
                Doing::Working(_) if !known.begun => self.began = Some((robot, Arc::clone(&known.task))),
                _ => {}
            }
        }
        // S1: at most one robot acts on an exclusive task.
        if known.at_work.len() > 1 && known.task.assurance() == Assurance::Exclusive {
            let what = format!("{:?} are all at {:?}", known.at_work, known.task.id());
            self.fail(now, "S1", what);
        }
    }

    /// S2, as the site's equipment sees it: who begins later has the higher epoch. S4: nobody begins under an epoch that
    /// came after the end.
    fn started(&mut self, now: Time, robot: Process, task: TaskId, epoch: Epoch) {
        let Some(known) = self.tasks.get_mut(&task) else {
            return self.fail(
                now,
                "S4",
                format!("{robot:?} starts {task:?}, which was never submitted"),
            );
        };
        let exclusive = known.task.assurance() == Assurance::Exclusive;
        let before = known.started.replace((robot, epoch));
        known.starters.insert((robot, epoch));
        let ended = known.ended.clone().filter(|_| !known.forgotten);
        let rises = before.is_none_or(|(former, old)| old < epoch || (former, old) == (robot, epoch));
        if exclusive && !rises {
            self.fail(
                now,
                "S2",
                format!("{task:?} started by {before:?}, then {robot:?} under {epoch:?}"),
            );
        }
        if let Some((phase, end)) = ended.filter(|(_, end)| *end < epoch && exclusive) {
            self.fail(
                now,
                "S4",
                format!("{task:?} ended {phase:?} under {end:?}, then started under {epoch:?}"),
            );
        }
    }

    /// S4: nothing ends twice, or otherwise, or comes back.
    fn progressed(
        &mut self,
        now: Time,
        (node, number): (NodeId, u32),
        task: TaskId,
        epoch: Epoch,
        phase: &Phase,
    ) {
        let Some(known) = self.tasks.get_mut(&task) else {
            return;
        };
        let ended = known.ended.clone().filter(|_| !known.forgotten);
        if phase.is_terminal() {
            known.ended.get_or_insert((phase.clone(), epoch));
            known.told.insert((node, number));
            if let Some((before, _)) = ended.filter(|(before, _)| before != phase) {
                self.fail(
                    now,
                    "S4",
                    format!("{task:?} ended as {before:?}, then {phase:?} at {node:?}"),
                );
            }
        } else if known.told.contains(&(node, number)) {
            self.fail(
                now,
                "S4",
                format!("{task:?} ended as {ended:?}, now {phase:?} at {node:?}"),
            );
        }
    }

    fn event(&mut self, now: Time, (node, number): (NodeId, u32), event: &Event) {
        let robot = Process {
            robot: node.robot(),
            number,
        };
        match event {
            Event::Task {
                task, epoch, phase, ..
            } => {
                self.progressed(now, (node, number), *task, *epoch, phase);
            }
            Event::Start {
                task,
                epoch,
                stops_done,
            } => {
                let owner = (robot, *epoch);
                let known = self.tasks.get(&task.id());
                let goes_on = *stops_done > 0 || known.is_some_and(|known| known.starters.contains(&owner));
                self.set_out = (!goes_on).then(|| (robot, Arc::clone(task)));
                self.started(now, robot, task.id(), *epoch);
            }
            Event::Recalled { .. } if self.alone.is_some() => self.forget(),
            // It begins anew, perhaps without its memory.
            Event::Joined { .. } => {
                self.restarted(node, number);
                if number > 0 && self.alone == Some(node) {
                    self.forget();
                }
            }
            // A witness that loses its seat forgets.
            Event::Witnesses(edition) if !edition.names(node) => self.restarted(node, number),
            Event::Accepted(task) => {
                if let Some(known) = self.tasks.get_mut(task) {
                    known.accepted = true;
                }
            }
            _ => {}
        }
    }

    /// The only witness has forgotten what was.
    fn forget(&mut self) {
        self.stops.forget();
        for known in self.tasks.values_mut() {
            (known.started, known.forgotten) = (None, known.ended.is_some());
            known.starters.clear();
        }
    }

    /// A node that begins anew may say again what it said before.
    fn restarted(&mut self, node: NodeId, number: u32) {
        for known in self.tasks.values_mut() {
            known.told.remove(&(node, number));
        }
    }
}

impl TrackedTask {
    fn is_done(&self) -> bool {
        self.ended
            .as_ref()
            .is_some_and(|(phase, _)| *phase == Phase::Done)
    }
}

impl Observer for Invariants {
    fn process(&mut self, number: u32) {
        self.process = number;
    }

    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        let number = std::mem::take(&mut self.process);
        self.frame_budget.observe(happening);
        self.works |= matches!(
            happening,
            Happening::Body {
                doing: Doing::Working(_),
                ..
            }
        );
        self.loads.observe(happening);
        self.stops.observe(happening);
        match happening {
            Happening::Submitted(task) => {
                let known = TrackedTask {
                    task: Arc::clone(task),
                    accepted: false,
                    started: None,
                    starters: SortedSet::new(),
                    ended: None,
                    told: SortedSet::new(),
                    forgotten: false,
                    open_since: None,
                    at_work: SortedSet::new(),
                    waited: SortedMap::new(),
                    begun: false,
                };
                self.tasks.insert(task.id(), known);
            }
            Happening::Rejected { task, .. } => drop(self.tasks.remove(task)),
            Happening::Event { node, event } => self.event(now, (*node, number), event),
            Happening::Body { robot, doing, .. } => self.body(
                now,
                Process {
                    robot: *robot,
                    number,
                },
                *doing,
            ),
            Happening::Trouble {
                node,
                what: Trouble::Crash { memory, .. },
                begins: false,
            } => {
                self.restarted(*node, number);
                if !memory && self.alone == Some(*node) {
                    self.forget();
                }
            }
            Happening::Ordered(Wish::Drain(robot, drain)) => {
                let bodies = self.robots.iter_mut().filter(|(body, _)| body.robot == *robot);
                bodies.for_each(|(_, body)| body.drained = drain.is_some());
            }
            _ => {}
        }
    }
}
