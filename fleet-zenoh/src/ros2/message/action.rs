//! The parts of `NavigateToPose`, the action with which Nav2 drives a robot.

use super::*;

fields! {
    /// Asks a robot to drive to a pose.
    SendGoal as "nav2_msgs/action/NavigateToPose_SendGoal_Request" {
        /// The id of the goal: a new one for each.
        goal_id: Uuid,
        /// Where the robot is to be, and which way it is to look.
        pose: PoseStamped,
        /// The file of the behavior tree; empty for the usual one.
        #[serde(with = "cdr::text")]
        behavior_tree: String,
    }
}

fields! {
    /// Whether the robot takes the goal.
    GoalAnswer as "nav2_msgs/action/NavigateToPose_SendGoal_Response" {
        /// Whether the server has accepted the goal.
        accepted: bool,
        /// When that was.
        stamp: Time,
    }
}

fields! {
    /// Asks how a goal ends. The answer comes when the goal has ended.
    GetResult as "nav2_msgs/action/NavigateToPose_GetResult_Request" {
        /// The id of the goal.
        goal_id: Uuid,
    }
}

fields! {
    /// Asks a robot to give up a goal.
    CancelGoal as "action_msgs/srv/CancelGoal_Request" {
        /// The goal. With a stamp of zero, only this one.
        goal_info: GoalInfo,
    }
}

fields! {
    /// The beginning of what a robot tells on its way. What follows differs between versions of Nav2.
    Feedback as "nav2_msgs/action/NavigateToPose_FeedbackMessage" {
        /// The id of the goal.
        goal_id: Uuid,
        /// Where the robot is.
        pose: PoseStamped,
    }
}
