//! What a vehicle says of itself.

use std::collections::BTreeSet;

use fleet_core::{Point, limits};

use crate::json::{self, Json};
use crate::mode;

/// The most errors that people are shown.
const WORDS: usize = 3;
/// A vehicle that has driven this many metres since its last node does not stand on it.
const OFF_NODE: f64 = 0.1;

/// The parts of a message `state` that fleet control uses, from any version.
#[derive(Clone, Debug)]
pub struct State {
    pub(crate) order: String,
    pub(crate) update: u32,
    /// The id and the sequence id of the last node that the vehicle has passed.
    pub(crate) last: (String, u32),
    pub(crate) nodes: Vec<NodeState>,
    /// The actions of the order, and in 2.x the instant actions too.
    pub(crate) actions: Vec<ActionState>,
    /// The instant actions of 3.0.
    pub(crate) instant: Vec<ActionState>,
    pub(crate) errors: Vec<ErrorState>,
    pub(crate) position: Option<Position>,
    pub(crate) mode: String,
    pub(crate) is_driving: bool,
    pub(crate) is_paused: bool,
    pub(crate) is_charging: bool,
    pub(crate) has_emergency_stop: bool,
    pub(crate) is_field_violated: bool,
    pub(crate) charge: Option<f64>,
    pub(crate) loads: Option<usize>,
    pub(crate) wants_base: bool,
    /// Whether the vehicle has set out from its last node. Only the states before this one can show that.
    pub(crate) has_left_node: bool,
    /// Whether it has stood since the state before, and how often it has got its position anew.
    pub(crate) is_at_rest: bool,
    pub(crate) localisations: u64,
    lacks: Vec<&'static str>,
}

#[derive(Clone, Debug)]
pub(crate) struct NodeState {
    pub(crate) sequence: u32,
    pub(crate) is_released: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct ActionState {
    pub(crate) id: String,
    pub(crate) status: Status,
    sets_position: bool,
    pub(crate) result: String,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Status {
    Waiting,
    /// Also for a status that the standard does not have: it may still change the load.
    Open,
    /// The action has failed, and waits for an order to try again.
    Retriable,
    Finished,
    Failed,
}

#[derive(Clone, Debug)]
pub(crate) struct ErrorState {
    pub(crate) level: String,
    pub(crate) text: String,
    pub(crate) references: Vec<String>,
}

#[derive(Clone, Debug)]
pub(crate) struct Position {
    pub(crate) point: Point,
    pub(crate) heading: f64,
    pub(crate) map: String,
    pub(crate) is_localized: bool,
}

impl State {
    /// Reads a message. A missing key has its harmless value here, so ask what the state [`lacks`](Self::lacks).
    ///
    /// # Errors
    /// If it is no JSON object, has no `operatingMode`, or has something else in place of a list.
    pub fn read(payload: &[u8]) -> Result<Self, String> {
        let root = json::parse(payload)?;
        let root = Json(&root);
        let mode = root.get("operatingMode").constant();
        if mode.is_empty() {
            return Err("it has no operatingMode".to_owned());
        }
        for key in ["nodeStates", "actionStates", "errors"] {
            if root.get(key).is_there() && !root.get(key).0.is_array() {
                return Err(format!("its {key} is no list"));
            }
        }
        let (power, safety) = (
            root.either("batteryState", "powerSupply"),
            root.get("safetyState"),
        );
        let stop = safety.either("eStop", "activeEmergencyStop").constant();
        let percent = power.either("batteryCharge", "stateOfCharge").number();
        let at = root.either("agvPosition", "mobileRobotPosition");
        let is_localized = at.either("positionInitialized", "localized").flag();
        let required = [
            // Some languages write an empty list as `null`.
            ("nodeStates", root.has("nodeStates")),
            ("actionStates", root.has("actionStates")),
            ("errors", root.has("errors")),
            (
                "charging",
                power.get("charging").flag().is_some() || !power.is_there(),
            ),
            ("fieldViolation", safety.get("fieldViolation").flag().is_some()),
            ("driving", root.get("driving").flag().is_some()),
            ("eStop", !stop.is_empty()),
            ("positionInitialized", is_localized.is_some() || !at.is_there()),
        ];
        Ok(State {
            lacks: Vec::from_iter(required.iter().filter(|(_, has)| !has).map(|(key, _)| *key)),
            has_left_node: root.get("distanceSinceLastNode").number() > Some(OFF_NODE),
            is_at_rest: false,
            localisations: 0,
            wants_base: root.get("newBaseRequest").flag() == Some(true),
            order: root.get("orderId").id(),
            update: root.get("orderUpdateId").count(),
            last: (
                root.get("lastNodeId").id(),
                root.get("lastNodeSequenceId").count(),
            ),
            nodes: root.get("nodeStates").items().map(node).collect(),
            actions: root.get("actionStates").items().map(action).collect(),
            instant: root.get("instantActionStates").items().map(action).collect(),
            errors: root.get("errors").items().map(error).collect(),
            position: position(at, is_localized),
            mode,
            is_driving: root.get("driving").flag() == Some(true),
            is_paused: root.get("paused").flag() == Some(true),
            is_charging: power.get("charging").flag() == Some(true),
            has_emergency_stop: !["", "NONE"].contains(&stop.as_str()),
            is_field_violated: safety.get("fieldViolation").flag() == Some(true),
            charge: percent.map(|percent| (percent / 100.0).clamp(0.0, 1.0)),
            loads: root.get("loads").0.as_array().map(Vec::len),
        })
    }

    /// Returns the [required keys](crate::Dialect::REQUIRED) that the message did not have.
    pub fn lacks(&self) -> &[&'static str] {
        &self.lacks
    }

    /// Returns the latest errors and warnings in the vehicle's own words, if it has any.
    pub fn words(&self) -> Option<String> {
        // Fleet control causes this one itself, when a cancel comes just too late.
        let is_news = |text: &&str| {
            !text
                .replace('_', "")
                .to_lowercase()
                .starts_with("noordertocancel")
        };
        let texts = self.errors.iter().rev().map(|error| error.text.as_str());
        let field = self.is_field_violated.then_some("fieldViolation");
        let mut seen = BTreeSet::new();
        let texts = texts.filter(|text| is_news(text) && seen.insert(*text));
        let words = Vec::from_iter(texts.take(WORDS).chain(field));
        Some(words.join("; ")).filter(|words| !words.is_empty())
    }

    /// Returns whether the vehicle charges.
    pub const fn is_charging(&self) -> bool {
        self.is_charging
    }

    /// Returns the `mapId` of the vehicle's position, if it has one.
    pub fn map_id(&self) -> Option<&str> {
        Some(&self.position.as_ref()?.map)
    }

    /// Returns the id of the last node that the vehicle has passed.
    pub fn last_node(&self) -> &str {
        &self.last.0
    }

    /// Returns how many loads the vehicle carries, if it tells.
    pub const fn loads(&self) -> Option<usize> {
        self.loads
    }

    /// Returns whether the vehicle is paused.
    pub const fn is_paused(&self) -> bool {
        self.is_paused
    }

    /// Returns whether the vehicle drives, or has released nodes that it has not reached.
    pub fn has_base(&self) -> bool {
        // Some vehicles list the first node until they leave it.
        self.is_driving
            || self
                .nodes
                .iter()
                .any(|node| node.is_released && node.sequence > 0)
    }

    /// Notes what only the states `before` can show. A vehicle that has left its last node may have been put back there.
    /// One that `was_lost` has said that it does not know its position.
    pub(crate) fn follow(&mut self, before: Option<&State>, was_lost: bool) {
        let is_new = |action: &ActionState| {
            let is_same = |it: &ActionState| (&it.id, it.status) == (&action.id, action.status);
            before.is_some_and(|before| !before.all_actions().any(is_same))
        };
        let is_put_back = self
            .all_actions()
            .any(|it| it.sets_position && it.status == Status::Finished && is_new(it));
        let has_found_itself = was_lost && self.is_localized() == Some(true);
        self.localisations =
            before.map_or(0, |it| it.localisations) + u64::from(is_put_back || has_found_itself);
        self.is_at_rest = before.is_some_and(|it| !it.has_base()) && !self.has_base();
        let had_left = before.is_some_and(|it| it.has_left_node && it.last.0 == self.last.0) && !is_put_back;
        self.has_left_node |= had_left || self.is_driving && self.nodes.iter().any(|node| node.sequence > 0);
    }

    pub(crate) fn is_automatic(&self) -> bool {
        mode::is_automatic(&self.mode)
    }

    /// Whether the vehicle knows its position, if it tells any.
    pub(crate) fn is_localized(&self) -> Option<bool> {
        self.position.as_ref().map(|at| at.is_localized)
    }

    pub(crate) fn all_actions(&self) -> impl Iterator<Item = &ActionState> {
        self.actions.iter().chain(&self.instant)
    }

    /// The latest error that refers to `id`.
    pub(crate) fn error_about(&self, id: &str) -> Option<&str> {
        let is_about = |error: &&ErrorState| error.references.iter().any(|other| other == id);
        Some(&self.errors.iter().rfind(is_about)?.text)
    }

    pub(crate) fn error_of_level(&self, level: &str) -> Option<&str> {
        Some(&self.errors.iter().find(|error| error.level == level)?.text)
    }
}

impl Status {
    pub(crate) const fn has_ended(self) -> bool {
        matches!(self, Status::Finished | Status::Failed)
    }
}

fn point(position: Json<'_>) -> Option<Point> {
    let read = |key| {
        position
            .get(key)
            .number()
            .filter(|it| it.abs() <= limits::COORDINATE)
    };
    Some(Point::new(read("x")?, read("y")?))
}

fn position(position: Json<'_>, is_localized: Option<bool>) -> Option<Position> {
    Some(Position {
        point: point(position)?,
        heading: position.get("theta").number().unwrap_or(0.0),
        map: position.get("mapId").id(),
        is_localized: is_localized != Some(false),
    })
}

fn node(node: Json<'_>) -> NodeState {
    NodeState {
        sequence: node.get("sequenceId").count(),
        is_released: node.get("released").flag() != Some(false),
    }
}

fn action(action: Json<'_>) -> ActionState {
    let result = action.either("resultDescription", "actionResult");
    let is_finished = action.get("actionStatus").constant() == "FINISHED";
    ActionState {
        id: action.get("actionId").id(),
        status: match action.get("actionStatus").constant().as_str() {
            "WAITING" => Status::Waiting,
            "FINISHED" => Status::Finished,
            "FAILED" => Status::Failed,
            "RETRIABLE" => Status::Retriable,
            _ => Status::Open,
        },
        sets_position: ["INITPOSITION", "INITIALIZEPOSITION"]
            .contains(&action.get("actionType").constant().as_str()),
        result: if is_finished {
            result.result()
        } else {
            result.words()
        },
    }
}

fn error(error: Json<'_>) -> ErrorState {
    // Ids tell a person nothing. The other references come before the description, since a long reason is cut off.
    let names = error.get("errorReferences").items().filter(|it| {
        let key = it.get("referenceKey").words();
        !["headerId", "topic", "orderId", "orderUpdateId", "actionId"].contains(&key.as_str())
    });
    let names = names.map(|it| it.get("referenceValue").words());
    let words = [
        error.get("errorType").words(),
        Vec::from_iter(names.filter(|name| !name.is_empty()).take(4)).join(", "),
        error.get("errorDescription").words(),
    ];
    let words = Vec::from_iter(words.into_iter().filter(|words| !words.is_empty()));
    let references = error.get("errorReferences").items();
    ErrorState {
        level: error.get("errorLevel").constant(),
        text: words.join(": "),
        references: references.map(|it| it.get("referenceValue").id()).collect(),
    }
}
