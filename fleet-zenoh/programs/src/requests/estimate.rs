//! The question which robot would do a task. It stays open until the robots have answered.

use std::time::Instant;

use fleet_core::{EstimateError, EstimateId, Task};
use fleet_site::protocol::{Estimate, GetEstimate, Submit};
use fleet_zenoh::Turn;
use zenoh::query::Query;

use super::audit::reply;
use super::context::{Context, leads};
use super::open::LOOK;
use super::submit;
use crate::Wrong;
use crate::ask::Refusal;

/// The node bounds how many there are, and for how long.
#[derive(Default)]
pub(super) struct OpenEstimates {
    all: Vec<(Query, EstimateId)>,
    looked: Option<Instant>,
}

impl OpenEstimates {
    pub(super) const fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    pub(super) fn begin(
        &mut self,
        context: &Context,
        query: &Query,
        question: GetEstimate,
    ) -> Result<(), Refusal> {
        let task = read(context, question)?;
        match context.ask(move |turn| turn.begin_estimate(task))? {
            Ok(id) => self.all.push((query.clone(), id)),
            Err(EstimateError::NotReady) => return Err(context.not_ready()),
            Err(error) => return Err(Refusal::for_now(error)),
        }
        Ok(())
    }

    /// Asks the node, if that is due, and answers what it has finished.
    pub(super) fn look(&mut self, context: &Context) {
        if self.is_empty() || self.looked.is_some_and(|looked| looked.elapsed() < LOOK) {
            return;
        }
        let open = std::mem::take(&mut self.all);
        let found = context.ask_each(&Vec::from_iter(open.iter().map(|(_, id)| *id)), finished);
        for (k, (query, id)) in open.into_iter().enumerate() {
            match found.as_ref().map(|found| &found[k]) {
                Ok(Ok(None)) => self.all.push((query, id)),
                Ok(Ok(Some(estimate))) => reply(&query, estimate),
                Ok(Err(error)) => context.audit_writer.refuse(&query, &Refusal::for_now(error)),
                Err(refusal) => context.audit_writer.refuse(&query, refusal),
            }
        }
        self.looked = Some(Instant::now());
    }
}

fn finished(turn: &mut Turn<'_>, id: EstimateId) -> Result<Option<Estimate>, EstimateError> {
    Ok(turn.node.estimate(id)?.map(|estimate| {
        let mut answer = Estimate::of(estimate, turn.utc());
        answer.leads = leads(turn);
        answer
    }))
}

/// Reads and checks the task as a submission does.
fn read(context: &Context, mut question: GetEstimate) -> Result<Task, Refusal> {
    if let Some(task) = question
        .task
        .as_object_mut()
        .filter(|task| task.get("id").is_none_or(|id| id.is_null()))
    {
        task.insert("id".into(), "estimate".into());
    }
    let (mut fitting, refused) =
        submit::tasks(context, Submit::new(vec![question.task])).map_err(|mut refusal| {
            refusal.wrong.field = refusal.wrong.field.replacen("tasks[0]", "task", 1);
            refusal
        })?;
    let why = refused
        .first()
        .map(|task| Wrong::new(&task.field, &task.message).within("task"));
    fitting
        .pop()
        .ok_or_else(|| why.unwrap_or_else(|| Wrong::new("task", "is missing")).into())
}
