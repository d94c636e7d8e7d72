//! The queries that have no answer yet. Each stays open until the node has its outcome, or its caller's time is up.

use std::sync::Arc;
use std::time::{Duration, Instant};

use fleet_core::UtcTime;
use fleet_core::orders::{Progress, Stage};
use fleet_site::protocol::{Verb, to_json};
use fleet_zenoh::{Answer, Turn};
use serde_json::Value;
use zenoh::query::Query;

use super::answers::{self, Said};
use super::audit::reply;
use super::context::{Context, deadline, wait};
use super::translate::Given;
use super::{application, history, traffic};
use crate::ask::{NOT_LEADING, REPEATED, Refusal};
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
    given: Arc<Given>,
    /// The latest progress of each part.
    parts: Vec<Progress>,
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
        let (came, given) = (node::utc(), Arc::new(Given::read(context, query, verb, caller)?));
        let mut open = Open {
            query: query.clone(),
            came,
            until: if self.all.len() < OPEN {
                deadline(query)
            } else {
                Instant::now()
            },
            parts: vec![Stage::Waiting.into(); given.parts.len()],
            given,
        };
        open.receive(open.post(context, true))?;
        match open.step(context)? {
            Some(answer) => reply(query, &answer),
            None => self.all.push(open),
        }
        Ok(())
    }

    /// Asks the node again, if that is due, and answers what it can.
    pub(super) fn look(&mut self, context: &Context) {
        if self.is_empty() || self.looked.is_some_and(|looked| looked.elapsed() < LOOK) {
            return;
        }
        // All are posted first, so that the node takes them in one turn.
        let posted = Vec::from_iter(self.all.iter().map(|open| open.post(context, false)));
        let has_answered = context.ask_first(|_| ());
        for (mut open, posted) in std::mem::take(&mut self.all).into_iter().zip(posted) {
            let received = has_answered.clone().and_then(|()| open.receive(posted));
            match received.and_then(|()| open.step(context)) {
                Ok(None) => self.all.push(open),
                Ok(Some(answer)) => reply(&open.query, &answer),
                Err(refusal) => context.audit_writer.refuse(&open.query, &refusal),
            }
        }
        self.looked = Some(Instant::now());
    }
}

impl Open {
    /// Gives the node the parts that are not done.
    fn post(&self, context: &Context, first: bool) -> Vec<(usize, Answer<Progress>)> {
        let is_long = first && matches!(self.given.verb, Verb::Submit | Verb::Cancel);
        let post = |part: usize| {
            let given = self.given.clone();
            let give = move |turn: &mut Turn<'_>| given.give(part, first, turn);
            (
                part,
                if is_long {
                    context.node.ask(give)
                } else {
                    context.node.ask_first(give)
                },
            )
        };
        (0..self.parts.len())
            .filter(|part| self.parts[*part].stage != Stage::Done)
            .map(post)
            .collect()
    }

    fn receive(&mut self, posted: Vec<(usize, Answer<Progress>)>) -> Result<(), Refusal> {
        for (part, progress) in posted {
            self.parts[part] = wait(progress)?;
        }
        Ok(())
    }

    fn step(&mut self, context: &Context) -> Step {
        if self.parts[0].stage == Stage::Act {
            self.act(context)?;
        }
        let mut stages = self.parts.iter().map(|part| part.stage);
        let stage = stages.find(|stage| *stage != Stage::Done).unwrap_or(Stage::Done);
        let is_new = self.parts.iter().all(|part| part.is_new);
        let stays = matches!(stage, Stage::Waiting | Stage::InForce) && Instant::now() < self.until;
        match stage {
            Stage::NotReady => return Err(context.not_ready()),
            Stage::NotLeading => return Err(Refusal::for_now(NOT_LEADING)),
            _ if stays && !is_new => return Ok(None),
            _ => {}
        }
        let (given, parts, map) = (self.given.clone(), self.parts.clone(), context.site.map());
        let said = context.ask_first(move |turn| answers::said(&given, &parts, map.as_ref(), turn))?;
        if is_new || !said.pending.is_empty() {
            self.note(context, &said);
        }
        match stays {
            true => Ok(None),
            false => self.answer(context, said).map(Some),
        }
    }

    /// Carries out an order of the application, and has the node store the answer or the refusal.
    fn act(&mut self, context: &Context) -> Result<(), Refusal> {
        // Over several routers a query arrives more than once, and its twin may just have acted.
        self.receive(self.post(context, false))?;
        if self.parts[0].stage != Stage::Act {
            return Ok(());
        }
        let given = self.given.clone();
        let answer = match application::act(context, given.verb, &given.caller, &given.json) {
            Err(refusal) if !refusal.again => refusal.json(),
            other => other?,
        };
        let subjects = application::subjects(given.verb, &answer);
        self.parts[0] = context
            .ask_first(move |turn| turn.finish_order(&given.parts[0], answer.to_string().into(), subjects))?;
        Ok(())
    }

    /// Writes the audit and the history.
    fn note(&self, context: &Context, said: &Said) {
        let (audit, query, given) = (&context.audit_writer, &self.query, &self.given);
        if given.verb == Verb::Floor {
            return traffic::note(context, &given.caller, &given.json, said.refusal.clone());
        }
        if let Some(answer) = &said.answer {
            audit.answered(query, answer);
            history::note(context, query, self.came, answer);
        }
        if let Some(wrong) = said.refusal.clone() {
            audit.note_refusal(query, &wrong.into());
        }
        audit.late(query, said.pending.iter().copied());
    }

    fn answer(&self, context: &Context, said: Said) -> Result<Value, Refusal> {
        let progress = &self.parts[0];
        let mut json = match (said.delay, said.refusal, said.answer) {
            (Some(why), ..) => return Err(Refusal::for_now(why)),
            (_, Some(wrong), _) => return Ok(Refusal::from(wrong).json()),
            (.., Some(answer)) => to_json(&answer),
            // The floor is long and soon out of date, so a repetition gets the present one.
            _ if self.given.verb == Verb::Floor => to_json(&traffic::show(context)?),
            _ => Value::Object(serde_json::from_slice(&progress.outcome.answer).unwrap_or_default()),
        };
        for (key, is_set) in [
            (REPEATED, progress.is_repeated),
            ("lacks_majority", progress.stage != Stage::Done),
        ] {
            if is_set {
                json[key] = true.into();
            }
        }
        Ok(json)
    }
}
