//! Why Nav2 has aborted a goal. The codes are those of the actions in `nav2_msgs`, from Iron on.

use super::cdr::{self, Text};
use super::message::GoalState;

/// The kind of failure that has ended a drive. [`Navigator::cause`](super::Navigator::cause) returns it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Cause {
    /// Something is in the way, or on the goal.
    Obstacle,
    /// A fault of the robot that may pass, such as a missing transform, or a pose on an occupied cell.
    Fault,
    /// The same goal would fail again: it is outside the map, or Nav2 is set up wrongly.
    Lasting,
    /// The server does not tell. Humble never does.
    Unknown,
}

impl Cause {
    /// Reads the result of a goal. Of all that has failed in its tree, Nav2 sends the lowest code.
    pub(super) fn of(reply: &[u8]) -> Self {
        match code(reply) {
            // The controller: PATIENCE_EXCEEDED, FAILED_TO_MAKE_PROGRESS, NO_VALID_CONTROL.
            104..=106
            // The planner: GOAL_OCCUPIED, NO_VALID_PATH. The route server: NO_VALID_ROUTE.
            | 206 | 208 | 306 | 308 | 405
            // SMOOTHED_PATH_IN_COLLISION, and COLLISION_AHEAD of the recoveries.
            | 503 | 703 | 714 | 723 => Cause::Obstacle,
            // TF_ERROR.
            102 | 202 | 302 | 401 | 702 | 712 | 722 | 732 | 9002
            // GOAL_REJECTED, SEND_GOAL_FAILURE, INVALID_PATH.
            | 1 | 2 | 103 | 505
            // START_OUTSIDE_MAP and START_OCCUPIED are about the robot's own place, so no other way would help.
            | 203 | 205 | 303 | 305
            // Timeouts, but for those of a search or a recovery: these also run out of time when no way is left.
            | 107 | 108 | 502 | 9003 => Cause::Fault,
            // GOAL_OUTSIDE_MAP.
            204 | 304
            // A tree that asks wrongly: NO_VIAPOINTS_GIVEN, INVALID_EDGE_SCORER_USE, INVALID_INPUT.
            | 309 | 407 | 713 | 724
            // A controller, planner, graph, smoother or tree that Nav2 does not have.
            | 101 | 201 | 301 | 402 | 501 | 9001 => Cause::Lasting,
            _ => Cause::Unknown,
        }
    }
}

fn code(reply: &[u8]) -> u16 {
    cdr::decode_start::<(GoalState, u16)>(reply).map_or(0, |(_, code)| code)
}

/// Why a drive ended, for people. Humble sends no code and no text, and Iron no text.
pub(super) fn reason(reply: &[u8]) -> String {
    match (cdr::decode_start::<(GoalState, u16, Text)>(reply), code(reply)) {
        (Ok((_, _, Text(text))), _) if !text.is_empty() => text,
        (_, 0) => String::new(),
        (_, code) => format!("error code {code}"),
    }
}
