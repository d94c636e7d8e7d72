//! The floor, as people see it.

use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use super::order::Closure;
use crate::condition::Blockage;
use crate::ids::RobotId;
use crate::place::Point;

/// Who holds which floor, by the table that a majority has stored. [`Node::floor`](crate::Node::floor) returns it.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct FloorView {
    /// Whether the table grants. A new one first waits until all robots on the floor have reported.
    pub is_started: bool,
    /// For how many robots a new table waits. `None` if it waits for [a person](super::FloorOrder::Start), as it does
    /// when the table before it was lost.
    pub expected: Option<usize>,
    /// The robots that hold floor, in the order of their ids.
    pub holders: Vec<Holder>,
    /// The areas that people have closed.
    pub closures: Vec<Closure>,
    /// The robots that this witness [ignores](crate::Event::RobotRefused).
    pub refused: Vec<RobotId>,
    /// The vertices at which robots with a goal have waited while this witness led, each with the sum of the waits.
    pub lost: Vec<(Point, Duration)>,
}

/// A robot that holds floor.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Holder {
    /// The robot.
    pub robot: RobotId,
    /// The line that the robot holds, from its last vertex on. A single point if it stands.
    pub way: Vec<Point>,
    /// The radius of its body, in metres. A witness that does not hear the robot adds twice its pose error.
    pub radius: f64,
    /// For each point of `way`, the metres that the robot holds around the line that ends there: its radius, the tolerance,
    /// twice its pose error, and its leeway. Between two levels it holds only the ends.
    pub room: Vec<f64>,
    /// The places outside that room at which its body may be, each with the metres that are kept free around it.
    pub sightings: Vec<(Point, f64)>,
    /// The names of the closures that its body is in, or that it may still enter because it holds a way into them.
    pub closures: Vec<String>,
    /// Whether the leader does not hear the robot. It keeps its floor until it returns, or is removed.
    pub is_silent: bool,
    /// For how long the robot has come no nearer to its goal, and why. Only the leader knows this, and tells it from 3 s
    /// on. An obstacle that the robot reports is told at once.
    pub wait: Option<(Duration, Blockage)>,
    /// For how long the robot has waited for its turn at a bottleneck, such as a stop or a single lane. Only the leader knows this.
    pub queued: Option<Duration>,
}
