//! What a robot can still go by: a coordinator, advice, other robots, or nobody.

use super::recording::Input;
use super::robot::Leader;
use super::{Node, Parts};
use crate::config::Config;
use crate::context::Context;
use crate::ids::NodeId;
use crate::invalid::Invalid;
use crate::message::Message;
use crate::output::Event;
use crate::pattern::LinkBudget;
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
pub(super) struct Ladder {
    /// A witness that leads, any witness, and any other node.
    leader: Contact,
    witness: Contact,
    others: Contact,
    mode: Mode,
}

impl Ladder {
    pub(super) const fn new(strategy: Strategy) -> Self {
        Ladder {
            leader: Contact::new(),
            witness: Contact::new(),
            others: Contact::new(),
            mode: Mode::of(strategy),
        }
    }

    pub(super) const fn mode(&self) -> Mode {
        self.mode
    }

    pub(super) fn excuse(&mut self, excuse: &dyn Fn(&mut Time)) {
        for contact in [&mut self.leader, &mut self.witness, &mut self.others] {
            if let Some(heard) = &mut contact.heard
                && contact.has_spoken
            {
                excuse(&mut heard.last);
            }
        }
    }

    /// Whether a witness that leads is heard just now.
    pub(super) fn hears_leader(&self, now: Time, config: &Config) -> bool {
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
}

impl Node {
    /// Returns how the robot on this node gets new tasks at present. `None` if the node has no robot.
    pub fn mode(&self) -> Option<Mode> {
        self.robot.as_ref().map(|_| self.ladder.mode())
    }

    /// Adapts to a measured link how long the robot on this node waits when it loses its leader.
    ///
    /// This sets [`Config::degrade`] and [`Config::restore`] as [`LinkBudget::apply`] does, but never below the values
    /// that the node started with. All other settings stay, because the nodes must agree on them.
    ///
    /// # Errors
    /// If `link` is not valid. Nothing has changed then.
    pub fn follow_link(&mut self, link: &LinkBudget) -> Result<(), Invalid> {
        self.note(|| Input::Link(*link));
        let mut suited = self.config.clone();
        link.apply(&mut suited)?;
        let (degrade, restore) = self.patience;
        self.config.degrade = suited.degrade.max(degrade);
        self.config.restore = suited.restore.max(restore);
        self.refresh_config();
        Ok(())
    }
}

impl Parts<'_> {
    /// Something was heard.
    pub(super) fn receive(&mut self, from: NodeId, message: &Message, cx: &Context<'_>) {
        let Some(robot) = self.robot else { return };
        let now = cx.now.time;
        if from != self.id {
            self.ladder.others.note_contact(now, cx.config);
        }
        if let Message::Heard(heard) = message
            && cx.config.is_witness(from)
            && heard.boot == robot.boot()
        {
            self.ladder.witness.note_contact(now, cx.config);
            if heard.leads {
                self.ladder.leader.note_contact(now, cx.config);
            }
        }
    }

    /// Sees what the robot can go by.
    pub(super) fn see_mode(&mut self, strategy: Strategy, cx: &mut Context<'_>) {
        let Some(robot) = self.robot else { return };
        let before = self.ladder.mode();
        self.ladder.look(strategy, cx.now.time, cx.config);
        let now = self.ladder.mode();
        if before != now {
            cx.out.event(Event::Mode { before, now });
        }
        robot.set_leader(self.ladder.leader(strategy, cx.now.time, cx.config));
    }
}

#[cfg(test)]
mod tests {
    use core::time::Duration;

    use super::*;
    use crate::ids::RobotId;
    use crate::place::Place;
    use crate::robot::{Robot, RobotSpec};
    use crate::travel::Euclidean;

    #[test]
    fn a_robot_waits_for_as_long_as_its_link_asks_for() {
        let robot = Robot::new(RobotSpec::new(RobotId::from_u128(1), Place::at(0.0, 0.0))).unwrap();
        let config = Config::new(NodeId::from_u128(100));
        let mut node = Node::robot(config.clone(), robot, 1).unwrap();
        let worse = LinkBudget {
            loss: 0.4,
            ..LinkBudget::UPLINK
        };
        node.follow_link(&worse).unwrap();
        let followed = node.config().clone();
        assert!(followed.degrade > config.degrade * 3, "{:?}", followed.degrade);
        assert_eq!(
            (followed.suspicion, followed.lease),
            (config.suspicion, config.lease)
        );
        let mut mode_at = |time: Duration| {
            node.handle_timeout(Time::ZERO + time, &mut Euclidean);
            node.mode()
        };
        let patience = config.suspicion + followed.degrade;
        assert_eq!(mode_at(Duration::ZERO), Some(Mode::Centralized));
        assert_eq!(
            mode_at(patience - Duration::from_millis(1)),
            Some(Mode::Centralized)
        );
        assert_ne!(mode_at(patience), Some(Mode::Centralized));
        node.follow_link(&LinkBudget::LOCAL).unwrap();
        let least = |settings: &Config| (settings.degrade, settings.restore);
        assert!(
            least(node.config()) >= least(&config),
            "{:?}",
            node.config().degrade
        );
        node.follow_link(&worse).unwrap();
        let senseless = LinkBudget { loss: 0.6, ..worse };
        assert!(node.follow_link(&senseless).is_err());
        assert_eq!(*node.config(), followed);
    }
}
