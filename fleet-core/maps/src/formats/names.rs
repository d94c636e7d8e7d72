//! Which place keeps a name that several have: an id wins over a name, and a station over a node.

use std::collections::{BTreeMap, BTreeSet};

use super::Reading;
use crate::error::some_of;
use crate::layout::Draft;

/// What a name is in its file. The first kind wins.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    StationId,
    NodeId,
    StationName,
    NodeName,
}

impl Kind {
    fn is_of_node(self) -> bool {
        matches!(self, Kind::NodeId | Kind::NodeName)
    }
}

/// Names, each with its vertex and heading.
#[derive(Default)]
pub(super) struct Names(Vec<(Kind, String, usize, Option<f64>)>);

impl Names {
    pub(super) fn add(&mut self, kind: Kind, name: String, vertex: usize, heading: Option<f64>) {
        if !name.is_empty() {
            self.0.push((kind, name, vertex, heading));
        }
    }

    /// Names the places of `draft`, stations first.
    pub(super) fn give(mut self, reading: Reading, draft: &mut Draft) {
        self.0.sort_by_key(|(kind, ..)| kind.is_of_node());
        let rank = |kind: Kind| match reading {
            Reading::Corrected => kind as u8,
            Reading::Earlier => u8::from(kind.is_of_node()),
        };
        let mut winners = BTreeMap::<&str, (u8, BTreeSet<usize>)>::new();
        for (kind, name, vertex, _) in &self.0 {
            let (best, vertices) = winners.entry(name).or_insert((u8::MAX, BTreeSet::new()));
            if rank(*kind) < *best {
                (*best, *vertices) = (rank(*kind), BTreeSet::new());
            }
            if rank(*kind) == *best {
                vertices.insert(*vertex);
            }
        }
        let (mut renamed, mut hidden) = (BTreeSet::new(), BTreeSet::new());
        for (kind, name, vertex, heading) in &self.0 {
            if winners[name.as_str()].1.contains(vertex) {
                draft.name(name, *vertex, *heading);
            } else if *kind == Kind::NodeId && reading == Reading::Corrected {
                let name = format!("node/{name}");
                draft.name(&name, *vertex, *heading);
                renamed.insert(name);
            } else {
                hidden.insert(name);
            }
        }
        if !renamed.is_empty() {
            let names = some_of(renamed);
            draft.remark(format!(
                "stations elsewhere have the ids of these nodes, so the nodes are called: {names}"
            ));
        }
        if !hidden.is_empty() {
            let names = some_of(hidden);
            draft.remark(format!(
                "these names mean the station or the id, and not the other places that have them: {names}"
            ));
        }
    }
}
