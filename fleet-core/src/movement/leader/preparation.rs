//! What the leader works out about its roadmap before it can plan on it.
//!
//! On a large floor this takes seconds. So after a change, the leader goes on with what it has until a computation has
//! prepared the roadmap anew.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::layout::Layout;
use crate::computation::Slicer;
use crate::invalid::Invalid;
use crate::movement::kinds::{Build, Kinds};
use crate::movement::planner::{Planner, PlannerSettings};
use crate::movement::rules::{Defect, Rules};
use crate::movement::zones::Zones;
use crate::resource::Resource;
use crate::sorted::SortedSet;

#[derive(Clone, Debug)]
pub(super) struct Prepared {
    pub(super) kinds: Arc<Kinds>,
    pub(super) layout: Arc<Layout>,
    /// The planner for [jams](super::jams).
    pub(super) planner: Arc<Planner>,
}

impl Prepared {
    /// Prepares the roadmap of `rules` with the zones of these `resources`, for a fleet whose robots are all alike.
    pub(super) async fn new((mut rules, resources): (Rules, Vec<Resource>)) -> Result<Self, Invalid> {
        let slicer = &mut Slicer::default();
        let zones = Zones::apply(&mut rules, &resources, slicer).await?;
        let mut settings = PlannerSettings::new(1)
            .with_turns(false)
            .with_guidance(false)
            .with_cache_bytes(16 << 20);
        (settings.is_for_grants, settings.is_lame) = (true, rules.defect == Some(Defect::Lame));
        let planner = Planner::prepare(&zones.planned, &settings, slicer).await;
        let kinds = Kinds::new(rules, Arc::new(zones));
        Ok(Prepared {
            layout: Arc::new(Layout::new(&kinds, slicer).await),
            kinds: Arc::new(kinds),
            planner: Arc::new(planner),
        })
    }

    /// Prepares the same roadmap for a fleet that also has robots of these `builds`.
    pub(super) async fn for_builds((mut prepared, builds): (Prepared, SortedSet<Build>)) -> Self {
        let slicer = &mut Slicer::default();
        prepared.kinds = Arc::new(prepared.kinds.with(builds, slicer).await);
        Arc::make_mut(&mut prepared.planner)
            .set_mix(&prepared.kinds.mix, slicer)
            .await;
        prepared
    }

    /// The same with the stations and parking places of `rules`. Nothing that takes long to find depends on those.
    pub(super) fn with_places_of(mut self, mut rules: Rules) -> Self {
        rules.roadmap = self.kinds.rules.roadmap.clone();
        self.kinds.zones.add_stations(&mut rules);
        self.kinds = Arc::new(self.kinds.with_rules(rules));
        self
    }
}
