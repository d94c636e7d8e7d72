//! The site as it is at present: what an orchestrator's files have, and what the settings of the fleet add.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use fleet_core::resource::Resource;
use fleet_core::settings::{Change, FleetSettings};
use fleet_core::{Event, Node, Place, Point, Task, Turn};
use fleet_maps::SiteMap;
use fleet_site::parts;
use fleet_zenoh::Handle;
use tracing::warn;

/// The time between two tries to store resources that the map has moved.
const RETRY: Duration = Duration::from_secs(1);

/// Follows the settings of the fleet. Clones see the same site.
#[derive(Clone, Default)]
pub(crate) struct Site(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    of_files: Option<SiteMap>,
    present: Option<SiteMap>,
    /// The places that the settings have moved or removed, where they were.
    former: Vec<(String, Point)>,
    rounds_of_files: Vec<String>,
    /// A version of the settings that has its resources elsewhere than this map, and where they belong.
    misplaced: Option<(u64, Vec<Resource>)>,
    tried: Option<Instant>,
    /// The stations and the parking places of the settings, until the node has them.
    floor_places: Option<[Vec<Point>; 2]>,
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

    pub(crate) fn has_former_places(&self) -> bool {
        !self.lock().former.is_empty()
    }

    /// The map in which the stops of `task` have their names, although the settings have moved or removed those places.
    pub(crate) fn map_of(&self, task: &Task) -> Option<SiteMap> {
        let state = self.lock();
        let map = state.present.as_ref()?;
        let is_stop = |point: Point| task.stops().iter().any(|stop| stop.place == Place::from(point));
        let mut former = state
            .former
            .iter()
            .filter(|(_, point)| is_stop(*point))
            .peekable();
        if former.peek().is_none() {
            return Some(map.clone());
        }
        let present = map.places().map(|(name, point)| (name.to_owned(), point));
        Some(map.with_places(present.chain(former.cloned())))
    }

    pub(crate) fn map_of_files(&self) -> Option<SiteMap> {
        self.lock().of_files.clone()
    }

    pub(crate) fn has_round_in_files(&self, name: &str) -> bool {
        self.lock().rounds_of_files.iter().any(|other| other == name)
    }

    /// Takes over the site if `event` tells of new settings.
    pub(crate) fn follow(&self, event: &Event, node: &Node) {
        if matches!(event, Event::Parameters(_)) {
            self.read(node);
        }
    }

    /// Takes over the site from the settings that `node` has.
    pub(crate) fn read(&self, node: &Node) {
        let (map, settings) = (self.map_of_files(), node.fleet_settings());
        // Each part was checked when it was added, but the files may have another map by now.
        let fits = |place: Result<_, _>| place.inspect_err(|wrong| warn!("settings: {wrong}")).ok();
        let places: Vec<_> = parts::places(settings.values(), map.as_ref())
            .filter_map(fits)
            .collect();
        let floor_places = [false, true].map(|is_parking| {
            let meant = places
                .iter()
                .filter(|(name, _)| parts::is_parking(settings.values(), name) == is_parking);
            meant.map(|(_, point)| *point).collect()
        });
        let former = former_places(settings, map.as_ref());
        let map = map.map(|map| map.with_places(places));
        let resources = parts::resources(settings.values(), map.as_ref())
            .inspect_err(|wrong| warn!("settings: {wrong}; the resources stay where they were"));
        let misplaced = resources
            .ok()
            .filter(|resources| resources != settings.resources());
        if misplaced.is_some() {
            warn!(
                "settings: their resources lie elsewhere on this map; the leader moves them, unless one is held"
            );
        }
        let mut state = self.lock();
        (state.former, state.floor_places) = (former, Some(floor_places));
        (state.present, state.misplaced) = (map, misplaced.map(|resources| (settings.version(), resources)));
    }

    /// Gives the node what follows from the settings and the map. Call this often.
    pub(crate) fn keep(&self, node: &Handle) {
        self.give_places(node);
        self.move_resources(node);
    }

    fn give_places(&self, node: &Handle) {
        if self.lock().floor_places.is_none() {
            return;
        }
        // The node's thread takes them itself, so a call that is lost is made again.
        let site = self.clone();
        let _ = node.post(move |turn: &mut Turn<'_>| {
            let places = site.lock().floor_places.take();
            if let Some([stations, parking]) = places {
                turn.node.set_floor_places(&stations, &parking);
            }
        });
    }

    /// Lets the leader move the resources of the settings to where a new map has them.
    fn move_resources(&self, node: &Handle) {
        let mut state = self.lock();
        let is_due = state.tried.is_none_or(|tried| tried.elapsed() >= RETRY);
        let Some((version, resources)) = state.misplaced.clone().filter(|_| is_due) else {
            return;
        };
        state.tried = Some(Instant::now());
        drop(state);
        // What fails now is tried again.
        let _ = node.post(move |turn: &mut Turn<'_>| {
            let mut change = Change::new(
                turn.node.fleet_settings(),
                "leader",
                "the resources follow the map",
            );
            change.expected = version;
            change.set_resources(resources);
            if turn.leads() {
                let _ = turn.change_settings(&change);
            }
        });
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The places that only earlier versions of the settings have. `map` is that of the files.
fn former_places(settings: &FleetSettings, map: Option<&SiteMap>) -> Vec<(String, Point)> {
    let versions = settings.history().iter().map(|revision| revision.version);
    let mut former = BTreeSet::new();
    for mut values in versions.filter_map(|version| settings.values_at(version)) {
        values.retain(|key, item| settings.values().get(key) != Some(item));
        former.extend(parts::places(&values, map).flatten());
    }
    former.into_iter().collect()
}
