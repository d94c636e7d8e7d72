//! A node begins with the entries of its journal, and writes them anew when the journal begins again.

use alloc::vec::Vec;

use crate::coordinator::Coordinator;
use crate::ledger::Entry;
use crate::node::Node;
use crate::node::part::Part;
use crate::node::robot::RobotRole;
use crate::output::Event;

impl Node {
    pub(crate) fn recover(&mut self, mut entries: Vec<Entry>) {
        self.parts.rotation.recover_abstention(&mut entries);
        // That it was started is no memory of what it has promised.
        let started = entries.extract_if(.., |entry| matches!(entry, Entry::Started(_)));
        let started = started.filter_map(|entry| match entry {
            Entry::Started(boot) => Some(boot),
            _ => None,
        });
        if let Some(last) = started.max().filter(|last| *last >= self.me.boot) {
            self.count_from(last.saturating_add(1));
        }
        Entry::remove_dropped(&mut entries, self.me.id);
        self.recover_seat(&mut entries);
        self.parts.recover(&mut entries);
        self.store.recover(&mut entries);
        if self.parts.lineage.is_superseded() {
            self.me.gate.keep_out();
        }
        let me = self.me.id.robot();
        if self.coordinator.is_none() && self.parts.rotation.edition().is_some() {
            // The journal may still have the halts that it has kept as a witness.
            self.parts.halts.give_up_seat(me, &self.store);
        }
        if self.parts.settings.read_stored(&self.store) {
            self.refresh_config();
        }
        self.mark_lost_if_only_halted(&mut entries);
        self.me.remembers = !entries.is_empty();
        if let Some(robot) = &mut self.robot
            && robot.recover(&entries, self.parts.halts.table().covers(me))
        {
            self.out.event(Event::Halted);
        }
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.recover(entries, &self.config);
        }
        self.obey_absences();
    }

    /// A witness with an empty journal takes halts while it waits to be let in. After a restart, those `entries` must not pass
    /// for a memory of what it has promised.
    fn mark_lost_if_only_halted(&self, entries: &mut Vec<Entry>) {
        let has_peers = self.config.is_witness(self.me.id) && self.config.quorum().all().len() > 1;
        if has_peers && !entries.is_empty() && entries.iter().all(|entry| matches!(entry, Entry::Halt(_))) {
            entries.push(Entry::Lost);
        }
    }

    /// Everything that the node must remember.
    pub(crate) fn entries(&self) -> impl Iterator<Item = Entry> + '_ {
        let mut entries = Vec::from_iter(self.me.recounted.then_some(Entry::Started(self.me.boot)));
        let mut of_parts = Vec::new();
        self.parts.memory(&mut of_parts);
        // The fleet and its witnesses come first, because a new seat voids the entries before it. They are also all that an
        // observer keeps, so this list differs from that of `outlasts_seat`.
        entries.extend(of_parts.extract_if(.., |entry| {
            matches!(
                entry,
                Entry::Fleet(_)
                    | Entry::Youth(_)
                    | Entry::Superseded
                    | Entry::NoVoteSince(_)
                    | Entry::Witnesses(_)
            )
        }));
        let of_witness = self.coordinator.iter().flat_map(Coordinator::memory);
        let of_robot = self.robot.iter().flat_map(RobotRole::memory);
        let rest = of_witness.chain(of_robot).chain(self.store.memory());
        let rest = (!self.me.is_observer).then(|| rest.chain(of_parts));
        entries.into_iter().chain(rest.into_iter().flatten())
    }
}
