//! The rule "send the nearest free robot".

use fleet_core::allocate::custom::{CustomAllocator, View};
use fleet_core::{RobotId, TaskId, Travel};

/// A robot and a task that it can do now, by their numbers.
#[derive(Clone, Copy)]
pub(crate) struct Pair {
    pub(crate) vehicle: usize,
    pub(crate) order: usize,
    pub(crate) class: u8,
    /// To the first stop.
    pub(crate) metres: f64,
}

/// In the most urgent class, the nearest pair. Of equal pairs, that of the older task goes first.
pub(crate) fn nearest(mut pairs: Vec<Pair>) -> Vec<Pair> {
    let rank = |a: &Pair, b: &Pair| {
        let near = a.metres.total_cmp(&b.metres);
        b.class.cmp(&a.class).then(near).then(a.order.cmp(&b.order))
    };
    let mut chosen = Vec::new();
    while let Some(best) = pairs.iter().copied().min_by(rank) {
        pairs.retain(|pair| pair.vehicle != best.vehicle && pair.order != best.order);
        chosen.push(best);
    }
    chosen
}

/// The rule in place of a fleet's auction. Traffic control and charging stay those of the fleet.
#[derive(Debug)]
pub(crate) struct NearestRobot;

impl CustomAllocator for NearestRobot {
    fn propose(&self, view: &View<'_>, travel: &mut dyn Travel) -> Vec<(TaskId, RobotId)> {
        let mut pairs = Vec::new();
        let robots = view.robots.iter().enumerate();
        for (vehicle, free) in robots.filter(|(_, it)| it.tasks.is_empty()) {
            let tasks = view.open.iter().enumerate();
            for (order, open) in tasks.filter(|(_, it)| it.suits(free).is_ok()) {
                let class = open.task.priority() as u8;
                let metres = travel.distance(free.robot.pose().place, open.task.stops()[0].place);
                pairs.extend(metres.map(|metres| Pair {
                    vehicle,
                    order,
                    class,
                    metres,
                }));
            }
        }
        let ids = |pair: Pair| {
            (
                view.open[pair.order].task.id(),
                view.robots[pair.vehicle].robot.id(),
            )
        };
        nearest(pairs).into_iter().map(ids).collect()
    }
}
