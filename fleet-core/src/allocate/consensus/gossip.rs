//! Who must be told what: news travel over links, and no further than they have to.

use alloc::vec::Vec;

use super::Consensus;
use crate::bundle::{Bundle, BundleNews, Followed};
use crate::ids::{NodeId, RobotId};
use crate::sorted::SortedMap;

/// A set of neighbours, by their numbers.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Marks(Vec<u64>);

impl Marks {
    fn clear(&mut self) {
        self.0.clear();
    }

    fn set(&mut self, number: usize) {
        let word = number / 64;
        if word >= self.0.len() {
            self.0.resize(word + 1, 0);
        }
        self.0[word] |= 1 << (number % 64);
    }

    fn add(&mut self, other: &Marks) {
        if self.0.len() < other.0.len() {
            self.0.resize(other.0.len(), 0);
        }
        self.0
            .iter_mut()
            .zip(&other.0)
            .for_each(|(own, other)| *own |= other);
    }

    fn has_all(&self, of: &Marks) -> bool {
        let own = self.0.iter().copied().chain(core::iter::repeat(0));
        of.0.iter().zip(own).all(|(of, own)| of & !own == 0)
    }
}

/// The nodes in direct reach.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Neighbours {
    numbers: SortedMap<NodeId, usize>,
    all: Marks,
    /// For each neighbour those of them that it reaches by itself, and itself.
    reach: Vec<Marks>,
}

/// This many of the first bids of a version; [`WHOLE`] for all there are.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
struct Extent {
    version: u32,
    length: u32,
}

const WHOLE: u32 = u32::MAX;

impl Extent {
    const fn all(bundle: &Bundle) -> Self {
        Extent {
            version: bundle.version(),
            length: WHOLE,
        }
    }

    /// What whoever hears these news knows then.
    fn of(news: &BundleNews) -> Self {
        Extent {
            version: news.version,
            length: match news.cut {
                true => news.keep.saturating_add(news.bids.len() as u32),
                false => WHOLE,
            },
        }
    }
}

/// How far one bundle has been told.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Told {
    boot: u32,
    /// All neighbours have this.
    base: Extent,
    /// Those in `who` have this.
    most: Extent,
    who: Marks,
}

impl Told {
    /// Of what the robot does since a later start nothing has been told.
    fn begin(&mut self, boot: u32) {
        if boot > self.boot {
            *self = Told {
                boot,
                ..Told::default()
            };
        }
    }

    /// Whether the bids in these news are those that all neighbours know, though it may be in an earlier version. What
    /// follows is not told anyway.
    fn has_all_of(&self, news: &BundleNews) -> bool {
        let same = news.keep == self.base.length && news.bids.is_empty();
        same && news.cut && news.claims.is_none()
    }
}

/// Decides which bundles one participant forwards, from what its neighbours probably know.
///
/// It forwards a bundle only if a neighbour may not have it, because that neighbour is out of reach of the nodes that
/// sent it. If all nodes hear each other, nothing is forwarded. Along a line everything is, once. Messages get lost, so
/// a neighbour may know less than assumed. It notices that by comparing [digests](Consensus::digest).
///
/// Of a bundle, only the first bids are forwarded: those that stand, as far as this participant knows. The bid that
/// beats the next one is forwarded too. So the robot hears of it and chooses anew from there on. If it does not,
/// because the other bid is gone, the rest stands and is forwarded then. What stands in the end stands everywhere, so
/// in the end all nodes know everything.
///
/// In all, a bundle of `n` bids takes at most `62 + 26 n` bytes plus 18 for each claim, and a change costs each
/// participant at most one such message.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Gossip {
    neighbours: Neighbours,
    told: SortedMap<RobotId, Told>,
}

impl Gossip {
    /// Creates a gossip without neighbours.
    pub fn new() -> Self {
        Gossip::default()
    }

    /// Sets the neighbours of this participant. Each one comes with the list of its own neighbours.
    pub fn set_neighbours<'a>(&mut self, neighbours: impl IntoIterator<Item = (NodeId, &'a [NodeId])>) {
        let neighbours: SortedMap<NodeId, &[NodeId]> = neighbours.into_iter().collect();
        let nodes: Vec<NodeId> = neighbours.keys().copied().collect();
        let marks = |of: &mut dyn Iterator<Item = NodeId>| {
            let (mut marks, mut next) = (Marks::default(), 0);
            for node in of {
                // Most often it is the one behind the last.
                if nodes.get(next) != Some(&node) {
                    let Ok(number) = nodes.binary_search(&node) else {
                        continue;
                    };
                    next = number;
                }
                marks.set(next);
                next += 1;
            }
            marks
        };
        let all = marks(&mut nodes.iter().copied());
        let reach: Vec<Marks> = neighbours
            .iter()
            .map(|(node, reach)| marks(&mut reach.iter().copied().chain([*node])))
            .collect();
        let numbers: SortedMap<NodeId, usize> = nodes.into_iter().zip(0..).collect();
        if numbers != self.neighbours.numbers {
            let forget = |told: &mut Told| told.who.clear();
            self.told.values_mut().for_each(forget);
        }
        self.neighbours = Neighbours { numbers, all, reach };
    }

    /// Records that `from` has sent `news` to all its neighbours, and lets `consensus` learn them. Returns what
    /// [`Consensus::learn`] says.
    pub fn learn(&mut self, from: NodeId, news: &BundleNews, consensus: &mut Consensus) -> Followed {
        let followed = consensus.learn(news);
        if let Some(number) = self.neighbours.numbers.get(&from) {
            let told = self.told.entry(news.robot).or_default();
            told.begin(news.boot);
            let extent = Extent::of(news);
            if (news.boot, extent) > (told.boot, told.most) {
                told.most = extent;
                told.who.clear();
            }
            if (news.boot, extent) == (told.boot, told.most) {
                // The writer has what it wrote.
                let writer = self.neighbours.numbers.get(&news.robot.node());
                writer.into_iter().for_each(|writer| told.who.set(*writer));
                told.who.add(&self.neighbours.reach[*number]);
                if told.who.has_all(&self.neighbours.all) {
                    told.base = told.most;
                }
            }
        }
        followed
    }

    /// Returns whether `from` is a neighbour, and all other neighbours hear it directly.
    pub fn is_heard_by_all(&self, from: NodeId) -> bool {
        let number = self.neighbours.numbers.get(&from);
        number.is_some_and(|number| self.neighbours.reach[*number].has_all(&self.neighbours.all))
    }

    /// Returns the news to send to all neighbours now. From then on, they are assumed to know them.
    pub fn tell(&mut self, consensus: &Consensus) -> Vec<BundleNews> {
        let mut standing = None;
        let mut stands = |robot: RobotId| match consensus.seats.get(&robot) {
            Some(seat) => {
                let standing = standing.get_or_insert_with(|| consensus.standing());
                standing.get(*seat as usize).copied().unwrap_or(WHOLE)
            }
            None => WHOLE, // its own
        };
        let mut all = Vec::new();
        for (robot, bundle) in consensus.bundles().filter(|(_, bundle)| bundle.version() > 0) {
            let told = self.told.entry(robot).or_default();
            told.begin(bundle.boot());
            if told.boot != bundle.boot() || told.base >= Extent::all(bundle) {
                continue;
            }
            let base = (told.base.version, told.base.length as usize);
            let news = bundle.news_of(robot, base, stands(robot) as usize);
            if !told.has_all_of(&news) {
                told.base = Extent::of(&news);
                told.most = told.most.max(told.base);
                all.push(news);
            }
        }
        all
    }
}
