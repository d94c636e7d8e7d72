//! A witness that has lost its memory votes again only with the documents and the commitments, however long their frames
//! are lost. Only what it has stated lets the others answer it sooner.

use fleet_core::OnLoss;
use fleet_core::message::{Introduction, Message, Setting};
use fleet_core::travel::Euclidean;

use crate::node::fleet::{Fleet, name};
use crate::node::loads::loaded;
use crate::node::witnesses::witness;

/// The introduction of an earlier build in its start `boot`, which tells settings under these keys.
pub(crate) fn introduction(boot: u32, keys: &[&str]) -> Message {
    let setting = |key: &&str| Setting {
        key: (*key).to_owned(),
        value: Vec::new(),
    };
    Message::Introduction(Introduction {
        process: None,
        boot,
        inside: true,
        ask: 0,
        blank: false,
        versions: (1, 1),
        settings: keys.iter().map(setting).collect(),
        answer: None,
    })
}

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

#[test]
fn a_build_without_commitments_is_known_by_its_introduction() {
    for (boot, keys, is_answered) in [
        (2, &["other"][..], true),
        (2, &["other", "calendar"], false),
        (1, &["other"], false),
    ] {
        let mut fleet = loaded(OnLoss::Ask);
        wipe_and_deafen(&mut fleet);
        for k in 0..2 {
            fleet.deliver(witness(2), witness(k), &introduction(boot, keys));
        }
        fleet.run(15.0);
        assert_eq!(fleet.node(witness(2)).is_ready(), is_answered, "{boot} {keys:?}");
    }
}
