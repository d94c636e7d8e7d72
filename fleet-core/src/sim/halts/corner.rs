//! A laptop that observes the fleet, and that is cut off together with one witness while a person gives a halt there.

use std::collections::BTreeMap;

use crate::ids::{NodeId, scramble};
use crate::node::Node;
use crate::sim::draw::Random;
use crate::sim::mishap::Trouble;
use crate::sim::network::{Direction, Partition};
use crate::sim::setup::SetupError;
use crate::sim::slot::Program;
use crate::sim::world::{Sim, SimEvent};
use crate::time::Time;

/// Keeps these draws apart from those of the storm itself.
const STREAM: u64 = 0x6c61_7074_6f70_2121;
const LAPTOP: NodeId = NodeId::from_u128(STREAM as u128);

/// The seed from which the rest is drawn.
#[derive(Clone, Copy, Debug)]
pub(super) struct Corner(pub(super) u64);

impl Corner {
    /// Returns the slot of the laptop, and the time of the halt.
    pub(super) fn put_into(self, sim: &mut Sim) -> Result<(usize, Time), SetupError> {
        let (mut random, slot) = (Random::new(self.0 ^ STREAM), sim.slots.len());
        sim.add(
            Node::observer(sim.config.clone(), LAPTOP, 1)?,
            None,
            &BTreeMap::new(),
        );
        let program = Program {
            numbers: scramble(self.0),
            settings: None,
            ..sim.slots[0].program.clone()
        };
        let laptop = &mut sim.slots[slot];
        (laptop.program, laptop.boot) = (program, 0);
        laptop.keep_journal();
        laptop.node = laptop.next_start(&sim.config, true)?;

        let witness = random.pick(&sim.config.witnesses);
        let from = random.moment(10.0, 45.0);
        let during = from..from + random.span(8.0, 35.0);
        sim.add_partition(Partition::new(during, [LAPTOP, witness], Direction::Both));
        let halt = from + random.span(0.0, 3.0);
        // If the person walks off with the laptop, only the witness has the halt.
        if random.chance(0.5) {
            let what = Trouble::crash(Some(random.span(10.0, 40.0)));
            sim.agenda
                .enter(halt + random.span(1.0, 4.0), SimEvent::Trouble { slot, what });
        }
        Ok((slot, halt))
    }
}
