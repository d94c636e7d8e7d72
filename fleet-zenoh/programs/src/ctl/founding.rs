//! `found` and `recover`.

use fleet_site::protocol::{Found, HaltRecord, Recover};

use super::asker::Asker;
use super::{Failure, halts, show};
use crate::out::outln;

const LOSSES: &str = "\
This may be lost: the tasks, halts and closures that only the former witnesses knew. A task that they saw end may be done again.
Before you end the halt:
1. Take every robot that does not report off the floor. If it was a witness, switch it off.
2. Compare the tasks, halts and closures with the site, and give missing orders again.
3. Check which robots carry a load.";

pub(super) fn found(asker: &Asker, json: bool) -> Result<(), Failure> {
    show::answer(&asker.ask(&Found::default())?, json, |answer| {
        outln!(
            "the fleet is founded, with the witnesses {}",
            answer.witnesses.join(", ")
        );
        if let Some(halt) = &answer.halt {
            outln!(
                "It keeps the robots that remember the former fleet, but only the tasks and halts that these robots know."
            );
            print_halt(halt);
        }
    });
    Ok(())
}

pub(super) fn recover(asker: &Asker, from: &str, json: bool) -> Result<(), Failure> {
    show::answer(&asker.ask(&Recover::new(from))?, json, |answer| {
        let witnesses = answer.witnesses.join(", ");
        outln!("the fleet is recovered from {from}, with the witnesses {witnesses}\n{LOSSES}");
        if let Some(halt) = &answer.halt {
            print_halt(halt);
        }
    });
    Ok(())
}

fn print_halt(halt: &HaltRecord) {
    let how = halts::how_to_end(&halt.name);
    outln!("all robots stand under {}; {how}", halt.name);
}
