use fleet_core::pattern::Pattern;
use fleet_core::{Config, NodeId};
use fleet_site::names;

/// Where the witnesses of a fleet are, and how long its nodes wait. The default is one coordinator, and the library's
/// own timings.
#[derive(Clone, PartialEq, Debug)]
pub struct Deployment {
    /// The ready-made settings that it was made from.
    pub pattern: Option<Pattern>,
    /// The witnesses that are no robots.
    pub servers: Vec<NodeId>,
    /// The settings of all nodes, as far as the deployment decides them.
    pub config: Config,
}

impl Default for Deployment {
    fn default() -> Self {
        let servers = servers(1);
        Deployment {
            pattern: None,
            config: Config::new(servers[0]),
            servers,
        }
    }
}

/// The names of this many servers: no robot of a scenario has them.
pub(crate) fn servers(count: usize) -> Vec<NodeId> {
    const FIRST: u128 = 0xc000_0000_0000_0000_0000_0000_0000_0001;
    (0..count as u128).map(|k| NodeId::from_u128(FIRST + k)).collect()
}

impl Deployment {
    /// The names of the servers: those that a site gave them, or else `role` and their number.
    pub(crate) fn server_names(&self, role: &str) -> impl Iterator<Item = (NodeId, String)> {
        let name = move |(id, number): (&NodeId, usize)| match names::node(*id) {
            name if name == id.to_string() => (*id, format!("{role}-{number}")),
            name => (*id, name),
        };
        self.servers.iter().zip(1..).map(name)
    }
}
