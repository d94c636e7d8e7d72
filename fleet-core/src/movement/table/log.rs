//! Stores a table as differences, in a ring of documents.
//!
//! Entry `n` replaces entry `n - 8` in document `n % 8`. It has what has changed, and what only that older entry had. So the
//! last eight entries make the table. A leader writes an entry only after the one before it, and the store lets one of two
//! writers of a document win. So a leader whose write succeeds has read all earlier entries.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::base::Discs;
use super::coding::StoredBase;
use super::{Base, Head, Table, earlier};
use crate::agreement::{decode, encode};
use crate::ids::{RobotId, scramble};
use crate::movement::rules::Rules;
use crate::planted::{self, Bug};
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::store::{Document, FLOOR, Store};

/// The first byte of each document.
const FORMAT: u8 = 2;
/// That of an entry with sightings. A list of those follows it, each with the index of its base.
const WITH_SIGHTINGS: u8 = 3;
/// The most bytes that one sighting adds.
const SIGHTING: usize = 28;
const RING: u64 = FLOOR.len() as u64;
/// The most bytes of an entry beside its head and its bases.
const OVERHEAD: usize = 64;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(in crate::movement) struct Entry {
    place: Place,
    head: Option<Head>,
    bases: Vec<(RobotId, StoredBase)>,
}

/// The place of an entry in its log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
struct Place {
    /// Names the log. The first document says which log counts; the others may still have entries of an earlier one.
    log: u64,
    number: u64,
    /// The number of the first entry of this table.
    begins: u64,
    /// Robots hear of the table from this entry on. After a loss, that is when all documents are replaced: until then, a
    /// leader of the lost table could still write.
    counts_from: u64,
}

/// What one leader knows of the documents.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(in crate::movement) struct Log {
    /// That of the next entry.
    place: Place,
    versions: [u64; FLOOR.len()],
    /// What the entries have, without notes for the planner. `None` if the next entry begins a table.
    table: Option<Table>,
    /// The number of the latest entry with the head, and with each base.
    head_entry: u64,
    base_entries: SortedMap<RobotId, u64>,
}

/// The bases of an entry that is being filled, each with its bytes.
#[derive(Default)]
struct Page {
    bases: SortedMap<RobotId, (usize, StoredBase)>,
    bytes: usize,
}

impl Page {
    /// Adds or replaces a base, if all then take up to `room` bytes. Returns whether it did.
    fn add(&mut self, robot: RobotId, base: &Base, room: usize) -> bool {
        let base = StoredBase::of(base);
        let bytes = encode(&(robot, &base)).len() + SIGHTING * base.sightings.iter().flatten().count();
        let with_it = self.bytes + bytes - self.bases.get(&robot).map_or(0, |(bytes, _)| *bytes);
        if with_it <= room {
            self.bytes = with_it;
            self.bases.insert(robot, (bytes, base));
        }
        with_it <= room
    }
}

const fn slot(number: u64) -> usize {
    (number % RING) as usize
}

impl Entry {
    fn read(document: &[u8]) -> Option<Entry> {
        let (mut entry, sightings): (Entry, Vec<(usize, Discs)>) = match document {
            [FORMAT, rest @ ..] => (decode(rest)?, Vec::new()),
            [WITH_SIGHTINGS, rest @ ..] => decode(rest)?,
            _ => return None,
        };
        for (index, discs) in sightings {
            entry.bases.get_mut(index)?.1.sightings = discs;
        }
        let is_valid = entry.place.begins <= entry.place.number && entry.place.number < u64::MAX / 2;
        (is_valid && entry.bases.iter().all(|(_, base)| base.read().is_some())).then_some(entry)
    }

    pub(in crate::movement) fn encode(&self) -> Vec<u8> {
        let all = self.bases.iter().map(|(_, base)| base.sightings).enumerate();
        match Vec::from_iter(all.filter(|(_, discs)| *discs != [None; 2])) {
            none if none.is_empty() => encode(&(FORMAT, self)),
            sightings => encode(&(WITH_SIGHTINGS, self, sightings)),
        }
    }

    /// The robots with a new claim or a new step, if this entry follows `table`.
    pub(in crate::movement) fn news(&self, table: &Table) -> Vec<RobotId> {
        let is_news = |(robot, base): &&(RobotId, StoredBase)| {
            table.bases.get(robot).map(|old| (old.number, old.last())) != Some(base.grant())
        };
        self.bases
            .iter()
            .filter(is_news)
            .map(|(robot, _)| *robot)
            .collect()
    }

    pub(in crate::movement) const fn begins_a_table(&self) -> bool {
        self.place.number == self.place.begins
    }
}

impl Log {
    /// Reads what this witness knows. Returns the log, and the table to go on with. A new one has this `id`.
    ///
    /// If an entry is missing, the next write goes to its document. That fails unless the entry is lost for good.
    pub(in crate::movement) fn read(store: &Store, id: u64, rules: &Rules) -> (Log, Table) {
        let document = |name| {
            store
                .get(name)
                .map(|document| (document.version(), document.value()))
        };
        Log::of_documents(FLOOR.map(document), id, rules)
    }

    /// The same from the version and the value of each document.
    pub(super) fn of_documents(
        documents: [Option<(u64, &[u8])>; FLOOR.len()],
        id: u64,
        rules: &Rules,
    ) -> (Log, Table) {
        let entries = documents.map(|document| Entry::read(document?.1));
        let mut log = Log {
            place: Place {
                log: scramble(id),
                number: 0,
                begins: 0,
                counts_from: 0,
            },
            versions: documents.map(|document| document.map_or(0, |(version, _)| version)),
            table: None,
            head_entry: 0,
            base_entries: SortedMap::new(),
        };
        let Some(first) = &entries[0] else {
            let converted = documents[0].and_then(|(_, value)| earlier::read(value, id, rules));
            if converted.is_none() && documents[0].is_some() {
                log.place.counts_from = RING - 1;
            }
            return (
                log,
                converted.unwrap_or_else(|| Table::after(&Table::default(), id)),
            );
        };
        let own = || {
            entries
                .iter()
                .flatten()
                .filter(|entry| entry.place.log == first.place.log)
        };
        let last = own()
            .map(|entry| entry.place)
            .max_by_key(|place| place.number)
            .unwrap_or(first.place);
        let mut missing = None;
        for number in last.begins.max((last.number + 1).saturating_sub(RING))..=last.number {
            match own().find(|entry| entry.place.number == number) {
                Some(entry) => log.apply(entry),
                None => missing = Some(number),
            }
        }
        let mut table = log.table.clone().unwrap_or_default();
        table
            .bases
            .values_mut()
            .for_each(|base| base.locate(&rules.roadmap));
        if let Some(missing) = missing {
            let number = missing + RING;
            log.place = Place {
                number,
                begins: number,
                counts_from: number + RING - 1,
                ..last
            };
            log.table = None;
        }
        (log, table)
    }

    /// Whether the table that was [read](Self::read) lacks an entry.
    pub(in crate::movement) const fn has_gap(&self) -> bool {
        self.table.is_none() && self.place.number > 0
    }

    /// The table that was [read](Self::read), as people may see it. A leader has a `draft`.
    ///
    /// People start a table by the robots that it lists. One that is about to be replaced lists none, because the order would
    /// start its successor, to which they have yet to report.
    pub(in crate::movement) fn for_people(&self, mut stored: Table, draft: Option<&Table>) -> Table {
        let is_replaced = self.has_gap() || draft.is_some_and(|draft| draft.head.id != stored.head.id);
        if is_replaced && !stored.is_started() {
            stored.bases.clear();
        }
        stored
    }

    /// Whether no other leader is known to have written since.
    pub(in crate::movement) fn is_current(&self, store: &Store) -> bool {
        let is_known = |k: usize| store.get(FLOOR[k]).map_or(0, Document::version) <= self.versions[k];
        is_known(0) && is_known(slot(self.place.number))
    }

    /// The table, if robots may hear of it.
    pub(in crate::movement) fn table(&self) -> Option<&Table> {
        self.table
            .as_ref()
            .filter(|_| self.place.number > self.place.counts_from)
    }

    /// The document for the next entry, and the version that it must have.
    pub(in crate::movement) const fn target(&self) -> (&'static str, u64) {
        let k = slot(self.place.number);
        (FLOOR[k], self.versions[k])
    }

    /// The next entry on the way to `draft`, of up to `room` bytes, and whether another must follow.
    pub(in crate::movement) fn next(&self, draft: &Table, room: usize) -> (Entry, bool) {
        let stored = self.table.as_ref().filter(|table| table.head.id == draft.head.id);
        let place = Place {
            begins: stored.map_or(self.place.number, |_| self.place.begins),
            ..self.place
        };
        let is_replaced = |entry: u64| entry + RING <= place.number;
        let old_head = stored.map(|table| &table.head);
        let carried_head = old_head.filter(|_| is_replaced(self.head_entry));
        let new_head = Some(&draft.head).filter(|head| old_head != Some(*head));
        let mut page = Page::default();
        let carried = self.base_entries.iter().filter(|(_, entry)| is_replaced(**entry));
        for (robot, _) in carried.filter(|_| !planted::is(Bug::ForgetEntry)) {
            if let Some(base) = stored.and_then(|table| table.bases.get(robot)) {
                page.add(*robot, base, usize::MAX);
            }
        }
        // A head that has grown may have to wait for an entry with fewer bases.
        let fits = |head: &&Head| old_head.is_none() || OVERHEAD + page.bytes + encode(head).len() <= room;
        let new_head = new_head.filter(fits);
        let for_head = [new_head, carried_head]
            .map(|head| encode(&head).len())
            .into_iter()
            .max();
        let room = room.saturating_sub(OVERHEAD + for_head.unwrap_or(0));
        let stored_base = |robot: &RobotId| stored.and_then(|table| table.bases.get(robot));
        let is_changed =
            |(robot, base): &(&RobotId, &Base)| stored_base(robot).is_none_or(|old| !old.has_shape_of(base));
        let mut left: Vec<(&RobotId, &Base)> = draft.bases.iter().filter(is_changed).collect();
        left.order_by_key(|(robot, base)| (base.holds_floor(), self.base_entries.get(*robot).copied()));
        // A robot has not given up the floor that a person has freed. So no grant of that may be stored before the removal.
        let mut lacks_removal = false;
        left.retain(|(robot, base)| {
            let is_left = (lacks_removal && base.holds_floor()) || !page.add(**robot, base, room);
            lacks_removal |= is_left && !base.holds_floor();
            is_left
        });
        // If this leader dies now, the next one must not begin to grant without the robots that are left out.
        let starts = draft.is_started() && old_head.is_none_or(|head| head.waits_for.is_some());
        let is_early = starts && left.iter().any(|(robot, _)| stored_base(robot).is_none());
        let head = match old_head {
            None if is_early => Some(Head {
                waits_for: Some(SortedSet::new()),
                follows_a_loss: true,
                ..draft.head.clone()
            }),
            _ => new_head.filter(|_| !is_early).or(carried_head).cloned(),
        };
        let has_more = !left.is_empty() || head.as_ref().or(old_head) != Some(&draft.head);
        let bases = page
            .bases
            .into_iter()
            .map(|(robot, (_, base))| (robot, base))
            .collect();
        (
            Entry { place, head, bases },
            has_more || place.number < place.counts_from,
        )
    }

    /// A majority has stored `entry`, as this `version` of its document.
    pub(in crate::movement) fn commit(&mut self, entry: &Entry, version: u64) {
        self.versions[slot(entry.place.number)] = version;
        self.apply(entry);
    }

    fn apply(&mut self, entry: &Entry) {
        let number = entry.place.number;
        if entry.begins_a_table() {
            (self.table, self.base_entries) = Default::default();
        }
        let table = self.table.get_or_insert_default();
        if let Some(head) = &entry.head {
            (table.head, self.head_entry) = (head.clone(), number);
        }
        for (robot, base) in &entry.bases {
            table.bases.extend(base.read().map(|base| (*robot, base)));
            self.base_entries.insert(*robot, number);
        }
        self.place = Place {
            number: number + 1,
            ..entry.place
        };
    }
}
