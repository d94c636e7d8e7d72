//! The calls that take an [order](crate::orders) a step further.
//!
//! The files of this module translate the commands of an order into the calls of a [`Turn`], as an application would make them.

mod act;
mod awaited;
mod loads;
mod retire;
mod tasks;

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::coordinator::Coordinator;
use crate::halt::{Halt, HaltId};
use crate::node::Node;
use crate::node::halts::Halts;
use crate::node::orders::confirmation::Subject;
use crate::node::orders::effect::{Effect, Hitch, done};
use crate::node::orders::pending::Pending;
use crate::node::replay::recording::Input;
use crate::node::turn::Turn;
use crate::orders::{Mode, Order, Outcome, Progress, Stage};
use crate::planted::{self, Bug};
use crate::record;
use crate::regime::{Regime, Strategy};
use crate::time::Time;
use crate::travel::Travel;

/// # Giving orders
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
        if self.me.is_observer {
            return match order.is_of_application() {
                true => Stage::NotLeading.into(),
                false => self.client().ask_for_order(now, order),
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
            true => self.client().pass_on_marker(marker),
            false => self.parts.orders.forget_marker(marker),
        }
    }

    fn advance(
        &mut self,
        now: Time,
        order: &Order,
        effect: Option<Effect>,
        travel: &mut dyn Travel,
    ) -> Progress {
        let Some(coordinator) = &self.coordinator else {
            return Stage::NotReady.into();
        };
        let is_alone = |node: &Node| !node.hears_majority() || !node.takes_part();
        self.parts.orders.follow(&self.store, now);
        let alone = is_alone(self);
        if let Some(progress) = self.parts.orders.known_outcome(order, alone, now) {
            return progress;
        }
        let can_be_confirmed = !self.has_earlier_witness();
        let halts = || halts_before(order, &self.parts.halts, coordinator);
        let orders = &mut self.parts.orders;
        let mut pending = orders.open(order, halts, can_be_confirmed, &self.me, self.calendar.at(now));
        let was_complete = pending.is_complete();
        let acted = effect.map_or_else(
            || try_to_act(order, &mut pending, &mut self.turn(now, travel)),
            Ok,
        );
        let is_refused = acted
            .as_ref()
            .is_ok_and(|effect| effect.outcome.refusal.is_some());
        let is_new = is_refused || (pending.is_complete() && !was_complete);
        let progress = match acted.map(|effect| pending.end_with(effect)) {
            Ok(Some(effect)) => {
                return Progress {
                    is_new,
                    ..done(effect.outcome, false)
                };
            }
            Ok(None) => Stage::Waiting.into(),
            Err(progress) => *progress,
        };
        self.parts.orders.keep(pending);
        self.step(now, travel);
        let alone = is_alone(self);
        let known = self.parts.orders.known_outcome(order, alone, now);
        Progress {
            is_new,
            ..known.unwrap_or(progress)
        }
    }

    /// Changes the strategy of the whole fleet. Any node takes this command, and the nodes tell each other. Of two
    /// orders the later one holds.
    ///
    /// Robots keep the tasks that they own. Tasks that are offered or chosen, and not owned yet, are allocated again.
    pub fn set_strategy(&mut self, now: Time, strategy: Strategy, travel: &mut dyn Travel) {
        self.note(|| Input::Strategy(now, strategy));
        let utc = self.calendar.at(now).utc;
        let number = record::Order::number_after(self.regime().number, utc);
        self.with(now, travel, |node, cx| {
            node.parts
                .switch
                .adopt(Regime { number, strategy }, node.coordinator.as_mut(), cx);
        });
    }

    /// Returns the strategy that this node uses, and the number of the order that chose it.
    pub const fn regime(&self) -> Regime {
        self.parts.switch.regime()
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

    /// Changes the strategy of the whole fleet. Any node takes this command, and the nodes tell each other. Robots keep
    /// the tasks that they own.
    pub fn set_strategy(&mut self, strategy: Strategy) {
        self.node.set_strategy(self.now, strategy, self.travel);
    }
}

/// The halts that an order may end without naming them.
fn halts_before(order: &Order, halts: &Halts, coordinator: &Coordinator) -> Vec<HaltId> {
    match &order.seen {
        _ if !order.is_sweeping() => Vec::new(),
        Some(seen) if !planted::is(Bug::LateResume) => seen.clone(),
        _ => halts.list(Some(coordinator)).iter().map(Halt::id).collect(),
    }
}

/// A recording has the calls that the commands make, and so not each repetition.
fn give_idempotent(order: &Order, turn: &mut Turn<'_>) -> Progress {
    let key = (order.key(), order.content());
    let mut begun = turn.node.parts.orders.take_idempotent(key);
    let acted = run(&mut begun, turn, |effect, turn| {
        order
            .commands
            .iter()
            .try_for_each(|command| tasks::submit_or_cancel(command, effect, turn))
    });
    turn.node.parts.orders.keep_idempotent(key, begun, turn.now);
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
    let mut begun = pending.take_begun();
    let (leads, orders) = (turn.leads() && turn.node.is_ready(), &turn.node.parts.orders);
    if begun.is_none()
        && let Some(end) = pending.objection(leads, orders.is_replaced(order))
    {
        return end;
    }
    let acted = run(&mut begun, turn, |effect, turn| {
        act::carry_out(order, pending, effect, turn)
    });
    let stage = acted.as_ref().map_or_else(|it| it.stage, |_| Stage::Done);
    pending.note_run(stage, begun);
    acted
}
