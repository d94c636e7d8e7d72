//! What a scenario says about traffic control.

use std::time::Duration;

use fleet_core::Point;
use fleet_core::movement::Footprint;
use fleet_site::traffic::SiteRules;

/// The table `[traffic]`. The default is that of a file without it.
#[derive(Clone, Default, Debug)]
pub(crate) struct Traffic {
    /// Whether the run has traffic control, unless the command line says otherwise.
    pub(crate) control: bool,
    /// Of a robot's body, in metres.
    pub(crate) radius: Option<f64>,
    /// How far a body may be from its line, in metres.
    pub(crate) tolerance: Option<f64>,
    /// How much of its way a robot is granted ahead, in metres.
    pub(crate) ahead: Option<f64>,
    /// How far a stop may be from the vertex that serves it, in metres.
    pub(crate) reach: Option<f64>,
    pub(crate) parking: Vec<Point>,
    pub(crate) stations: Vec<Point>,
    /// After which time a person takes a broken robot off the floor.
    pub(crate) remove_after: Option<Duration>,
    /// By robot. Empty for a map or a published problem, which states none.
    pub(crate) footprints: Vec<Footprint>,
    /// The rules of the orchestrators, if the table is from the settings of a site.
    pub(crate) of_site: Option<SiteRules>,
}
