"""A body that takes velocities, falls, and is localised anew."""

from mock_robot import BRIEF, WITHIN, Case


class Velocities(Case):
    def setUp(self):
        super().setUp()
        self.seconds = []

        @self.robot.velocity(ahead=0.8, turn=1.2)
        def walk(ahead, left, turn, seconds):
            self.seconds.append(seconds)
            self.events.append((ahead, left, turn))

        self.start(drives=False)

    def go(self, ahead, seconds):
        self.send({"do": "velocity", "ahead": ahead, "left": 0.1, "turn": -1, "seq": self.state["seq"], "for": seconds})

    def test_a_velocity_expires_and_an_expired_one_is_not_given(self):
        self.assertEqual(self.hello["velocity"]["ahead"], 0.8)
        self.go(0.7, 0.0)
        self.no_answer()
        self.go(0.5, BRIEF)
        self.happens((0, 0, 0))
        self.assertEqual(self.events, [(0.5, 0.1, -1), (0, 0, 0)])
        self.assertLess(self.seconds[0], BRIEF)

    def test_a_closed_socket_stops_the_body_before_the_next_hello(self):
        self.go(0.5, 2 * WITHIN)
        self.happens((0.5, 0.1, -1))
        self.connect()
        self.assertEqual(self.events[-1], (0, 0, 0))


class States(Case):
    def test_only_a_new_localisation_is_told_and_only_once(self):
        counts = [5]
        self.assertNotIn("localised", self.start(localisations=lambda: counts[-1]))
        counts.append(6)
        self.state_with(lambda state: state.get("localised"))
        self.assertNotIn("localised", self.read())

    def test_a_body_stays_fallen_while_that_reading_fails(self):
        state = self.start(fallen=[True].pop, manual=lambda: False, pose_age=lambda: 0.25)
        self.assertEqual(state, {"seq": 1, "pose": [1, 2, 3], "pose_age": 0.25, "fallen": True})
        self.assertTrue(self.state_with(lambda state: "unavailable" in state)["fallen"])
