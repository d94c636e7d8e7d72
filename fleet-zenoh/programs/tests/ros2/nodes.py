"""Two ROS nodes behind the DDS bridge. One watches the fleet and gives it tasks, and one is the sensors of robot 7."""

import json
import sys
import time
from pathlib import Path

import rclpy
from action_msgs.msg import GoalStatus, GoalStatusArray
from diagnostic_msgs.msg import DiagnosticArray
from geometry_msgs.msg import PoseStamped, PoseWithCovarianceStamped
from rclpy.executors import SingleThreadedExecutor
from rclpy.qos import DurabilityPolicy, QoSProfile, qos_profile_sensor_data
from sensor_msgs.msg import BatteryState
from std_msgs.msg import String

rclpy.init()
console, robot = rclpy.create_node("console"), rclpy.create_node("sensors", namespace="/robot_7")
executor = SingleThreadedExecutor()
executor.add_node(console)
executor.add_node(robot)


def until(what, found):
    end = time.monotonic() + 60
    while not (result := found()):
        assert time.monotonic() < end, f"waited in vain until {what}"
        executor.spin_once(timeout_sec=0.05)
    return result


def hear(kind, topic, is_it):
    heard = []
    subscription = console.create_subscription(kind, topic, lambda message: is_it(message) and heard.append(message), 10)
    until(f"{topic} has the message", lambda: heard)
    console.destroy_subscription(subscription)
    return heard[0]


def hear_state(task, state):
    def has_it(array):
        return any(bytes(goal.goal_info.goal_id.uuid).startswith(task) and goal.status == state for goal in array.status_list)

    hear(GoalStatusArray, "/fleet/task_states", has_it)


def hear_diagnosis(text):
    def has_it(array):
        return any(text in f"{value.key} = {value.value}" for status in array.status for value in status.values)

    hear(DiagnosticArray, "/diagnostics", has_it)


def check_announced(ends_of, topic, kind):
    end = until(f"{topic} is in the graph", lambda: ends_of(topic))[0]
    shipped = json.loads(Path(sys.prefix, "share", f"{kind}.json").read_text())
    assert (end.topic_type, str(end.topic_type_hash)) == (kind, shipped["type_hashes"][0]["hash_string"]), end


# The graph has the topics with their types and hashes before any ROS node uses them.
check_announced(console.get_publishers_info_by_topic, "/diagnostics", "diagnostic_msgs/msg/DiagnosticArray")
check_announced(console.get_publishers_info_by_topic, "/fleet/task_states", "action_msgs/msg/GoalStatusArray")
check_announced(console.get_publishers_info_by_topic, "/robot_1/pose", "geometry_msgs/msg/PoseStamped")
check_announced(console.get_publishers_info_by_topic, "/robot_1/battery_state", "sensor_msgs/msg/BatteryState")
check_announced(console.get_subscriptions_info_by_topic, "/fleet/task_requests", "std_msgs/msg/String")

# As on a real robot: the pose is published once and kept, and the battery often and unreliably.
pose = PoseWithCovarianceStamped()
pose.header.frame_id, pose.pose.pose.position.x = "map", 12.5
robot.create_publisher(type(pose), "amcl_pose", QoSProfile(depth=1, durability=DurabilityPolicy.TRANSIENT_LOCAL)).publish(pose)
battery = robot.create_publisher(BatteryState, "battery_state", qos_profile_sensor_data)
robot.create_timer(0.1, lambda: battery.publish(BatteryState(percentage=0.6)))
requests = console.create_publisher(String, "/fleet/task_requests", 10)
hear(PoseStamped, "/fleet/robot_7/pose", lambda seen: seen.pose.position.x == 12.5)
state = hear(BatteryState, "/fleet/robot_7/battery_state", lambda seen: abs(seen.percentage - 0.6) < 1e-3)
assert state.power_supply_status == BatteryState.POWER_SUPPLY_STATUS_UNKNOWN
assert console.count_publishers("/robot_7/battery_state") == 1, "the fleet leaves that topic to the robot"

until("the fleet listens", requests.get_subscription_count)
requests.publish(String(data=json.dumps({"id": "from-ros", "robot": "robot-1", "stops": [{"x": 2, "y": 1}]})))
hear_state(b"from-ros", GoalStatus.STATUS_SUCCEEDED)
hear_diagnosis("task from-ros = SUCCEEDED, robot_1")
hear(PoseStamped, "/robot_1/pose", lambda seen: seen.pose.position.y == 1.0)
requests.publish(String(data=json.dumps({"id": "far", "robot": "robot-1", "stops": [{"x": 90000, "y": 1}]})))
hear_state(b"far", GoalStatus.STATUS_EXECUTING)
requests.publish(String(data=json.dumps({"id": "empty", "stops": []})))
hear_diagnosis("task empty: stops")
rclpy.shutdown()
