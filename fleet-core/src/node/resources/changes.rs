//! The resources change while the node works, with the [settings of the fleet](crate::settings).
//!
//! Nodes learn of a change at different moments. A slot has one holder all the same: slots go by name, and a witness keeps their
//! holders and epochs whatever the settings say. A witness that lacks a resource grants none of its slots.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Resources;
use super::claim::Claim;
use crate::config::Config;
use crate::context::Context;
use crate::resource::{self, Change, Purpose, Resource, User, find};
use crate::settings::{Key, Section, SettingsError, invalid};
use crate::time::Time;

/// A body without a lease is left behind after this many heartbeats. Until then its report may be on the way.
const PATIENCE: u32 = 2;

/// The resources of `before` that `after` lacks, or has in another form.
fn outdated<'a>(before: &'a [Resource], after: &'a [Resource]) -> impl Iterator<Item = &'a Resource> {
    before.iter().filter(|old| find(after, &old.name) != Some(old))
}

impl Resources {
    /// The node has other resources from now on. Its next step acts on that.
    pub(crate) fn change(&mut self, before: &[Resource], after: &[Resource]) {
        if before == after {
            return;
        }
        self.changes += 1;
        self.outdated
            .extend(outdated(before, after).map(|old| old.name.clone()));
        self.witness.is_late |= before.is_empty();
        self.reporter.lacks_path &= !after.is_empty();
        self.requests.next = Some(Time::ZERO);
    }

    /// Ends the robot's requests for what is no more. No witness would answer them, and the robot would lose its task.
    pub(super) fn drop_outdated(&mut self, cx: &mut Context<'_>) {
        let outdated = core::mem::take(&mut self.outdated);
        let is_hit = |claim: &&Claim| claim.need().names().iter().any(|name| outdated.contains(name));
        if let Some(charging) = self.requests.get(&Purpose::Charging).filter(is_hit) {
            let slots = || charging.grant().into_iter().flat_map(|grant| &grant.slots);
            // A robot that has got another of the chargers that it asked for keeps it.
            if charging.grant().is_none() || slots().any(|slot| outdated.contains(&slot.resource)) {
                let change = match core::mem::take(&mut self.sent_to_charger) {
                    true => Change::Lost,
                    false => Change::Released,
                };
                self.requests.end(&Purpose::Charging, change, cx);
            }
        }
        if let Some(way) = self.requests.get(&Purpose::Way).filter(is_hit) {
            let slots = way.grant().into_iter().flat_map(|grant| &grant.slots);
            let kept: Vec<String> = slots
                .filter(|slot| {
                    find(&cx.config.resources, &slot.resource).is_some_and(|it| slot.number < it.capacity)
                })
                .map(|slot| slot.resource.clone())
                .collect();
            self.requests.brake(&Purpose::Way, cx);
            self.requests
                .narrow_way(|name| kept.iter().any(|kept| kept == name), cx);
        }
    }

    /// Checks that this witness may replace the resources that the settings add, `before`, by those `after`. If any is new,
    /// returns all resources that the fleet would have.
    pub(crate) fn check_change(
        &self,
        [before, after]: [&[Resource]; 2],
        now: Time,
        config: &Config,
        live: &Config,
    ) -> Result<Option<Vec<Resource>>, SettingsError> {
        let refuse =
            |it: &Resource, why: String| Err(invalid(Key::Site(Section::Resource, it.name.clone()), why));
        for new in outdated(after, before) {
            if find(&config.resources, &new.name).is_some() {
                return refuse(
                    new,
                    "the orchestrators' files have a resource of this name: choose another".into(),
                );
            }
        }
        // A hold and a body are facts. Only a person who knows of them may end them.
        let is_left = |user: &&User| user.slot.is_none() && user.time >= config.heartbeat * PATIENCE;
        for old in outdated(before, after).filter(|old| find(&config.resources, &old.name).is_none()) {
            let usage = self.witness.usage(old, now, live);
            let mut users = usage.holders.iter().chain(&usage.waiting);
            if let Some(robot) = users.find_map(|user| user.watched.as_ref()) {
                return refuse(old, format!("is held for {robot}: release it first"));
            }
            let capacity = find(after, &old.name).map_or(u32::MAX, |new| new.capacity);
            let is_beyond = |user: &&User| user.slot.is_some_and(|(number, _)| number >= capacity);
            if let Some(User { node, .. }) = usage.holders.iter().find(is_beyond) {
                return refuse(
                    old,
                    format!(
                        "{node} holds a slot that a capacity of {capacity} lacks: wait until it has left"
                    ),
                );
            }
            if let Some(User { node, .. }) = usage.holders.iter().find(is_left) {
                return refuse(
                    old,
                    format!(
                        "{node} may stand in it, without a lease: move the robot out, or free the resource first"
                    ),
                );
            }
        }
        if outdated(after, before).next().is_none() {
            return Ok(None);
        }
        let mut all = config.resources.clone();
        resource::extend(&mut all, after);
        Ok(Some(all))
    }
}
