//! The robots of a site. A smaller fleet consists of the first robots of a larger one.

use super::dice::Dice;

pub(super) struct Robots {
    /// The radius and the speed of each size, the smaller first.
    pub(super) sizes: Vec<(f64, f64)>,
    /// One robot of this many has the last size.
    large_every: usize,
    tolerance: f64,
    pose_error: f64,
    leeway: f64,
    acceleration: f64,
    turning_rate: f64,
    /// Joules, for about two hours of work.
    capacity: usize,
}

impl Robots {
    pub(super) fn draw(dice: &mut Dice) -> Self {
        let mut sizes = vec![(dice.hundredths(27, 35), dice.hundredths(100, 150))];
        if dice.one_in(2) {
            sizes.push((dice.hundredths(40, 45), dice.hundredths(90, 120)));
        }
        Robots {
            sizes,
            large_every: dice.between(3, 5),
            tolerance: dice.hundredths(10, 15),
            pose_error: dice.hundredths(0, 5),
            leeway: dice.pick(&[0.0, 0.5, 1.0]),
            acceleration: dice.hundredths(50, 90),
            turning_rate: dice.hundredths(100, 200),
            capacity: dice.between(17, 21) * 100_000,
        }
    }

    /// The metres that the smallest and the largest robot hold on each side of their lines.
    pub(super) fn rooms(&self) -> [f64; 2] {
        [0, self.sizes.len() - 1].map(|size| self.sizes[size].0 + self.tolerance + 2.0 * self.pose_error)
    }

    pub(super) fn size_of(&self, robot: usize) -> usize {
        match (robot + 1).is_multiple_of(self.large_every) {
            true => self.sizes.len() - 1,
            false => 0,
        }
    }

    /// The table `[bodies]`, and the beginning of `[traffic]`.
    pub(super) fn common_tables(&self) -> String {
        format!(
            "\n[bodies]\nacceleration = {:?}\nturning_rate = {:?}\npose_noise = {:?}\ngrowing_drives = true\n\n\
             [traffic]\nradius = {:?}\ntolerance = {:?}\n",
            self.acceleration, self.turning_rate, self.pose_error, self.sizes[0].0, self.tolerance
        )
    }

    /// The table of one robot, without its battery.
    pub(super) fn table(&self, robot: usize, size: usize) -> String {
        let ((radius, speed), number) = (self.sizes[size], robot + 1);
        format!(
            "\n[[robots]]\nname = \"robot-{number}\"\nat = [\"park-{number}\"]\nspeed = {speed:?}\ncapacity = [1]\n\
             radius = {radius:?}\npose_error = {:?}\nleeway = {:?}\n",
            self.pose_error, self.leeway
        )
    }

    /// The charges of each fleet are spread evenly, as in the middle of a shift. So robots do not all charge at once.
    pub(super) fn battery(&self, robot: usize) -> String {
        let percent = 22 + robot * 43 % 69;
        format!(
            "charging_time = 1800\n\
             battery = {{ capacity = {}, level = 0.{percent}, reserve = 0.15, per_metre = 140, per_second = 80 }}\n",
            self.capacity
        )
    }
}
