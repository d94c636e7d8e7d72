//! Traffic in a run: its control, and the count of overlaps.

mod ghosts;
mod roadmap;
mod starts;
mod summary;

use std::time::Duration;

use fleet_core::movement::{Footprint, Roadmap, Rules, Walls};
use fleet_core::sim::{SetupError, Sim};
use fleet_core::{Invalid, Point};
use fleet_site::traffic::{TrafficTable, describe};

pub(super) use self::ghosts::with_quick_ways;
use self::roadmap::nearest;
pub(super) use self::summary::TrafficSummary;
use crate::scenario::{Scenario, Site, Traffic};

/// The default radius of a body on a grid, and its tolerance, in cells: robots in neighbouring cells can pass.
const ON_GRIDS: (f64, f64) = (0.35, 0.05);
/// The default tolerance on the map of a site, in metres. A table `[traffic]` in a site's settings has its own.
const TOLERANCE: f64 = 0.05;
/// The usual reach of the rules, and the most that they take, in metres.
const REACH: f64 = 0.5;
const MOST_REACH: f64 = 10.0;
/// Without traffic control or a radius, overlaps are counted up to this many robots: the work grows with their square.
const COUNTED: usize = 5000;

/// The flags of traffic control.
#[derive(clap::Args, Debug)]
#[command(next_help_heading = "Traffic")]
pub(crate) struct TrafficArgs {
    /// Control the traffic: robots drive only on floor that is granted to them. Needs a map [default: the scenario's,
    /// else robots pass through each other].
    #[arg(long)]
    traffic: bool,

    /// Let robots pass through each other, whatever the scenario says.
    #[arg(long, conflicts_with = "traffic")]
    no_traffic: bool,

    /// The radius of a robot's body [default: the scenario's, else 0.35 cells of a MovingAI map, else the map's, else 0.22].
    #[arg(long, value_name = "METRES", value_parser = radius)]
    radius: Option<f64>,

    /// Nobody takes broken robots off the floor, whatever the scenario says.
    #[arg(long)]
    no_removal: bool,
}

fn radius(text: &str) -> Result<f64, String> {
    let radius = text.parse().ok().filter(|radius| (0.01..=50.0).contains(radius));
    radius.ok_or_else(|| format!("'{text}' is no number from 0.01 to 50"))
}

/// What a run does about robots that meet.
pub(super) enum Control {
    /// Nothing.
    None,
    /// It counts how often bodies of this radius overlap.
    Count(f64),
    /// Witnesses grant floor by these rules, and a person removes broken robots after this time.
    Grant(Box<Rules>, Option<Duration>),
}

impl Control {
    /// Decides by the flags and the table. With traffic control, this moves the robots of `scenario` onto the roadmap.
    pub(super) fn new(
        args: &TrafficArgs,
        table: &Traffic,
        scenario: &mut Scenario,
        site: Option<&Site>,
    ) -> Result<Self, String> {
        let is_on = args.traffic || (table.control && !args.no_traffic);
        let Some(grid) = scenario.floor.map() else {
            return match is_on {
                true => Err(refusal("needs a map, but the floor is open: name a `map`")),
                false => Ok(args.radius.or(table.radius).map_or(Control::None, Control::Count)),
            };
        };
        let (radius, tolerance) = match site {
            Some(site) => (TrafficTable::default().radius_on(site.map()), TOLERANCE),
            None => (ON_GRIDS.0 * grid.cell_size(), ON_GRIDS.1 * grid.cell_size()),
        };
        let given = args.radius.or(table.radius);
        let radius = given.unwrap_or(radius);
        if !is_on {
            let counts = given.is_some() || scenario.robots.len() <= COUNTED;
            return Ok(if counts {
                Control::Count(radius)
            } else {
                Control::None
            });
        }
        let tolerance = table.tolerance.unwrap_or(tolerance.max(0.01));
        let mut parking = table.parking.clone();
        let of_site = site.map(|site| roadmap::rules_of(site, table, radius, tolerance));
        let of_site = of_site.transpose().map_err(refusal)?;
        let of_site = of_site.map(|rules| rules.with_footprints(&table.footprints));
        let (roadmap, walls) = match site.zip(of_site.as_ref()) {
            Some((site, rules)) => {
                if parking.is_empty() {
                    parking.extend(rules.parking().iter().filter_map(|name| site.place(name).ok()));
                }
                let walls = rules.rules().walls().clone().counting_from(site.corner());
                (roadmap::of_site(site, rules), walls)
            }
            None => (roadmap::of_grid(grid, radius + tolerance), Walls::of_grid(grid)),
        };
        let roadmap = roadmap.map_err(refusal)?;
        let room = |it: &Footprint| it.radius().unwrap_or(radius) + 2.0 * it.pose_error() + tolerance;
        let rooms: Vec<f64> = table.footprints.iter().map(room).collect();
        starts::spread(scenario, site, (&roadmap, &walls), &rooms).map_err(refusal)?;
        scenario
            .notes
            .extend(roadmap::doubt(&roadmap, scenario.robots.len()));
        let reach = table
            .reach
            .unwrap_or_else(|| reach(scenario, table, &roadmap, &walls));
        if table.reach.is_none() && reach > REACH {
            scenario.notes.push(format!(
                "robots serve places from the nearest vertex of the roadmap, up to {reach:.1} m away"
            ));
        }
        let stations = [&scenario.chargers[..], &table.stations].concat();
        let rules = || -> Result<Rules, Invalid> {
            let mut rules = Rules::new(roadmap, tolerance)?
                .with_walls(walls)
                .with_reach(reach)?;
            if let Some(ahead) = table.ahead {
                rules = rules.with_ahead(ahead)?;
            }
            if let Some(of_site) = &of_site {
                rules = of_site.limit(rules.with_body_radius(of_site.rules().body_radius())?)?;
            }
            Ok(rules.with_parking(&parking)?.with_stations(&stations))
        };
        let rules = rules().map_err(|invalid| format!("traffic.{invalid}"))?;
        let remarks = match &of_site {
            Some(of_site) => of_site.remarks(),
            None => Vec::from_iter(roadmap::cut_off(scenario, &rules, &table.footprints)),
        };
        let said = [describe(&rules)].into_iter().chain(remarks);
        scenario
            .notes
            .extend(said.map(|words| format!("traffic: {words}")));
        let removal = if args.no_removal { None } else { table.remove_after };
        Ok(Control::Grant(Box::new(rules), removal))
    }

    pub(super) const fn is_on(&self) -> bool {
        matches!(self, Control::Grant(..))
    }

    pub(super) fn rules(&self) -> Option<&Rules> {
        match self {
            Control::Grant(rules, _) => Some(rules),
            _ => None,
        }
    }

    /// The radius of a body, if the run knows one.
    pub(super) fn radius(&self) -> Option<f64> {
        match self {
            Control::None => None,
            Control::Count(radius) => Some(*radius),
            Control::Grant(rules, _) => Some(rules.body_radius()),
        }
    }

    /// Prepares `sim`, before its first step.
    pub(super) fn start(&self, mut sim: Sim) -> Result<Sim, SetupError> {
        match self {
            Control::None => {}
            Control::Count(radius) => sim.count_overlaps(*radius),
            Control::Grant(rules, removal) => {
                sim = sim.with_movement(Rules::clone(rules))?;
                if let Some(after) = removal {
                    sim.remove_broken_after(*after);
                }
            }
        }
        Ok(sim)
    }
}

fn refusal(why: impl std::fmt::Display) -> String {
    format!("traffic control {why}, or run without it")
}

/// How far the places of the scenario are from their vertices, at most, unless robots can stop there. Places that are drawn at random know no roadmap.
fn reach(scenario: &Scenario, table: &Traffic, roadmap: &Roadmap, walls: &Walls) -> f64 {
    let mut places = roadmap::places(scenario, table.parking.iter().chain(&table.stations).copied());
    places.retain(|place| !walls.is_open([*place; 2], roadmap.radius()));
    let away = |place: Point| Some(roadmap.point(nearest(roadmap, place, |_| true)?).distance(place));
    let most = places.into_iter().filter_map(away).fold(0.0, f64::max);
    ((most * 10.0 + 1e-3).ceil() / 10.0).clamp(REACH, MOST_REACH)
}
