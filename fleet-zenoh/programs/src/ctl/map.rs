//! `fleetctl map`: shows what the programs read from a map. It works offline.

use std::fs;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use fleet_core::{Point, Travel};
use fleet_maps::{LevelFacts, Part, RoadmapFacts, SiteMap, SiteRoadmap, Survey};
use fleet_site::traffic::{self, SiteRules};
use serde::Serialize;

use super::{Failure, show};
use crate::Wrong;
use crate::out::outln;
use crate::setup::{Common, Settings};

/// Items of a list that people are shown. The JSON has all.
const SHOWN: usize = 20;

/// What can be done with a map.
#[derive(Subcommand, Clone)]
pub(crate) enum Map {
    /// Show what is read from a map, in numbers and as a picture
    Check(Check),
}

/// The flags of `map check`.
#[derive(Args, Clone)]
pub(crate) struct Check {
    /// A Nav2 map or route graph, LIF, an Open-RMF building, site or graph, an openTCS plant model, a MovingAI map, a road
    /// map, a site file, or a settings file that names a map; by default the map of the settings
    file: Option<PathBuf>,
    /// The SVG file to write
    #[arg(long, value_name = "FILE", default_value = "fleet-map.svg")]
    picture: PathBuf,
    /// Write no picture
    #[arg(long, conflicts_with = "picture")]
    no_picture: bool,
    /// Where robots start: a name, X,Y or X,Y,LEVEL; by default in the largest connected part
    #[arg(long, value_name = "PLACE", allow_hyphen_values = true)]
    from: Option<String>,
    /// Measure and draw the shortest way to this place
    #[arg(long, value_name = "PLACE", allow_hyphen_values = true, requires = "from")]
    to: Option<String>,
    /// Show the roadmap: where robots stand and pass each other under traffic control. It is that of the settings'
    /// table `traffic`, if they have one
    #[arg(long)]
    roadmap: bool,
    /// The radius of the robots on the roadmap; by default radius plus tolerance of the settings, else that of the map,
    /// else 0.22
    #[arg(
        long,
        value_name = "METRES",
        allow_negative_numbers = true,
        requires = "roadmap"
    )]
    robot_radius: Option<f64>,
}

/// What was read from a map.
#[derive(Serialize)]
struct Facts<'a> {
    format: String,
    hash: String,
    levels: Vec<LevelFacts>,
    parts: &'a [Part],
    places: Vec<NamedPlace<'a>>,
    unreached: Vec<Unreached<'a>>,
    /// The places that the map's own file marks.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    parking: Vec<&'a str>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    chargers: Vec<&'a str>,
    /// Those by which a robot says which graph or vehicle type it is of.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    abilities: Vec<String>,
    remarks: &'a [String],
    /// Metres of the way that was asked for. It is null if there is no way.
    #[serde(skip_serializing_if = "Option::is_none")]
    distance: Option<Option<f64>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    picture: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    roadmap: Option<RoadmapFacts>,
    #[serde(skip_serializing_if = "Option::is_none")]
    traffic: Option<TrafficFacts>,
}

/// What an orchestrator with the same settings makes of the map.
#[derive(Serialize)]
struct TrafficFacts {
    radius: f64,
    tolerance: f64,
    parking: Vec<String>,
    warnings: Vec<String>,
    #[serde(skip)]
    description: String,
}

impl TrafficFacts {
    fn of(rules: &SiteRules) -> Self {
        let (radius, tolerance) = traffic::sizes(rules.rules());
        TrafficFacts {
            radius,
            tolerance,
            parking: rules.parking().to_vec(),
            warnings: rules.remarks(),
            description: traffic::describe(rules.rules()),
        }
    }
}

#[derive(Serialize)]
struct NamedPlace<'a> {
    name: &'a str,
    level: Option<&'a str>,
    x: f64,
    y: f64,
    heading: Option<f64>,
    part: Option<usize>,
}

#[derive(Serialize)]
struct Unreached<'a> {
    name: &'a str,
    why: String,
}

pub(super) fn run(Map::Check(check): &Map, common: &Common, json: bool) -> Result<(), Failure> {
    let (file, settings) = inputs(check, common)?;
    if !check
        .picture
        .extension()
        .is_some_and(|extension| extension.eq_ignore_ascii_case("svg"))
    {
        return Err(Wrong::new("--picture", "the picture is SVG: give a name that ends in .svg").into());
    }
    let map = SiteMap::open(file).map_err(|error| Failure::Input(error.to_string()))?;
    let given = |flag, text: &Option<String>| {
        text.as_ref()
            .map(|text| place(&map, text))
            .transpose()
            .map_err(|error| Wrong::new(flag, error))
    };
    let (from, to) = (given("--from", &check.from)?, given("--to", &check.to)?);
    let survey = map.survey();
    let reached = from.and_then(|from| survey.part(from).ok()).unwrap_or(0);
    let (mut facts, mut way) = (facts(&map, &survey, reached), Vec::from_iter(from));
    if let Some((from, to)) = from.zip(to) {
        facts.distance = Some(map.travel().distance(from.into(), to.into()));
        way.extend(
            map.route(from.into(), to.into())
                .iter()
                .flatten()
                .map(|leg| leg.to),
        );
    }
    let rules = settings
        .as_ref()
        .map_or(Ok(None), |settings| settings.traffic_rules(Some(&map)));
    let table = settings.as_ref().and_then(|settings| settings.traffic.as_ref());
    let roadmap = match (&rules, table) {
        (Ok(Some(rules)), _) => {
            facts.traffic = Some(TrafficFacts::of(rules));
            Some(rules.roadmap().clone())
        }
        // People need the picture to mend a place where robots cannot stop, so that refusal comes last.
        (_, Some(table)) => Some(table.roadmap(&map)?),
        _ if check.roadmap => Some(
            map.roadmap_along_walls(check.robot_radius)
                .map_or_else(|| map.roadmap(check.robot_radius), Ok)
                .map(|plain| plain.through_places().unwrap_or(plain))
                .map_err(|error| Wrong::new("--roadmap", error))?,
        ),
        _ => None,
    };
    facts.roadmap = roadmap.as_ref().map(SiteRoadmap::facts);
    if !check.no_picture {
        let name = check.picture.display();
        fs::write(&check.picture, survey.svg_with(reached, &way, roadmap.as_ref()))
            .map_err(|error| Wrong::new("--picture", format_args!("{name}: {error}")))?;
        facts.picture = Some(name.to_string());
    }
    show::answer(&facts, json, print);
    rules?;
    Ok(())
}

/// Returns the file of the map, and the settings if the roadmap is to be theirs.
fn inputs(check: &Check, common: &Common) -> Result<(PathBuf, Option<Settings>), Wrong> {
    let asks_settings = check.roadmap && check.robot_radius.is_none();
    let settings = match &check.file {
        Some(file) if names_a_map(file) => Settings::open(file)?,
        Some(file) => {
            let settings = (asks_settings && common.config.is_some()).then(|| Settings::read(common));
            return Ok((file.clone(), settings.transpose()?));
        }
        None => Settings::read(common)?,
    };
    let file = settings.map.clone();
    let file = file.ok_or_else(|| Wrong::new("map", "is missing: name a file"))?;
    Ok((file, asks_settings.then_some(settings)))
}

/// Whether `file` has settings. Some maps are TOML too, but none has the key `map`.
fn names_a_map(file: &Path) -> bool {
    // A pipe cannot be read twice.
    let is_toml = file.is_file()
        && file
            .extension()
            .is_some_and(|end| end.eq_ignore_ascii_case("toml"));
    let keys = || {
        let bytes = fs::read(file).ok()?;
        let text = fleet_files::text::decode(&bytes).ok()?.text;
        text.replace('\u{a0}', " ").parse::<toml::Table>().ok()
    };
    is_toml && keys().is_some_and(|keys| keys.contains_key("map"))
}

fn place(map: &SiteMap, text: &str) -> Result<Point, String> {
    let mut words = text.splitn(3, ',').map(str::trim);
    let point = match [words.next(), words.next()].map(|word| word?.parse().ok()) {
        [Some(x), Some(y)] => map.point(words.next(), Point::new(x, y))?,
        _ => map.place(text)?,
    };
    map.check(point.into())
        .map(|()| point)
        .map_err(|error| format!("{text} {error}"))
}

fn facts<'a>(map: &'a SiteMap, survey: &'a Survey, reached: usize) -> Facts<'a> {
    let (start, mut travel) = (survey.points(reached, 1).pop(), map.travel());
    let (mut places, mut unreached) = (Vec::new(), Vec::new());
    for (name, point) in map.places() {
        let (at, part) = (map.locate(point), survey.part(point));
        places.push(NamedPlace {
            name,
            level: at.level,
            x: at.point.x(),
            y: at.point.y(),
            heading: at.heading,
            part: part.ok(),
        });
        let why = match part {
            Ok(part) if part == reached => continue,
            Ok(_)
                if start
                    .and_then(|start| travel.distance(start.into(), point.into()))
                    .is_some() =>
            {
                "no way leads back".to_owned()
            }
            Ok(_) => "no way leads there".to_owned(),
            Err(error) => format!("it {error}"),
        };
        unreached.push(Unreached { name, why });
    }
    Facts {
        format: map.format().to_string(),
        hash: format!("{:016x}", map.hash()),
        levels: survey.levels(),
        parts: survey.parts(),
        places,
        unreached,
        parking: map.parking().map(|(name, _)| name).collect(),
        chargers: map.chargers().map(|(name, _)| name).collect(),
        abilities: map.abilities().iter().map(ToString::to_string).collect(),
        remarks: map.remarks(),
        distance: None,
        picture: None,
        roadmap: None,
        traffic: None,
    }
}

fn print(facts: &Facts<'_>) {
    outln!("{}, hash {}", facts.format, facts.hash);
    facts.levels.iter().for_each(print_level);
    let sizes = facts.parts.iter().map(|part| match part.vertices {
        _ if part.area > 0.0 => format!("{:.2} m²", part.area),
        1 => "1 vertex".to_owned(),
        vertices => format!("{vertices} vertices"),
    });
    print_list("connected parts", sizes, ", ");
    let name = |name: &str| name.replace(char::is_control, " ");
    print_list(
        "named places",
        facts.places.iter().map(|place| name(place.name)),
        ", ",
    );
    for (title, marked) in [
        ("marked for parking", &facts.parking),
        ("marked as chargers", &facts.chargers),
    ] {
        if !marked.is_empty() {
            print_list(title, marked.iter().copied().map(name), ", ");
        }
    }
    if !facts.abilities.is_empty() {
        print_list(
            "abilities that keep a robot to its lanes",
            facts.abilities.iter().cloned(),
            ", ",
        );
    }
    let unreached = facts
        .unreached
        .iter()
        .map(|place| format!("{}: {}", name(place.name), place.why));
    print_list("places that no robot reaches", unreached, "\n  ");
    match facts.distance {
        Some(Some(metres)) => outln!("shortest way: {metres:.2} m"),
        Some(None) => outln!("shortest way: there is none"),
        None => {}
    }
    if let Some(roadmap) = &facts.roadmap {
        outln!("{roadmap}");
    }
    if let Some(traffic) = &facts.traffic {
        outln!("traffic: {}", traffic.description);
        print_list(
            "parking places",
            traffic.parking.iter().map(|place| name(place)),
            ", ",
        );
        traffic
            .warnings
            .iter()
            .for_each(|warning| outln!("warning: {}", name(warning)));
    }
    facts.remarks.iter().for_each(|remark| outln!("note: {remark}"));
    if let Some(picture) = &facts.picture {
        outln!("picture: {picture}");
    }
}

fn print_level(level: &LevelFacts) {
    let [(left, bottom), (right, top)] = level.bounds.map(|point| (point.x(), point.y()));
    let title = if level.name.is_empty() {
        "size".to_owned()
    } else {
        format!("level {}", level.name)
    };
    outln!(
        "{title}: {:.2} x {:.2} m, from ({left:.2}, {bottom:.2}) to ({right:.2}, {top:.2})",
        right - left,
        top - bottom
    );
    match (level.cells, level.cell_size, level.radius) {
        (Some([columns, rows]), Some(size), Some(radius)) => {
            outln!("  {columns} x {rows} cells of {size} m, for robots with a radius of {radius} m")
        }
        _ => outln!(
            "  vertices: {}, lanes (each direction counts): {}",
            level.vertices,
            level.lanes
        ),
    }
    if level.rides > 0 {
        outln!("  rides by lift from here: {}", level.rides);
    }
}

fn print_list(title: &str, items: impl Iterator<Item = String>, separator: &str) {
    let mut items: Vec<String> = items.collect();
    outln!("{title}: {}", items.len());
    if items.len() > SHOWN {
        items.truncate(SHOWN);
        items.push("... (--json has all)".to_owned());
    }
    if !items.is_empty() {
        outln!("  {}", items.join(separator));
    }
}
