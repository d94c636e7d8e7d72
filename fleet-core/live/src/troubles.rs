//! What is wrong in a fleet: each kind of trouble, who has it, and what has caused that.

use std::collections::BTreeSet;

use fleet_core::health::Level;

/// An alert names this many robots or tasks, and counts the others.
pub(crate) const NAMED: usize = 5;

/// The ids of the troubles of bodies.
pub(crate) const FALLEN: &str = "fallen";
pub(crate) const DOUBTED: &str = "doubted-pose";
pub(crate) const MANUAL: &str = "manual";
pub(crate) const TOO_NEAR: &str = "too-near";
/// The id of the trouble of robots whose body program does not answer.
pub(crate) const NO_BODY: &str = "check:body-link:ERROR";
/// The id of the alert that lasts while the robots around a robot are halted for a person.
pub(crate) const SECURED: &str = "secured";

/// What the node of the server has found.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Findings {
    /// A cause comes before the kinds of trouble that can follow from it.
    pub(crate) troubles: Vec<Trouble>,
    /// The silent robots whose leases have not ended. They may still move.
    pub(crate) may_move: BTreeSet<String>,
}

/// One kind of trouble.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Trouble {
    /// What an acknowledgement calls it.
    pub(crate) id: String,
    pub(crate) level: Level,
    pub(crate) text: String,
    pub(crate) kind: String,
    /// Those that can be acknowledged, of `total`.
    pub(crate) subjects: Vec<Subject>,
    pub(crate) total: usize,
}

/// A robot, task or program that has a trouble.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Subject {
    pub(crate) name: String,
    pub(crate) detail: Option<String>,
    pub(crate) cause: Option<Cause>,
}

/// What a trouble follows from.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Cause {
    /// The trouble of the robot of this name.
    Robot(String),
    /// The closed floor of this name.
    Closure(String),
    /// The trouble of this id.
    Trouble(String),
}

impl Trouble {
    pub(crate) fn new(id: &str, level: Level, text: &str, kind: &str, subjects: Vec<Subject>) -> Self {
        Trouble {
            id: id.to_owned(),
            level,
            text: text.to_owned(),
            kind: kind.to_owned(),
            total: subjects.len(),
            subjects,
        }
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        self.subjects.iter().any(|subject| subject.name == name)
    }
}

impl Subject {
    pub(crate) fn named(name: &str) -> Self {
        Subject {
            name: name.to_owned(),
            ..Subject::default()
        }
    }
}
