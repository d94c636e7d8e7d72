use std::{path::Path, time::SystemTime};

use fleet_core::{
    Config, Driver, Event, FileStorage, Invalid, Node, NodeId, Place, Pose, Report, Robot, StartError, Task,
    TaskId, Time, Transport, Travel,
};

/// Your robot.
trait Body {
    fn pose(&self) -> Pose;
    fn go(&mut self, task: &Task, from_stop: u32);
    fn halt(&mut self); // stops all motion, now
    fn dock(&mut self, at: Place);
    fn task(&self) -> Option<TaskId>; // the task that it is at
    fn act(&mut self) -> Option<Report>; // one small step; then: ready to begin at a stop, or done there, or failed
    fn go_on(&mut self); // the fleet has taken that report
}

type Fleet<N> = Driver<N, FileStorage>;

/// Call this once, when the robot's program starts.
fn join<N: Transport>(me: Robot, net: N, file: &Path, now: Time) -> Result<Fleet<N>, StartError> {
    let config = Config::new(NodeId::from_u128(1));
    let mut fleet = Driver::open(file, net, |boot| Node::robot(config, me, boot))?; // the file counts the starts
    fleet.node_mut().set_utc(now, SystemTime::now().into());
    Ok(fleet)
}

/// Call this in each turn of the robot's control loop.
fn turn<N: Transport>(
    body: &mut impl Body,
    fleet: &mut Fleet<N>,
    map: &mut impl Travel,
    clock: impl Fn() -> Time,
) -> Result<(), Invalid> {
    let posed = fleet.node_mut().moved(body.pose());
    fleet.step(clock(), map);
    while let Some(event) = fleet.next_event() {
        match event {
            Event::Start { task, stops_done, .. } => body.go(&task, stops_done),
            Event::Stop { .. } | Event::Halted => body.halt(),
            Event::Charge { at } | Event::Retreat { at } => body.dock(at),
            _ => {}
        }
    }
    posed?; // events come first: also a robot without a position must hear `Stop`
    if let Some(task) = body.task()
        && fleet.turn(clock(), map).permit(task).is_some() // may the robot still act on this task?
        && let Some(report) = body.act()
        && fleet.turn(clock(), map).report(task, report).is_ok()
    {
        body.go_on(); // a refused report is made again: the task is not released yet, or its team is not there
    }
    Ok(())
}
