//! What a task has beyond its plain fields: a name, the actions and headings of its stops, and which may be interrupted.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use ordered_float::OrderedFloat;
use serde::{Deserialize, Serialize};

use crate::action::Action;
use crate::invalid::{Invalid, Problem, at_most, refuse};
use crate::limits;
use crate::sorted::Sort;

/// Frames and journals store this struct, so a new field must travel beside it.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct Details {
    pub(crate) name: Option<String>,
    /// Each with the number of its stop, in that order.
    pub(crate) actions: Vec<(usize, Action)>,
    /// In the same way.
    #[serde(skip)]
    pub(crate) headings: Headings,
    /// How many of the first stops may be interrupted.
    #[serde(skip)]
    pub(crate) interruptible: usize,
}

pub(crate) type Headings = Vec<(usize, OrderedFloat<f64>)>;

impl Details {
    pub(crate) const fn is_empty(&self) -> bool {
        self.name.is_none() && self.actions.is_empty() && self.headings.is_empty() && self.interruptible == 0
    }

    /// Checks the details of a task with this many `stops`, and puts the actions in order.
    pub(crate) fn checked(mut self, stops: usize) -> Result<Self, Invalid> {
        if let Some(name) = &self.name {
            at_most("name", name.len(), limits::NAME_BYTES)?;
            if name.is_empty() {
                return Err(Invalid::new("name", Problem::Empty));
            }
            if name.chars().any(char::is_control) {
                return refuse("name", "must have no control characters");
            }
        }
        self.actions.order_by_key(|(stop, _)| *stop);
        if let Some((stop, _)) = self.actions.last().filter(|(stop, _)| *stop >= stops) {
            return refuse(
                format!("stops[{stop}].action"),
                "is for a stop that the task does not have",
            );
        }
        if let Some(pair) = self.actions.windows(2).find(|pair| pair[0].0 == pair[1].0) {
            return Err(Invalid::new("actions", Problem::Duplicate(pair[0].0.to_string())));
        }
        at_most("interruptible", self.interruptible, stops)?;
        at_most("actions", self.action_bytes(), limits::TASK_ACTION_BYTES)?;
        self.headings.order_by_key(|(stop, _)| *stop);
        self.headings.dedup_by_key(|(stop, _)| *stop);
        for (stop, heading) in &self.headings {
            let field = format!("stops[{stop}].heading");
            if *stop >= stops {
                return refuse(field, "is for a stop that the task does not have");
            }
            // A larger number is probably in degrees.
            if !(-6.3..=6.3).contains(&heading.0) {
                return refuse(field, "must be in radians, from -6.3 to 6.3");
            }
        }
        Ok(self)
    }

    fn action_bytes(&self) -> usize {
        self.actions.iter().map(|(_, action)| action.size_bound()).sum()
    }

    /// The most bytes that the details add to a task in a frame.
    pub(crate) fn size_bound(&self) -> usize {
        let marks = if self.interruptible > 0 { 40 } else { 0 };
        32 + marks
            + self.name.as_ref().map_or(0, String::len)
            + self.action_bytes()
            + 12 * self.headings.len()
    }
}
