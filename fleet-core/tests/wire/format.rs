//! The types that this build stores in journals, beside the recorded formats of earlier releases.

use std::collections::BTreeMap;
use std::fs;

use fleet_core::ledger::Entry;
use fleet_core::message::Message;
use fleet_core::{Alone, Assurance, OnLoss, Place, Priority};
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use serde_reflection::{ContainerFormat, Format, FormatHolder, Samples, Tracer, TracerConfig};

use crate::formats::{Types, recorded};
use crate::wire::between::entry;
use crate::wire::messages::message;

/// Random messages and entries that are looked at: each variant of each type is among this many.
const SAMPLES: usize = 4_000;

/// The format of the journal entries of this build. Messages only help to find the variants of the types that they share.
fn current() -> Types {
    let config = TracerConfig::default()
        .record_samples_for_structs(true)
        .default_borrowed_bytes_value(&[0; 16])
        .default_string_value("a".to_owned());
    let (mut tracer, mut samples) = (Tracer::new(config), Samples::new());
    let mut runner = TestRunner::deterministic();
    for _ in 0..SAMPLES {
        let message = message().new_tree(&mut runner).unwrap().current();
        tracer.trace_value(&mut samples, &message).unwrap();
        let entry = entry().new_tree(&mut runner).unwrap().current();
        tracer.trace_value(&mut samples, &entry).unwrap();
    }
    // Reading names all variants, so that one that no random message has is found; but not those within a task, which is
    // only read whole.
    tracer.trace_type::<Message>(&samples).unwrap();
    tracer.trace_type::<Entry>(&samples).unwrap();
    tracer.trace_type::<Alone>(&samples).unwrap();
    tracer.trace_type::<Assurance>(&samples).unwrap();
    tracer.trace_type::<OnLoss>(&samples).unwrap();
    tracer.trace_type::<Place>(&samples).unwrap();
    tracer.trace_type::<Priority>(&samples).unwrap();
    let types = tracer.registry();
    let mut all = types.expect("random messages and entries must have all variants: add the new one to them");
    let (mut stored, mut names) = (BTreeMap::new(), vec!["Entry".to_owned()]);
    while let Some(name) = names.pop() {
        let Some(container) = all.remove(&name) else {
            continue;
        };
        let visited = container.visit(&mut |format| {
            if let Format::TypeName(part) = format {
                names.push(part.clone());
            }
            Ok(())
        });
        visited.unwrap();
        stored.insert(name, container);
    }
    Types(stored)
}

/// What a build with the format `new` would misread in a journal of the format `old`.
fn changed(old: &Types, new: &Types) -> Vec<String> {
    let mut findings = Vec::new();
    for (name, was) in &old.0 {
        match (was, new.0.get(name)) {
            (ContainerFormat::Enum(was), Some(ContainerFormat::Enum(is))) => {
                for (number, variant) in was {
                    if is.get(number) != Some(variant) {
                        findings.push(format!(
                            "{name}: variant {number} was {variant:?} and is {:?}",
                            is.get(number)
                        ));
                    }
                }
            }
            (was, is) if is != Some(was) => findings.push(format!("{name} was {was:?} and is {is:?}")),
            _ => {}
        }
    }
    findings
}

#[test]
fn types_in_journals_only_get_variants_at_their_end() {
    let current = current();
    for (name, recorded) in recorded() {
        let changed = changed(&recorded, &current);
        assert!(
            changed.is_empty(),
            "this build would misread journals of the format `{name}`:\n{}",
            changed.join("\n")
        );
    }
}

#[test]
fn a_variant_that_moves_and_a_field_that_is_new_are_found() {
    let (_, recorded) = recorded().remove(0);
    assert_eq!(changed(&recorded, &recorded), [""; 0]);
    let mut moved = recorded.clone();
    let Some(ContainerFormat::Enum(variants)) = moved.0.get_mut("Phase") else {
        panic!("`Phase` is an enum");
    };
    let first = variants.remove(&0).unwrap();
    variants.insert(99, first);
    assert_eq!(changed(&recorded, &moved).len(), 1);
    let mut longer = recorded.clone();
    let Some(ContainerFormat::Struct(fields)) = longer.0.get_mut("Epoch") else {
        panic!("`Epoch` is a struct");
    };
    fields.push(fields[0].clone());
    assert_eq!(changed(&recorded, &longer).len(), 1);
}

#[test]
#[ignore = "for a release: writes the format of this build into tests/formats/new.json"]
fn record() {
    let types = current().0.into_iter();
    // One type a line, so that people can compare two formats.
    let lines = types.map(|(name, format)| format!("{name:?}: {}", serde_json::to_string(&format).unwrap()));
    let text = format!("{{\n{}\n}}\n", lines.collect::<Vec<_>>().join(",\n"));
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/formats/new.json");
    fs::write(path, text).unwrap();
}
