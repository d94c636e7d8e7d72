//! One halt, and what ends it.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use serde::{Deserialize, Serialize};

use crate::ids::{RobotId, scramble};
use crate::limits::shortened_to;
use crate::message;
use crate::sorted::{SortedMap, SortedSet};
use crate::time::UtcTime;

/// The hexadecimal digits of a name.
const DIGITS: usize = 10;
/// The most bytes of an author.
const MAX_AUTHOR: usize = 64;
/// The number of a flag is the time of its order, unless it is below this: the year 2001.
const FIRST_MICROS: i64 = 1_000_000_000_000_000;

/// The name of a halt, such as `halt-3fa9c1d2e7`. All witnesses derive the same one from the id of its order.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct HaltId(u64);

impl HaltId {
    /// Reads a name as [`Display`](fmt::Display) writes it. `None` if `name` is none.
    pub fn parse(name: &str) -> Option<Self> {
        let digits = name
            .strip_prefix("halt-")
            .filter(|digits| digits.len() == DIGITS)?;
        u64::from_str_radix(digits, 16).ok().map(HaltId)
    }

    pub(crate) const fn of(seed: u64) -> Self {
        HaltId(scramble(seed) >> (64 - 4 * DIGITS))
    }

    pub(crate) const fn next(self) -> Self {
        HaltId::of(self.0)
    }
}

impl fmt::Display for HaltId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "halt-{:0DIGITS$x}", self.0)
    }
}

/// An order to stand still, for the whole site or for named robots. It holds until somebody [ends](Resume) it.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Halt {
    pub(crate) id: HaltId,
    pub(crate) is_of_site: bool,
    robots: SortedSet<RobotId>,
    is_locked: bool,
    author: String,
    reason: String,
    pub(crate) since: Option<UtcTime>,
    /// The robots for which it has ended, and whether it has for all.
    pub(super) released: SortedSet<RobotId>,
    pub(super) is_ended: bool,
    /// Rises with each end in the table, so that the table can keep the latest.
    pub(super) rank: u64,
    /// For each robot that obeys only a [flag](message::Halt): the number of the latest flag that stood for this halt.
    pub(super) flags: SortedMap<RobotId, u64>,
}

impl Halt {
    /// The most bytes of a reason. The rest is cut off.
    pub const MAX_REASON: usize = 200;

    /// Creates a halt of all robots, also of those that join later.
    pub fn of_site() -> Self {
        Halt {
            is_of_site: true,
            ..Halt::of_robots([])
        }
    }

    /// Creates a halt of these robots. They need not have reported yet.
    pub fn of_robots(robots: impl IntoIterator<Item = RobotId>) -> Self {
        Halt {
            id: HaltId::default(),
            is_of_site: false,
            robots: robots.into_iter().collect(),
            is_locked: false,
            author: String::new(),
            reason: String::new(),
            since: None,
            released: SortedSet::new(),
            is_ended: false,
            rank: 0,
            flags: SortedMap::new(),
        }
    }

    /// Says who gives the halt, and why.
    #[must_use]
    pub fn by(self, author: &str, reason: &str) -> Self {
        // The texts reach terminals and logs.
        let plain = |text: &str, bytes| shortened_to(text.replace(char::is_control, " "), bytes);
        Halt {
            author: plain(author, MAX_AUTHOR),
            reason: plain(reason, Self::MAX_REASON),
            ..self
        }
    }

    /// Says why the halt is given, and keeps its author.
    #[must_use]
    pub fn why(self, reason: &str) -> Self {
        let author = self.author.clone();
        self.by(&author, reason)
    }

    /// Locks the halt, like a padlock at a machine: then only [its name](Resume::halts) ends it.
    #[must_use]
    pub fn locked(self, is_locked: bool) -> Self {
        Halt { is_locked, ..self }
    }

    /// Returns its name, which it gets when a node takes it.
    pub const fn id(&self) -> HaltId {
        self.id
    }

    /// Returns whether it is for all robots, but for the [`released`](Self::released) ones.
    pub const fn is_of_site(&self) -> bool {
        self.is_of_site
    }

    /// Returns the robots that it was given for. Empty for a halt of the site.
    pub fn robots(&self) -> impl Iterator<Item = RobotId> + '_ {
        self.robots.iter().copied().filter(|_| !self.is_of_site)
    }

    /// Returns the robots that people have resumed one by one.
    pub fn released(&self) -> impl Iterator<Item = RobotId> + '_ {
        self.released.iter().copied()
    }

    /// Returns whether it makes `robot` stand still.
    pub fn covers(&self, robot: RobotId) -> bool {
        !self.has_ended_for(robot) && self.is_for(robot)
    }

    /// Returns whether only its name ends it.
    pub const fn is_locked(&self) -> bool {
        self.is_locked
    }

    /// Returns who has given it. Empty if that is unknown: it came by [`Turn::halt`](crate::Turn::halt) or from an earlier
    /// build, or only a robot has remembered it.
    pub fn author(&self) -> &str {
        &self.author
    }

    /// Returns why it was given. Empty if its author has not said that.
    pub fn reason(&self) -> &str {
        &self.reason
    }

    /// Returns when it was given, if that is known.
    pub const fn since(&self) -> Option<UtcTime> {
        self.since
    }

    /// A halt of which only the name is known, and that it covers `robot`.
    pub(crate) fn named(id: HaltId, robot: RobotId) -> Self {
        Halt {
            id,
            ..Halt::of_robots([robot])
        }
    }

    /// How people see a flag that stands for no record.
    pub(crate) fn of_flag(flag: message::Halt) -> Self {
        let micros = i64::try_from(flag.number)
            .ok()
            .filter(|micros| *micros >= FIRST_MICROS);
        Halt {
            since: micros.map(UtcTime::from_micros),
            ..Halt::named(HaltId::of(flag.robot.scrambled() ^ flag.number), flag.robot)
        }
    }

    /// The same order, given anew under this name.
    pub(crate) fn given(&self, id: HaltId, now: UtcTime) -> Self {
        let new = Halt::of_robots(self.robots()).by(&self.author, &self.reason);
        Halt {
            id,
            is_of_site: self.is_of_site,
            since: Some(now),
            ..new.locked(self.is_locked)
        }
    }

    pub(crate) fn is_for(&self, robot: RobotId) -> bool {
        self.is_of_site || self.robots.contains(&robot)
    }

    pub(crate) fn has_ended_for(&self, robot: RobotId) -> bool {
        self.is_ended || self.released.contains(&robot)
    }

    /// A named halt whose robots are all released is not marked as ended: another witness may know of further robots.
    pub(crate) fn is_in_force(&self) -> bool {
        !self.is_ended && (self.is_of_site || !self.robots.is_subset(&self.released))
    }

    /// Adds what another node knows of the same halt. Each part only grows.
    pub(super) fn join(&mut self, other: Halt) {
        self.is_of_site |= other.is_of_site;
        self.is_locked |= other.is_locked;
        self.is_ended |= other.is_ended;
        self.robots.extend(other.robots);
        self.released.extend(other.released);
        self.rank = self.rank.max(other.rank);
        self.since = self.since.into_iter().chain(other.since).min();
        if (&other.author, &other.reason) > (&self.author, &self.reason) {
            (self.author, self.reason) = (other.author, other.reason);
        }
        for (robot, number) in other.flags {
            let known = self.flags.entry(robot).or_default();
            *known = number.max(*known);
        }
    }
}

/// An order that ends halts. It ends only those that were there when it was first given.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Resume {
    pub(crate) halts: Vec<HaltId>,
    pub(crate) robots: SortedSet<RobotId>,
    pub(crate) is_of_site: bool,
}

impl Resume {
    /// Ends these halts, locked or not, and no others.
    pub fn halts(names: impl IntoIterator<Item = HaltId>) -> Self {
        Resume {
            halts: names.into_iter().collect(),
            ..Resume::default()
        }
    }

    /// Releases these robots from all halts that are not locked. It also means "try again", as
    /// [`Turn::halt`](crate::Turn::halt) describes.
    pub fn robots(robots: impl IntoIterator<Item = RobotId>) -> Self {
        Resume {
            robots: robots.into_iter().collect(),
            ..Resume::default()
        }
    }

    /// Also ends the halts of the site that are not locked.
    #[must_use]
    pub fn and_site(self) -> Self {
        Resume {
            is_of_site: true,
            ..self
        }
    }

    /// Whether it does not name what it ends. Then a repetition could end other halts than the first try.
    pub(crate) fn is_sweeping(&self) -> bool {
        self.is_of_site || self.halts.is_empty()
    }

    pub(crate) fn ends_whole(&self, halt: &Halt) -> bool {
        self.halts.contains(&halt.id) || (self.is_of_site && halt.is_of_site && !halt.is_locked)
    }

    pub(crate) fn releases<'a>(&'a self, halt: &'a Halt) -> impl Iterator<Item = RobotId> + 'a {
        self.robots
            .iter()
            .copied()
            .filter(|robot| !halt.is_locked && halt.is_for(*robot))
    }

    pub(crate) fn is_about(&self, halt: &Halt) -> bool {
        self.ends_whole(halt) || self.releases(halt).next().is_some()
    }
}
