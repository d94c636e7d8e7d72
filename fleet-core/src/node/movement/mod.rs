//! A node's part in [traffic control](crate::movement): its frames, and which robots a witness listens to.

mod bodies;
mod control;

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::time::Duration;

use self::bodies::{Bodies, OwnBody};
use super::admission::process::Process;
use super::part::Part;
use super::resources::Resources;
use super::robot::RobotRole;
use crate::computation::Lendable;
use crate::config::Config;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::features::Features;
use crate::ids::{NodeId, RobotId};
use crate::invalid::Invalid;
use crate::movement::{Follower, Leader, Message, Pace, Roster, Stay};
use crate::output::Event;
use crate::place::{Place, Point};
use crate::resource::{self, Resource};
use crate::sorted::{SortedMap, SortedSet};
use crate::store::Store;
use crate::task::{Priority, Task};
use crate::time::Time;

/// A robot is refused when it has not answered this many questions, one for each of its heartbeats. Fewer could all be
/// lost.
const QUESTIONS: u32 = 10;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Movement {
    follower: Follower,
    /// `None` at a robot, and in a fleet without traffic control.
    leader: Option<Box<Leader>>,
    /// At a robot that may become a witness: the leader that it would begin with. To build one takes too long then.
    spare: Option<Box<Leader>>,
    /// How often the resources had changed when the leader last got them.
    resource_changes: u64,
    /// At a robot: whether its application expects traffic control, and the witnesses that have said that there is none.
    is_expected: bool,
    deniers: SortedSet<NodeId>,
    /// At a witness: which robots keep to grants.
    robots: SortedMap<RobotId, Compliance>,
    own_body: OwnBody,
    bodies: Bodies,
    /// At a robot without traffic control: how long its own drives have taken.
    pace: Pace,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Compliance {
    /// The robot has reported under this restart count.
    Reports(u32),
    /// It was asked this often, and has not reported.
    Asked(u32),
}

impl Movement {
    /// Checks that traffic control, if this witness has it, can work with these `resources`.
    pub(super) fn check_resources(&self, resources: &[Resource]) -> Result<(), Invalid> {
        self.leader
            .as_ref()
            .map_or(Ok(()), |leader| leader.check_resources(resources))
    }

    /// Whether the body of this robot stands before an obstacle.
    pub(super) fn is_obstructed(&self) -> bool {
        let obstruction = self.own_body.news().obstruction.as_ref();
        obstruction.is_some_and(|found| found.is_there)
    }

    /// Whether the robot's own body has fallen, doubts its pose, or is steered by hand.
    pub(super) fn needs_person(&self) -> bool {
        self.own_body.news().trouble.is_some()
    }

    pub(super) fn computations(&mut self) -> impl Iterator<Item = &mut dyn Lendable> {
        self.leader.iter_mut().flat_map(|leader| leader.computations())
    }

    pub(super) fn handle_timeout(&mut self, cx: &mut Context<'_>) {
        if let Some(leader) = &mut self.leader {
            leader.handle_timeout(cx);
        }
    }

    /// A witness that takes part tells a robot whether it `controls` the traffic. One is enough to make the robot keep to
    /// grants, but only a majority lets it drive freely again.
    pub(super) fn learn(&mut self, witness: NodeId, controls: bool, config: &Config) {
        if controls {
            self.deniers.remove(&witness);
            self.follower.is_on = true;
        } else if self.follower.is_on && !self.is_expected && config.is_witness(witness) {
            self.deniers.insert(witness);
            if config
                .quorum()
                .is_majority(|witness| self.deniers.contains(&witness))
            {
                self.deniers.clear();
                self.follower.turn_off();
            }
        }
    }

    /// Whether a witness may listen to this start of a robot. If not, it asks the robot for a report.
    ///
    /// A robot gets neither tasks nor leases from a witness that does not listen to it.
    pub(super) fn admits(&mut self, robot: RobotId, boot: u32, cx: &mut Context<'_>) -> bool {
        let compliance = self.robots.get(&robot).copied();
        if self.leader.is_none() || compliance == Some(Compliance::Reports(boot)) {
            return true;
        }
        let asked = match compliance {
            Some(Compliance::Asked(asked)) => asked.saturating_add(1),
            _ => 1,
        };
        self.note(robot, Compliance::Asked(asked), cx);
        if asked == QUESTIONS {
            cx.out.event(Event::RobotRefused(robot));
        }
        Message::Ask.send(robot.node(), cx);
        false
    }

    fn note(&mut self, robot: RobotId, compliance: Compliance, cx: &Context<'_>) {
        if self.robots.len() >= cx.config.limits.robots && !self.robots.contains_key(&robot) {
            // A robot that is forgotten here is only asked again.
            self.robots.pop_first();
        }
        self.robots.insert(robot, compliance);
    }

    fn refused(&self) -> Vec<RobotId> {
        let is_refused = |compliance: &Compliance| matches!(compliance, Compliance::Asked(QUESTIONS..));
        let refused = self
            .robots
            .iter()
            .filter(|(_, compliance)| is_refused(compliance));
        refused.map(|(robot, _)| *robot).collect()
    }

    /// The node has become a witness, or is none any more.
    fn begin_anew(&mut self, leader: Option<Box<Leader>>) {
        // The next step gives the leader the present resources.
        (self.leader, self.resource_changes) = (leader, u64::MAX);
        (self.robots, self.bodies) = Default::default();
    }
}

/// Keeps a robot to its grants, and lets the witness that leads plan and grant.
pub(crate) struct MovementHandler<'a> {
    pub(crate) movement: &'a mut Movement,
    pub(crate) robot: &'a mut Option<RobotRole>,
    pub(crate) coordinator: &'a mut Option<Coordinator>,
    pub(crate) store: &'a mut Store,
    pub(crate) me: &'a Process,
    pub(crate) resources: &'a Resources,
}

impl MovementHandler<'_> {
    pub(super) fn receive(&mut self, from: NodeId, message: Message, cx: &mut Context<'_>) {
        let movement = &mut *self.movement;
        let is_from_witness = cx.config.is_witness(from);
        match (message.unpacked(), self.robot.as_mut()) {
            (Message::Ask, Some(_)) if is_from_witness => movement.follower.receive_question(from, cx),
            (Message::Answer(answer), Some(robot)) if is_from_witness => {
                movement.follower.receive(from, &answer, robot.boot(), cx);
                answer
                    .pace
                    .into_iter()
                    .for_each(|percent| robot.set_pace(percent, cx));
            }
            (Message::ConfirmPose(boot, number), Some(robot)) if is_from_witness => {
                let own = &mut movement.own_body;
                own.confirmed = own.confirmed.max((boot == robot.boot()).then_some(number));
                own.repeat(cx.now.time);
            }
            (Message::Report(mut report), _) => {
                if let Some(leader) = &mut movement.leader {
                    let stated = self.me.register().features(from, report.stamp.boot);
                    report.reads_limits = stated.map(|stated| stated.has(Features::LANE_LIMITS));
                    leader.receive(from.robot(), report, cx);
                    movement.note(from.robot(), Compliance::Reports(report.stamp.boot), cx);
                }
            }
            (Message::Body(boot, sent, news), _) if self.coordinator.is_some() => {
                let news = movement.bodies.receive(from.robot(), (boot, sent), news, cx);
                if let Some((leader, news)) = movement.leader.as_mut().zip(news) {
                    leader.receive_body(from.robot(), news, cx.now.time);
                }
            }
            _ => {}
        }
    }

    pub(super) fn step(&mut self, cx: &mut Context<'_>) {
        let movement = &mut *self.movement;
        if let Some(robot) = self.robot {
            if !movement.follower.is_on {
                robot.keep_pace(movement.pace.told.unwrap_or(100), cx);
            }
            // Before the claim, which the leader takes by this news.
            let witnesses = cx.config.witnesses.iter().copied();
            let witnesses = witnesses.filter(|witness| !self.me.knows_lack(*witness, Features::BODY_NEWS));
            let is_current = |witness: NodeId| !self.me.knows_lack(witness, Features::BODY_STATE);
            movement.own_body.send(
                robot.boot(),
                witnesses.map(|witness| (witness, is_current(witness))),
                cx,
            );
            let lacks_sizes = |witness: &NodeId| self.me.knows_lack(*witness, Features::SIZES);
            let all = cx.config.witnesses.iter().chain(&cx.config.successors).copied();
            movement.follower.hides_sightings = movement.follower.is_on && !all.clone().all(is_current);
            movement.follower.earlier = all
                .filter(|witness| movement.follower.is_on && lacks_sizes(witness))
                .collect();
            movement.follower.step(robot.boot(), robot.speed(), cx);
        }
        if let Some((leader, coordinator)) = movement.leader.as_mut().zip(self.coordinator.as_mut()) {
            // Robots report to the witness that has answered last. That must be one that can store.
            let leads = coordinator.leads(cx.now.time) && coordinator.witness().has_quorum(cx.now.time);
            let me = leads.then_some(self.me.id);
            let priority = |robot| {
                let tasks = coordinator
                    .member(robot)
                    .into_iter()
                    .flat_map(|member| &member.holds);
                let priorities = tasks.filter_map(|task| coordinator.priority_of(*task));
                priorities.max().unwrap_or(Priority::Normal)
            };
            let robot = |robot| coordinator.member(robot).map(|member| member.robot());
            let changes = self.resources.changes();
            if core::mem::replace(&mut movement.resource_changes, changes) != changes {
                leader.set_resources(&cx.config.resources);
            }
            let config = cx.config;
            let stay = |robot, goal| {
                let tasks = coordinator
                    .member(robot)
                    .into_iter()
                    .flat_map(|member| &member.holds);
                stay_at(
                    goal,
                    tasks.filter_map(|task| Some(&*coordinator.record(*task)?.task)),
                    config,
                )
            };
            let roster = Roster {
                stay: &stay,
                priority: &priority,
                robot: &robot,
            };
            leader.step(me, &roster, &mut *self.store, cx);
            let (bodies, queue) = (&movement.bodies, self.resources.queue());
            let condition = |robot| {
                let trouble = bodies.trouble(robot, cx.now.time, cx.config);
                let obstacle = trouble.or_else(|| bodies.obstacle(robot, cx.now.time, cx.config));
                obstacle.or_else(|| coordinator.condition(robot, queue, cx.now, cx.config))
            };
            let survey = leader.survey(&condition, cx);
            cx.travel.charge(leader.take_work());
            if survey.is_some() || !leads {
                coordinator.see_floor(survey, cx);
            }
        }
    }
}

/// What a robot with these `tasks` will do at `goal`.
fn stay_at<'a>(goal: Point, tasks: impl Iterator<Item = &'a Task>, config: &Config) -> Stay {
    let (place, mut stay) = (Place::Point(goal), None::<Stay>);
    for stops in tasks.map(Task::stops) {
        if let Some(k) = stops.iter().position(|stop| stop.place == place) {
            let (_, then) = stay.get_or_insert((stops[k].service, None));
            *then = then.or(stops.get(k + 1).and_then(|next| next.place.point()));
        }
    }
    let charges = config.chargers.contains(&place)
        || resource::chargers(&config.resources).any(|it| it.stops.contains(&place));
    stay.unwrap_or((if charges { Duration::MAX } else { Duration::ZERO }, None))
}

impl Part for Movement {
    fn next_timeout(&self) -> Option<Time> {
        let leader = self.leader.as_ref().and_then(|leader| leader.next_timeout());
        [self.follower.next_timeout(), self.own_body.next_timeout(), leader]
            .into_iter()
            .flatten()
            .min()
    }

    fn set_process(&mut self, process: u64) {
        self.follower.process = process;
    }

    fn take_seat(&mut self) {
        self.begin_anew(self.spare.clone());
    }

    fn give_up_seat(&mut self, _: RobotId, _: &Store) {
        self.begin_anew(None);
    }
}
