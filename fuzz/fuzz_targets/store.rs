//! Witnesses and robots survive any messages of the store, and any documents. A restart keeps their documents.
#![no_main]

use std::collections::BTreeMap;

use fleet_core::ledger::{Document, DocumentChange, Entry};
use fleet_core::settings::{Change, FleetSettings};
use fleet_core::store::MAX_DOCUMENTS;
use fleet_core::{Epoch, Euclidean, Node, Time, rollout, settings};
use fleet_fuzz::Input;
use fleet_fuzz::cluster::{Part, run};
use libfuzzer_sys::fuzz_target;
use serde::{Deserialize, Serialize};

/// Documents that nodes read, one that only reaches the robots, and one that stays with the witnesses.
const NAMES: [&str; 4] = [settings::DOCUMENT, rollout::DOCUMENT, "shared/other", "other"];

#[derive(Serialize, Deserialize)]
enum Message {
    Prepare(Round, Epoch),
    Promise(Round, Option<(Epoch, Document)>),
    Accept(Round, Document),
    Accepted(Round),
    Copy(String, DocumentChange),
    Summary(u32, BTreeMap<String, Marks>),
    Offer(BTreeMap<String, Stamp>),
    Holds(BTreeMap<String, Stamp>),
}

/// The name of the document, the edition of the witnesses, and the ballot.
type Round = (String, u32, Epoch);
/// The promised ballot, the accepted one, and the committed version.
type Marks = (Epoch, Epoch, Stamp);
/// The date and the number of a version.
type Stamp = (i64, u64);

/// A name of one letter stands for one of `NAMES`.
fn name(text: String) -> String {
    match text.as_bytes() {
        [letter] => NAMES[usize::from(letter - b'a')].into(),
        _ => text,
    }
}

fn names<T>(map: BTreeMap<String, T>) -> BTreeMap<String, T> {
    map.into_iter().map(|(text, value)| (name(text), value)).collect()
}

struct Store;

impl Part for Store {
    const KIND: u8 = 65;
    type Message = Message;

    fn message(input: &mut Input<'_>) -> Option<Message> {
        // Nodes ignore the rounds of other editions, so those are to be few.
        let round = |(text, edition, ballot): Round| (name(text), 1 + edition / 240, ballot);
        Some(match input.value()? {
            Message::Prepare(id, known) => Message::Prepare(round(id), known),
            Message::Promise(id, accepted) => Message::Promise(round(id), accepted),
            Message::Accept(id, document) => Message::Accept(round(id), document),
            Message::Accepted(id) => Message::Accepted(round(id)),
            Message::Copy(text, change) => Message::Copy(name(text), change),
            Message::Summary(boot, marks) => Message::Summary(boot, names(marks)),
            Message::Offer(stamps) => Message::Offer(names(stamps)),
            Message::Holds(stamps) => Message::Holds(names(stamps)),
        })
    }

    fn command(node: &mut Node, now: Time, input: &mut Input<'_>) -> Option<()> {
        let version = |name: &str| node.document(name).map_or(0, Document::version);
        let (name, value) = match input.byte()? % 3 {
            0 => (name(input.value()?), input.value()?),
            1 => (
                settings::DOCUMENT.into(),
                input.value::<FleetSettings>()?.encode(),
            ),
            _ => {
                let mut change: Change = input.value()?;
                change.expected = version(settings::DOCUMENT);
                return node.change_settings(now, &change, &mut Euclidean).ok().map(drop);
            }
        };
        let expected = version(&name) ^ u64::from(input.byte()? / 128);
        let write = node.write_document(now, &name, expected, value, &mut Euclidean);
        write.ok().map(drop)
    }

    fn check(node: &Node, _: Time) {
        let mut stored = BTreeMap::new();
        for entry in node.memory() {
            if let Entry::Document { name, change } = Entry::decode(&entry).expect("its own entry") {
                let committed = stored.entry(name).or_insert(None);
                if let DocumentChange::Committed(document) = change {
                    *committed = Some(document).filter(|document| document.version() > 0);
                }
            }
        }
        assert!(stored.len() <= 2 * MAX_DOCUMENTS);
        for name in NAMES {
            assert_eq!(node.document(name), stored.get(name).and_then(Option::as_ref));
        }
    }
}

fuzz_target!(|bytes: &[u8]| run::<Store>(bytes));
