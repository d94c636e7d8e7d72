//! One order that is under way at this witness.

use alloc::boxed::Box;
use core::time::Duration;

use super::effect::Effect;
use crate::halt::HaltId;
use crate::orders::receipts::{Receipt, Receipts, State};
use crate::orders::{Mode, Progress, Refusal, Stage};
use crate::time::Time;

/// An order that nobody has given for this long has no caller that waits.
pub(super) const ABANDONED: Duration = Duration::from_secs(5);

/// The receipt of an order that stops robots waits this long, so that the other witnesses still act on it if it reaches
/// them a little later. Those that do not lead wait as long again with theirs, so that they do not outbid the leader.
const SPREAD: Duration = Duration::from_secs(1);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Pending {
    /// The receipt with which this process would begin the order.
    pub(super) receipt: Receipt,
    pub(super) mode: Mode,
    /// What names its halt.
    pub(super) seed: u64,
    /// When it was first and last given here.
    pub(super) first: Time,
    pub(super) last: Time,
    /// Whether another process may have begun to carry it out.
    pub(super) is_taken_over: bool,
    pub(super) run: Run,
    pub(super) stored: Stored,
    pub(super) done: Done,
}

/// How far this process has ever come with the commands of an order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) enum Run {
    NotYet,
    Begun,
    Complete,
}

/// The receipt that the witnesses have.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Stored {
    /// The order gets no receipt, and waits for no majority.
    Never,
    /// None, or one that names another process.
    Nothing,
    /// One that lets this process act.
    Claim,
    End,
}

/// What an order has done at this witness.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) enum Done {
    #[default]
    Nothing,
    /// Its outcome still waits for robots or witnesses.
    Partly(Effect),
    Wholly(Effect),
}

impl Pending {
    pub(super) fn see(&mut self, receipts: &Receipts) {
        let (key, releases) = (self.receipt.key, self.receipt.releases);
        if matches!(self.stored, Stored::End | Stored::Never) {
            return;
        }
        let stored = receipts.get(key).map(|stored| (stored.digest, &stored.state));
        self.stored = match (stored, &mut self.receipt.state) {
            (Some((digest, State::Begun { by, halts })), State::Begun { by: me, halts: own })
                if digest == self.receipt.digest =>
            {
                own.retain(|halt| halts.contains(halt));
                self.is_taken_over |= by != me;
                if by == me || self.mode != Mode::Leader {
                    Stored::Claim
                } else {
                    Stored::Nothing
                }
            }
            (Some(_), _) => Stored::End,
            (None, _) if releases && receipts.had(key) => Stored::End,
            (None, _) => Stored::Nothing,
        };
    }

    /// The halts that were there when the order was first given.
    pub(crate) fn halts(&self) -> &[HaltId] {
        match &self.receipt.state {
            State::Begun { halts, .. } => halts,
            State::Ended(_) => &[],
        }
    }

    pub(super) fn is_abandoned(&self, now: Time) -> bool {
        now.since(self.last) >= ABANDONED
    }

    /// Whether it knows something that a repetition needs, and that no receipt has.
    pub(super) fn must_stay(&self) -> bool {
        matches!(self.stored, Stored::Nothing | Stored::Claim)
            && (self.effect().is_some() || self.lacks_halts())
    }

    /// Whether no receipt says yet which halts the order may end. Its caller may repeat it at another witness.
    fn lacks_halts(&self) -> bool {
        self.mode == Mode::Sweep && self.stored == Stored::Nothing
    }

    /// Whether the node has something to store for it.
    pub(super) fn is_open(&self, now: Time) -> bool {
        let claims = self.stored == Stored::Nothing && self.mode == Mode::Leader && !self.is_abandoned(now);
        self.must_stay() || claims
    }

    /// The receipt that is to be stored now.
    pub(super) fn due_receipt(&self, now: Time, leads: bool) -> Option<Receipt> {
        let turns = match (self.mode, self.effect()) {
            (Mode::Stop, _) => 1,
            // A witness that knows more may have carried the order out, and its receipt should come first.
            (Mode::AtOnce, Some(effect)) if effect.outcome.refusal.is_some() => 2,
            _ => 0,
        };
        let delay = SPREAD * (turns + u32::from(!leads));
        match self.effect() {
            _ if !self.is_open(now) || now < self.first + delay => None,
            Some(effect) => effect.is_confirmed().then(|| self.receipt.ended(&effect.outcome)),
            None => (leads || self.mode == Mode::Sweep).then(|| self.receipt.clone()),
        }
    }

    pub(super) const fn effect(&self) -> Option<&Effect> {
        match &self.done {
            Done::Wholly(effect) => Some(effect),
            _ => None,
        }
    }

    pub(crate) const fn seed(&self) -> u64 {
        self.seed
    }

    pub(crate) const fn first(&self) -> Time {
        self.first
    }

    /// Whether this process or another one may have begun to carry the order out.
    pub(crate) fn may_have_run(&self) -> bool {
        self.run > Run::NotYet || self.is_taken_over
    }

    pub(crate) fn is_complete(&self) -> bool {
        self.run == Run::Complete
    }

    /// Takes out an effect whose outcome is not whole yet.
    pub(crate) fn take_begun(&mut self) -> Option<Effect> {
        match core::mem::take(&mut self.done) {
            Done::Partly(effect) => Some(effect),
            other => {
                self.done = other;
                None
            }
        }
    }

    /// Returns how a try ends before the commands run, if they must not run now.
    pub(crate) fn objection(&self, leads: bool, is_replaced: bool) -> Option<Result<Effect, Box<Progress>>> {
        Some(match self.stored {
            _ if self.stored == Stored::Never || self.mode < Mode::Sweep => return None,
            _ if self.mode == Mode::Leader && !leads => Err(Box::new(Stage::NotLeading.into())),
            // The write of the claim also shows that no later receipt is missing here.
            Stored::Nothing | Stored::End => Err(Box::new(Stage::Waiting.into())),
            _ if self.may_have_run() && is_replaced => Ok(Effect {
                outcome: Refusal::Replaced.into(),
                ..Effect::default()
            }),
            _ => return None,
        })
    }

    /// The commands have run up to this `stage`, and have perhaps `begun` an effect that still waits.
    pub(crate) fn note_run(&mut self, stage: Stage, begun: Option<Effect>) {
        self.run = self.run.max(match stage {
            Stage::NotReady | Stage::NotLeading => Run::NotYet,
            Stage::Waiting | Stage::Done if begun.is_none() => Run::Complete,
            _ => Run::Begun,
        });
        if let Some(effect) = begun {
            self.done = Done::Partly(effect);
        }
    }

    /// Keeps the whole `effect` until a majority has stored it. Returns it if the order need not wait for that.
    pub(crate) fn end_with(&mut self, effect: Effect) -> Option<Effect> {
        // To stop is always worth another try.
        if self.stored == Stored::Never || (effect.outcome.refusal.is_some() && self.mode == Mode::Stop) {
            return Some(effect);
        }
        self.done = Done::Wholly(effect);
        None
    }
}
