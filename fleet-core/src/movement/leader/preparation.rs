//! What the leader works out about its roadmap before it can plan on it.
//!
//! On a large floor this takes seconds. So after a change, the leader goes on with what it has until a computation has
//! prepared the roadmap anew.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::layout::Layout;
use crate::computation::{Lendable, Running, Slicer, Stepwise};
use crate::context::Context;
use crate::invalid::Invalid;
use crate::movement::kinds::{Build, Kinds};
use crate::movement::planner::{Planner, PlannerSettings};
use crate::movement::rules::{Defect, Rules};
use crate::movement::zones::Zones;
use crate::resource::Resource;
use crate::sorted::SortedSet;
use crate::time::Time;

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

/// Prepares the roadmap anew whenever the resources change.
#[derive(Clone, Debug)]
pub(super) struct Zoning {
    resources: Vec<Resource>,
    /// Whether the leader's zones were made from other resources.
    is_outdated: bool,
    running: Running<Stepwise<Result<Prepared, Invalid>>>,
}

impl Zoning {
    /// The roadmap is prepared for these `resources`.
    pub(super) fn new(resources: &[Resource]) -> Self {
        Zoning {
            resources: resources.to_vec(),
            is_outdated: false,
            running: Running::Idle,
        }
    }

    pub(super) fn set_resources(&mut self, resources: &[Resource]) {
        if self.resources != resources {
            (self.resources, self.is_outdated, self.running) = (resources.to_vec(), true, Running::Idle);
        }
    }

    /// Begins a preparation if one is needed. Returns its result if that takes only one slice.
    pub(super) fn begin(&mut self, rules: &Rules, cx: &mut Context<'_>) -> Option<Prepared> {
        if !self.is_outdated || !self.running.is_idle() {
            return None;
        }
        let preparation = Stepwise::new((rules.clone(), self.resources.clone()), Prepared::new);
        self.running = Running::now(preparation, cx.now.time);
        self.poll(cx)
    }

    /// Does the next slice if that is due, and returns the result after the last one.
    pub(super) fn poll(&mut self, cx: &mut Context<'_>) -> Option<Prepared> {
        let result = self.running.poll(cx.now.time, &mut cx.travel)?.into_result()?;
        self.is_outdated = false;
        // The witness that took the change has checked it. At worst, leases alone keep robots apart in a new resource.
        result.ok()
    }

    pub(super) const fn next_timeout(&self) -> Option<Time> {
        self.running.due()
    }

    pub(super) fn computation(&mut self) -> &mut dyn Lendable {
        &mut self.running
    }
}
