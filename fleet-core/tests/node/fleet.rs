//! Witnesses and some robots, driven by hand through virtual time over a network that loses what a test says.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::ledger::{Phase, TaskState};
use fleet_core::message::Message;
use fleet_core::output::StopReason;
use fleet_core::transport::{Destination, Outgoing};
use fleet_core::travel::Euclidean;
use fleet_core::{
    Config, Epoch, Event, Node, NodeId, Output, Place, Report, Robot, RobotId, RobotSpec, Stop, Task, TaskId,
    TaskSpec, Time, wire,
};

use crate::node::witnesses::Hand;
use crate::testbed::{Frame, Script, Testbed};

/// The first witness, and often the only one.
pub(crate) const CHIEF: NodeId = NodeId::from_u128(1000);

/// The kinds of the frames that carry documents, commitments, changes of tasks, whom witnesses hear, confirmations,
/// briefings, halts and progress.
const EXTENSIONS: [u8; 10] = [65, 68, 74, 75, 76, 77, 78, 79, 80, 89];

/// A message on its way: from, to, what.
pub(crate) type Lose = Box<dyn FnMut(NodeId, NodeId, &Message) -> bool>;

pub(crate) type Fleet = Testbed<Rig>;

pub(crate) struct Rig {
    pub(crate) config: Config,
    /// The restart count of each witness.
    pub(crate) boots: BTreeMap<NodeId, u32>,
    /// In how many journals a task was at each word that it is accepted.
    pub(crate) accepted: Vec<(u128, usize)>,
    /// If robots do by themselves what they start: how long it takes them, what each is at until when, what was done.
    pub(crate) pace: Option<Duration>,
    pub(crate) hands: BTreeMap<NodeId, Hand>,
    pub(crate) done: Vec<(u128, u128)>,
    /// When each began to work at which task.
    pub(crate) begun: Vec<(Time, u128, u128)>,
    /// Tasks that never two robots may act on at a time: looked at after everything that happens.
    pub(crate) exclusive: Vec<u128>,
    /// Whether a message gets lost.
    pub(crate) lose: Lose,
    /// Every message with its addressee, lost ones included: for saying them again much later.
    pub(crate) sent: Vec<(NodeId, NodeId, Message)>,
    /// What was said, since it was last cleared.
    pub(crate) said: Vec<(NodeId, Message)>,
    /// What applications were told, since it was last cleared.
    pub(crate) told: Vec<(Time, NodeId, Event)>,
}

pub(crate) fn task_id(k: u128) -> TaskId {
    TaskId::from_u128(k)
}

pub(crate) fn robot_id(k: u128) -> RobotId {
    RobotId::from_u128(k)
}

/// A robot at `x` metres on a line.
pub(crate) fn robot(k: u128, x: f64) -> RobotSpec {
    RobotSpec::new(robot_id(k), Place::at(x, 0.0))
}

/// A task at `x` metres on the line: ten seconds of work.
pub(crate) fn task(k: u128, x: f64) -> TaskSpec {
    let stop = Stop::at(Place::at(x, 0.0)).lasting(Duration::from_secs(10));
    TaskSpec::new(task_id(k), vec![stop])
}

/// Whether a frame holds a `Message`, which those of the kinds in [`EXTENSIONS`] do not.
pub(crate) fn is_message(bytes: &[u8]) -> bool {
    !EXTENSIONS.contains(&bytes[1])
}

impl Script for Rig {
    type Key = NodeId;

    fn observe(fleet: &mut Fleet, at: NodeId, output: &Output) {
        match output {
            Output::Event(event) => {
                fleet.note(at, event);
                fleet.script.told.push((fleet.now, at, event.clone()));
            }
            Output::Send(outgoing) if is_message(&outgoing.frame) => {
                let message = wire::decode(&outgoing.frame, fleet.config.limits.frame).unwrap();
                fleet.said.push((at, message));
                // The testbed posts only to nodes that are up, but tests also check what is sent to the dead.
                if let Destination::Node(to) = outgoing.to
                    && !fleet.nodes.contains_key(&to)
                {
                    Rig::post(fleet, at, to, outgoing);
                }
            }
            _ => {}
        }
    }

    /// S1: never two robots at one of the tasks that are to be watched.
    fn check(fleet: &Fleet) {
        for k in &fleet.exclusive {
            let actors = fleet.actors(*k);
            assert!(actors.len() <= 1, "{:?}: task {k} has {actors:?}", fleet.now);
        }
    }

    fn id(_: &Fleet, of: NodeId) -> NodeId {
        of
    }

    /// Frames are lost when they are sent, so a test can cut a link behind those that are on their way.
    fn post(fleet: &mut Fleet, from: NodeId, to: NodeId, outgoing: &Outgoing) {
        let bytes = outgoing.frame.clone();
        if is_message(&bytes) {
            let message = wire::decode(&bytes, fleet.config.limits.frame).unwrap();
            if !(fleet.script.lose)(from, to, &message) {
                let bytes = wire::encode(&message).into();
                fleet.frames.push_back(Frame { from, to, bytes });
            }
            fleet.sent.push((from, to, message));
        } else if outgoing.to == Destination::Node(to)
            && !(fleet.script.lose)(from, to, &Message::Release(Vec::new()))
        {
            // Any other frame is lost if an empty release would be, and otherwise overtakes all messages.
            let place = fleet.frames.partition_point(|frame| !is_message(&frame.bytes));
            fleet.frames.insert(place, Frame { from, to, bytes });
        }
    }
}

impl Fleet {
    /// Robots that have reported, since their first start, and nothing to do. Time enough has passed for it to be all of them.
    pub(crate) fn of(robots: impl IntoIterator<Item = RobotSpec>) -> Self {
        Fleet::with(Config::new(CHIEF), robots)
    }

    pub(crate) fn with(config: Config, robots: impl IntoIterator<Item = RobotSpec>) -> Self {
        let witness = |id: &NodeId| (*id, Node::coordinator(config.clone(), *id, 1).unwrap());
        let nodes = config.witnesses.iter().map(witness).collect();
        let rig = Rig {
            boots: config.witnesses.iter().map(|id| (*id, 1)).collect(),
            accepted: Vec::new(),
            pace: None,
            hands: BTreeMap::new(),
            done: Vec::new(),
            begun: Vec::new(),
            exclusive: Vec::new(),
            config,
            lose: Box::new(|_, _, _| false),
            sent: Vec::new(),
            said: Vec::new(),
            told: Vec::new(),
        };
        let mut fleet = Testbed::empty(Time::from_secs(100), rig);
        fleet.nodes = nodes;
        robots.into_iter().for_each(|spec| fleet.join(spec, 1));
        fleet.run(2.0);
        fleet.said.clear();
        fleet.told.clear();
        fleet
    }

    /// A robot with the restart count `boot`, in the place of what it was before.
    pub(crate) fn join(&mut self, spec: RobotSpec, boot: u32) {
        let node = Node::robot(self.config.clone(), Robot::new(spec).unwrap(), boot).unwrap();
        self.nodes.insert(node.id(), node);
        self.settle();
    }

    /// Another coordinator without memory, with the restart count `boot`.
    pub(crate) fn replace_chief(&mut self, boot: u32) {
        *self.chief() = Node::coordinator(self.config.clone(), CHIEF, boot).unwrap();
    }

    pub(crate) fn leave(&mut self, k: u128) {
        self.nodes.remove(&robot_id(k).node());
    }

    pub(crate) fn chief(&mut self) -> &mut Node {
        self.node(CHIEF)
    }

    pub(crate) fn robot(&mut self, k: u128) -> &mut Node {
        self.node(robot_id(k).node())
    }

    /// The first of the witnesses that are up.
    pub(crate) fn first(&self) -> &Node {
        self.config
            .witnesses
            .iter()
            .find_map(|id| self.nodes.get(id))
            .unwrap()
    }

    /// Loses nothing any more.
    pub(crate) fn heal(&mut self) {
        self.lose = Box::new(|_, _, _| false);
    }

    /// Loses all that robot `k` says and is told.
    pub(crate) fn cut_off(&mut self, k: u128) {
        let cut = robot_id(k).node();
        self.lose = Box::new(move |from, to, _| from == cut || to == cut);
    }

    /// Loses the next message of a kind.
    pub(crate) fn lose_one(&mut self, kind: &'static str) {
        let mut left = 1;
        self.lose = Box::new(move |_, _, message| {
            let hit = left > 0 && name(message) == kind;
            left -= i32::from(hit);
            hit
        });
    }

    /// Delivers one frame; `false` if there is none.
    pub(crate) fn step(&mut self) -> bool {
        self.perform_all();
        self.deliver_next(|fleet, frame| _ = fleet.receive(frame.from, frame.to, &frame.bytes))
    }

    /// Whether any message is on its way.
    pub(crate) fn has_mail(&self) -> bool {
        self.frames.iter().any(|frame| is_message(&frame.bytes))
    }

    /// Hands a message to a node, whoever may have said it when.
    pub(crate) fn deliver(&mut self, from: NodeId, to: NodeId, message: &Message) {
        self.deliver_frame(from, to, &wire::encode(message));
    }

    /// Hands bytes to a node, whatever they may be.
    pub(crate) fn deliver_frame(&mut self, from: NodeId, to: NodeId, frame: &[u8]) {
        if self.nodes.contains_key(&to) {
            self.receive(from, to, frame);
            self.perform(to);
        }
    }

    /// Lets `seconds` pass.
    pub(crate) fn run(&mut self, seconds: f64) {
        let end = self.now + Duration::from_secs_f64(seconds);
        self.until(end, |_| false);
        self.now = end;
    }

    /// Lets time pass until `done`, for `seconds` at most; how many it took.
    #[track_caller]
    pub(crate) fn wait(&mut self, seconds: f64, done: impl Fn(&Fleet) -> bool) -> f64 {
        let (start, end) = (self.now, self.now + Duration::from_secs_f64(seconds));
        assert!(
            self.until(end, done),
            "not within {seconds} s; said: {:#?}",
            self.said
        );
        self.now.since(start).as_secs_f64()
    }

    fn until(&mut self, end: Time, done: impl Fn(&Fleet) -> bool) -> bool {
        self.settle();
        loop {
            if done(self) {
                return true;
            }
            if !self.pass_time(end) {
                return false;
            }
            self.settle();
        }
    }

    /// Lets the next timeout happen, if it is not after `end`, and delivers nothing of what follows.
    pub(crate) fn pass_time(&mut self, end: Time) -> bool {
        let next = self.nodes.values().filter_map(Node::poll_timeout).min();
        let next = [next, self.next_hand()].into_iter().flatten().min();
        let Some(next) = next.filter(|next| *next <= end) else {
            return false;
        };
        self.now = self.now.max(next);
        self.call_due();
        self.perform_all();
        self.toil();
        true
    }

    pub(crate) fn submit(&mut self, spec: TaskSpec) {
        let (now, task) = (self.now, Task::new(spec).unwrap());
        self.chief().turn(now, &mut Euclidean).submit(task).unwrap();
        self.settle();
    }

    pub(crate) fn cancel(&mut self, k: u128) -> bool {
        let now = self.now;
        let cancelled = self.chief().turn(now, &mut Euclidean).cancel(task_id(k)).unwrap();
        self.settle();
        cancelled
    }

    pub(crate) fn report(&mut self, robot: u128, task: u128, report: Report) {
        let now = self.now;
        self.robot(robot)
            .report(now, task_id(task), report, &mut Euclidean)
            .unwrap();
        self.settle();
    }

    /// The robot does a task of one stop, at once.
    pub(crate) fn work(&mut self, robot: u128, task: u128) {
        self.report(robot, task, Report::Begun);
        self.report(robot, task, Report::StopDone);
    }

    pub(crate) fn state(&self, k: u128) -> TaskState {
        self.first().record(task_id(k)).unwrap().state.clone()
    }

    pub(crate) fn phase(&self, k: u128) -> Phase {
        self.state(k).phase
    }

    /// The robot that has accepted a task.
    pub(crate) fn owner(&self, k: u128) -> Option<u128> {
        let state = self.state(k);
        let owned = matches!(state.phase, Phase::Held | Phase::Running(_));
        state.robot.filter(|_| owned).map(|robot| robot.uuid().as_u128())
    }

    pub(crate) fn is_owned(&self, k: u128) -> bool {
        self.owner(k).is_some()
    }

    pub(crate) fn permit(&mut self, robot: u128, task: u128) -> Option<Epoch> {
        let now = self.now;
        self.robot(robot).permit(task_id(task), now)
    }

    /// How often a kind of message was said.
    pub(crate) fn count(&self, kind: &str) -> usize {
        self.said
            .iter()
            .filter(|(_, message)| name(message) == kind)
            .count()
    }

    /// Who said a kind of message.
    pub(crate) fn sayers(&self, kind: &str) -> Vec<u128> {
        let said = self.said.iter().filter(|(_, message)| name(message) == kind);
        said.map(|(from, _)| from.robot().uuid().as_u128()).collect()
    }

    /// What the application on a robot was told to do, in short.
    pub(crate) fn orders(&self, k: u128) -> Vec<Order> {
        let to = robot_id(k).node();
        let order = |(_, node, event): &(Time, NodeId, Event)| match event {
            Event::Start { task, .. } if *node == to => Some(Order::Start(number(task.id()))),
            Event::Stop { task, why } if *node == to => Some(Order::Stop(number(*task), why.clone())),
            Event::Charge { .. } if *node == to => Some(Order::Charge),
            _ => None,
        };
        self.told.iter().filter_map(order).collect()
    }

    /// The coordinator's events that `pick` picks.
    pub(crate) fn news<T>(&self, pick: impl Fn(&Event) -> Option<T>) -> Vec<T> {
        let chief = self.told.iter().filter(|(_, node, _)| *node == CHIEF);
        chief.filter_map(|(_, _, event)| pick(event)).collect()
    }
}

#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Order {
    Start(u128),
    Stop(u128, StopReason),
    Charge,
}

pub(crate) fn number(task: TaskId) -> u128 {
    task.uuid().as_u128()
}

pub(crate) fn name(message: &Message) -> &'static str {
    let kind = wire::kind(&wire::encode(message)).unwrap();
    fleet_core::message::KINDS[kind]
}
