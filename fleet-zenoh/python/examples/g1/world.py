"""Unitree G1s in MuJoCo. Each walks by its makers' policy, and offers what a real one's SDK does. This knows no fleet."""

from __future__ import annotations

import math
import threading
import time
from pathlib import Path
from typing import Any

import mujoco  # type: ignore[import-not-found, import-untyped, unused-ignore]
import numpy as np  # type: ignore[import-not-found, unused-ignore]

TICK = 0.02  # seconds between two runs of the policy
STEPS = 5  # of the physics in that time
GAIT = 0.8  # seconds for two steps
POSES = 0.5  # seconds between two poses
HEIGHT = 0.79  # of the pelvis
STANCE = np.array([-0.1, 0, 0, 0.3, -0.2, 0] * 2)
COLOURS = [(0.2, 0.45, 0.8), (0.85, 0.35, 0.2), (0.2, 0.6, 0.4), (0.55, 0.35, 0.7), (0.25, 0.27, 0.3)]


class Policy:
    """One LSTM layer and two dense ones, from a body's senses to the targets of its twelve joints."""

    def __init__(self, weights: dict[str, Any]) -> None:
        self.weights = weights
        self.hidden: Any = np.zeros(64)
        self.cell: Any = np.zeros(64)
        self.action: Any = np.zeros(12)

    def act(self, position: Any, velocity: Any, command: Any, seconds: float) -> Any:
        (w, x, y, z), phase, net = position[3:7], math.tau * seconds / GAIT, self.weights
        gravity = [2 * (w * y - z * x), -2 * (z * y + w * x), 1 - 2 * (w * w + z * z)]
        body = [velocity[3:6] * 0.25, gravity, np.multiply(command, [2, 2, 0.25])]
        joints = [position[7:] - STANCE, velocity[6:] * 0.05, self.action]
        senses = np.concatenate([*body, *joints, [math.sin(phase), math.cos(phase)]])
        gates = (net["lstm_w_ih"] @ senses + net["lstm_b_ih"] + net["lstm_w_hh"] @ self.hidden + net["lstm_b_hh"]).reshape(4, -1)
        enter, keep, _, leave = (1 + np.tanh(gates / 2)) / 2
        self.cell = keep * self.cell + enter * np.tanh(gates[2])
        self.hidden = leave * np.tanh(self.cell)
        layer = net["w1"] @ self.hidden + net["b1"]
        self.action = net["w2"] @ (np.maximum(layer, 0) + np.expm1(np.minimum(layer, 0))) + net["b2"]
        return STANCE + 0.25 * self.action


class G1:
    """One robot. With a velocity of zero it steps in place, and drifts."""

    def __init__(self, data: Any, number: int, weights: dict[str, Any]) -> None:
        self.position, self.velocity = data.qpos.reshape(-1, 19)[number], data.qvel.reshape(-1, 18)[number]
        self.targets, self.weights = data.ctrl.reshape(-1, 12)[number], weights
        self.policy: Policy | None = None
        self.command = ((0.0, 0.0, 0.0), 0.0)  # and when it ends
        self.origin = (0.0, 0.0, 0.0)  # of its odometry
        self.grips: list[tuple[float, tuple[float, float, float]]] = []  # each change of the load, and its true pose
        self.localised = 0
        self.stand_up()
        self.measure()

    # The SDK.

    def walk(self, ahead: float, left: float, turn: float, seconds: float) -> None:
        self.command = ((ahead, left, turn), time.monotonic() + seconds)

    def grip(self, boxes: float) -> None:
        """The model has no hands, so this only counts."""
        self.grips.append((boxes, self.true_pose()))

    def pose(self) -> tuple[float, float, float]:
        return self.measured[0]

    def age(self) -> float:
        return time.monotonic() - self.measured[1]

    def localisations(self) -> int:
        return self.localised

    def load(self) -> float:
        return sum(boxes for boxes, _ in self.grips)

    def lies(self) -> bool:
        """Whether it is low, or leans by more than 30 degrees."""
        return bool(self.position[2] < 0.55 or math.hypot(*self.position[4:6]) > math.sin(math.radians(15)))

    def radius(self) -> float:
        return 1.0 if self.lies() else 0.4

    # What happens to it. Hold the world's lock.

    def trip(self, direction: float) -> None:
        self.policy = None
        self.velocity[:2] += [0.8 * math.cos(direction), 0.8 * math.sin(direction)]

    def stand_up(self) -> None:
        self.position[2:], self.velocity[:] = [HEIGHT, 1, 0, 0, 0, *STANCE], 0
        self.policy = Policy(self.weights)

    def reset_odometry(self) -> None:
        self.origin = self.true_pose()

    def localise(self) -> None:
        self.origin = (0.0, 0.0, 0.0)
        self.measure()
        self.localised += 1

    # The simulation.

    def true_pose(self) -> tuple[float, float, float]:
        east, north, _, w, x, y, z = self.position[:7].tolist()
        return east, north, math.atan2(2 * (w * z + x * y), 1 - 2 * (y * y + z * z))

    def measure(self) -> None:
        x, y, heading = (true - origin for true, origin in zip(self.true_pose(), self.origin))
        sin, cos = math.sin(self.origin[2]), math.cos(self.origin[2])
        self.measured = ((cos * x + sin * y, cos * y - sin * x, math.remainder(heading, math.tau)), time.monotonic())

    def tick(self, seconds: float) -> None:
        command, end = self.command
        command = command if time.monotonic() < end else (0.0, 0.0, 0.0)
        self.targets[:] = self.policy.act(self.position, self.velocity, command, seconds) if self.policy else STANCE
        if self.age() >= POSES:
            self.measure()


class World:
    """A `scene` in MJCF, with a robot at each of `starts`. `folder` has `g1.xml` and `policy.npz`."""

    def __init__(self, folder: Path, scene: str, starts: dict[str, tuple[float, float]]) -> None:
        spec = mujoco.MjSpec.from_string(scene)
        for number, (name, at) in enumerate(starts.items()):
            robot = mujoco.MjSpec.from_file(str(folder / "g1.xml"))
            for geom in robot.geoms:
                # A robot collides with all but itself.
                geom.contype, geom.conaffinity = 2 << number, 0xFFFF ^ (2 << number)
                geom.rgba = [*COLOURS[number % len(COLOURS)], 1]
            box = {"type": mujoco.mjtGeom.mjGEOM_BOX, "size": [0.11] * 3, "pos": [0.24, 0, 0.15], "rgba": [0.85, 0.65, 0.35, 0]}
            robot.body("pelvis").add_site(name="box", **box)
            spec.attach(robot, prefix=f"{name}/", frame=spec.worldbody.add_frame(pos=[*at, 0]))
        self.model = spec.compile()
        self.model.opt.timestep = TICK / STEPS
        self.data, self.lock = mujoco.MjData(self.model), threading.Lock()
        weights = {name: array.astype(float) for name, array in np.load(folder / "policy.npz").items()}
        self.robots = {name: G1(self.data, number, weights) for number, name in enumerate(starts)}
        self.touches = 0  # ticks in which two robots were in contact
        self.is_over = False

    def tick(self) -> None:
        for name, robot in self.robots.items():
            robot.tick(self.data.time)
            self.model.site(f"{name}/box").rgba[3] = robot.load() > 0
        mujoco.mj_step(self.model, self.data, STEPS)
        self.touches += bool(self.model.geom_bodyid[self.data.contact.geom].all(axis=1).any())

    def run(self) -> None:
        """Keeps up with the clock. On a busy machine the world is slower."""
        due = time.monotonic()
        while not self.is_over:
            with self.lock:
                self.tick()
            due = max(due + TICK, time.monotonic() - 0.1)
            time.sleep(max(due - time.monotonic(), 0.0))
