//! What a site file can say about how a map is read.

#[derive(Default)]
pub(super) struct Options {
    pub(super) radius: Option<f64>,
    pub(super) cell_size: Option<f64>,
    pub(super) graph: Option<String>,
    pub(super) vehicle: Option<String>,
    pub(super) lift_length: Option<f64>,
}

impl Options {
    /// The metres of driving that a ride in a lift counts as.
    pub(super) fn ride(&self) -> f64 {
        self.lift_length.unwrap_or(20.0)
    }
}
