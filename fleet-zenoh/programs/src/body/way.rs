//! The way that a simulated body follows.

use std::collections::VecDeque;

use fleet_core::{Place, Point};
use fleet_maps::SiteMap;

/// The legs that are left: where each ends, its metres, and whether it is a ride in a lift.
#[derive(Clone, Debug)]
pub(super) struct Way(VecDeque<(Point, f64, bool)>);

impl Way {
    /// The shortest way on `map`, or a straight line without one.
    pub(super) fn find(map: Option<&SiteMap>, from: Place, to: Place) -> Option<Self> {
        Some(Way(match map {
            Some(map) => map
                .route(from, to)?
                .iter()
                .map(|leg| (leg.to, leg.metres, leg.by_lift))
                .collect(),
            None => [(to.point()?, from.point()?.distance(to.point()?), false)].into(),
        }))
    }

    /// Appends a straight line to the way of a body that is at `place`. Returns whether that is a point.
    pub(super) fn extend(&mut self, place: Place, to: Point) -> bool {
        let end = self.0.back().map(|(end, ..)| *end).or(place.point());
        self.0.extend(end.map(|end| (to, end.distance(to), false)));
        end.is_some()
    }

    /// The metres of each leg from `place` on, and its direction unless it is a ride.
    pub(super) fn legs(&self, place: Place) -> impl Iterator<Item = (f64, Option<f64>)> + '_ {
        let starts = [place.point()]
            .into_iter()
            .chain(self.0.iter().map(|(to, ..)| Some(*to)));
        starts.zip(&self.0).map(|(from, (to, metres, by_lift))| {
            let from = from.filter(|_| !by_lift);
            (
                *metres,
                from.map(|from| (to.y() - from.y()).atan2(to.x() - from.x())),
            )
        })
    }

    /// The first `metres` of the way from `place`.
    pub(super) fn beginning(&self, mut place: Place, metres: f64) -> Self {
        let mut rest = self.clone();
        rest.advance(&mut place, metres);
        let mut legs: VecDeque<_> = self.0.iter().copied().take(self.0.len() - rest.0.len()).collect();
        let left = metres - legs.iter().map(|(_, metres, _)| metres).sum::<f64>();
        let part = rest
            .0
            .front()
            .zip(place.point())
            .filter(|((.., by_lift), _)| !by_lift);
        legs.extend(part.map(|(_, end)| (end, left, false)));
        Way(legs)
    }

    /// Moves `place` along the way by up to `most` metres. Returns how far it went.
    pub(super) fn advance(&mut self, place: &mut Place, most: f64) -> f64 {
        let mut gone = 0.0;
        while let Some((to, metres, by_lift)) = self.0.pop_front() {
            let left = (most - gone).max(0.0);
            if metres > left {
                if let Some(from) = place.point().filter(|_| !by_lift) {
                    let between = |from: f64, to: f64| from + (to - from) * left / metres;
                    *place = Place::at(between(from.x(), to.x()), between(from.y(), to.y()));
                }
                self.0.push_front((to, metres - left, by_lift));
                return most;
            }
            gone += metres;
            *place = to.into();
        }
        gone
    }
}
