"""Compares the requests of a robot, given as JSON on the standard input, with what ROS's own serialiser makes."""

import json
import math
import sys

from action_msgs.msg import GoalInfo
from action_msgs.srv import CancelGoal
from geometry_msgs.msg import PoseStamped
from rclpy.serialization import serialize_message
from std_msgs.msg import String
from std_srvs.srv import Trigger
from unique_identifier_msgs.msg import UUID

HEADER = 4


def joined(*fields):
    """The encoding of a message with these fields. PyPI has no `nav2_msgs`, but it has the types of their fields."""
    encoding = bytearray(serialize_message(fields[0]))
    for field in fields[1:]:
        assert (len(encoding) - HEADER) % 8 == 0, "only then is the field aligned as it is by itself"
        encoding += serialize_message(field)[HEADER:]
    return encoding


sent = {name: bytes(payload) for name, payload in json.load(sys.stdin).items()}
goal_id = UUID(uuid=list(sent["send_goal"][HEADER : HEADER + 16]))
pose = PoseStamped()
pose.header.frame_id = "hall_2/map"
pose.pose.position.x, pose.pose.position.y = 2.5, 4.0
pose.pose.orientation.z, pose.pose.orientation.w = math.sin(math.pi / 4), math.cos(math.pi / 4)
send_goal = joined(goal_id, pose, String())
send_goal[43] = 0  # the padding after the frame, which ROS leaves unset
expected = {
    "send_goal": send_goal,
    "get_result": joined(goal_id),
    "cancel_goal": joined(CancelGoal.Request(goal_info=GoalInfo(goal_id=goal_id))),
    "trigger": joined(Trigger.Request())[: HEADER + 1],  # without three bytes of unset padding
}
for name, payload in expected.items():
    assert sent[name] == payload, f"{name}: sent {sent[name].hex()}, ROS has {payload.hex()}"
