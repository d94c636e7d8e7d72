//! What a storm adds for a fleet that replaces its witnesses: they hand over, are away for long, and die between the two
//! steps. Meanwhile people write a document, which checks C1.

use std::time::Duration;

use super::state::{Stirring, Write};
use crate::node::{CutOff, Node, Succession};
use crate::orders::Rights;
use crate::sim::draw::Random;
use crate::sim::happening::Observer;
use crate::sim::mishap::Trouble;
use crate::sim::setup::SetupError;
use crate::sim::storm::LAST;
use crate::sim::world::{Sim, SimEvent};
use crate::store::{Document, Outcome};
use crate::time::Time;

/// Keeps these draws apart from those of the storm itself.
const STREAM: u64 = 0x7375_6363_6565_6421;
const DOCUMENT: &str = "letters";
const TICK: Duration = Duration::from_millis(500);

/// Names that the coverage of a storm can have in addition if its fleet [replaces](crate::Succession) witnesses.
pub const COVERED_SUCCESSION: &[&str] = &[
    "succession: first step",
    "succession: second step",
    "succession: a former witness is chosen again",
    "succession: a witness hands over",
    "succession: the leader dies between the steps",
    "succession: the successor dies between the steps",
    "succession: a document is written",
    "succession: a founded fleet",
    "succession: a night",
    "succession: a wiped disk",
    "succession: the folder of another fleet",
];

impl Sim {
    pub(in crate::sim) fn storm_succession(&mut self, seed: u64, calm: Time) -> Result<(), SetupError> {
        let mut random = Random::new(seed ^ STREAM);
        self.manage_witnesses(&Succession::default().after(random.span(0.5, 8.0)))?;
        let cut_off = CutOff {
            works: random.chance(0.3),
            ..CutOff::default()
        };
        self.set_autonomy(cut_off, &Rights::all())?;
        let is_founded = random.chance(0.85);
        if is_founded {
            self.succession.covered.push("succession: a founded fleet");
            self.found_fleet(seed)?;
        }
        self.succession.storm = Some(Stirring {
            is_founded,
            old_folder: None,
            night: random.chance(0.3).then(|| random.moment(5.0, LAST)),
            random,
            calm,
            seen: 0,
            lost: Default::default(),
            last_loss: None,
            text: Vec::new(),
            write: None,
        });
        self.agenda.enter(self.now + TICK, SimEvent::Succession);
        Ok(())
    }

    pub(in crate::sim) fn stir_succession(&mut self, observer: &mut dyn Observer) {
        let Some(mut storm) = self.succession.storm.take() else {
            return;
        };
        self.agenda.enter(self.now + TICK, SimEvent::Succession);
        if let Err(what) = self.check_document(&mut storm) {
            self.succession.broken = Some(("C1", what));
        }
        self.restore_majority(observer);
        self.tend_folders(&mut storm, observer);
        let witness = storm.random.pick(&self.witnesses);
        if storm.write.is_none() && self.now < storm.calm {
            storm.write = self.write_letter(witness, storm.random.below(256) as u8, observer);
        }
        let is_stormy = self.now.as_secs_f64() < LAST;
        let victim = is_stormy.then(|| self.choose_victim(&mut storm, witness, observer));
        self.succession.storm = Some(storm);
        if let Some((slot, what)) = victim.flatten() {
            self.trouble(slot, what, observer);
        }
    }

    fn choose_victim(
        &mut self,
        storm: &mut Stirring,
        witness: usize,
        observer: &mut dyn Observer,
    ) -> Option<(usize, Trouble)> {
        let (random, state) = (&mut storm.random, &mut self.succession);
        let latest = state
            .editions
            .values()
            .next_back()
            .filter(|it| !it.successors.is_empty());
        let is_new = latest.is_some_and(|it| std::mem::replace(&mut storm.seen, it.number) != it.number);
        let mut slot = witness;
        if is_new && random.chance(0.5) {
            let leads = |slot: &&usize| self.slots[**slot].leads(self.now);
            let (name, victim) = match random.chance(0.6) {
                true => (
                    "succession: the leader dies between the steps",
                    self.witnesses.iter().find(leads),
                ),
                false => (
                    "succession: the successor dies between the steps",
                    self.witnesses.last(),
                ),
            };
            slot = *victim?;
            state.covered.push(name);
        } else if random.chance(0.015) {
            state.covered.push("succession: a witness hands over");
            self.with(witness, observer, |node, _, _| node.hand_over());
            return None;
        } else if !random.chance(0.015) {
            return None;
        }
        // The first robot can do every task, so it must come back.
        let is_for_good = random.chance(0.3) && Some(&slot) != self.robots.first();
        let restart = (!is_for_good).then(|| random.span(0.1, 30.0));
        let memory = random.chance(0.8);
        Some((slot, Trouble::Crash { restart, memory }))
    }

    fn write_letter(&mut self, witness: usize, letter: u8, observer: &mut dyn Observer) -> Option<Write> {
        self.with(witness, observer, |node, now, travel| {
            let known = node.document(DOCUMENT).cloned().unwrap_or_default();
            let text = [known.value(), &[letter]].concat();
            let write = node.write_document(now, DOCUMENT, known.version(), text.clone(), travel);
            Some((witness, node.boot(), write.ok()?, text))
        })?
    }

    /// Each version builds on all before it, whichever witnesses have stored those.
    fn check_document(&mut self, storm: &mut Stirring) -> Result<(), String> {
        let mut committed = None;
        if let Some((slot, boot, write, text)) = storm.write.take() {
            let place = &self.slots[slot];
            match (place.up && place.node.boot() == boot).then(|| place.node.write_outcome(write)) {
                Some(None) => storm.write = Some((slot, boot, write, text)),
                Some(Some(Outcome::Committed(_))) => committed = Some(text),
                _ => {}
            }
        }
        self.succession
            .covered
            .extend(committed.as_ref().map(|_| "succession: a document is written"));
        let stored = self
            .nodes()
            .filter_map(|node: &Node| node.document(DOCUMENT).map(Document::value));
        for text in stored.chain(committed.as_deref()) {
            if text.starts_with(&storm.text) {
                storm.text = text.into();
            } else if !storm.text.starts_with(text) {
                return Err(format!("one version is {:?}, another {text:?}", storm.text));
            }
        }
        Ok(())
    }
}
