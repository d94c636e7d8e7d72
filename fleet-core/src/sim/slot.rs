//! A node in its place: with a clock, a disk and perhaps a body.

use std::sync::Arc;
use std::time::Duration;

use super::clock::Clock;
use super::computing::Core;
use super::mishap::DiskFault;
use super::piloted::Piloted;
use crate::allocate::custom::CustomAllocator;
use crate::config::Config;
use crate::ids::{NodeId, scramble};
use crate::invalid::Invalid;
use crate::journal::{Journal, MemoryStorage};
use crate::ledger;
use crate::movement::Rules;
use crate::node::{CutOff, Node, Succession};
use crate::orders::Rights;
use crate::pricing::Pricing;
use crate::robot::Robot;
use crate::time::Time;
use crate::urgency::PriorityScheme;

/// A journal longer than this may be worth writing anew.
const LONG: u64 = 1 << 18;

/// What is started in a place, each time.
#[derive(Clone, Debug, Default)]
pub(super) struct Program {
    /// Whether it asks the others before it takes part.
    pub(super) asks: bool,
    /// Its settings, if they are not those of the fleet.
    pub(super) settings: Option<Config>,
    /// Where the numbers of its processes come from.
    pub(super) numbers: u64,
    pub(super) allocator: Option<Arc<dyn CustomAllocator>>,
    pub(super) scheme: Option<Arc<dyn PriorityScheme + Send + Sync>>,
    pub(super) pricing: Option<Arc<dyn Pricing>>,
    pub(super) rules: Option<Rules>,
    pub(super) succession: Option<Succession>,
    pub(super) requires_founding: bool,
    pub(super) keeps_roster: bool,
    pub(super) cut_off: CutOff,
    pub(super) rights: Rights,
}

impl Program {
    /// Tells a node how its fleet works: who may order, whether it replaces witnesses, and whether it has traffic control.
    pub(super) fn set_up(&self, node: &mut Node) -> Result<(), Invalid> {
        node.set_rights(self.rights.clone());
        if self.cut_off != CutOff::default() {
            node.set_cut_off(self.cut_off);
        }
        if let Some(rules) = &self.succession {
            node.manage_witnesses(rules.clone());
        }
        if self.requires_founding {
            node.require_founding();
        }
        if self.keeps_roster {
            node.keep_roster();
        }
        let may_control = self.succession.is_some() || node.config().is_witness(node.id());
        match &self.rules {
            Some(rules) if may_control => node.control_movement(rules.clone())?,
            Some(_) => node.expect_movement_control(),
            None => {}
        }
        Ok(())
    }
}

#[derive(Debug)]
pub(super) struct Slot {
    pub(super) node: Node,
    /// The earliest wake on the agenda, in real time.
    pub(super) wake: Time,
    pub(super) body: Option<Piloted>,
    pub(super) up: bool,
    /// Whether it was down when a person last came by.
    pub(super) seen_down: bool,
    /// How often the node has been started, as its folder has it.
    pub(super) boot: u32,
    /// Which of the processes of its name it is, from 0.
    pub(super) number: u32,
    /// Whether people have stopped it for good.
    pub(super) gone: bool,
    pub(super) program: Program,
    /// How often a process was started here.
    starts: u64,
    pub(super) clock: Clock,
    pub(super) core: Core,
    /// When its calendar was last set.
    pub(super) calendar: Time,
    /// What it was sent while its process stands still, if it does.
    pub(super) asleep: Option<Vec<(NodeId, Arc<[u8]>)>>,
    journal: Option<Journal<MemoryStorage>>,
    /// What the next start without its memory finds in place of an empty journal.
    pub(super) next_folder: Option<Vec<ledger::Entry>>,
    /// Whether the journal is a copy, if people have copied or trusted it since the last start.
    copied: Option<bool>,
    /// How long it was when it was last looked through.
    looked_at: u64,
    /// When the process that failed is started again, because of its disk.
    pub(super) failing: Option<Duration>,
}

impl Slot {
    pub(super) fn new(node: Node, body: Option<Piloted>, clock: Clock, journals: bool) -> Self {
        Slot {
            node,
            wake: Time::ZERO,
            body,
            up: true,
            seen_down: false,
            boot: 1,
            number: 0,
            gone: false,
            program: Program::default(),
            starts: 0,
            clock,
            core: Core::default(),
            calendar: Time::NEVER,
            asleep: None,
            journal: journals.then(empty_journal).flatten(),
            next_folder: None,
            copied: None,
            looked_at: 0,
            failing: None,
        }
    }

    /// Whether its process is up, and does not stand still.
    pub(super) const fn runs(&self) -> bool {
        self.up && self.asleep.is_none()
    }

    /// Whether its node takes itself for the leader at the simulated time `now`.
    pub(super) fn leads(&self, now: Time) -> bool {
        self.node.leads(self.clock.show(now))
    }

    /// Whether it has a body whose battery is empty.
    pub(super) fn is_flat(&self) -> bool {
        self.body.as_ref().is_some_and(|body| body.is_empty())
    }

    pub(super) fn keep_journal(&mut self) {
        self.journal = self.journal.take().or_else(empty_journal);
    }

    /// Takes what the node wants written down.
    pub(super) fn append(&mut self, entry: &ledger::Entry) {
        if let ledger::Entry::Started(boot) = entry {
            self.boot = *boot;
        }
        let Some(journal) = &mut self.journal else {
            return;
        };
        let is_count = |entry: &ledger::Entry| matches!(entry, ledger::Entry::Started(_));
        if is_count(entry) {
            // As a `Driver` does it: the count has a place of its own, and the journal begins anew.
            let counted = |entry: &Vec<u8>| ledger::Entry::decode(entry).is_ok_and(|entry| is_count(&entry));
            let _ = journal.compact(self.node.memory().filter(|entry| !counted(entry)));
            return;
        }
        // What does not fit fails with the sync that follows.
        let _ = journal.append(&entry.encode());
    }

    /// Makes it durable, and returns whether it is.
    pub(super) fn sync(&mut self) -> bool {
        let Some(journal) = &mut self.journal else {
            return true;
        };
        if journal.sync().is_err() {
            return false;
        }
        // What is worth keeping is looked through when the journal has doubled, not with every word.
        if journal.len_bytes() > self.looked_at.max(LONG / 2) * 2 {
            self.looked_at = journal.len_bytes();
            let memory: Vec<Vec<u8>> = self.node.memory().collect();
            let live = memory.iter().map(|entry| entry.len() as u64 + 4).sum();
            if journal.is_worth_compacting(live) {
                let compacted = journal.compact(memory).is_ok();
                self.looked_at = journal.len_bytes();
                return compacted;
            }
        }
        true
    }

    pub(super) fn break_disk(&mut self, fault: DiskFault, restart: Duration) {
        let Some(journal) = &mut self.journal else {
            return;
        };
        let storage = journal.storage_mut();
        match fault {
            DiskFault::Torn(bytes) => storage.tear_next_append(bytes.into()),
            DiskFault::Full => storage.set_capacity(Some(storage.written().len())),
            DiskFault::Sync => storage.fail_next_sync(),
        }
        self.failing = Some(restart);
    }

    pub(super) fn copy_of_journal(&self) -> Option<Journal<MemoryStorage>> {
        self.journal.clone()
    }

    /// From now on it has this journal, or an empty one; none if it never had any.
    pub(super) fn take_journal(&mut self, journal: Option<Journal<MemoryStorage>>) {
        if self.journal.is_some() && journal.is_some() {
            (self.journal, self.copied) = (journal, Some(true));
        }
    }

    /// The next start finds a copy, or a folder that a person has trusted.
    pub(super) const fn mark_copied(&mut self, is_copy: bool) {
        self.copied = Some(is_copy);
    }

    /// The node of the next start, with what its journal kept, if it has one.
    pub(super) fn next_start(&mut self, config: &Config, memory: bool) -> Result<Node, Invalid> {
        let mut node = self.restored(config, memory)?;
        if let Some(allocator) = &self.program.allocator {
            node.set_allocator(Arc::clone(allocator))?;
        }
        if let Some(scheme) = &self.program.scheme {
            node.set_scheme(Arc::clone(scheme));
        }
        node.set_pricing(self.program.pricing.clone());
        self.starts += 1;
        // A process that ended before the others had answered leaves that to the next one.
        let copied = self.copied.take().unwrap_or(memory && self.node.is_copy());
        if self.program.asks {
            node = node.joining(scramble(self.program.numbers ^ self.starts));
            node = if copied { node.copied() } else { node };
        }
        self.program.set_up(&mut node)?;
        Ok(node)
    }

    fn restored(&mut self, config: &Config, memory: bool) -> Result<Node, Invalid> {
        // A real program counts its starts in its journal.
        if !memory && self.body.as_ref().is_some_and(|body| body.external.is_some()) {
            self.boot = 0;
        }
        self.boot += 1;
        let own = self.program.settings.clone();
        let config = own.as_ref().unwrap_or(config);
        let id = self.node.id();
        let node = match self.body_robot() {
            Some(robot) => Node::robot(config.clone(), robot, self.boot)?,
            None if self.node.is_observer() => Node::observer(config.clone(), id, self.boot)?,
            None => Node::coordinator(config.clone(), id, self.boot)?,
        };
        let Some(journal) = self.journal.take() else {
            return Ok(node);
        };
        let mut storage = journal.into_storage();
        storage.crash(0);
        storage.set_capacity(None);
        let storage = if memory { storage } else { MemoryStorage::new() };
        let (mut journal, recovered) = Journal::open(storage).expect("a journal that only lost its tail");
        let entries = match memory {
            true => Some(recovered.entries),
            false => self.next_folder.take().map(|entries| {
                let entries = Vec::from_iter(entries.iter().map(ledger::Entry::encode));
                journal
                    .compact(entries.iter().cloned())
                    .expect("room for a few entries");
                entries
            }),
        };
        self.journal = Some(journal);
        Ok(match entries {
            Some(entries) => node.with_memory(entries).expect("entries of this library"),
            None => node,
        })
    }

    fn body_robot(&self) -> Option<Robot> {
        let (mut robot, body) = (self.node.body().cloned()?, self.body.as_ref()?);
        let _ = robot.moved(body.pose());
        // The node has planned with the pace of its trips.
        robot.set_speed(body.top_speed);
        let _ = robot.charged(body.level().unwrap_or(1.0));
        Some(robot)
    }
}

fn empty_journal() -> Option<Journal<MemoryStorage>> {
    Some(Journal::open(MemoryStorage::new()).ok()?.0)
}
