//! Halts in words, and what robots have confirmed of them.

use std::collections::BTreeMap;

use fleet_core::UtcTime;
use fleet_site::protocol::{HaltRecord, Question, RobotStatus, Status, Verb};
use serde::{Deserialize, Serialize};

use crate::out::{self, outln};

/// A robot that was silent for this many seconds is not waited for.
const SILENT: f64 = 2.0;
/// One name may be a misspelling of another if more than this share of their characters is the same.
const ALIKE: f64 = 0.5;
/// What is said of a robot that obeys a halt, and cannot tell whether its body has stopped.
pub(super) const UNREPORTED: &str = "is halted, without a report of its body: check that it has stopped";

/// Asks for the status, and reads only what confirms a halt. So a value of a later build elsewhere in it does no harm.
#[derive(Serialize)]
pub(super) struct GetHalts {
    halts: bool,
}

pub(super) const GET_HALTS: GetHalts = GetHalts { halts: true };

impl Question for GetHalts {
    type Answer = Halts;

    fn verb(&self) -> Verb {
        Verb::Status
    }

    fn is_best(answer: &Halts) -> bool {
        answer.leads
    }
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Halts {
    leads: bool,
    orchestrator: String,
    journal_fails: bool,
    disks: BTreeMap<String, String>,
    pub(super) robots: Vec<RobotHalt>,
    pub(super) halts: Vec<HaltRecord>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct RobotHalt {
    pub(super) robot: String,
    halt: Option<String>,
    heard: Option<f64>,
    pub(super) stands_still: bool,
}

impl Halts {
    /// Why the orchestrator cannot tell robots of an order, if its disk is the cause.
    pub(super) fn disk_failure(&self) -> Option<String> {
        let why = self
            .disks
            .get(&self.orchestrator)
            .filter(|_| self.journal_fails)?;
        Some(format!("cannot be told by {}: {why}", self.orchestrator))
    }

    pub(super) fn robot(&self, name: &str) -> Option<&RobotHalt> {
        self.robots.iter().find(|robot| robot.robot == name)
    }

    /// Why a robot with this `name` cannot confirm an order, with the name that was probably meant.
    pub(super) fn why_unknown(&self, name: &str) -> String {
        let known = self
            .robots
            .iter()
            .filter(|robot| robot.heard.is_some() && robot.robot != name);
        let likeness = known.map(|robot| {
            (
                strsim::normalized_damerau_levenshtein(name, &robot.robot),
                &robot.robot,
            )
        });
        match likeness.rev().max_by(|a, b| a.0.total_cmp(&b.0)) {
            Some((likeness, other)) if likeness > ALIKE => {
                format!("has never reported. Did you mean {other}?")
            }
            _ => "has never reported".to_owned(),
        }
    }

    pub(super) fn halt(&self, name: &str) -> Option<&HaltRecord> {
        self.halts.iter().find(|halt| halt.name == name)
    }
}

impl RobotHalt {
    fn of(robot: &RobotStatus) -> Self {
        RobotHalt {
            robot: robot.robot.clone(),
            halt: robot.state.halt.clone(),
            heard: robot.heard,
            stands_still: robot.stands_still == Some(true),
        }
    }

    pub(super) fn is(&self, state: &str) -> bool {
        self.halt.as_deref() == Some(state)
    }

    pub(super) fn is_covered(&self) -> bool {
        self.is("halting") || self.is("halted")
    }

    pub(super) fn is_in_reach(&self) -> bool {
        self.heard.is_some_and(|silence| silence < SILENT)
    }

    /// Why it has not confirmed a halt, or the end of one.
    pub(super) fn why_unconfirmed(&self, resumes: bool) -> String {
        let why = match self.heard {
            None => "out of reach, not heard since the orchestrator started",
            Some(silence) if silence >= SILENT => {
                return format!("out of reach, last heard {silence:.0} s ago");
            }
            _ if self.is_covered() == resumes => {
                "the leader lacks this order, or a later one has replaced it"
            }
            _ if resumes => "is there, and has not confirmed: its program may be too old to know this order",
            _ => {
                "is there, and may move: its body is still braking, or its program is too old to obey. It gets no work"
            }
        };
        why.to_owned()
    }
}

/// Who has halted what, since when, and why.
pub(super) fn describe(halt: &HaltRecord) -> String {
    let whom = if halt.all {
        "the site".to_owned()
    } else {
        halt.robots.join(", ")
    };
    let mut text = format!("{} of {whom}", halt.name);
    if !halt.resumed.is_empty() {
        text += &format!(" (except {})", halt.resumed.join(", "));
    }
    text.extend(halt.locked.then_some(", locked"));
    text += &format!(", by {}", halt.by.as_deref().unwrap_or("somebody unknown"));
    text.extend(
        halt.at
            .and_then(UtcTime::from_secs_f64)
            .map(|at| format!(", since {at}")),
    );
    text.extend(halt.why.iter().map(|why| format!(": {why}")));
    text.extend(
        halt.lacks_majority
            .then_some(" (no majority is heard: robots out of reach may lack this halt)"),
    );
    text
}

pub(super) fn how_to_end(name: &str) -> String {
    format!("to end it: fleetctl resume --halt {name}")
}

/// Whether it only names robots. Scripts read what earlier builds printed for such a halt.
pub(super) fn is_plain(halt: &HaltRecord) -> bool {
    !halt.all && !halt.locked && halt.why.is_none()
}

/// Prints a line about halts. If all are [plain](is_plain), it goes to the standard error.
pub(super) fn say(line: &str, are_plain: bool) {
    match are_plain {
        true => out::remark(line),
        false => outln!("{line}"),
    }
}

/// Lists the halts of a status, and the robots under them that may still move.
pub(super) fn list(status: &Status) {
    if status.halts.is_empty() {
        return;
    }
    let lines = Vec::from_iter(status.halts.iter().map(describe)).join("\n");
    let hint = match &status.halts[..] {
        [only] => how_to_end(&only.name),
        _ => "to end one: fleetctl resume --halt NAME".to_owned(),
    };
    say(&format!("\n{lines}\n{hint}"), status.halts.iter().all(is_plain));
    for robot in status
        .robots
        .iter()
        .map(RobotHalt::of)
        .filter(|robot| !robot.stands_still)
    {
        if robot.is("halted") {
            outln!("{} {UNREPORTED}", robot.robot);
        } else if robot.is("halting") {
            outln!(
                "not confirmed by {}: {}",
                robot.robot,
                robot.why_unconfirmed(false)
            );
        }
    }
}
