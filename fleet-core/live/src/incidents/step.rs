//! Makes single steps.

use fleet_site::protocol::{IncidentStep, StepOrder};
use serde_json::Value;

pub(super) fn step(text: &str, orders: impl IntoIterator<Item = (&'static str, Value)>) -> IncidentStep {
    let order = |(verb, body): (&str, Value)| {
        let mut order = StepOrder::default();
        (order.verb, order.body) = (verb.to_owned(), body);
        order
    };
    let mut step = IncidentStep::default();
    (step.text, step.orders) = (text.to_owned(), orders.into_iter().map(order).collect());
    step
}

pub(super) fn look_at_robot(robot: &str, text: &str) -> IncidentStep {
    let mut step = step(text, []);
    step.robot = Some(robot.to_owned());
    step
}

pub(super) fn look_at_task(task: &str, text: &str) -> IncidentStep {
    let mut step = step(text, []);
    step.task = Some(task.to_owned());
    step
}
