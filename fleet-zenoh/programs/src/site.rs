//! The site as it is at present: what an orchestrator's files have, and what the settings of the fleet add.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use fleet_core::{Event, Node};
use fleet_maps::SiteMap;
use fleet_site::parts;
use tracing::warn;

/// Follows the settings of the fleet. Clones see the same site.
#[derive(Clone, Default)]
pub(crate) struct Site(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    of_files: Option<SiteMap>,
    present: Option<SiteMap>,
    rounds_of_files: Vec<String>,
}

impl Site {
    pub(crate) fn set_map(&self, map: Option<SiteMap>) {
        let mut state = self.lock();
        (state.present, state.of_files) = (map.clone(), map);
    }

    pub(crate) fn set_rounds(&self, names: Vec<String>) {
        self.lock().rounds_of_files = names;
    }

    /// The map with all named places that the fleet has now.
    pub(crate) fn map(&self) -> Option<SiteMap> {
        self.lock().present.clone()
    }

    pub(crate) fn map_of_files(&self) -> Option<SiteMap> {
        self.lock().of_files.clone()
    }

    pub(crate) fn has_round_in_files(&self, name: &str) -> bool {
        self.lock().rounds_of_files.iter().any(|other| other == name)
    }

    /// Takes over the places if `event` tells of new settings.
    pub(crate) fn follow(&self, event: &Event, node: &Node) {
        if !matches!(event, Event::Parameters(_)) {
            return;
        }
        let map = self.map_of_files();
        // Each place was checked when it was added, but the files may have another map by now.
        let fits = |place: Result<_, _>| place.inspect_err(|wrong| warn!("settings: {wrong}")).ok();
        let places: Vec<_> = parts::places(node.fleet_settings().values(), map.as_ref())
            .filter_map(fits)
            .collect();
        self.lock().present = map.map(|map| map.with_places(places));
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
