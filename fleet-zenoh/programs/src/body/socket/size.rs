//! What a body has stated of its size and of how it steers.

use fleet_core::movement::Footprint;

use super::protocol::{Hello, State};

/// It outlives each connection: a body that is gone still stands there, with its load.
#[derive(Debug)]
pub(super) struct StatedSize {
    footprint: Footprint,
    /// A `hello` counts only with the state that follows it, which may have the radius of a load.
    hello: Option<Hello>,
}

impl StatedSize {
    pub(super) fn new() -> Self {
        StatedSize {
            footprint: crate::body::self_steering(),
            hello: None,
        }
    }

    pub(super) const fn greeted(&mut self, hello: Hello) {
        self.hello = Some(hello);
    }

    /// What the lines leave out stays as it was. Their values were checked when they were read.
    pub(super) fn follow(&mut self, state: &State) {
        let greeted = match self.hello.take() {
            Some(hello) => hello.footprint(self.footprint),
            None => Ok(self.footprint),
        };
        let stated = greeted.and_then(|footprint| state.footprint(footprint));
        self.footprint = stated.unwrap_or(self.footprint);
    }

    pub(super) const fn footprint(&self) -> Footprint {
        self.footprint
    }
}

#[cfg(test)]
mod tests {
    use super::super::protocol::FromBody;
    use super::*;

    /// The radius, the pose error and the leeway after this line.
    fn after(size: &mut StatedSize, line: &str) -> (Option<f64>, f64, f64) {
        match FromBody::parse(line.as_bytes()).unwrap() {
            FromBody::Hello(hello) => size.greeted(hello),
            FromBody::State(state) => size.follow(&state),
            FromBody::Answer(_) => {}
        }
        let footprint = size.footprint();
        (footprint.radius(), footprint.pose_error(), footprint.leeway())
    }

    #[test]
    fn a_body_shrinks_only_when_it_says_so() {
        let sized = r#"{"hello":1,"stops_itself":true,"radius":0.4,"pose_error":0.05,"leeway":0}"#;
        let (empty, loaded) = ((Some(0.4), 0.05, 0.0), (Some(0.7), 0.05, 0.0));
        let mut size = StatedSize::new();
        for (line, expected) in [
            (sized, (None, 0.0, 1.0)),
            (r#"{"seq":1}"#, empty),
            (r#"{"seq":2,"radius":0.7}"#, loaded),
            (r#"{"seq":3}"#, loaded),
            (sized, loaded),
            (r#"{"seq":1,"radius":0.7}"#, loaded),
            (r#"{"hello":1,"stops_itself":true}"#, loaded),
            (r#"{"seq":1}"#, loaded),
            (r#"{"seq":2,"radius":0.4}"#, empty),
        ] {
            assert_eq!(after(&mut size, line), expected, "{line}");
        }
    }
}
