"""A body that only takes velocities, and drifts by 1.5 m a minute."""

import cmath
import threading
import time

import fleet

robot = fleet.Robot(stops_itself=True)


class Legs:
    def __init__(self):
        self.lock = threading.RLock()
        self.place = self.velocity = 0j
        self.heading = self.turn = 0.0
        self.since = self.until = time.monotonic()

    def pose(self):
        with self.lock:
            now = time.monotonic()
            seconds = max(min(now, self.until) - self.since, 0.0)
            self.place += self.velocity * cmath.rect(seconds, self.heading) + 0.025j * (now - self.since)
            self.heading, self.since = self.heading + self.turn * seconds, now
            return self.place.real, self.place.imag, self.heading

    def walk(self, ahead, left, turn, seconds):
        with self.lock:
            self.pose()
            self.velocity, self.turn, self.until = complex(ahead, left), turn, self.since + seconds


legs = Legs()
robot.velocity(ahead=2, sideways=0.5, turn=3, lag=0)(legs.walk)
robot.run(pose=legs.pose)
