//! A model check of T1: two robots, three witnesses and two lanes, in every order of events.
//!
//! Leaders, followers and stores are the real ones. A frame between a robot and a witness may arrive at any later moment,
//! any number of times, or never. The store has a model of its own, so its frames go in batches here: a witness talks to
//! one other until both are quiet, with or without the last answer. No lease runs out.

use std::sync::Arc;

use fleet_core::movement::model::{Frame, Frames, Layout, Robot, Witness};
use fleet_core::planted::{self, Bug};
use stateright::{Checker, HasDiscoveries, Model, Property};

use crate::effort::is_left_to_long_run;

const T1: &str = "T1: two robots are never sent onto conflicting floor";

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Step {
    /// The witness takes itself for the leader from now on, whatever the others do.
    Lead(usize),
    /// This many seconds pass for a witness.
    Tick(usize, u64),
    RestartWitness(usize),
    /// The robot must stand, and gives back its floor.
    Halt(usize),
    RestartRobot(usize),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Event {
    Step(usize, Step),
    Hear(usize, Frame),
    Drive(usize),
    /// A witness talks to another. With `false`, it never hears that its proposal was accepted.
    Talk(usize, usize, bool),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct State {
    witnesses: [Arc<Witness>; 3],
    robots: [Arc<Robot>; 2],
    frames: Frames,
    /// The steps that each script has taken.
    steps: Vec<usize>,
}

#[derive(Clone)]
struct World {
    layout: Layout,
    /// Each script keeps its own order. The search mixes them in every way.
    scripts: Vec<Vec<Step>>,
    bug: Option<Bug>,
}

impl State {
    /// Witness 0 leads, all have its table, and both robots have just learned their goals.
    fn begin(layout: Layout, scripts: usize) -> Self {
        let mut state = State {
            witnesses: [0, 1, 2].map(|k| Arc::new(Witness::new(layout, k))),
            robots: [0, 1].map(|k| Arc::new(Robot::new(layout, k))),
            frames: Frames::default(),
            steps: vec![0; scripts],
        };
        state.take(Step::Lead(0));
        for _ in 0..5 {
            for robot in 0..2 {
                Arc::make_mut(&mut state.robots[robot]).repeat(&mut state.frames);
            }
            for _ in 0..2 {
                for frame in std::mem::take(&mut state.frames).iter() {
                    state.apply(&Event::Hear(frame.robot().unwrap_or(0), frame.clone()));
                }
            }
            state.take(Step::Tick(0, 1));
            state.apply(&Event::Talk(0, 1, true));
        }
        let [first, others @ ..] = &mut state.witnesses;
        others
            .iter_mut()
            .for_each(|other| Arc::make_mut(other).copy(first));
        state.frames = Frames::default();
        for robot in &mut state.robots {
            Arc::make_mut(robot).set_out(&mut state.frames);
        }
        state
    }

    fn take(&mut self, step: Step) {
        let (witnesses, robots, frames) = (&mut self.witnesses, &mut self.robots, &mut self.frames);
        match step {
            Step::Lead(k) => Arc::make_mut(&mut witnesses[k]).lead(frames),
            Step::Tick(k, seconds) => Arc::make_mut(&mut witnesses[k]).tick(seconds, frames),
            Step::RestartWitness(k) => Arc::make_mut(&mut witnesses[k]).restart(frames),
            Step::Halt(k) => Arc::make_mut(&mut robots[k]).halt(frames),
            Step::RestartRobot(k) => Arc::make_mut(&mut robots[k]).restart(frames),
        }
    }

    fn apply(&mut self, event: &Event) {
        let frames = &mut self.frames;
        match event {
            Event::Step(script, step) => {
                self.steps[*script] += 1;
                self.take(*step);
            }
            Event::Hear(k, frame) => match frame.robot() {
                None => Arc::make_mut(&mut self.witnesses[*k]).receive(frame, frames),
                Some(_) => Arc::make_mut(&mut self.robots[*k]).receive(frame, frames),
            },
            Event::Drive(k) => Arc::make_mut(&mut self.robots[*k]).drive(frames),
            Event::Talk(k, other, is_whole) => {
                let [one, other] = self.witnesses.get_disjoint_mut([*k, *other]).unwrap();
                Arc::make_mut(one).talk(Arc::make_mut(other), *is_whole, frames);
            }
        }
    }
}

impl Model for World {
    type State = State;
    type Action = Event;

    fn init_states(&self) -> Vec<State> {
        vec![State::begin(self.layout, self.scripts.len())]
    }

    fn actions(&self, state: &State, events: &mut Vec<Event>) {
        for (k, script) in self.scripts.iter().enumerate() {
            events.extend(script.get(state.steps[k]).map(|step| Event::Step(k, *step)));
        }
        let leaders = || (0..3).filter(|k| state.witnesses[*k].leads);
        for frame in state.frames.iter() {
            let receivers = frame
                .robot()
                .map_or_else(|| leaders().collect(), |robot| vec![robot]);
            events.extend(receivers.into_iter().map(|k| Event::Hear(k, frame.clone())));
        }
        events.extend((0..2).filter(|k| state.robots[*k].may_drive()).map(Event::Drive));
        // Two leaders do not hear each other. So their majorities share only witness 2.
        for k in leaders().filter(|k| state.witnesses[*k].has_mail()) {
            events.extend([true, false].map(|is_whole| Event::Talk(k, 2, is_whole)));
        }
    }

    fn next_state(&self, state: &State, event: Event) -> Option<State> {
        let mut next = state.clone();
        // A bug is planted on one thread, and the checker has threads of its own.
        planted::plant(self.bug);
        next.apply(&event);
        planted::plant(None);
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always(T1, |_, state: &State| {
                !state.robots[0].may_touch(&state.robots[1])
            }),
            Property::sometimes("the first robot crosses", |_, state: &State| {
                state.robots[0].has_crossed()
            }),
            Property::sometimes("the second robot crosses", |_, state: &State| {
                state.robots[1].has_crossed()
            }),
        ]
    }
}

impl World {
    /// Returns a way to a state that breaks T1, if there is one.
    fn search(scripts: Vec<Vec<Step>>, bug: Option<Bug>) -> Option<Vec<Event>> {
        World::search_in(Layout::Crossing, scripts, bug)
    }

    fn search_in(layout: Layout, scripts: Vec<Vec<Step>>, bug: Option<Bug>) -> Option<Vec<Event>> {
        let checker = World { layout, scripts, bug }
            .checker()
            .finish_when(HasDiscoveries::AnyFailures);
        // Depth first needs less memory. But a bug can make the states endless, and its shortest way is wanted.
        match bug {
            None => Self::judge(checker.threads(1).spawn_dfs().join()),
            Some(_) => Self::judge(checker.threads(1).spawn_bfs().join()),
        }
    }

    fn judge(checker: impl Checker<Self>) -> Option<Vec<Event>> {
        let bug = checker.model().bug;
        println!(
            "{:?}, {bug:?}: {} states",
            checker.model().scripts,
            checker.unique_state_count()
        );
        let broken = checker.discovery(T1).map(stateright::Path::into_actions);
        if broken.is_none() {
            checker.assert_properties();
        }
        broken
    }
}

fn two_leaders() -> Vec<Vec<Step>> {
    vec![vec![Step::Tick(0, 1)], vec![Step::Lead(1), Step::Tick(1, 1)]]
}

fn leader_restarts() -> Vec<Vec<Step>> {
    let restart = [Step::Tick(0, 1), Step::RestartWitness(0)];
    vec![[&restart[..], &[Step::Tick(0, 1); 2]].concat()]
}

fn robot_gives_back() -> Vec<Vec<Step>> {
    vec![
        vec![Step::Tick(0, 1); 2],
        vec![Step::Halt(0), Step::RestartRobot(0)],
    ]
}

fn robot_falls_silent() -> Vec<Vec<Step>> {
    vec![vec![Step::Tick(0, 1), Step::Tick(0, 3), Step::Tick(0, 3)]]
}

/// One test for each world, so that the searches run side by side.
mod no_order_of_events_sends_both_robots_over_the_crossing {
    use super::World;

    #[test]
    fn with_two_leaders() {
        assert_eq!(World::search(super::two_leaders(), None), None);
    }

    #[test]
    fn if_the_leader_restarts() {
        assert_eq!(World::search(super::leader_restarts(), None), None);
    }

    #[test]
    fn if_a_robot_gives_back() {
        assert_eq!(World::search(super::robot_gives_back(), None), None);
    }

    #[test]
    fn if_a_robot_falls_silent() {
        assert_eq!(World::search(super::robot_falls_silent(), None), None);
    }
}

#[test]
fn two_leaders_never_give_robots_of_two_sizes_the_same_leeway() {
    assert!(World::search_in(Layout::Passing, two_leaders(), Some(Bug::FreeLeeway)).is_some());
    if is_left_to_long_run() {
        return;
    }
    assert_eq!(World::search_in(Layout::Passing, two_leaders(), None), None);
}

#[test]
fn planted_bugs_are_found() {
    for (world, bug) in [
        (two_leaders(), Bug::GrantBeforeStoring),
        (leader_restarts(), Bug::ForgetTable),
        (robot_falls_silent(), Bug::ExpiringGrants),
        (robot_falls_silent(), Bug::MissingConflict),
    ] {
        assert!(World::search(world, Some(bug)).is_some(), "{bug:?}");
    }
}
