//! The queries that have no answer yet. Each stays open until the node has its outcome, or its caller's time is up.

use std::sync::Arc;
use std::time::{Duration, Instant};

use fleet_core::UtcTime;
use fleet_core::orders::{Progress, Stage};
use fleet_site::protocol::{Verb, from_json, to_json};
use fleet_zenoh::Answer;
use serde_json::Value;
use zenoh::query::Query;

use super::answers::{self, Said};
use super::audit::reply;
use super::context::{Context, deadline, wait};
use super::translate::Given;
use super::{application, history, traffic};
use crate::ask::{REPEATED, Refusal};
use crate::node;

/// The most open queries of one thread.
const OPEN: usize = 64;
/// Time between two questions to the node.
pub(super) const LOOK: Duration = Duration::from_millis(20);
/// The longest sleep of a thread with nothing open. A new query wakes it at once, so only the program's end waits for this.
const IDLE: Duration = Duration::from_millis(100);

/// How long a thread may wait for its next query, before it looks at those that are open.
pub(super) const fn pause(is_idle: bool) -> Duration {
    if is_idle { IDLE } else { LOOK }
}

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

/// How far the node has come with a query.
struct Look {
    parts: Vec<Progress>,
    /// That of the first part that is not done.
    stage: Stage,
    /// Whether the query stays open, and whether its order has just been completed.
    stays: bool,
    is_new: bool,
    said: Said,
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
        if matches!(verb, Verb::Submit | Verb::Cancel) {
            open.give_in_parts(context)?;
        }
        match open.step(context, open.post(context, true))? {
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
            match has_answered.clone().and_then(|()| open.step(context, posted)) {
                Ok(None) => self.all.push(open),
                Ok(Some(answer)) => reply(&open.query, &answer),
                Err(refusal) => context.audit_writer.refuse(&open.query, &refusal),
            }
        }
        self.looked = Some(Instant::now());
    }
}

impl Open {
    /// Gives the node the parts so that a halt can pass between them.
    fn give_in_parts(&mut self, context: &Context) -> Result<(), Refusal> {
        let post = |part: usize| {
            let given = self.given.clone();
            context.node.ask(move |turn| given.give(part, true, turn))
        };
        let posted = Vec::from_iter((0..self.parts.len()).map(post));
        self.parts = posted.into_iter().map(wait).collect::<Result<_, _>>()?;
        Ok(())
    }

    /// Gives the node the parts that are not done. The words come from the same turn, so that no order acts unaudited.
    fn post(&self, context: &Context, first: bool) -> Answer<Look> {
        let (given, mut parts, map) = (self.given.clone(), self.parts.clone(), context.site.map());
        let may_wait = Instant::now() < self.until;
        context.node.ask_first(move |turn| {
            for (k, part) in parts
                .iter_mut()
                .enumerate()
                .filter(|(_, part)| part.stage != Stage::Done)
            {
                *part = given.give(k, first, turn);
            }
            let stage = parts
                .iter()
                .map(|part| part.stage)
                .find(|stage| *stage != Stage::Done);
            let stays = may_wait && matches!(stage, Some(Stage::Waiting | Stage::InForce));
            let is_new = parts.iter().all(|part| part.is_new);
            let said = match is_new || !stays {
                true => answers::said(&given, &parts, map.as_ref(), turn),
                false => Said::default(),
            };
            Look {
                parts,
                stage: stage.unwrap_or(Stage::Done),
                stays,
                is_new,
                said,
            }
        })
    }

    fn step(&mut self, context: &Context, posted: Answer<Look>) -> Step {
        let mut look = wait(posted)?;
        if look.stage == Stage::Act {
            // Over several routers a query arrives more than once, and its twin may just have acted.
            look = wait(self.post(context, false))?;
        }
        if look.stage == Stage::Act {
            self.parts[0] = self.act(context)?;
            look = wait(self.post(context, false))?;
        }
        self.parts = look.parts;
        if look.is_new || !look.said.pending.is_empty() {
            self.note(context, &look.said);
        }
        // After the node's turn, so that it keeps a halt until it can write again.
        context.check_disk()?;
        match look.stage {
            _ if look.stays => Ok(None),
            Stage::NotReady | Stage::Act => Err(context.not_ready()),
            Stage::NotLeading => Err(context.not_leading()),
            _ => self.answer(context, look.said).map(Some),
        }
    }

    /// Carries out an order of the application, and has the node store the answer or the refusal.
    fn act(&self, context: &Context) -> Result<Progress, Refusal> {
        let given = self.given.clone();
        let act = || application::act(context, given.verb, &given.caller, &given.json);
        let answer = match given.mistake.clone().map_or_else(act, Err) {
            Err(refusal) if !refusal.again => {
                context.audit_writer.note_refusal(&self.query, &refusal);
                refusal.json()
            }
            other => other?,
        };
        context
            .ask_first(move |turn| turn.finish_order(&given.parts[0], answer.to_string().into(), Vec::new()))
    }

    /// Writes the audit and the history.
    fn note(&self, context: &Context, said: &Said) {
        let (audit, query, given) = (&context.audit_writer, &self.query, &self.given);
        if given.verb == Verb::Floor {
            if let (None, Ok(order)) = (&said.refusal, from_json(&given.json)) {
                history::note_floor(context, query, self.came, &given.caller, &order);
            }
            return traffic::note(context, &given.caller, &given.json, said.refusal.clone());
        }
        if given.verb == Verb::Retire {
            let health = context.health.clone();
            // The board does the same at its next look, but the caller may ask before that.
            let _ = context.ask(move |turn| health.forget_retired(turn));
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
            (_, Some(wrong), _) => Refusal::from(wrong).json(),
            (.., Some(answer)) => to_json(&answer),
            // The floor is long and soon out of date, so a repetition gets the present one.
            _ if self.given.verb == Verb::Floor => to_json(&traffic::show(context)?),
            _ => Value::Object(serde_json::from_slice(&progress.outcome.answer).unwrap_or_default()),
        };
        for (key, is_set) in [
            (REPEATED, progress.is_repeated),
            ("lacks_majority", progress.stage != Stage::Done),
        ] {
            if is_set && (key == REPEATED || progress.outcome.refusal.is_none()) {
                json[key] = true.into();
            }
        }
        Ok(json)
    }
}
