//! Frames that a node cannot use, said once for each cause: most come from another release, or from other settings.

use std::collections::BTreeSet;
use std::time::Duration;

use fleet_core::node::DropCause;
use fleet_zenoh::Handle;
use tracing::warn;

use crate::names;

/// How long the node may take to answer.
const NODE: Duration = Duration::from_secs(1);

/// The causes that were said.
#[derive(Debug, Default)]
pub(super) struct Frames {
    said: BTreeSet<DropCause>,
}

impl Frames {
    /// Asks the node which frames it dropped, and says what is new.
    pub(super) fn look(&mut self, node: &Handle) {
        let drops = node.ask(|turn| turn.node.drops().collect::<Vec<_>>()).wait(NODE);
        // A node that has ended, or is late, is noticed elsewhere.
        for (cause, drops) in drops.unwrap_or_default() {
            if self.said.insert(cause) {
                warn!("{}", sentence(cause, &names::node(drops.latest_from)));
            }
        }
    }
}

fn sentence(cause: DropCause, from: &str) -> String {
    match cause {
        DropCause::Version(version) => format!(
            "{from} speaks version {version} of the wire format, and this program speaks {}: they do not understand each other until one of them is updated",
            fleet_core::wire::VERSION
        ),
        DropCause::UnknownKind | DropCause::Trailing => {
            format!("{from} says what this program does not know: it runs a newer release")
        }
        DropCause::NotAWitness => {
            format!(
                "{from} speaks as an orchestrator, and the settings of this program do not name it as one"
            )
        }
        DropCause::WrongRole => {
            format!("{from} takes this program for another one: compare their orchestrators settings")
        }
        DropCause::TooManyRobots => {
            format!("{from} cannot join: this program takes no more robots than it has")
        }
        cause => format!("a frame from {from} was dropped: {cause}"),
    }
}
