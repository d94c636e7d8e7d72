//! The calls that take an order a step further.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::effect::{Effect, Hitch};
use super::pending::{Pending, Stored};
use super::{act, awaited, tasks};
use crate::halt::{Halt, HaltId};
use crate::ids::scramble;
use crate::node::recording::Input;
use crate::node::turn::Turn;
use crate::node::{Node, Subject};
use crate::orders::receipts::{Receipt, State};
use crate::orders::{Mode, Order, Outcome, Progress, Refusal, Stage};
use crate::planted::{self, Bug};
use crate::time::Time;
use crate::travel::Travel;

impl Node {
    /// Gives this witness an order, and returns how far that has come. Repeat the call a few times a second until the
    /// stage is [`Stage::Done`]. [`orders`](crate::orders) has an example.
    ///
    /// The witness is itself a part of the majority. So before you pass an outcome on, make durable what
    /// [`poll_output`](Self::poll_output) has returned. An [observer](Self::observer) sends the order on to the witnesses.
    pub fn give_order(&mut self, now: Time, order: &Order, travel: &mut dyn Travel) -> Progress {
        if let Some(progress) = self.order_identity(now, order, travel) {
            self.note(|| Input::Order(now, order.clone()));
            return progress;
        }
        if self.extensions.observer.is_some() {
            return match order.is_of_application() {
                true => Stage::NotLeading.into(),
                false => self.ask_for_order(now, order),
            };
        }
        if order.mode() == Mode::Idempotent {
            return give_idempotent(order, &mut self.turn(now, travel));
        }
        self.note(|| Input::Order(now, order.clone()));
        // A replay makes the calls within this one by itself.
        let recorder = self.recorder.take();
        let progress = self.advance(now, order, None, travel);
        self.recorder = recorder;
        progress
    }

    /// Tells the node that the application has carried out or refused an order that was in [`Stage::Act`].
    ///
    /// The order is done when a majority has stored what it has changed about `subjects`, and then the `answer`.
    pub fn finish_order(
        &mut self,
        now: Time,
        order: &Order,
        answer: Vec<u8>,
        subjects: Vec<Subject>,
        travel: &mut dyn Travel,
    ) -> Progress {
        self.note(|| Input::Finish(now, order.clone(), answer.clone(), subjects.clone()));
        let outcome = Outcome {
            answer,
            ..Outcome::default()
        };
        self.advance(
            now,
            order,
            Some(Effect {
                outcome,
                subjects,
                ..Effect::default()
            }),
            travel,
        )
    }

    /// Tells the node that all orders have arrived that the halt with this [`marker`](Order::marker) may have overtaken.
    pub fn handle_marker(&mut self, marker: u64) {
        self.note(|| Input::Marker(marker));
        match self.is_observer() {
            true => self.pass_on_marker(marker),
            false => self.extensions.orders.forget_marker(marker),
        }
    }

    fn advance(
        &mut self,
        now: Time,
        order: &Order,
        effect: Option<Effect>,
        travel: &mut dyn Travel,
    ) -> Progress {
        if self.coordinator.is_none() {
            return Stage::NotReady.into();
        }
        self.extensions.orders.follow(&self.extensions.store, now);
        if let Some(progress) = self.known_outcome(now, order) {
            return progress;
        }
        let known = self.extensions.orders.take(order.key());
        let mut pending = known.unwrap_or_else(|| self.begin(now, order));
        (pending.last, pending.receipt.attempt) = (now, order.attempt);
        let was_complete = pending.is_complete;
        let acted = effect.map_or_else(
            || try_to_act(order, &mut pending, &mut self.turn(now, travel)),
            Ok,
        );
        let is_refused = acted
            .as_ref()
            .is_ok_and(|effect| effect.outcome.refusal.is_some());
        let is_new = is_refused || (pending.is_complete && !was_complete);
        let progress = match acted {
            // To stop is always worth another try.
            Ok(effect) if !pending.is_kept || (is_refused && pending.mode == Mode::Stop) => {
                return Progress {
                    is_new,
                    ..done(effect.outcome, false)
                };
            }
            Ok(effect) => {
                pending.effect = Some(effect);
                Stage::Waiting.into()
            }
            Err(progress) => *progress,
        };
        self.extensions.orders.keep(pending);
        self.with(now, travel, |_, _| ());
        Progress {
            is_new,
            ..self.known_outcome(now, order).unwrap_or(progress)
        }
    }

    /// The progress of an order that was carried out or refused before, here or elsewhere.
    fn known_outcome(&mut self, now: Time, order: &Order) -> Option<Progress> {
        let is_alone = !self.hears_majority() || !self.takes_part();
        let (orders, key) = (&mut self.extensions.orders, order.id.and(Some(order.key()))?);
        let stored = orders.receipts.get(key);
        let pending = orders
            .pending
            .iter_mut()
            .find(|pending| pending.receipt.key == key);
        let first = stored.or(pending.as_ref().map(|pending| &pending.receipt));
        if first.is_some_and(|first| first.digest != order.content()) {
            return Some(Progress {
                is_new: true,
                ..done(Refusal::IdInUse.into(), false)
            });
        }
        if let Some(pending) = pending.filter(|pending| pending.receipt.digest == order.content())
            && let Some(effect) = &pending.effect
        {
            pending.last = now;
            let stage = match pending.mode {
                _ if pending.stored == Stored::End => Stage::Done,
                Mode::Sweep | Mode::Leader => Stage::Waiting,
                _ if effect.is_confirmed() => Stage::Done,
                _ if is_alone => Stage::Alone,
                _ => Stage::InForce,
            };
            // The table of halts can outlast the receipt.
            let is_over = effect
                .outcome
                .given
                .as_ref()
                .is_some_and(|halt| !halt.is_in_force());
            let is_repeated = is_over || pending.receipt.attempt != order.attempt;
            return Some(Progress {
                stage,
                ..done(effect.outcome.clone(), is_repeated)
            });
        }
        match stored {
            Some(stored) => Some(done(stored.outcome()?, stored.attempt != order.attempt)),
            None => {
                (order.releases() && orders.receipts.had(key)).then(|| done(Refusal::Forgotten.into(), true))
            }
        }
    }

    fn begin(&mut self, now: Time, order: &Order) -> Pending {
        let by = scramble(self.id.scrambled() ^ u64::from(self.boot));
        let halts = self.halts_before(order);
        // Beside such a witness nobody could confirm the order.
        let is_kept = order.id.is_some() && !self.has_earlier_witness();
        let orders = &mut self.extensions.orders;
        orders.count += 1;
        let own_seed = scramble(by ^ orders.count) ^ self.calendar.at(now).utc.as_micros() as u64;
        let mut pending = Pending {
            receipt: Receipt::of(order, State::Begun { by, halts }),
            mode: order.mode(),
            is_kept: is_kept && !orders.is_unreadable && !(planted::is(Bug::NoReceipts) && order.releases()),
            seed: order.id.map_or(own_seed, |_| order.key()),
            first: now,
            last: now,
            has_run: false,
            is_complete: false,
            is_taken_over: orders.receipts.get(order.key()).is_some(),
            stored: Stored::Nothing,
            begun: None,
            effect: None,
        };
        pending.see(&orders.receipts);
        pending
    }

    /// The halts that an order may end without naming them.
    fn halts_before(&self, order: &Order) -> Vec<HaltId> {
        match &order.seen {
            _ if !order.is_sweeping() => Vec::new(),
            Some(seen) if !planted::is(Bug::LateResume) => seen.clone(),
            _ => self.halts().iter().map(Halt::id).collect(),
        }
    }
}

/// A recording has the calls that the commands make, and so not each repetition.
fn give_idempotent(order: &Order, turn: &mut Turn<'_>) -> Progress {
    let key = (order.key(), order.content());
    let mut begun = turn
        .node
        .extensions
        .orders
        .idempotent
        .remove(&key)
        .map(|(_, effect)| effect);
    let acted = run(&mut begun, turn, |effect, turn| {
        order
            .commands
            .iter()
            .try_for_each(|command| tasks::submit_or_cancel(command, effect, turn))
    });
    turn.node.extensions.orders.keep_idempotent(key, begun, turn.now);
    acted.map_or_else(
        |progress| *progress,
        |effect| Progress {
            is_new: true,
            ..done(effect.outcome, false)
        },
    )
}

/// Runs the `commands` unless they have `begun`, and looks at what they wait for.
fn run(
    begun: &mut Option<Effect>,
    turn: &mut Turn<'_>,
    commands: impl FnOnce(&mut Effect, &mut Turn<'_>) -> Result<(), Hitch>,
) -> Result<Effect, Box<Progress>> {
    let mut effect = begun.take().unwrap_or_default();
    let result = if effect.awaited.is_empty() {
        commands(&mut effect, turn)
    } else {
        Ok(())
    };
    let result = result.and_then(|()| awaited::follow(&mut effect, turn));
    effect.conclude(result, begun)
}

fn try_to_act(order: &Order, pending: &mut Pending, turn: &mut Turn<'_>) -> Result<Effect, Box<Progress>> {
    let mut begun = pending.begun.take();
    if begun.is_none() && pending.is_kept && pending.mode >= Mode::Sweep {
        if pending.mode == Mode::Leader && !(turn.leads() && turn.node.is_ready()) {
            return Err(Box::new(Stage::NotLeading.into()));
        }
        // That write also shows that no later receipt is missing here.
        if pending.stored != Stored::Claim {
            return Err(Box::new(Stage::Waiting.into()));
        }
        if (pending.has_run || pending.is_taken_over)
            && turn.node.extensions.orders.receipts.is_replaced(order.key())
        {
            return Ok(Effect {
                outcome: Refusal::Replaced.into(),
                ..Effect::default()
            });
        }
    }
    let acted = run(&mut begun, turn, |effect, turn| {
        act::carry_out(order, pending, effect, turn)
    });
    let stage = acted
        .as_ref()
        .map_or_else(|progress| progress.stage, |_| Stage::Done);
    pending.has_run |= !matches!(stage, Stage::NotReady | Stage::NotLeading);
    pending.is_complete |= begun.is_none() && matches!(stage, Stage::Waiting | Stage::Done);
    pending.begun = begun;
    acted
}

const fn done(outcome: Outcome, is_repeated: bool) -> Progress {
    Progress {
        stage: Stage::Done,
        outcome,
        is_new: false,
        is_repeated,
    }
}

impl Turn<'_> {
    /// Gives an order, as [`Node::give_order`] does.
    pub fn give_order(&mut self, order: &Order) -> Progress {
        self.node.give_order(self.now, order, self.travel)
    }

    /// Ends an order of the application, as [`Node::finish_order`] does.
    pub fn finish_order(&mut self, order: &Order, answer: Vec<u8>, subjects: Vec<Subject>) -> Progress {
        self.node
            .finish_order(self.now, order, answer, subjects, self.travel)
    }
}
