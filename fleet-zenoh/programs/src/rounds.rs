//! Recurring work of a site: the orchestrator that leads submits the rounds of its files and of the fleet's settings.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use fleet_core::recurring::Recurring;
use fleet_core::settings::FleetSettings;
use fleet_core::{Node, Turn, UtcTime};
pub(crate) use fleet_site::rounds::Round;
use fleet_site::rounds::Terms;
use fleet_site::settings::Settings;
use fleet_zenoh::Handle;
use ring::digest;
use tracing::{info, warn};

use crate::site::Site;

/// The time between two looks at the calendar.
const LOOK: Duration = Duration::from_secs(1);

/// This many rounds are named when orchestrators differ.
const NAMED: usize = 5;

/// Makes `node` compare the site's zone, its default for loads and its `rounds` with the other orchestrators'. Whichever
/// leads would submit other tasks, or the same ones at other times.
pub(crate) fn agree(node: &mut Node, settings: &Settings, rounds: &[Round]) -> Result<(), String> {
    let zone = settings.zone.iana_name().filter(|_| settings.names_zone);
    let on_loss = fleet_site::protocol::to_json(&settings.on_loss_with_load);
    node.agree_on("zone", zone.unwrap_or("not set"))
        .and_then(|()| node.agree_on("on_loss_with_load", on_loss.as_str().unwrap_or_default()))
        .and_then(|()| node.agree_on("round", &summary(rounds)))
        .map_err(|invalid| invalid.to_string())
}

fn summary(rounds: &[Round]) -> String {
    let mut rounds: Vec<&Round> = rounds.iter().collect();
    rounds.sort_by_key(|round| round.name());
    let mut hash = digest::Context::new(&digest::SHA256);
    for round in &rounds {
        hash.update(round.content().as_bytes());
    }
    let hash = hex::encode(&hash.finish().as_ref()[..8]);
    let names: Vec<&str> = rounds.iter().take(NAMED).map(|round| round.name()).collect();
    match rounds.len() {
        0 => "not set".to_owned(),
        1..=NAMED => format!("[{}] with the hash {hash}", names.join(", ")),
        count => format!("{count} rounds with the hash {hash}"),
    }
}

/// The rounds of an orchestrator.
pub(crate) struct Rounds {
    /// Only the node's thread locks them.
    rounds: Vec<Arc<Mutex<Running>>>,
    of_fleet: Arc<Mutex<OfFleet>>,
    looked: Instant,
}

/// The rounds in one version of the fleet's settings.
struct OfFleet {
    version: u64,
    rounds: Vec<Running>,
    terms: Terms,
    site: Site,
}

struct Running {
    recurring: Recurring<Round>,
    /// The latest round of which a refusal was logged.
    warned: Option<UtcTime>,
}

impl Rounds {
    pub(crate) fn new(rounds: Vec<Round>, settings: &Settings, site: Site) -> Self {
        let start = |round| Arc::new(Mutex::new(Running::new(round)));
        Rounds {
            of_fleet: Arc::new(Mutex::new(OfFleet {
                version: 0,
                rounds: Vec::new(),
                terms: Terms::of(settings),
                site,
            })),
            rounds: rounds.into_iter().map(start).collect(),
            looked: Instant::now(),
        }
    }

    /// Has the node submit what is due. Call this often.
    pub(crate) fn keep(&mut self, node: &Handle) {
        if self.looked.elapsed() < LOOK {
            return;
        }
        self.looked = Instant::now();
        for round in self.rounds.iter().map(Arc::clone) {
            // A node that is too busy now catches up at the next look.
            let _ = node.post(move |turn| round.lock().unwrap_or_else(PoisonError::into_inner).submit(turn));
        }
        let of_fleet = self.of_fleet.clone();
        let _ = node.post(move |turn| {
            // In the same turn, so that a round that was removed is not submitted once more.
            let mut of_fleet = of_fleet.lock().unwrap_or_else(PoisonError::into_inner);
            of_fleet.follow(turn.node.fleet_settings());
            of_fleet.rounds.iter_mut().for_each(|round| round.submit(turn));
        });
    }
}

impl OfFleet {
    fn follow(&mut self, settings: &FleetSettings) {
        if std::mem::replace(&mut self.version, settings.version()) == settings.version() {
            return;
        }
        let map = self.site.map_of_files();
        let map = map.map(|map| fleet_site::parts::with_places(&map, settings.values()));
        self.rounds.clear();
        for round in Round::in_values(settings.values(), &self.terms, map.as_ref()) {
            match round {
                Ok(round) if self.site.has_round_in_files(round.name()) => warn!(
                    "settings: round.{}: the round of this name in the file runs in its place",
                    round.name()
                ),
                Ok(round) => self.rounds.push(Running::new(round.since_last_change(settings))),
                Err(wrong) => warn!("settings: {wrong}; this round does not run"),
            }
        }
    }
}

impl Running {
    fn new(round: Round) -> Self {
        Running {
            recurring: round.into_recurring(),
            warned: None,
        }
    }

    fn submit(&mut self, turn: &mut Turn<'_>) {
        for round in self.recurring.submit_due(turn, turn.utc()) {
            let (name, moment) = (self.recurring.timetable().name(), round.moment);
            if let Some(open) = round.skipped_for {
                info!("round {name} of {moment} is skipped: that of {open} is still open");
                continue;
            }
            match round.refused.first() {
                None => info!("round {name} of {moment} is submitted"),
                Some((_, error)) if self.warned < Some(moment) => {
                    self.warned = Some(moment);
                    warn!(
                        "round {name} of {moment}: {} tasks are refused: {error}",
                        round.refused.len()
                    );
                }
                Some(_) => {}
            }
        }
    }
}
