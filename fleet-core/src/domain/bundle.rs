//! Bundles: the tasks that one robot claims, owns and bids for, as it tells other robots.
//!
//! Only the robot itself writes its bundle, and it counts the versions. A node with an older version applies the
//! [news](BundleNews) since then, from any node and in any order: the highest version stays. So any node can forward
//! bundles over any number of hops. No node has to judge whose word on another robot's bid is the latest. The decision
//! table of the consensus-based bundle algorithm (Choi, Brunet & How 2009), and of its asynchronous form (Johnson,
//! Ponda, Choi & How 2010), has no counterpart here.
//!
//! A node may know only the first bids of a version, and learn the rest from a node that knows more. So a later version
//! counts more than an earlier one, and of the same version more bids count more than fewer.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ids::{RobotId, TaskId};
use crate::objective::Cost;

/// A robot's bid for one task of its bundle.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct BundleBid {
    /// The task that the robot bids for.
    pub task: TaskId,
    /// The price of the task, on top of the tasks before it in the bundle.
    pub cost: Cost,
}

/// What has changed in a robot's bundle since an earlier version.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct BundleNews {
    /// The robot whose bundle it is.
    pub robot: RobotId,
    /// The robot's restart count.
    pub boot: u32,
    /// The version of the bundle after the changes, counted from the robot's start.
    pub version: u32,
    /// The version since which all changes are told. A node with this version, or a later one, can apply them. 0 means
    /// that the whole bundle is told.
    pub base: u32,
    /// The tasks that the robot claims or owns; `None` if these have not changed.
    pub claims: Option<Vec<TaskId>>,
    /// How many of the first bids are unchanged.
    pub keep: u32,
    /// The bids after the unchanged ones.
    pub bids: Vec<BundleBid>,
    /// Whether the bundle has more bids, which are not told here: see [`Bundle::is_whole`].
    pub cut: bool,
}

/// A bid, and the version in which it was made.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Written {
    bid: BundleBid,
    since: u32,
}

/// The tasks that one robot claims or owns, and those that it bids for, in the order in which it chose them.
///
/// # Example
/// ```
/// use fleet_core::bundle::{Bundle, BundleBid, Followed};
/// use fleet_core::{Cost, RobotId, TaskId};
///
/// let robot = RobotId::from_u128(1);
/// let bid = |task, cost| BundleBid { task: TaskId::from_u128(task), cost: Cost::new(cost).unwrap() };
/// let mut own = Bundle::new(1);
/// let mut copy = Bundle::default();
///
/// own.rewrite(0, [bid(7, 2.0), bid(8, 3.0)]);
/// assert!(matches!(copy.follow(&own.news(robot, 0), 10), Followed::Changed { .. }));
/// own.rewrite(1, [bid(9, 4.0)]); // it was outbid for the second
/// let news = own.news(robot, copy.version());
/// assert_eq!(news.bids.len(), 1);
/// copy.follow(&news, 10);
/// assert_eq!(copy.bids().collect::<Vec<_>>(), own.bids().collect::<Vec<_>>());
/// ```
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Bundle {
    boot: u32,
    version: u32,
    claims: Vec<TaskId>,
    claims_since: u32,
    bids: Vec<Written>,
    /// A reader: more bids follow, which were not told.
    part: bool,
}

/// The result of [`Bundle::follow`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Followed {
    /// The bundle has changed.
    Changed {
        /// How many of the first bids are unchanged.
        kept: usize,
    },
    /// The node knew all of the news already.
    Known,
    /// The news cannot be applied: an earlier change is missing here, or the news is too long or bids for a task twice.
    Gap,
}

impl Bundle {
    /// Creates the empty bundle of a robot with the restart count `boot`. It has version 1, because nodes that know a
    /// bundle from an earlier start must be told that it is empty.
    pub fn new(boot: u32) -> Self {
        Bundle {
            boot,
            version: 1,
            ..Bundle::default()
        }
    }

    /// Returns the robot's restart count.
    pub const fn boot(&self) -> u32 {
        self.boot
    }

    /// Returns the version of the bundle, which counts its changes; 0 if nothing is known yet.
    pub const fn version(&self) -> u32 {
        self.version
    }

    /// Returns whether all bids of this version are known. A node forwards the bids of another robot only [as far as
    /// they stand](crate::allocate::consensus::Gossip).
    pub const fn is_whole(&self) -> bool {
        !self.part
    }

    /// Returns the tasks that the robot claims or owns.
    pub fn claims(&self) -> &[TaskId] {
        &self.claims
    }

    /// Returns the robot's bids, in the order in which it chose the tasks.
    pub fn bids(&self) -> impl ExactSizeIterator<Item = BundleBid> + '_ {
        self.bids.iter().map(|written| written.bid)
    }

    /// Replaces all bids after the first `keep`. Only the robot itself calls this.
    pub fn rewrite(&mut self, keep: usize, bids: impl IntoIterator<Item = BundleBid>) {
        self.version += 1;
        let since = self.version;
        self.bids.truncate(keep);
        self.bids
            .extend(bids.into_iter().map(|bid| Written { bid, since }));
    }

    /// Replaces the tasks that the robot claims or owns. Only the robot itself calls this.
    pub fn claim(&mut self, claims: Vec<TaskId>) {
        if claims != self.claims {
            self.version += 1;
            (self.claims, self.claims_since) = (claims, self.version);
        }
    }

    /// Returns what has changed since version `base`, which must be from the same start. `robot` is the bundle's robot.
    pub fn news(&self, robot: RobotId, base: u32) -> BundleNews {
        self.news_of(robot, (base, usize::MAX), usize::MAX)
    }

    /// The same for the first `length` bids, for a node that has the first `known` bids of version `base`. What that
    /// node knows already is not taken back.
    pub(crate) fn news_of(&self, robot: RobotId, (base, known): (u32, usize), length: usize) -> BundleNews {
        let keep = self
            .bids
            .partition_point(|written| written.since <= base)
            .min(known);
        let end = length.clamp(keep, self.bids.len());
        BundleNews {
            robot,
            boot: self.boot,
            version: self.version,
            base,
            claims: (self.claims_since > base).then(|| self.claims.clone()),
            keep: keep as u32,
            bids: self.bids[keep..end].iter().map(|written| written.bid).collect(),
            cut: self.part || end < self.bids.len(),
        }
    }

    /// Applies news of another robot's bundle to the copy here. News that leads to more than `limit` bids or claims
    /// counts as a [gap](Followed::Gap).
    pub fn follow(&mut self, news: &BundleNews, limit: usize) -> Followed {
        let keep = news.keep as usize;
        let length = keep.saturating_add(news.bids.len());
        if !self.is_behind(news, length) {
            return Followed::Known;
        }
        let anew = news.base == 0 && keep == 0;
        let follows = news.boot == self.boot && news.base <= self.version && keep <= self.bids.len();
        let claims = news.claims.as_ref().map_or(0, Vec::len);
        if !(anew || follows) || length.max(claims) > limit || !self.is_free_of(news, keep) {
            return Followed::Gap;
        }
        if news.boot != self.boot {
            *self = Bundle::new(news.boot);
        }
        (self.version, self.part) = (news.version, news.cut);
        if let Some(claims) = &news.claims {
            (self.claims, self.claims_since) = (claims.clone(), news.version);
        }
        let same = |(written, bid): (&Written, &BundleBid)| written.bid == *bid;
        let same = self.bids[keep..]
            .iter()
            .zip(&news.bids)
            .take_while(|pair| same(*pair));
        let kept = keep + same.count();
        // Also those that are as they were: in a version that was missed here they may have been others.
        let since = news.version;
        self.bids.truncate(keep);
        self.bids
            .extend(news.bids.iter().map(|bid| Written { bid: *bid, since }));
        Followed::Changed { kept }
    }

    /// Whether a later version is told, or more of this one.
    fn is_behind(&self, news: &BundleNews, length: usize) -> bool {
        let more = self.part && (!news.cut || length > self.bids.len());
        let same = (news.boot, news.version) == (self.boot, self.version);
        // Nobody writes a version 0.
        news.version > 0 && ((news.boot, news.version) > (self.boot, self.version) || same && more)
    }

    /// Whether no task would be bid for twice.
    fn is_free_of(&self, news: &BundleNews, keep: usize) -> bool {
        let new = |k: usize| news.bids[k].task;
        let kept = |task| {
            self.bids
                .iter()
                .take(keep)
                .any(|written| written.bid.task == task)
        };
        (0..news.bids.len()).all(|k| !kept(new(k)) && (0..k).all(|before| new(before) != new(k)))
    }
}
