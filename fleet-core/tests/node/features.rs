//! A witness that has lost its memory votes again only with the documents and the commitments, however long their frames
//! are lost.

use fleet_core::OnLoss;
use fleet_core::travel::Euclidean;

use crate::node::fleet::{Fleet, name};
use crate::node::loads::loaded;
use crate::node::witnesses::witness;

/// The third witness loses its journal, and from then on all its frames of extensions, which count as empty releases.
fn wipe_and_deafen(fleet: &mut Fleet) {
    fleet.lose = Box::new(|from, to, message| [from, to].contains(&witness(2)) && name(message) == "release");
    fleet.restart(witness(2), false);
}

#[test]
fn lost_frames_never_let_a_witness_vote_without_documents_or_commitments() {
    let mut with_document = Fleet::replicated(3, []);
    let now = with_document.now;
    with_document
        .chief()
        .write_document(now, "text", 0, vec![1], &mut Euclidean)
        .unwrap();
    with_document.run(2.0);
    for mut fleet in [with_document, loaded(OnLoss::Ask)] {
        wipe_and_deafen(&mut fleet);
        fleet.run(150.0);
        assert!(!fleet.node(witness(2)).is_ready());
        fleet.heal();
        fleet.run(5.0);
        assert!(fleet.node(witness(2)).is_ready());
    }
}
