//! Making room for a more urgent task.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::time::Duration;

use super::delay::seconds;
use super::job::Job;
use super::{Insertion, Schedule};
use crate::bid::{Bid, Decline};
use crate::objective::Terms;
use crate::sorted::Sort;
use crate::time::UtcTime;
use crate::travel::Travel;

/// Work that may be interrupted still goes on if the more urgent task would begin less than this much sooner.
pub(crate) const WORTH_INTERRUPTING: Duration = Duration::from_secs(10);

/// How a [`Schedule`] would take one more task, and at what price.
#[derive(Clone, Debug)]
pub struct Quote {
    how: How,
    /// What the task adds to the cost of the schedule. The makespan term is an exception: see
    /// [`best_insertion`](Schedule::best_insertion).
    pub terms: Terms,
    /// When the work on the task would begin.
    pub begin: UtcTime,
    /// When the task would be finished.
    pub end: UtcTime,
    /// The numbers of less urgent tasks that would lose their place in the schedule.
    pub displaced: Vec<u32>,
}

#[derive(Clone, Debug)]
enum How {
    Insert(Insertion),
    Replace(Box<Schedule>),
}

impl Quote {
    /// Returns the price as a bid, as robots send it to other nodes.
    pub const fn bid(&self) -> Bid {
        Bid { terms: self.terms }
    }
}

impl From<Insertion> for Quote {
    fn from(insertion: Insertion) -> Self {
        Quote {
            terms: insertion.terms,
            begin: insertion.begin(),
            end: insertion.end(),
            displaced: Vec::new(),
            how: How::Insert(insertion),
        }
    }
}

impl Schedule {
    /// Returns the price of `job` in this schedule. Usually this is the price of its
    /// [best insertion](Self::best_insertion). If less urgent tasks are in its way, it is the price of making room for
    /// `job`. That takes O(visits squared), and is tried only then.
    ///
    /// # Errors
    /// If there is no place for `job`: the reason.
    pub fn quote<T: Travel + ?Sized>(&self, job: &Job, travel: &mut T) -> Result<Quote, Decline> {
        match self.best_insertion(job, travel) {
            Ok(insertion) => Ok(insertion.into()),
            Err(reason) if self.could_yield(job, &reason) => self.make_room(job, travel).ok_or(reason),
            Err(reason) => Err(reason),
        }
    }

    /// Returns the price of `job` if the robot interrupts its current work for it at `now`, and later begins that work
    /// anew.
    ///
    /// Returns `None` if no work has begun, if `job` is not more urgent than that work or would not come first, or if
    /// the objective does not allow interruptions.
    pub fn quote_interrupting<T: Travel + ?Sized>(
        &self,
        job: &Job,
        now: UtcTime,
        travel: &mut T,
    ) -> Option<Quote> {
        if self.objective.interruption == 0.0 {
            return None;
        }
        self.quote_breaking_off(job, self.start.at.max(now), travel)
    }

    /// The same whatever the objective allows, for a robot that can set out at the time `from`.
    pub(crate) fn quote_breaking_off<T: Travel + ?Sized>(
        &self,
        job: &Job,
        from: UtcTime,
        travel: &mut T,
    ) -> Option<Quote> {
        if self.frozen == 0 || job.urgency() <= self.visits.first()?.urgency {
            return None;
        }
        let mut trial = self.clone();
        trial.frozen = 0;
        trial.start.at = from;
        trial.retime();
        let begun_anew = trial.terms() - self.terms();
        let quote = trial.quote(job, travel).ok()?;
        let (terms, begin, end) = (quote.terms, quote.begin, quote.end);
        let displaced = quote.displaced.clone();
        trial.accept(job, quote);
        if trial.visits.first()?.key != job.key() {
            return None;
        }
        let mut terms = terms + begun_anew;
        terms.interruption = self.objective.interruption;
        Some(Quote {
            how: How::Replace(Box::new(trial)),
            terms,
            begin,
            end,
            displaced,
        })
    }

    /// Inserts `job` in the way that `quote` says. The quote must come from this schedule, unchanged since, and for
    /// this job.
    pub fn accept(&mut self, job: &Job, quote: Quote) {
        match quote.how {
            How::Insert(insertion) => self.insert(job, &insertion),
            How::Replace(schedule) => *self = *schedule,
        }
    }

    fn could_yield(&self, job: &Job, reason: &Decline) -> bool {
        let mendable = matches!(
            reason,
            Decline::Load | Decline::Battery | Decline::Deadline | Decline::MoreUrgent
        );
        mendable && self.first_below(job.urgency()).is_some()
    }

    /// Takes out all less urgent tasks, puts `job` in, and puts them back, the most urgent first.
    fn make_room<T: Travel + ?Sized>(&self, job: &Job, travel: &mut T) -> Option<Quote> {
        let mut trial = self.clone();
        let mut out = Vec::new();
        while let Some(k) = trial.first_below(job.urgency()) {
            let key = trial.visits[k].key;
            out.push(trial.remove(key, travel)?);
        }
        let insertion = trial.best_insertion(job, travel).ok()?;
        trial.insert(job, &insertion);
        out.order_by_key(|other| core::cmp::Reverse(other.urgency()));
        let (mut displaced, mut price) = (Vec::new(), 0.0);
        for other in &out {
            match trial.best_insertion(other, travel) {
                Ok(place) => trial.insert(other, &place),
                Err(_) => {
                    displaced.push(other.key());
                    price += self.objective.unserved * other.weight();
                }
            }
        }
        let mut terms = trial.terms() - self.terms();
        terms.makespan = self.objective.makespan * seconds(trial.finish_micros().saturating_sub(job.since));
        terms.unserved = price;
        if self.chargers.is_some() {
            terms = terms + self.price_of_recharge(trial.end(), travel);
        }
        let begin = trial.visits().find(|visit| visit.key == job.key())?.begin;
        let end = trial.visits().filter(|visit| visit.key == job.key()).last()?.end;
        Some(Quote {
            how: How::Replace(Box::new(trial)),
            terms,
            begin,
            end,
            displaced,
        })
    }
}
