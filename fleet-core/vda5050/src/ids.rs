//! The ids of orders and actions. They have only digits, which all vehicles take, and fit into 63 bits.
//!
//! An id is a digit for its kind, 10 digits for the work, 4 for the order, and a checksum of 3. Other processes read them,
//! also those of later builds, so this format must not change. The checksum of a [`Kind::Plain`] is higher by 1, so earlier builds
//! take that for an order of another fleet control.

use fleet_core::drive::Outcome;

/// The characters of an id.
pub(crate) const LENGTH: usize = 18;
const TAGS: u64 = 10_000_000_000;
const COUNTS: u64 = 10_000;
const CHECK: u64 = 997;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Kind {
    /// An order that may hold work, and how the work before it has ended. Earlier builds have only these, and add the work by an update.
    Order(Outcome),
    /// An order that never holds work, and how the latest work has ended.
    Plain(Outcome),
    /// The action of a task.
    Work,
    /// Another action of an order, or a node or an edge that the layout lacks.
    Part,
    StartPause,
    StopPause,
    Cancel,
    /// Another instant action.
    Instant,
}

const KINDS: [Kind; 9] = [
    Kind::Order(Outcome::Done),
    Kind::Order(Outcome::NotDone),
    Kind::Order(Outcome::Unknown),
    Kind::Work,
    Kind::Part,
    Kind::StartPause,
    Kind::StopPause,
    Kind::Cancel,
    Kind::Instant,
];

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Id {
    pub(crate) kind: Kind,
    pub(crate) tag: u64,
    pub(crate) count: u64,
}

/// The part of the number of a work that ids have.
pub(crate) const fn tag(number: u64) -> u64 {
    number % TAGS
}

impl Id {
    pub(crate) fn write(kind: Kind, tag: u64, count: u64) -> String {
        let (kind, added) = match kind {
            Kind::Plain(outcome) => (Kind::Order(outcome), 1),
            other => (other, 0),
        };
        let digit = KINDS.iter().position(|other| *other == kind).unwrap_or(2) as u64 + 1;
        let number = (digit * TAGS + tag % TAGS) * COUNTS + count % COUNTS;
        format!("{number}{:03}", number % CHECK + added)
    }

    /// `None` for the id of another fleet control.
    pub(crate) fn read(id: &str) -> Option<Self> {
        let whole: u64 = id.parse().ok().filter(|_| id.len() == LENGTH)?;
        let number = whole / 1000;
        let kind = *KINDS.get((number / COUNTS / TAGS).checked_sub(1)? as usize)?;
        Some(Id {
            kind: match (kind, (whole % 1000).checked_sub(number % CHECK)?) {
                (kind, 0) => kind,
                (Kind::Order(outcome), 1) => Kind::Plain(outcome),
                _ => return None,
            },
            tag: number / COUNTS % TAGS,
            count: number % COUNTS,
        })
    }
}

/// Makes ids that this process uses once.
#[derive(Debug)]
pub(crate) struct Ids(pub(crate) u64);

impl Ids {
    pub(crate) const fn count(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(1);
        self.0
    }

    pub(crate) fn next(&mut self, kind: Kind) -> String {
        let count = self.count();
        Id::write(kind, count / COUNTS, count)
    }
}
