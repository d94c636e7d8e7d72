//! Searches every order of events in a world.

use std::collections::VecDeque;
use std::fmt::Debug;
use std::hash::Hash;
use std::sync::Mutex;

use fleet_core::node::model::{Index, Input, Step, View, World};
use fleet_core::planted::Bug;
use stateright::{Checker, HasDiscoveries, Model, Property};

use super::sets::{Move, SetId, Sets};
use super::transitions::{FrameId, MachineId, Transitions};

const PROMISES: &str = "no promise is broken";

/// What the promises of a protocol must remember of the past.
pub(super) trait History: Clone + Default + PartialEq + Hash + Debug + Send + Sync + 'static {
    /// Looks at the nodes after an event. The error is the promise that they break.
    fn check(&mut self, nodes: &[&View]) -> Result<(), &'static str>;

    /// Whether this has happened: one of [`World::shows`].
    fn shows(&self, what: &str) -> bool;
}

/// Panics if some order of events breaks a promise, or none shows what the world is for.
pub(super) fn assert_unbroken<H: History>(world: &World) {
    if let Some((promise, events)) = search::<H>(world, None) {
        panic!("{}: {promise}\n{}", world.name, events.join("\n"));
    }
}

/// Returns the first promise that the world breaks with this bug.
pub(super) fn broken_by<H: History>(world: &World, bug: Bug) -> Option<&'static str> {
    search::<H>(world, Some(bug)).map(|(promise, _)| promise)
}

/// Returns a broken promise, and the shortest way to it, without the quiet frames.
fn search<H: History>(world: &World, bug: Option<Bug>) -> Option<(&'static str, Vec<String>)> {
    let mut sets = Sets::new(Transitions::new(world, bug));
    let search = Search::<H> {
        world: world.clone(),
        first: State::after_prelude(world, &mut sets),
        sets: Mutex::new(sets),
    };
    let checker = search.checker().finish_when(HasDiscoveries::AnyFailures);
    let checker = checker.threads(1).spawn_bfs().join();
    let (name, bug) = (world.name, bug.map_or("no bug", Bug::name));
    println!("{name}, {bug}: {} states", checker.unique_state_count());
    if let Some(path) = checker.discovery(PROMISES) {
        let promise = path.last_state().broken?;
        let events = path.into_actions().into_iter().map(|(event, _)| match event {
            Event::Frame(frame) => checker.model().sets.lock().unwrap().transitions.describe(frame),
            Event::Step { script, step } => format!("{:?}", world.scripts[script][step]),
        });
        return Some((promise, events.collect()));
    }
    for what in &world.shows {
        assert!(
            checker.discovery(what).is_some(),
            "{name} never shows that {what}"
        );
    }
    None
}

struct Search<H> {
    world: World,
    sets: Mutex<Sets>,
    first: State<H>,
}

#[derive(Clone, Default, PartialEq, Hash, Debug)]
struct State<H> {
    nodes: Vec<SetId>,
    /// All frames that were sent, sorted. A frame that has arrived stays, because it may arrive again.
    network: Vec<FrameId>,
    /// The steps that each script has taken.
    steps: Vec<usize>,
    history: H,
    broken: Option<&'static str>,
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Event {
    Frame(FrameId),
    Step { script: usize, step: usize },
}

impl<H: History> Model for Search<H> {
    type State = State<H>;
    /// An event can end in several states, so the action names one.
    type Action = (Event, State<H>);

    fn init_states(&self) -> Vec<State<H>> {
        vec![self.first.clone()]
    }

    fn actions(&self, state: &State<H>, actions: &mut Vec<Self::Action>) {
        let sets = &mut self.sets.lock().unwrap();
        for (node, set) in state.nodes.iter().enumerate() {
            for (frame, change) in &sets.reach(node, *set, &state.network).moves {
                let mut next = state.clone().after(node, change);
                next.check(sets);
                actions.push((Event::Frame(*frame), next.widened(sets)));
            }
        }
        for (script, step) in state.steps.iter().copied().enumerate() {
            if let Some(what) = self.world.scripts[script].get(step) {
                for mut next in state.clone().step(*what, sets) {
                    next.steps[script] += 1;
                    actions.push((Event::Step { script, step }, next.widened(sets)));
                }
            }
        }
    }

    fn next_state(&self, _: &State<H>, (_, next): Self::Action) -> Option<State<H>> {
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        // A property is a plain function, so the place in the list must be a constant.
        fn shows<H: History, const K: usize>(search: &Search<H>, state: &State<H>) -> bool {
            state.history.shows(search.world.shows[K])
        }
        let conditions = [shows::<H, 0>, shows::<H, 1>, shows::<H, 2>];
        let shows = self.world.shows.iter().enumerate();
        let promises = Property::always(PROMISES, |_, state: &State<H>| state.broken.is_none());
        shows
            .map(|(k, what)| Property::sometimes(what, conditions[k]))
            .chain([promises])
            .collect()
    }
}

impl<H: History> State<H> {
    fn after_prelude(world: &World, sets: &mut Sets) -> Self {
        let machines = 0..world.nodes() as MachineId;
        let mut state = State {
            nodes: machines.map(|machine| sets.id([machine].into())).collect(),
            steps: vec![0; world.scripts.len()],
            ..State::default()
        };
        for step in [Step::Wait(0)].iter().chain(&world.prelude) {
            state = state.step(*step, sets).remove(0);
        }
        state.widened(sets)
    }

    /// Returns all states in which the step can end.
    fn step(mut self, step: Step, sets: &mut Sets) -> Vec<Self> {
        let mut states = match step {
            Step::At(node, input) => self.take(node, input, sets),
            Step::Wait(seconds) => (0..self.nodes.len()).fold(vec![self], |states, node| {
                let wait = |state: &Self| state.take(node, Input::Wait(seconds), sets);
                states.iter().flat_map(wait).collect()
            }),
            Step::Deliver(group) => vec![self.deliver(group, sets)],
            Step::DropFrames => {
                self.network.clear();
                vec![self]
            }
            Step::Narrow(carries) => {
                sets.transitions.narrow(carries);
                self.step(Step::DropFrames, sets)
            }
        };
        states.iter_mut().for_each(|state| state.check(sets));
        states
    }

    fn take(&self, node: Index, input: Input, sets: &mut Sets) -> Vec<Self> {
        let moves = sets.take(self.nodes[node], input, &self.network);
        moves
            .iter()
            .map(|change| self.clone().after(node, change))
            .collect()
    }

    fn deliver(mut self, group: &[Index], sets: &mut Sets) -> Self {
        let mut frames = VecDeque::from(self.network.clone());
        while let Some(frame) = frames.pop_front() {
            let (from, to) = sets.transitions.ends(frame);
            if group.contains(&from) && group.contains(&to) {
                let change = sets.receive(self.nodes[to], frame, &self.network);
                self = self.after(to, &change);
                self.check(sets);
                frames.extend(change.sent);
            }
        }
        self
    }

    fn after(mut self, node: Index, change: &Move) -> Self {
        self.nodes[node] = change.next;
        self.send(&change.sent);
        self
    }

    fn send(&mut self, frames: &[FrameId]) {
        for frame in frames {
            if let Err(place) = self.network.binary_search(frame) {
                self.network.insert(place, *frame);
            }
        }
    }

    /// Adds all that quiet frames can do, and the free answers. Those hide nothing, since they need never arrive.
    fn widened(mut self, sets: &mut Sets) -> Self {
        loop {
            let frames = self.network.len();
            for node in 0..self.nodes.len() {
                let reach = sets.reach(node, self.nodes[node], &self.network);
                self.nodes[node] = reach.set;
                self.send(&reach.free);
            }
            if self.network.len() == frames {
                return self;
            }
        }
    }

    fn check(&mut self, sets: &Sets) {
        let views: Vec<_> = self.nodes.iter().map(|set| sets.view(*set)).collect();
        self.broken = self.broken.or(self.history.check(&views).err());
    }
}
