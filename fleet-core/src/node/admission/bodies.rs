//! What the robots of a fleet move, and who must stay outside because of that.
//!
//! Each robot states its kind of body when it introduces itself. A witness tells all what follows from the statements that
//! it has heard, so a robot that was there first leaves as soon as the one arrives that it does not fit with.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::register::patience;
use crate::agreement::{decode, encode};
use crate::config::Config;
use crate::ids::NodeId;
use crate::message::{Introduction, Setting};
use crate::output::Outside;
use crate::sorted::SortedMap;
use crate::time::Time;

/// The key under which a robot states its body.
const BODY: &str = "body";
/// The key under which a witness tells its [`Findings`].
const FINDINGS: &str = "bodies";
/// The most bytes in the name of a kind of body.
const NAME: usize = 32;

/// What a robot [says that it moves](crate::Node::state_body).
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum StatedBody {
    /// A simulated body that nobody has asked for: the robot's settings name none.
    Unnamed,
    /// A simulated body that somebody has asked for.
    Simulated,
    /// A machine, with a word of up to 32 bytes for its kind, such as `ros2`.
    Real(String),
}

impl StatedBody {
    /// Returns the word for this kind of body. An unnamed body is `simulated` too.
    pub fn name(&self) -> &str {
        match self {
            StatedBody::Unnamed | StatedBody::Simulated => "simulated",
            StatedBody::Real(kind) => kind,
        }
    }

    /// The body that a robot states in these settings.
    pub(crate) fn among(settings: &[Setting]) -> Option<Self> {
        let mut body = decode(&settings.iter().find(|setting| setting.key == BODY)?.value)?;
        if let StatedBody::Real(kind) = &mut body {
            kind.truncate(kind.floor_char_boundary(NAME));
        }
        Some(body)
    }
}

/// What a witness has found out about the bodies of its fleet.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
struct Findings {
    has_real: bool,
    is_traffic_undecided: bool,
}

impl Findings {
    fn among(settings: &[Setting]) -> Option<Self> {
        decode(&settings.iter().find(|setting| setting.key == FINDINGS)?.value)
    }

    const fn against(self, body: &StatedBody) -> Option<Outside> {
        match body {
            StatedBody::Unnamed if self.has_real => Some(Outside::UnnamedBody),
            StatedBody::Real(_) if self.is_traffic_undecided => Some(Outside::TrafficUndecided),
            _ => None,
        }
    }
}

/// What one process knows of bodies. It forgets none: a real robot that is switched off still belongs to its fleet.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Bodies {
    /// `None` if this node has no robot, or its application has not said.
    own: Option<StatedBody>,
    has_real: bool,
    first_real: Option<NodeId>,
    has_several_real: bool,
    /// Whether the site has a map, and does not say whether it controls the traffic.
    lacks_traffic_choice: bool,
    /// The robots that this process objects to, each until it has been silent for too long.
    refused: SortedMap<NodeId, (Time, Outside)>,
}

impl Bodies {
    pub(crate) const fn new() -> Self {
        Bodies {
            own: None,
            has_real: false,
            first_real: None,
            has_several_real: false,
            lacks_traffic_choice: false,
            refused: SortedMap::new(),
        }
    }

    pub(crate) fn state(&mut self, me: NodeId, body: StatedBody) {
        // An application may correct its statement before the node has met another one.
        (self.has_real, self.first_real) = (false, None);
        self.note(me, &body);
        self.own = Some(body);
    }

    pub(crate) const fn own(&self) -> Option<&StatedBody> {
        self.own.as_ref()
    }

    pub(crate) const fn expect_real(&mut self) {
        self.has_real = true;
    }

    pub(crate) const fn has_real(&self) -> bool {
        self.has_real
    }

    pub(crate) const fn require_traffic_choice(&mut self) {
        self.lacks_traffic_choice = true;
    }

    /// Takes in the introduction of `from`, and returns whether a witness has something new to tell.
    pub(crate) fn hear(&mut self, from: NodeId, other: &Introduction, now: Time, config: &Config) -> bool {
        let Some(body) = StatedBody::among(&other.settings) else {
            return false;
        };
        let before = self.findings();
        self.note(from, &body);
        self.refused
            .retain(|node, (until, _)| *node != from && *until > now);
        if let Some(why) = self.findings().against(&body)
            && self.refused.len() < config.limits.robots
        {
            self.refused.insert(from, (now + patience(config), why));
        }
        self.findings() != before
    }

    /// The robots that ask to take part, and that this witness objects to.
    pub(crate) fn refused(&self, now: Time) -> impl Iterator<Item = (NodeId, &Outside)> {
        let recent = self.refused.iter().filter(move |(_, (until, _))| *until > now);
        recent.map(|(node, (_, why))| (*node, why))
    }

    fn note(&mut self, robot: NodeId, body: &StatedBody) {
        if matches!(body, StatedBody::Real(_)) {
            self.has_real = true;
            self.has_several_real |= *self.first_real.get_or_insert(robot) != robot;
        }
    }

    const fn findings(&self) -> Findings {
        Findings {
            has_real: self.has_real,
            is_traffic_undecided: self.lacks_traffic_choice && self.has_several_real,
        }
    }

    /// What this process adds to its introduction.
    pub(crate) fn settings(&self, is_witness: bool) -> impl Iterator<Item = Setting> {
        let setting = |key: &str, value: Vec<u8>| Setting {
            key: key.to_string(),
            value,
        };
        let own = self.own.as_ref().map(|body| setting(BODY, encode(body)));
        let findings = Some(self.findings()).filter(|found| is_witness && *found != Findings::default());
        own.into_iter()
            .chain(findings.map(|found| setting(FINDINGS, encode(&found))))
    }

    /// Why this process must stay outside, by what the `witnesses` have told. The word of one is enough, because the
    /// others may not have heard the real robots yet.
    pub(crate) fn objection<'a>(
        &self,
        is_witness: bool,
        witnesses: impl Iterator<Item = &'a [Setting]>,
    ) -> Option<Outside> {
        let own = self.own.as_ref()?;
        let told = witnesses.filter_map(Findings::among);
        told.chain(is_witness.then(|| self.findings()))
            .find_map(|found| found.against(own))
    }
}
