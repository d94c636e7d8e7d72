//! Shared documents reach the robots: witnesses offer versions, and robots answer with the versions that they hold.

use alloc::string::String;

use super::send::{send, send_copy, send_to_witnesses};
use super::{Host, KIND, SHARED, Store, StoreMessage};
use crate::context::Context;
use crate::ids::{NodeId, RobotId};
use crate::ledger::{DocumentChange, Stamp};
use crate::sorted::SortedMap;
use crate::time::Repeat;
use crate::transport::{Class, Destination};

/// Heartbeats between two reports of a robot that lacks nothing.
const REPORT: u32 = 10;

pub(super) type Stamps = SortedMap<String, Stamp>;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Sharing {
    pub(super) has_changed: bool,
    /// At a witness: for each document, the version that each robot has reported.
    versions: SortedMap<String, SortedMap<RobotId, u64>>,
    next_request: Repeat,
    next_report: Repeat,
}

impl Store {
    pub(crate) fn versions(&self, name: &str) -> impl Iterator<Item = (RobotId, u64)> + use<'_> {
        let versions = self.sharing.versions.get(name).into_iter().flatten();
        versions.map(|(robot, version)| (*robot, *version))
    }

    pub(crate) fn has_shared(&self) -> bool {
        !self.stamps().is_empty()
    }

    fn stamps(&self) -> Stamps {
        let names = self.registers.keys().filter(|name| name.starts_with(SHARED));
        names
            .filter_map(|name| Some((name.clone(), self.get(name)?.stamp)))
            .collect()
    }

    pub(super) fn offer(&self, cx: &mut Context<'_>) {
        let stamps = self.stamps();
        if !stamps.is_empty() {
            cx.out.send_extension(
                Destination::Robots,
                Class::State,
                KIND,
                &StoreMessage::Offer(stamps),
            );
        }
    }

    pub(super) fn share_changes(&mut self, host: Host, cx: &mut Context<'_>) {
        let has_changed = core::mem::take(&mut self.sharing.has_changed);
        if has_changed && host.is_witness {
            self.offer(cx);
        }
        if has_changed && host.is_robot {
            self.sharing.next_request = Repeat::at(cx.now.time);
            self.report(cx);
        }
    }

    fn report(&mut self, cx: &mut Context<'_>) {
        self.sharing.next_report = Repeat::at(cx.now.time + cx.config.heartbeat * REPORT);
        send_to_witnesses(&StoreMessage::Holds(self.stamps()), cx);
    }

    pub(super) fn on_offer(&mut self, from: NodeId, offered: &Stamps, cx: &mut Context<'_>) {
        let lacks = offered
            .iter()
            .any(|(name, stamp)| *stamp > self.marks(name).committed);
        if self.sharing.next_report.has_come(cx.now.time) {
            self.report(cx);
        } else if lacks && self.sharing.next_request.is_due(cx.now.time, cx.config.retry) {
            // All witnesses offer a new version at about the same time, and one copy is enough.
            send(from, &StoreMessage::Holds(self.stamps()), cx);
        }
    }

    pub(super) fn on_holds(&mut self, from: NodeId, held: &Stamps, cx: &mut Context<'_>) {
        for (name, register) in self.registers.iter().filter(|(name, _)| name.starts_with(SHARED)) {
            let held = held.get(name).copied().unwrap_or_default();
            if held < register.committed.stamp {
                send_copy(
                    from,
                    name,
                    DocumentChange::Committed(register.committed.clone()),
                    cx,
                );
            }
            let versions = self.sharing.versions.entry(name.clone()).or_default();
            if versions.len() < cx.config.limits.robots || versions.contains_key(&from.robot()) {
                versions.insert(from.robot(), held.version);
            }
        }
    }
}
