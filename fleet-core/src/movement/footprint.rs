//! What a body states of its size, and of how it steers.

use serde::{Deserialize, Serialize};

use crate::invalid::{Invalid, in_range};

/// The room that a body needs under traffic control. [`Body::footprint`](crate::Body::footprint) returns it.
///
/// A robot holds its radius, the fleet's tolerance and twice its pose error on each side of its line: the pose may be off the
/// line by that error, and the body off the pose. It gets its leeway too, as far as no other robot needs that floor.
///
/// # Example
/// ```
/// use fleet_core::movement::Footprint;
///
/// // A humanoid that walks around people by itself.
/// let footprint = Footprint::new().with_radius(0.35)?.with_pose_error(0.1)?.with_leeway(1.0)?;
/// assert_eq!(footprint.radius(), Some(0.35));
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub struct Footprint {
    pub(super) size: Size,
    /// In millimetres a second squared.
    braking: Option<u16>,
}

/// The part of a footprint that the leader needs, in millimetres.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Size {
    pub(super) radius: Option<u16>,
    pub(super) pose_error: u16,
    pub(super) leeway: u16,
    /// In a report, these two are only there while the robot needs room for them at its goal.
    pub(super) dock: u16,
    pub(super) loaded_radius: Option<u16>,
    /// Whether the robot carries a load, if its lanes depend on that.
    pub(super) is_loaded: Option<bool>,
}

impl Size {
    /// Whether the robot has arrived only when it holds more room at its stop.
    pub(super) const fn needs_dock(self) -> bool {
        self.dock > 0 || self.loaded_radius.is_some()
    }
}

/// Rounds up, but not for the last digit of a float.
fn millimetres(field: &str, metres: f64, [least, most]: [f64; 2]) -> Result<u16, Invalid> {
    Ok(libm::ceil(in_range(field, metres, least, most)? * 1e3 - 1e-6) as u16)
}

pub(super) fn metres(millimetres: u16) -> f64 {
    f64::from(millimetres) / 1e3
}

impl Footprint {
    /// Creates the footprint of a body that has the radius of the fleet's [rules](super::Rules), and keeps to its line.
    pub const fn new() -> Self {
        Footprint {
            size: Size {
                radius: None,
                pose_error: 0,
                leeway: 0,
                dock: 0,
                loaded_radius: None,
                is_loaded: None,
            },
            braking: None,
        }
    }

    /// Sets the radius of the disc in which the body can turn.
    ///
    /// # Errors
    /// If `metres` is not from 0.01 to 50.
    pub fn with_radius(mut self, metres: f64) -> Result<Self, Invalid> {
        self.size.radius = Some(millimetres("radius", metres, [0.01, 50.0])?);
        Ok(self)
    }

    /// Sets the radius while the robot may carry a load. At each stop of a task, the robot first gets room for that radius.
    ///
    /// # Errors
    /// If `metres` is not from 0.01 to 50.
    pub fn with_loaded_radius(mut self, metres: f64) -> Result<Self, Invalid> {
        self.size.loaded_radius = Some(millimetres("loaded_radius", metres, [0.01, 50.0])?);
        Ok(self)
    }

    /// Sets how far the body moves from a stop while it works or charges there, as into a dock. The robot gets that room
    /// before the work begins, and afterwards goes on from where the body stands.
    ///
    /// # Errors
    /// If `metres` is not from 0 to 5.
    pub fn with_dock(mut self, metres: f64) -> Result<Self, Invalid> {
        self.size.dock = millimetres("dock", metres, [0.0, 5.0])?;
        Ok(self)
    }

    /// Sets how far the body can be from the pose that it reports.
    ///
    /// # Errors
    /// If `metres` is not from 0 to 5.
    pub fn with_pose_error(mut self, metres: f64) -> Result<Self, Invalid> {
        self.size.pose_error = millimetres("pose_error", metres, [0.0, 5.0])?;
        Ok(self)
    }

    /// Sets how far the body wants to steer from its line, as around a person.
    ///
    /// # Errors
    /// If `metres` is not from 0 to 5.
    pub fn with_leeway(mut self, metres: f64) -> Result<Self, Invalid> {
        self.size.leeway = millimetres("leeway", metres, [0.0, 5.0])?;
        Ok(self)
    }

    /// Sets how hard the body brakes after a halt, in m/s². The robot halts a body with leeway in time for that. Without
    /// it, a halt counts as taking [`Config::stopping`](crate::Config::stopping).
    ///
    /// # Errors
    /// If `deceleration` is not from 0.05 to 50.
    pub fn with_braking(mut self, deceleration: f64) -> Result<Self, Invalid> {
        self.braking = Some(millimetres("braking", deceleration, [0.05, 50.0])?);
        Ok(self)
    }

    /// Makes the robot keep to the [lanes for its load](super::Rules::with_lanes_by_load). It counts as loaded if its body
    /// `is_loaded`, or if it has [committed](crate::ledger::Commitment) to a load and picked that up.
    #[must_use]
    pub const fn with_load_limits(mut self, is_loaded: bool) -> Self {
        self.size.is_loaded = Some(is_loaded);
        self
    }

    /// Returns the radius in metres, if the body states one.
    pub fn radius(&self) -> Option<f64> {
        self.size.radius.map(metres)
    }

    /// Returns the radius with a load in metres, if the body states one.
    pub fn loaded_radius(&self) -> Option<f64> {
        self.size.loaded_radius.map(metres)
    }

    /// Returns how far the body moves from a stop while it works or charges, in metres.
    pub fn dock(&self) -> f64 {
        metres(self.size.dock)
    }

    /// Returns the pose error in metres.
    pub fn pose_error(&self) -> f64 {
        metres(self.size.pose_error)
    }

    /// Returns the leeway that the body wants, in metres.
    pub fn leeway(&self) -> f64 {
        metres(self.size.leeway)
    }

    /// Returns the deceleration after a halt in m/s², if the body states one.
    pub fn braking(&self) -> Option<f64> {
        self.braking.map(metres)
    }

    /// What counts of it for a robot that `carries` a load or `may_carry` one, and is on its way to a stop of a task, or to a charger.
    pub(crate) fn at_present(
        mut self,
        (carries, may_carry): (bool, bool),
        [has_task, has_charger]: [bool; 2],
    ) -> Self {
        let size = &mut self.size;
        size.radius = size.loaded_radius.take_if(|_| may_carry).max(size.radius);
        size.loaded_radius.take_if(|_| !has_task);
        size.is_loaded = size.is_loaded.map(|is_loaded| is_loaded || carries);
        size.dock *= u16::from(has_task || has_charger);
        self
    }
}
