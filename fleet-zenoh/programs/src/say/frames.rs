//! Frames that a node cannot use, said once for each cause: most come from another release, or from other settings.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fleet_core::node::DropCause;
use fleet_zenoh::Handle;
use tracing::warn;

use crate::names;

/// How long the node may take to answer.
const NODE: Duration = Duration::from_secs(1);
/// Nodes mistake each other's roles for a moment when witnesses change, or an observer comes. Wrong settings last for this
/// many looks in a row.
const LASTS: u32 = 3;

/// The causes that were said.
#[derive(Debug, Default)]
pub(super) struct Frames {
    said: BTreeSet<DropCause>,
    /// The frames at the last look, and in how many looks in a row they were more than before.
    counts: BTreeMap<DropCause, (u64, u32)>,
}

impl Frames {
    /// Asks the node which frames it dropped, and says what is new.
    pub(super) fn look(&mut self, node: &Handle) {
        let drops = node.ask(|turn| turn.node.drops().collect::<Vec<_>>()).wait(NODE);
        // A node that has ended, or is late, is noticed elsewhere.
        for (cause, drops) in drops.unwrap_or_default() {
            // An event names each node of another wire format.
            if !matches!(cause, DropCause::Version(_)) && self.is_news(cause, drops.frames) {
                warn!("{}", sentence(cause, &names::node(drops.latest_from)));
            }
        }
    }

    fn is_news(&mut self, cause: DropCause, frames: u64) -> bool {
        let (before, looks) = self.counts.entry(cause).or_default();
        (*before, *looks) = (
            frames,
            if frames > *before {
                looks.saturating_add(1)
            } else {
                0
            },
        );
        let may_pass = matches!(cause, DropCause::NotAWitness | DropCause::WrongRole);
        (!may_pass || *looks >= LASTS) && self.said.insert(cause)
    }
}

fn sentence(cause: DropCause, from: &str) -> String {
    match cause {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistaken_role_is_said_only_if_it_lasts_and_then_once() {
        let mut frames = Frames::default();
        let said = [2, 3, 3, 4, 5, 6, 7].map(|count| frames.is_news(DropCause::WrongRole, count));
        assert_eq!(said, [false, false, false, false, false, true, false]);
        assert!(frames.is_news(DropCause::Damaged, 1));
    }
}
