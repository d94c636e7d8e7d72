//! What a robot can still go by: a coordinator, advice, other robots, or nobody.

use crate::config::Config;
use crate::context::Context;
use crate::ids::NodeId;
use crate::message::Message;
use crate::node::part::Part;
use crate::node::robot::{Leader, RobotRole};
use crate::output::Event;
use crate::regime::{Mode, Strategy};
use crate::time::Time;

/// When somebody was heard.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Heard {
    /// Since when without having been missed.
    since: Time,
    last: Time,
}

/// Somebody who is there if heard again and again. It takes a longer silence to be gone than to be missed, and a while
/// without being missed to be back.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Contact {
    is_there: bool,
    /// None before this node's first moment, at which all are thought to be there.
    heard: Option<Heard>,
    /// Whether it was really heard, and is not only thought to be there.
    has_spoken: bool,
}

impl Contact {
    const fn new() -> Self {
        Contact {
            is_there: true,
            heard: None,
            has_spoken: false,
        }
    }

    /// Since when it is heard, unless it is missed.
    fn heard_since(&self, now: Time, config: &Config) -> Option<Time> {
        let Heard { since, last } = self.heard?;
        (last + config.suspicion > now).then_some(since)
    }

    fn note_contact(&mut self, now: Time, config: &Config) {
        let since = self.heard_since(now, config).unwrap_or(now);
        self.heard = Some(Heard { since, last: now });
        self.has_spoken = true;
    }

    fn look(&mut self, now: Time, config: &Config) {
        let first = Heard {
            since: now,
            last: now,
        };
        let last = self.heard.get_or_insert(first).last;
        let since = self.heard_since(now, config);
        self.is_there = match self.is_there {
            true => last + config.suspicion + config.degrade > now,
            false => since.is_some_and(|since| since + config.restore <= now),
        };
    }
}

/// Of what a robot hears, and which mode that allows it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Ladder {
    /// A witness that leads, any witness, and any other node.
    leader: Contact,
    witness: Contact,
    others: Contact,
    mode: Mode,
}

impl Ladder {
    pub(crate) const fn new(strategy: Strategy) -> Self {
        Ladder {
            leader: Contact::new(),
            witness: Contact::new(),
            others: Contact::new(),
            mode: Mode::of(strategy),
        }
    }

    pub(crate) const fn mode(&self) -> Mode {
        self.mode
    }

    pub(crate) fn excuse(&mut self, excuse: &dyn Fn(&mut Time)) {
        for contact in [&mut self.leader, &mut self.witness, &mut self.others] {
            if let Some(heard) = &mut contact.heard
                && contact.has_spoken
            {
                excuse(&mut heard.last);
            }
        }
    }

    /// Whether a witness that leads is heard just now.
    pub(crate) fn hears_leader(&self, now: Time, config: &Config) -> bool {
        self.leader.heard_since(now, config).is_some()
    }

    fn leader(&self, strategy: Strategy, now: Time, config: &Config) -> Leader {
        match self.leader.is_there {
            _ if strategy == Strategy::Distributed => Leader::Heard,
            true if self.leader.has_spoken && self.hears_leader(now, config) => Leader::Heard,
            true => Leader::Missed,
            false => Leader::Lost,
        }
    }

    /// The best mode that `strategy` and those who are there allow.
    fn best(&self, strategy: Strategy) -> Mode {
        match Mode::of(strategy) {
            Mode::Centralized if self.leader.is_there => Mode::Centralized,
            Mode::Centralized | Mode::Hybrid if self.witness.is_there => Mode::Hybrid,
            _ if self.others.is_there => Mode::Distributed,
            _ => Mode::Alone,
        }
    }

    /// Time has passed, or the strategy is another.
    fn look(&mut self, strategy: Strategy, now: Time, config: &Config) {
        if self.mode == Mode::Centralized {
            // Robots that are led do not talk to each other.
            self.others.note_contact(now, config);
        }
        for contact in [&mut self.leader, &mut self.witness, &mut self.others] {
            contact.look(now, config);
        }
        self.mode = self.best(strategy);
    }

    /// Something was heard.
    pub(crate) fn receive(&mut self, from: NodeId, message: &Message, robot: &RobotRole, cx: &Context<'_>) {
        let now = cx.now.time;
        if from != robot.state().id().node() {
            self.others.note_contact(now, cx.config);
        }
        if let Message::Heard(heard) = message
            && cx.config.is_witness(from)
            && heard.boot == robot.boot()
        {
            self.witness.note_contact(now, cx.config);
            if heard.leads {
                self.leader.note_contact(now, cx.config);
            }
        }
    }

    /// Sees what the robot can go by.
    pub(crate) fn step(&mut self, strategy: Strategy, robot: &mut RobotRole, cx: &mut Context<'_>) {
        let before = self.mode();
        self.look(strategy, cx.now.time, cx.config);
        let now = self.mode();
        if before != now {
            cx.out.event(Event::Mode { before, now });
        }
        robot.set_leader(self.leader(strategy, cx.now.time, cx.config));
    }
}

impl Default for Ladder {
    fn default() -> Self {
        Ladder::new(Strategy::default())
    }
}

impl Part for Ladder {}
