//! Which node is at which site, and what the links between sites are like.

use super::faults::Faults;
use crate::ids::NodeId;
use crate::invalid::{Invalid, Problem};
use crate::sorted::SortedMap;

/// The sites of the nodes, and the faults of links inside and between sites.
///
/// A node is at site 0 unless you [put](Self::put) it elsewhere. A link has the faults of the whole network unless you
/// [set others](Self::link) for its sites. All frames between two sites share one line: if it [fades](super::Fading),
/// it fades for all of them at the same moment. Inside a site each pair of nodes has a link of its own.
///
/// # Example
/// ```
/// use std::time::Duration;
///
/// use fleet_core::NodeId;
/// use fleet_core::sim::{Faults, Sites};
///
/// let cloud = NodeId::from_u128(100);
/// let uplink = Faults { delay_max: Duration::from_millis(200), loss: 0.1, ..Faults::default() };
/// let sites = Sites::default().put(cloud, 1).link(0, 1, uplink);
/// assert_eq!(sites.site(cloud), 1);
/// assert_eq!(sites.faults(1, 0), Some(&uplink));
/// assert_eq!(sites.faults(0, 0), None);
/// ```
#[derive(Clone, Default, PartialEq, Debug)]
pub struct Sites {
    at: SortedMap<NodeId, u32>,
    links: SortedMap<(u32, u32), Faults>,
}

impl Sites {
    /// Puts `node` at `site`.
    #[must_use]
    pub fn put(mut self, node: NodeId, site: u32) -> Self {
        self.at.insert(node, site);
        self
    }

    /// Sets the faults of the links between two sites, in both directions. If `a` and `b` are the same site, sets the
    /// faults of the links inside it.
    #[must_use]
    pub fn link(mut self, a: u32, b: u32, faults: Faults) -> Self {
        self.links.insert((a.min(b), a.max(b)), faults);
        self
    }

    /// Returns the site of a node.
    pub fn site(&self, node: NodeId) -> u32 {
        self.at.get(&node).copied().unwrap_or(0)
    }

    /// Returns the faults that were [set](Self::link) for the links between two sites, or inside one site. `None` if
    /// none were set: then the faults of the whole network apply.
    pub fn faults(&self, a: u32, b: u32) -> Option<&Faults> {
        self.links.get(&(a.min(b), a.max(b)))
    }

    /// Checks the faults of all links, and that all nodes that were put at a site exist. `there` returns whether a node
    /// exists.
    ///
    /// # Errors
    /// Names the first value that is invalid.
    pub fn check(&self, there: impl Fn(&NodeId) -> bool) -> Result<(), Invalid> {
        if let Some(stranger) = self.at.keys().find(|node| !there(node)) {
            return Err(Invalid::new("at", Problem::Unknown(stranger.to_string())));
        }
        self.links.iter().try_for_each(|((a, b), faults)| {
            let check = faults.check();
            check.map_err(|invalid| invalid.within(format_args!("links[{a}-{b}]")))
        })
    }
}
