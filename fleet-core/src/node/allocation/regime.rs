//! Changing the strategy of a fleet at work.

use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::message::Message;
use crate::node::part::Part;
use crate::output::Event;
use crate::regime::{Regime, Strategy};
use crate::time::{Repeat, Time};
use crate::transport::Class;

/// The strategy in use, and when to tell others of it.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Switch {
    number: u64,
    strategy: Strategy,
    repeat: Repeat,
}

impl Part for Switch {
    fn next_timeout(&self) -> Option<Time> {
        (self.number > 0).then_some(self.repeat.next())
    }
}

impl Switch {
    pub(crate) const fn regime(&self) -> Regime {
        Regime {
            number: self.number,
            strategy: self.strategy,
        }
    }

    /// Goes by the `strategy` of the settings, unless people have ordered one.
    pub(crate) const fn begin_with(&mut self, strategy: Strategy) {
        if self.number == 0 {
            self.strategy = strategy;
        }
    }

    /// Takes over a later order.
    pub(crate) fn adopt(
        &mut self,
        regime: Regime,
        coordinator: Option<&mut Coordinator>,
        cx: &mut Context<'_>,
    ) {
        if regime <= self.regime() {
            return;
        }
        // The sooner all know, the better.
        (self.number, self.repeat) = (regime.number, Repeat::default());
        if core::mem::replace(&mut self.strategy, regime.strategy) != regime.strategy {
            cx.out.event(Event::Strategy(regime.strategy));
            if let Some(coordinator) = coordinator {
                coordinator.set_strategy(regime.strategy, cx);
            }
        }
    }

    /// Tells others which strategy is in use, if that was ever changed: witnesses tell all robots, robots their
    /// neighbours and the witnesses. Again with every heartbeat, for others may not have heard, or begin anew.
    pub(crate) fn step(&mut self, has_ledger: bool, cx: &mut Context<'_>) {
        if self.number == 0 || !self.repeat.is_due(cx.now.time, cx.config.heartbeat) {
            return;
        }
        let message = Message::Regime(self.regime());
        cx.out
            .send_each(cx.config.quorum().all(), Class::State, message.clone());
        match has_ledger {
            true => cx.out.robots(Class::State, &message),
            false => cx.out.neighbours(Class::State, &message),
        }
    }
}
