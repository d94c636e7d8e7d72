//! People change tasks while storms rage. What a witness confirms must be true.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use fleet_core::sim::{Doing, Faults, Happening, Invariants, Observer, Scale, Sim, Storm, Topology};
use fleet_core::{
    ChangeId, Event, NodeId, Phase, Priority, RobotId, Strategy, Task, TaskChange, TaskId, Time, UtcTime,
};

use crate::effort::pick;

/// Each change sets a later `due` than those before it. So `due` tells which values a robot has.
const FIRST_DUE: i64 = 4_000_000_000_000_000;

struct Watch {
    invariants: Invariants,
    /// What each robot was last told to start, and what it last worked at.
    started: BTreeMap<(RobotId, TaskId), Arc<Task>>,
    worked: BTreeMap<(RobotId, TaskId), Arc<Task>>,
    confirmed: BTreeMap<TaskId, Option<UtcTime>>,
    done: BTreeMap<TaskId, Option<RobotId>>,
    ended: BTreeSet<TaskId>,
    lies: Vec<String>,
}

impl Observer for Watch {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        self.invariants.observe(now, happening);
        match *happening {
            Happening::Event { node, event } => match event {
                Event::Start { task, .. } => {
                    drop(self.started.insert((node.robot(), task.id()), task.clone()))
                }
                Event::Task {
                    task, phase, robot, ..
                } if phase.is_terminal() => {
                    self.ended.insert(*task);
                    self.done
                        .extend((*phase == Phase::Done).then_some((*task, *robot)));
                }
                _ => {}
            },
            Happening::Body {
                robot,
                doing: Doing::Working(task),
                ..
            } => {
                let values = self.started[&(robot, task)].clone();
                let is_old = self.confirmed.get(&task).is_some_and(|due| values.due() < *due);
                if is_old || values.robot().is_some_and(|only| only != robot) {
                    self.lies.push(format!("{now:?}: {robot:?} works at {values:?}"));
                }
                self.worked.insert((robot, task), values);
            }
            _ => {}
        }
    }
}

/// Returns how many changed tasks were done, and how many changes were not confirmed.
fn change_in_storm(storm: &Storm) -> (usize, usize) {
    let mut watch = Watch {
        invariants: Invariants::new(storm),
        started: BTreeMap::new(),
        worked: BTreeMap::new(),
        confirmed: BTreeMap::new(),
        done: BTreeMap::new(),
        ended: BTreeSet::new(),
        lies: Vec::new(),
    };
    let (mut sim, witnesses) = (Sim::new(storm.setup()).unwrap(), &storm.config.witnesses);
    let (mut open, mut refused) = (BTreeMap::<TaskId, (NodeId, ChangeId)>::new(), 0);
    sim.attend(Time::ZERO, Duration::from_secs(15));
    for step in 0..600_usize {
        sim.run(Time::ZERO + Duration::from_millis(100) * step as u32, &mut watch);
        open.retain(|task, (witness, change)| {
            let node = sim.nodes().find(|node| node.id() == *witness);
            match node.and_then(|node| node.change_outcome(*change)) {
                None => return true,
                Some(Ok(changed)) => drop(watch.confirmed.insert(*task, changed.due())),
                Some(Err(_)) => refused += 1,
            }
            false
        });
        // Tasks that robots are about to take or to begin are the hard ones.
        let live = sim.records().filter(|record| !record.state.phase.is_terminal());
        let live: Vec<Arc<Task>> = live.map(|record| record.task.clone()).collect();
        let task = live.get(step * 7 % live.len().max(1));
        let Some(task) = task.filter(|task| step % 4 == 0 && !open.contains_key(&task.id())) else {
            continue;
        };
        let change = TaskChange::new()
            .due(Some(UtcTime::from_micros(FIRST_DUE + step as i64)))
            .priority(Priority::ALL[step / 4 % 4])
            .robot(None);
        let witness = witnesses[step / 4 % witnesses.len()];
        let begun = sim.at_witness(witness, &mut watch, |turn| turn.change_task(task.id(), change));
        open.extend(
            begun
                .and_then(Result::ok)
                .map(|change| (task.id(), (witness, change))),
        );
    }
    sim.run(storm.calm(), &mut watch);
    sim.set_faults(Faults::default()).unwrap();
    sim.set_topology(Topology::Full).unwrap();
    sim.run(storm.end(), &mut watch);

    let what = format!("seed {} of {:?}", storm.seed, storm.scale);
    assert_eq!(watch.invariants.violation(), None, "{what}");
    assert_eq!(watch.lies, [""; 0], "{what}");
    let mut done = 0;
    for (task, due) in &watch.confirmed {
        assert!(watch.ended.contains(task), "{what}: {task:?} never ends");
        if let Some(Some(robot)) = watch.done.get(task) {
            let values = watch.worked.get(&(*robot, *task));
            let values = values.unwrap_or(&watch.started[&(*robot, *task)]);
            assert!(values.due() >= *due, "{what}: {robot:?} has done {values:?}");
            done += 1;
        }
    }
    (done, refused)
}

#[test]
fn a_confirmed_change_holds_in_storms() {
    // With three invited robots, those that choose get shortlists.
    let fleets = [
        (Strategy::Centralized, None),
        (Strategy::Distributed, None),
        (Strategy::Hybrid, Some(3)),
    ];
    for (strategy, invited) in fleets.into_iter().take(pick(1, 3)) {
        let (mut done, mut refused) = (0, 0);
        for seed in 0..4 {
            let scale = Scale {
                robots: 5,
                tasks: 12,
                strategy,
                ..Scale::SMALL
            };
            let mut storm = Storm::draw(seed, scale);
            storm.config.limits.invited = invited.unwrap_or(storm.config.limits.invited);
            let counts = change_in_storm(&storm);
            (done, refused) = (done + counts.0, refused + counts.1);
        }
        println!("{strategy:?}: {done} changed tasks done, {refused} changes not confirmed");
        assert!(done > 0 && refused > 0, "{strategy:?}: the storms show nothing");
    }
}
