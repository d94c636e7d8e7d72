//! Site files: they name the maps of a site, and add what those cannot say.

use fleet_core::limits;
use ordered_float::OrderedFloat;

use super::tree::Node;
use super::{Format, Options, Reading, Source, occupancy};
use crate::layout::{Draft, Lane, Named, Spot, at_most, cell_size, level_named};
use crate::limit::Limit;

/// Options, and the formats that each applies to.
const OPTIONS: [(&str, &[Format]); 4] = [
    ("radius", &[Format::Occupancy, Format::MovingAi]),
    ("cell_size", &[Format::MovingAi]),
    ("graph", &[Format::Building, Format::RmfSite, Format::RmfGeoJson]),
    ("vehicle", &[Format::Lif]),
];

pub(super) fn read(source: &Source<'_>, reading: Reading) -> Result<Draft, String> {
    let root = source.root();
    let levels = root.get("levels").items()?;
    let maps: &[&str] = if levels.is_empty() {
        &["file", "keep_out"]
    } else {
        &["levels"]
    };
    root.only(
        &[
            maps,
            &OPTIONS.map(|(key, _)| key),
            &["lift_length", "lifts", "marks", "places", "reading"],
        ]
        .concat(),
    )?;
    let chosen = root.get("reading");
    let options = Options {
        reading: match chosen.label().as_str() {
            "corrected" => Reading::Corrected,
            "earlier" => Reading::Earlier,
            _ if chosen.is_there() => return Err(chosen.must_be("corrected or earlier")),
            _ => reading,
        },
        radius: root.get("radius").optional(|radius| radius.within(0.0, 100.0))?,
        cell_size: root
            .get("cell_size")
            .optional(|size| cell_size(&size.path, size.number()?))?,
        graph: root.get("graph").optional(Node::text)?,
        vehicle: root.get("vehicle").optional(Node::text)?,
        lift_length: root
            .get("lift_length")
            .optional(|length| length.within(0.0, limits::ROAD_LENGTH))?,
    };
    let (mut draft, mut formats) = (Draft::default(), Vec::new());
    if levels.is_empty() {
        draft = map(source, &root, &options, &mut formats)?;
    }
    for level in &levels {
        level.only(&["name", "file", "keep_out"])?;
        add_level(level, map(source, level, &options, &mut formats)?, &mut draft)?;
    }
    for (key, fitting) in OPTIONS {
        if root.get(key).is_there() && !formats.iter().any(|format| fitting.contains(format)) {
            return Err(format!(
                "{key}: has no effect on this {}: leave it out",
                formats[0]
            ));
        }
    }
    if root.get("marks").optional(Node::flag)? == Some(false) {
        draft.marks.clear();
    }
    draft.settle_names();
    places(&root.get("places"), &mut draft)?;
    for lift in root.get("lifts").items()? {
        let stops: Vec<usize> = lift
            .items()?
            .iter()
            .map(|name| stop(name, &mut draft))
            .collect::<Result<_, _>>()?;
        let before = draft.layout.lanes.len();
        draft.lift(&stops, options.ride())?;
        if draft.layout.lanes.len() == before {
            return Err(lift.must_be("places on two levels or more"));
        }
    }
    Ok(draft)
}

/// Opens the file that `name` names, and reads it with `read`.
fn follow<T>(
    site: &Source<'_>,
    name: &Node<'_>,
    read: impl FnOnce(&Source<'_>) -> Result<T, String>,
) -> Result<T, String> {
    let path = site.beside(&name.text()?);
    let read = Source::open(path.clone(), site.files).and_then(|source| read(&source));
    read.map_err(|error| name.wrong(format_args!("{}: {error}", path.display())))
}

/// The `file` of `table`, with its `keep_out` masks.
fn map(
    site: &Source<'_>,
    table: &Node<'_>,
    options: &Options,
    formats: &mut Vec<Format>,
) -> Result<Draft, String> {
    let mut draft = follow(site, &table.get("file"), |source| {
        formats.push(source.format);
        source.map(options)
    })?;
    let masks = table.get("keep_out");
    let masks = masks.items().unwrap_or_else(|_| vec![masks]);
    at_most("masks", masks.len(), 16)?;
    for name in masks {
        let mask = follow(site, &name, |source| occupancy::mask(source, &mut draft))?;
        let grid = draft
            .layout
            .levels
            .first_mut()
            .and_then(|level| level.grid.as_mut());
        let grid = grid.ok_or_else(|| name.wrong("has no effect on a map of lanes: leave it out"))?;
        if grid.keep_out(&mask) == 0 {
            draft.remark(name.wrong("the mask closes no cell: check its `origin` and `negate`"));
        }
    }
    Ok(draft)
}

fn add_level(table: &Node<'_>, part: Draft, draft: &mut Draft) -> Result<(), String> {
    let Ok([content]) = <[_; 1]>::try_from(part.layout.levels) else {
        return Err(table.get("file").must_be("a map with one level"));
    };
    let (level, first) = (draft.layout.levels.len(), draft.layout.vertices.len());
    if draft.level(&table.get("name").text()?)? != level {
        return Err(table.get("name").must_be("different for each level"));
    }
    // Each file counts its own types.
    let bits: Vec<u64> = part
        .layout
        .types
        .iter()
        .map(|ability| draft.type_of(ability))
        .collect();
    let renumbered = |users: Limit| {
        let allowed = bits.iter().enumerate().filter(|(k, _)| users.allows(*k));
        let closed = |closed: u64| {
            let barred = bits.iter().enumerate().filter(|(k, _)| closed >> k & 1 == 1);
            barred.fold(0, |all, (_, bit)| all | bit)
        };
        Limit {
            closed: users.closed.map(closed),
            types: users.types.map(|_| allowed.fold(0, |all, (_, bit)| all | bit)),
            ..users
        }
    };
    let layout = &mut draft.layout;
    draft.track.add_level(&layout.levels[level].name, part.track);
    (layout.levels[level].grid, layout.levels[level].walls) = (content.grid, content.walls);
    layout
        .vertices
        .extend(part.layout.vertices.iter().map(|spot| Spot { level, ..*spot }));
    layout.lanes.extend(part.layout.lanes.iter().map(|lane| Lane {
        from: first + lane.from,
        to: first + lane.to,
        users: renumbered(lane.users),
        ..*lane
    }));
    layout
        .places
        .extend(part.layout.places.into_iter().map(|place| Named {
            spot: Spot { level, ..place.spot },
            ..place
        }));
    for (name, group) in part.layout.groups {
        let moved = group
            .into_iter()
            .map(|ends| ends.map(|end| Spot { level, ..end }));
        layout.groups.entry(name).or_default().extend(moved);
    }
    let marks = part.marks.into_iter();
    draft
        .marks
        .extend(marks.map(|(mark, spot)| (mark, Spot { level, ..spot })));
    draft
        .remarks
        .extend(part.remarks.iter().map(|remark| table.wrong(remark)));
    layout.check()
}

/// Adds the places of the site file. They replace those of the map with the same names.
fn places(table: &Node<'_>, draft: &mut Draft) -> Result<(), String> {
    let entries = table.entries()?;
    let mut places = Vec::new();
    for (name, place) in &entries {
        place.only(&["x", "y", "heading", "level"])?;
        let level = place.get("level");
        let level = level.optional(|level| {
            level_named(&draft.layout, &level.text()?).map_err(|error| level.wrong(error))
        })?;
        let radians = |angle: &Node<'_>| {
            angle
                .within(-6.3, 6.3)
                .map_err(|_| angle.must_be("an angle in radians"))
        };
        places.push(Named {
            name: name.trim().to_owned(),
            spot: draft.spot(level.unwrap_or(0), place.point()?),
            heading: place.get("heading").optional(radians)?,
        });
    }
    let others = draft.layout.places.drain(..);
    places.extend(others.filter(|place| {
        entries
            .binary_search_by_key(&place.name.as_str(), |(name, _)| name)
            .is_err()
    }));
    draft.layout.places = places;
    draft.layout.check()
}

/// The vertex at which a lift stops for the place `name`.
fn stop(name: &Node<'_>, draft: &mut Draft) -> Result<usize, String> {
    let (layout, text) = (&mut draft.layout, name.text()?);
    let place = layout.places.iter().find(|place| place.name == text);
    let Spot { level, point } = place.ok_or_else(|| name.must_be("the name of a place"))?.spot;
    if let Some(grid) = &layout.levels[level].grid {
        let cell = grid
            .free_near(grid.cell(point))
            .ok_or_else(|| name.must_be("a place with room for a robot"))?;
        layout.vertices.push(Spot {
            level,
            point: grid.centre(cell),
        });
        return Ok(layout.vertices.len() - 1);
    }
    let near = layout
        .vertices
        .iter()
        .enumerate()
        .filter(|(_, spot)| spot.level == level && spot.point.distance(point) <= 0.5);
    let nearest = near.min_by_key(|(_, spot)| OrderedFloat(spot.point.distance(point)));
    nearest
        .map(|(vertex, _)| vertex)
        .ok_or_else(|| name.must_be("a place within 0.5 m of a vertex"))
}
