//! What a process can do, as it has stated it.

use serde::{Deserialize, Serialize};

/// A set of features. The bits are a format: a new feature takes the next free one.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Features(pub(crate) u32);

impl Features {
    pub(crate) const NONE: Features = Features(0);
    /// A witness stores the commitments of robots.
    pub(crate) const COMMITMENTS: Features = Features(1);
    /// A robot reports the resources that it stands in, and a witness stores that.
    pub(crate) const PRESENCE: Features = Features(1 << 1);
    /// A witness tells the others which robots it hears, and lets the one lead that the robots reach.
    pub(crate) const REACH: Features = Features(1 << 2);
    /// A witness confirms that it has stored the effect of an order.
    pub(crate) const CONFIRMATIONS: Features = Features(1 << 3);
    /// A witness takes the news of a robot about its body.
    pub(crate) const BODY_NEWS: Features = Features(1 << 4);
    /// A robot takes the briefings of the leader.
    pub(crate) const BRIEFINGS: Features = Features(1 << 5);
    /// A witness takes the size that a robot states with its reports.
    pub(crate) const SIZES: Features = Features(1 << 6);
    /// A node keeps halts as records, and a robot reports whether its body stands.
    pub(crate) const HALTS: Features = Features(1 << 7);
    /// A node reads the headings of stops. A witness takes the news of falls and doubted poses, and stores sightings.
    pub(crate) const BODY_STATE: Features = Features(1 << 8);
    /// A robot takes briefings that name the chargers which it cannot reach.
    pub(crate) const CHARGER_ACCESS: Features = Features(1 << 9);
    /// A robot reads the speed limits of its steps.
    pub(crate) const LANE_LIMITS: Features = Features(1 << 10);
    /// A witness takes the own prices of robots, and a robot answers a request for an estimate.
    pub(crate) const PRICES: Features = Features(1 << 11);
    /// An idle robot charges when the leader invites it, and gives way.
    pub(crate) const TOP_UP: Features = Features(1 << 12);
    /// A robot takes briefings with a table of what holds it up on its ways.
    pub(crate) const HOLDUPS: Features = Features(1 << 13);
    /// A node puts frames together from pieces, reads short introductions, and needs no copies for earlier builds.
    pub(crate) const PIECES: Features = Features(1 << 14);
    /// A node reads the frames of requests, of observers and of the succession of witnesses.
    pub(crate) const REQUESTS: Features = Features(1 << 15);
    /// A witness ignores those that were left behind, and drops its records if it was.
    pub(crate) const ABSENCES: Features = Features(1 << 16);
    /// A robot tells a witness which slots of a resource it has claimed.
    pub(crate) const SLOTS: Features = Features(1 << 17);
    /// A node knows the identity of its fleet. A witness takes what a former one hands over, and lists its halts with their ages.
    pub(crate) const IDENTITY: Features = Features(1 << 18);
    /// A robot reports that it is overdue, waits aside for its team, and reads tasks that may be interrupted.
    pub(crate) const PROGRESS: Features = Features(1 << 19);
    /// Those of this build.
    pub(crate) const OWN: Features = Self::COMMITMENTS
        .and(Self::PRESENCE)
        .and(Self::REACH)
        .and(Self::CONFIRMATIONS)
        .and(Self::BODY_NEWS)
        .and(Self::BRIEFINGS)
        .and(Self::SIZES)
        .and(Self::HALTS)
        .and(Self::BODY_STATE)
        .and(Self::CHARGER_ACCESS)
        .and(Self::LANE_LIMITS)
        .and(Self::PRICES)
        .and(Self::TOP_UP)
        .and(Self::HOLDUPS)
        .and(Self::PIECES)
        .and(Self::REQUESTS)
        .and(Self::ABSENCES)
        .and(Self::SLOTS)
        .and(Self::IDENTITY)
        .and(Self::PROGRESS);

    pub(crate) const fn and(self, other: Features) -> Features {
        Features(self.0 | other.0)
    }

    pub(crate) const fn has(self, other: Features) -> bool {
        self.0 & other.0 == other.0
    }
}
