//! The queries that have no answer yet. Each stays open until the node has its outcome, or its caller's time is up.

use std::sync::Arc;
use std::time::{Duration, Instant};

use fleet_core::UtcTime;
use fleet_core::orders::Stage;
use fleet_site::protocol::{Verb, to_json};
use fleet_zenoh::Answer;
use serde_json::Value;
use zenoh::query::Query;

use super::application::{self, Acted};
use super::audit::reply;
use super::context::{Context, busy, deadline, wait};
use super::history;
use super::resources::NOT_STORED;
use super::taken::{Look, Taken};
use super::translate::{Given, Said};
use crate::ask::{NOT_LEADING, Refusal};
use crate::node;

/// The most open queries of one thread.
const OPEN: usize = 64;
/// Time between two questions to the node.
pub(super) const LOOK: Duration = Duration::from_millis(20);

#[derive(Default)]
pub(super) struct OpenQueries {
    all: Vec<Open>,
    looked: Option<Instant>,
}

struct Open {
    query: Query,
    came: UtcTime,
    until: Instant,
    /// `None` for a submission or a cancellation, which the names of its tasks make safe to repeat.
    order: Option<Arc<Given>>,
    tasks: Option<Taken>,
}

/// A question to the node that is on its way.
enum Asked {
    Order(Arc<Given>, Answer<Said>),
    Tasks(Answer<Look>),
}

/// The answer, or `None` while the query stays open.
type Step = Result<Option<Value>, Refusal>;

impl OpenQueries {
    pub(super) const fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Gives the node an order. Without room to wait it still acts, so that no halt is refused.
    pub(super) fn give(
        &mut self,
        context: &Context,
        query: &Query,
        verb: Verb,
        caller: &str,
    ) -> Result<(), Refusal> {
        let given = Arc::new(Given::read(context, query, verb, caller)?);
        let mut open = Open {
            query: query.clone(),
            came: node::utc(),
            until: if self.all.len() < OPEN {
                deadline(query)
            } else {
                Instant::now()
            },
            order: Some(given.clone()),
            tasks: None,
        };
        match open.follow(context, &given, &wait(give(context, &given, true))?)? {
            Some(answer) => reply(query, &answer),
            None => self.all.push(open),
        }
        Ok(())
    }

    /// Answers when the tasks that the node has `taken` are accepted, or have ended.
    pub(super) fn add(
        &mut self,
        context: &Context,
        query: &Query,
        came: UtcTime,
        taken: Taken,
    ) -> Result<(), Refusal> {
        if taken.left.is_empty() {
            context.audit_writer.answer(query, &taken.answer);
        } else if self.all.len() < OPEN {
            self.all.push(Open {
                query: query.clone(),
                came,
                until: deadline(query),
                order: None,
                tasks: Some(taken),
            });
        } else {
            return Err(busy());
        }
        Ok(())
    }

    /// Asks the node again, if that is due, and answers what it can.
    pub(super) fn look(&mut self, context: &Context) {
        if self.is_empty() || self.looked.is_some_and(|looked| looked.elapsed() < LOOK) {
            return;
        }
        // All are posted first, so that the node takes them in one turn.
        let asked = Vec::from_iter(self.all.iter().map(|open| open.ask(context)));
        let (mut asked, has_stalled) = (asked.into_iter(), context.ask_first(|_| ()).err());
        self.all.retain_mut(|open| {
            let step = match (&has_stalled, asked.next().flatten()) {
                (None, Some(asked)) => open.step(context, asked),
                (refusal, _) => Err(refusal.clone().unwrap_or_else(busy)),
            };
            match step {
                Ok(None) => return true,
                Ok(Some(answer)) => reply(&open.query, &answer),
                Err(refusal) => context.audit_writer.refuse(&open.query, &refusal),
            }
            false
        });
        self.looked = Some(Instant::now());
    }
}

fn give(context: &Context, given: &Arc<Given>, first: bool) -> Answer<Said> {
    let given = given.clone();
    context.node.ask_first(move |turn| given.give(first, turn))
}

impl Open {
    fn ask(&self, context: &Context) -> Option<Asked> {
        let tasks = self.tasks.as_ref().map(|taken| Asked::Tasks(taken.ask(context)));
        tasks.or_else(|| {
            self.order
                .as_ref()
                .map(|given| Asked::Order(given.clone(), give(context, given, false)))
        })
    }

    fn step(&mut self, context: &Context, asked: Asked) -> Step {
        match asked {
            Asked::Tasks(look) => self.follow_tasks(context, wait(look)?),
            Asked::Order(given, said) => {
                let mut said = wait(said)?;
                // Over several routers a query arrives more than once, and its twin may just have acted.
                if said.progress.stage == Stage::Act {
                    said = wait(give(context, &given, false))?;
                }
                self.follow(context, &given, &said)
            }
        }
    }

    fn follow(&mut self, context: &Context, given: &Given, said: &Said) -> Step {
        if said.progress.is_new {
            given.note(context, &self.query, self.came, said);
        }
        match said.progress.stage {
            Stage::Waiting | Stage::InForce if Instant::now() < self.until => Ok(None),
            Stage::Done | Stage::InForce | Stage::Alone => given.answer(context, said).map(Some),
            Stage::NotReady => Err(context.not_ready()),
            Stage::NotLeading => Err(Refusal::for_now(NOT_LEADING)),
            Stage::Act => {
                match application::act(context, &self.query, given.verb, &given.caller, &given.json) {
                    Ok(Acted::Taken(taken)) => {
                        self.tasks = Some(taken);
                        self.follow_tasks(context, Look::default())
                    }
                    Ok(Acted::Answered(answer)) => self.finish(context, Ok(answer)),
                    Err(refusal) => self.finish(context, Err(refusal)),
                }
            }
            _ => Err(Refusal::for_now(NOT_STORED)),
        }
    }

    fn follow_tasks(&mut self, context: &Context, mut look: Look) -> Step {
        let (Some(mut taken), query) = (self.tasks.take(), &self.query) else {
            return Ok(None);
        };
        if let Err(refusal) = taken.see(&mut look, context, query) {
            return self.finish(context, Err(refusal));
        }
        if !taken.left.is_empty() && Instant::now() < self.until {
            self.tasks = Some(taken);
            return Ok(None);
        }
        history::note(context, query, self.came, &taken.answer);
        context.audit_writer.answered(query, &taken.answer);
        if !taken.left.is_empty() {
            context.audit_writer.late(query, taken.left.keys().copied());
            return Err(Refusal::for_now(taken.why_not_yet(&look)));
        }
        self.finish(context, Ok(to_json(&taken.answer)))
    }

    /// Has the node store the answer or the refusal.
    fn finish(&mut self, context: &Context, result: Result<Value, Refusal>) -> Step {
        let is_final = result.as_ref().err().is_none_or(|refusal| !refusal.again);
        let Some(given) = self.order.clone().filter(|_| is_final) else {
            return result.map(Some);
        };
        let answer = result.unwrap_or_else(|refusal| {
            context.audit_writer.note_refusal(&self.query, &refusal);
            refusal.json()
        });
        let (order, subjects) = (
            given.order.clone(),
            application::subjects(given.verb, &given.json, &answer),
        );
        let progress =
            context.ask_first(move |turn| turn.finish_order(&order, answer.to_string().into(), subjects))?;
        self.follow(context, &given, &progress.into())
    }
}
