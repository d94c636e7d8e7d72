from world import G1

import fleet


def join(g1: G1, robot: fleet.Robot) -> None:
    robot.velocity(ahead=0.8, sideways=0.4, turn=1.2, sway=0.06)(g1.walk)

    @robot.work
    def work(job: fleet.Work) -> None:
        job.sleep(job.service)  # raises if the robot may no longer act
        g1.grip(sum(job.load))

    robot.run(pose=g1.pose, pose_age=g1.age, localisations=g1.localisations, load=g1.load, fallen=g1.lies, radius=g1.radius)
