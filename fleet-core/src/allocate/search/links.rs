//! Which tasks wait for others, and which begin together with others.

use alloc::vec::Vec;

use super::spec::{Task, wrong};
use crate::invalid::Invalid;
use crate::sorted::Sort;

/// Of longer chains of tasks those in front come first.
const DEEP: u32 = 100;

/// Which tasks wait for which, and which begin together.
#[derive(Clone, Debug, Default)]
pub(super) struct Links {
    /// The tasks that have to do with others, each after those that it waits for.
    pub(super) tasks: Vec<u32>,
    /// For each task those that it waits for, and those that wait for it. Nothing at all if no task waits.
    before: Vec<Vec<u32>>,
    behind: Vec<Vec<u32>>,
    /// For each task those that it begins together with, itself included.
    team: Vec<Vec<u32>>,
    /// For each task how many have to be done before it, one after the other.
    depth: Vec<u32>,
}

impl Links {
    pub(super) fn new(tasks: &[Task]) -> Result<Self, Invalid> {
        if tasks
            .iter()
            .all(|task| task.after.is_empty() && task.team.is_none())
        {
            return Ok(Links::default());
        }
        let mut links = Links {
            before: tasks.iter().map(|task| task.after.clone()).collect(),
            behind: alloc::vec![Vec::new(); tasks.len()],
            team: alloc::vec![Vec::new(); tasks.len()],
            depth: alloc::vec![0; tasks.len()],
            tasks: Vec::new(),
        };
        for (k, task) in tasks.iter().enumerate() {
            for before in &task.after {
                links.behind[*before as usize].push(k as u32);
            }
            if let Some(team) = task.team {
                let mates = tasks
                    .iter()
                    .enumerate()
                    .filter(|(_, other)| other.team == Some(team));
                links.team[k] = mates.map(|(mate, _)| mate as u32).collect();
            }
        }
        links.compute_depths()?;
        let linked = |task: &u32| links.is_linked(*task);
        links.tasks = (0..tasks.len() as u32).filter(linked).collect();
        links.tasks.order_by_key(|task| links.depth[*task as usize]);
        Ok(links)
    }

    /// Raises depths until each is above those before it, and that of its mates. O(links) for each level.
    fn compute_depths(&mut self) -> Result<(), Invalid> {
        for _ in 0..=self.depth.len() {
            let mut raised = false;
            for task in 0..self.depth.len() {
                let before = self.before[task]
                    .iter()
                    .map(|other| self.depth[*other as usize] + 1);
                let mates = self.team[task].iter().map(|other| self.depth[*other as usize]);
                let depth = before.chain(mates).max().unwrap_or(0);
                raised |= depth > self.depth[task];
                self.depth[task] = self.depth[task].max(depth);
            }
            if !raised {
                return Ok(());
            }
        }
        Err(wrong("tasks.after", "must not wait for each other in a circle"))
    }

    /// Whether no task has to do with others.
    #[inline]
    pub(super) fn is_empty(&self) -> bool {
        self.tasks.is_empty()
    }

    /// Whether this task has to do with others.
    #[inline]
    pub(super) fn is_linked(&self, task: u32) -> bool {
        !(self.before(task).is_empty() && self.behind(task).is_empty() && self.team(task).is_empty())
    }

    /// What has to be done before this task.
    pub(super) fn before(&self, task: u32) -> &[u32] {
        self.before.get(task as usize).map_or(&[], Vec::as_slice)
    }

    /// What waits for it.
    pub(super) fn behind(&self, task: u32) -> &[u32] {
        self.behind.get(task as usize).map_or(&[], Vec::as_slice)
    }

    /// What begins together with it, itself included; nothing if it begins alone.
    pub(super) fn team(&self, task: u32) -> &[u32] {
        self.team.get(task as usize).map_or(&[], Vec::as_slice)
    }

    /// Leaves the order as it is, but that what others wait for comes before them, and the first of each team before
    /// its mates.
    pub(super) fn sort(&self, tasks: &mut Vec<u32>) {
        if self.is_empty() {
            return;
        }
        let mut waiting = alloc::vec![false; self.depth.len()];
        tasks.iter().for_each(|task| waiting[*task as usize] = true);
        if self.depth.iter().any(|depth| *depth > DEEP) {
            tasks.sort_by_key(|task| self.depth[*task as usize]);
        }
        let given = core::mem::take(tasks);
        given
            .iter()
            .for_each(|task| self.push(*task, &mut waiting, tasks));
    }

    fn push(&self, task: u32, waiting: &mut [bool], sorted: &mut Vec<u32>) {
        if !core::mem::take(&mut waiting[task as usize]) {
            return;
        }
        let team = self.team(task);
        for mate in team.iter().chain(team.is_empty().then_some(&task)) {
            self.before(*mate)
                .iter()
                .for_each(|other| self.push(*other, waiting, sorted));
        }
        if let Some(first) = team.first().filter(|first| **first != task) {
            self.push(*first, waiting, sorted);
        }
        sorted.push(task);
    }
}
