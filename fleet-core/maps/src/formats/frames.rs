//! From the coordinates in an Open-RMF building to metres, as Open-RMF's own tools convert them.

use std::collections::BTreeMap;

use fleet_core::Point;

use super::tree::Node;
use super::yaml::FIRST_LEVEL;
use crate::layout::{Draft, at_most};

/// An affine map: for x and for y, the factors of x and y, and a shift.
#[derive(Clone, Copy)]
pub(super) struct Frame([[f64; 3]; 2]);

impl Frame {
    pub(super) fn apply(&self, point: Point) -> Point {
        let [x, y] = self.0.map(|[a, b, shift]| a * point.x() + b * point.y() + shift);
        Point::new(x, y)
    }

    /// The frame of the level with this name. An empty name means the reference level.
    pub(super) fn of(root: &Node<'_>, name: &str, draft: &mut Draft) -> Result<Frame, String> {
        let levels = root.get("levels");
        let named = ["reference_level_name", FIRST_LEVEL].map(|key| levels.get(&root.get(key).label()));
        let reference = named
            .into_iter()
            .find(Node::is_there)
            .unwrap_or_else(|| levels.get(name));
        let level = if name.is_empty() {
            reference.clone()
        } else {
            levels.get(name)
        };
        let system = root.get("coordinate_system");
        match system.label().as_str() {
            "" | "reference_image" | "legacy" if level.path == reference.path => measured(&level),
            "" | "reference_image" | "legacy" => match aligned(&level, &reference)? {
                Some(frame) => Ok(frame),
                None => {
                    draft.remark(level.wrong(
                        "shares no two fiducials with the reference level, so it keeps its own origin",
                    ));
                    measured(&level)
                }
            },
            "cartesian_meters" => Ok(Frame([[1.0, 0.0, 0.0], [0.0, 1.0, 0.0]])),
            "wgs84" => {
                draft.remark("x and y are metres east and north of the first vertex: for the coordinates of `generate_crs`, use the navigation graph");
                Ok(tangent(reference.get("vertices").at(0).point()?))
            }
            _ => Err(system
                .must_be("reference_image, cartesian_meters or wgs84 (or else use the navigation graph)")),
        }
    }
}

/// Pixels, at the mean scale of the level's measurements. Rows count downwards.
fn measured(level: &Node<'_>) -> Result<Frame, String> {
    let (vertices, measurements) = (level.get("vertices").items()?, level.get("measurements").items()?);
    if measurements.is_empty() {
        return Err(level.wrong("has no scale: add a measurement in the traffic editor"));
    }
    let mut sum = 0.0;
    for measurement in &measurements {
        let end = |k| vertices[measurement.at(k).vertex(vertices.len())?].point();
        let pixels = end(0)?.distance(end(1)?);
        if pixels == 0.0 {
            return Err(measurement.wrong("ends where it begins"));
        }
        sum += measurement.at(2).get("distance").at(1).within(1e-6, 1e6)? / pixels;
    }
    let scale = sum / measurements.len() as f64;
    Ok(Frame([[scale, 0.0, 0.0], [0.0, -scale, 0.0]]))
}

fn fiducials(level: &Node<'_>) -> Result<BTreeMap<String, Point>, String> {
    let items = level.get("fiducials").items()?;
    at_most("fiducials on a level", items.len(), 200)?;
    items
        .iter()
        .map(|item| Ok((item.at(2).label(), item.point()?)))
        .collect()
}

/// Pixels, scaled, turned and shifted so that the fiducials meet those of the reference level. `None` without two of them.
fn aligned(level: &Node<'_>, reference: &Node<'_>) -> Result<Option<Frame>, String> {
    let (base, targets) = (measured(reference)?, fiducials(reference)?);
    let own = fiducials(level)?;
    let pairs: Vec<(Point, Point)> = own
        .iter()
        .filter_map(|(name, point)| Some((*point, base.apply(*targets.get(name)?))))
        .collect();
    let (mut count, mut pixels_a_metre, mut cos, mut sin) = (0.0, 0.0, 0.0, 0.0);
    for (k, (a, to_a)) in pairs.iter().enumerate() {
        for (b, to_b) in pairs[..k].iter().filter(|(b, to_b)| b != a && to_b != to_a) {
            let (pixels, metres) = (a.distance(*b), to_a.distance(*to_b));
            let (x, y) = ((b.x() - a.x()) / pixels, (a.y() - b.y()) / pixels);
            let (u, v) = ((to_b.x() - to_a.x()) / metres, (to_b.y() - to_a.y()) / metres);
            count += 1.0;
            pixels_a_metre += pixels / metres;
            cos += x * u + y * v;
            sin += x * v - y * u;
        }
    }
    if count == 0.0 {
        return Ok(None);
    }
    let factor = count / pixels_a_metre / f64::sqrt(cos * cos + sin * sin);
    let turned = Frame([
        [cos * factor, sin * factor, 0.0],
        [sin * factor, -cos * factor, 0.0],
    ]);
    let mut frame = turned;
    for (point, target) in &pairs {
        frame.0[0][2] += (target.x() - turned.apply(*point).x()) / pairs.len() as f64;
        frame.0[1][2] += (target.y() - turned.apply(*point).y()) / pairs.len() as f64;
    }
    Ok(Some(frame))
}

/// Longitude and latitude, on the plane that touches the WGS 84 ellipsoid at `origin`.
pub(super) fn tangent(origin: Point) -> Frame {
    const EQUATOR: f64 = 6_378_137.0;
    const ECCENTRICITY_SQUARED: f64 = 0.006_694_379_990_14;
    // libm gives the same bits on every machine, and so the same hash.
    let (sin, cos) = libm::sincos(origin.y().to_radians());
    let flattened = 1.0 - ECCENTRICITY_SQUARED * sin * sin;
    let degree = (EQUATOR / flattened.sqrt()).to_radians();
    let (east, north) = (degree * cos, degree * (1.0 - ECCENTRICITY_SQUARED) / flattened);
    Frame([[east, 0.0, -east * origin.x()], [0.0, north, -north * origin.y()]])
}
