//! Lends a node to one input, and lets each part do what follows from it.

use core::time::Duration;

use super::Routing;
use crate::context::Context;
use crate::node::Node;
use crate::node::replay::recording::Input;
use crate::node::robot::RobotRole;
use crate::time::Time;
use crate::travel::{HeldUp, Travel};

/// The work of any call, such as reading a heartbeat and answering it.
const CALL: Duration = Duration::from_micros(3);

impl Node {
    /// Runs `act`, and then the steps of all parts.
    pub(crate) fn with<R>(
        &mut self,
        now: Time,
        travel: &mut dyn Travel,
        act: impl FnOnce(&mut Routing<'_>, &mut Context<'_>) -> R,
    ) -> R {
        // This way the compiler translates the rest only once.
        let (mut act, mut result) = (Some(act), None);
        self.run(now, travel, &mut |node, cx| {
            result = act.take().map(|act| act(node, cx))
        });
        result.expect("`run` calls its closure once")
    }

    /// The same for something that only the robot on this node does, if there is one.
    pub(crate) fn with_robot(
        &mut self,
        now: Time,
        travel: &mut dyn Travel,
        act: impl FnOnce(&mut RobotRole, &mut Context<'_>),
    ) {
        self.with(now, travel, |node, cx| {
            node.robot.as_mut().map(|robot| act(robot, cx))
        });
    }

    /// Only runs the steps of all parts.
    pub(crate) fn step(&mut self, now: Time, travel: &mut dyn Travel) {
        self.run(now, travel, &mut |_, _| ());
    }

    fn run(
        &mut self,
        now: Time,
        travel: &mut dyn Travel,
        act: &mut dyn FnMut(&mut Routing<'_>, &mut Context<'_>),
    ) {
        self.see_pause(now);
        self.meter.charge(CALL);
        self.link.refill(now, self.coordinator.is_some(), &self.config);
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.see_standing(now);
        }
        let measured = self.coordinator.as_ref().and_then(|it| it.holdups());
        let holdups = measured.or_else(|| self.robot.as_ref()?.holdups()).cloned();
        let mut cx = Context {
            now: self.calendar.at(now),
            config: self.live_config.as_deref().unwrap_or(&self.config),
            scheme: match &self.scheme {
                Some(custom) => &*custom.0,
                None => &self.config.scheme,
            },
            allocator: self.allocator.as_ref().map(|custom| &*custom.0),
            travel: HeldUp::new(travel, &mut self.meter, holdups),
            out: &mut self.out,
        };
        let mut node = Routing {
            me: &self.me,
            robot: &mut self.robot,
            coordinator: &mut self.coordinator,
            distributed: &mut self.distributed,
            calendar: &mut self.calendar,
            store: &mut self.store,
            parts: &mut self.parts,
        };
        act(&mut node, &mut cx);
        loop {
            while let Some((message, results)) = cx.out.next_own() {
                node.handle_with_results(node.me.id, message, &results, &mut cx);
            }
            node.step_strategy(&mut cx);
            while let Some(frame) = cx.out.next_own_extension() {
                if node.me.is_admitted() {
                    node.handle_extension(node.me.id, &frame, &mut cx);
                }
            }
            node.step_parts(&mut cx);
            if cx.out.has_no_own() {
                break;
            }
        }
        if self.parts.settings.take_change() {
            self.refresh_config();
        }
    }

    /// Derives the settings in use from the node's own, which stay as they are because nodes compare them when they meet.
    /// Call this after each change of either.
    pub(crate) fn refresh_config(&mut self) {
        let retry = self.link.retry(self.config.retry);
        let live = self.parts.settings.derive(&self.config, retry);
        let [before, after] = [&self.live_config, &live].map(|it| it.as_deref().unwrap_or(&self.config));
        self.parts.resources.change(&before.resources, &after.resources);
        self.live_config = live;
    }

    /// Every public method that changes a coordinator calls this first.
    pub(crate) fn note<'a>(&mut self, input: impl FnOnce() -> Input<'a>) {
        self.recorder.take_if(|recorder| !recorder.note(&input()));
    }
}
