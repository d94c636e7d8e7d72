//! Witnesses and robots survive any messages about updates, and any stored rollout. Installers get only valid jobs.
#![no_main]

use fleet_core::ledger::Document;
use fleet_core::rollout::{Artefact, Command, DOCUMENT, Job, Plan, Rollout, Software, check_version};
use fleet_core::{Euclidean, Node, Time};
use fleet_fuzz::Input;
use fleet_fuzz::cluster::{Part, run};
use libfuzzer_sys::fuzz_target;
use serde::{Deserialize, Serialize};

/// The first byte of a stored rollout.
const FORMAT: u8 = 1;

#[derive(Serialize, Deserialize)]
enum Message {
    Status {
        boot: u32,
        sequence: u64,
        ticket: u64,
        version: String,
        cell: String,
        activity: Activity,
        healthy_for: Option<u32>,
        relapsed: bool,
        serves: bool,
        halted: bool,
        error: String,
    },
    Order {
        boot: u32,
        ticket: u64,
        target: Option<Target>,
        install: bool,
        charge: u32,
        timeout: u32,
    },
    Trial {
        version: u64,
        has_passed: bool,
    },
    Excused {
        version: u64,
        is_excused: bool,
    },
}

#[derive(Serialize, Deserialize)]
enum Activity {
    Idle,
    Busy,
    Ready,
    Failed,
}

#[derive(Serialize, Deserialize)]
enum Target {
    New(Artefact),
    Previous(String),
}

struct Updates;

impl Part for Updates {
    const KIND: u8 = 66;
    const MAY_REFUSE: bool = true;
    type Message = Message;

    fn command(node: &mut Node, now: Time, input: &mut Input<'_>) -> Option<()> {
        let version = node.document(DOCUMENT).map_or(0, Document::version);
        let travel = &mut Euclidean;
        let mut turn = node.turn(now, travel);
        match input.byte()? % 6 {
            0 => {
                let mut software = Software::new(&input.value::<String>()?);
                (software.cell, software.healthy, software.safe) = input.value()?;
                turn.set_software(software).ok()?;
            }
            // A plan that is made of any bytes is seldom valid.
            1 => {
                let version = input.value::<String>()?;
                let artefact = Artefact::new(&version, "file", [input.byte()? % 2; 32]);
                let mut plan = Plan::default();
                (plan.healthy_for, plan.on_failure) = input.value()?;
                let start = Command::Start(artefact, plan.into());
                turn.command_rollout(input.value()?, start).ok()?;
            }
            2 => drop(turn.command_rollout(input.value()?, input.value()?)),
            3 => match turn.take_update_job()? {
                Job::Fetch(artefact) | Job::Install(artefact) => assert_eq!(artefact.check(), Ok(())),
                Job::Revert(version) => assert_eq!(check_version(&version), Ok(())),
                _ => {}
            },
            4 => turn.finish_update_job(input.value::<bool>()?.then_some(()).ok_or("so")),
            _ => {
                let mut rollout: Rollout = input.value()?;
                if rollout.plan.check().is_err() {
                    rollout.plan = Plan::default();
                }
                let value = postcard::to_vec(&(FORMAT, rollout)).ok()?;
                turn.write_document(DOCUMENT, version, value).ok()?;
            }
        }
        Some(())
    }

    fn check(node: &Node, now: Time) {
        let has_robot = |robot| node.rollout().is_some_and(|it| it.robots.contains_key(&robot));
        assert!(node.rollout_waits(now).into_keys().all(has_robot));
    }
}

fuzz_target!(|bytes: &[u8]| run::<Updates>(bytes));
