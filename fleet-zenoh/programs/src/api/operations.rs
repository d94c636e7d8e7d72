//! The table of all operations.

use std::sync::Arc;

use axum::http::{Method, StatusCode};
use fleet_site::protocol::schema::NewTask;
use fleet_site::protocol::{self as typed, Question, Verb};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::alerts;
use super::bodies::{self, Check, fits};
use super::history::{History, HistoryFilter, HistoryQuery};
use super::refusal::refused;
use super::relay::{Answer, Relay};
use super::request::Call;
use super::schemas::Schemas;
use super::shapes::{
    Accepted, ClosureList, EventList, EventQuery, LIMIT, NoQuery, PageQuery, PlaceList, ResourceList,
    RobotList, TaskList, TaskQuery,
};
use super::{site, tasks};
use crate::names;

pub(super) struct Operation {
    pub(super) method: Method,
    pub(super) path: String,
    /// Whether the path has the name of a task.
    pub(super) has_id: bool,
    /// What generated clients call it.
    pub(super) name: String,
    pub(super) summary: &'static str,
    /// The order that it gives. The user's role must allow it.
    pub(super) verb: Option<Verb>,
    /// The schemas of its parameters, of its body and of its answer. That of the body comes with its check.
    pub(super) query: Value,
    pub(super) body: Option<(Value, Check)>,
    pub(super) answer: Value,
    pub(super) handler: Handler,
}

pub(super) enum Handler {
    /// It waits for the fleet, so it runs on a thread of its own.
    Blocking(Arc<Work>),
    Events,
    History,
    HistoryFile,
}

type Work = dyn Fn(&Relay, Call) -> Answer + Send + Sync;

pub(super) fn all(schemas: &mut Schemas) -> Vec<Operation> {
    let mut table = Table {
        schemas,
        all: Vec::new(),
    };
    table.tasks();
    table.views();
    table.orders();
    table.all
}

struct Table<'a> {
    schemas: &'a mut Schemas,
    all: Vec<Operation>,
}

impl Table<'_> {
    fn tasks(&mut self) {
        let body = self.body::<NewTask, NewTask>();
        let summary = "Submit a task under your own id. To send it again is harmless";
        let put = self.add::<NoQuery, Accepted>("/v1/tasks/{id}", "submit_task", summary, tasks::submit);
        (put.method, put.verb, put.body) = (Method::PUT, Some(Verb::Submit), Some(body));

        let body = self.body::<typed::ChangeTask, typed::ChangeTask>();
        let summary = "Change a task that has not begun";
        let patch =
            self.add::<NoQuery, typed::TaskChanged>("/v1/tasks/{id}", "change_task", summary, tasks::change);
        (patch.method, patch.verb, patch.body) = (Method::PATCH, Some(Verb::Change), Some(body));

        let summary = "Cancel a task. The answer says how it has ended";
        let post = self.add::<NoQuery, typed::Cancelled>(
            "/v1/tasks/{id}/cancel",
            "cancel_task",
            summary,
            tasks::cancel,
        );
        (post.method, post.verb) = (Method::POST, Some(Verb::Cancel));

        let body = self.body::<NewTask, NewTask>();
        let summary = "Ask which robot would do a task, and when it would end. Nothing is submitted";
        let post =
            self.add::<NoQuery, typed::Estimate>("/v1/estimates", "estimate_task", summary, tasks::estimate);
        (post.method, post.body) = (Method::POST, Some(body));

        let summary = "Show a task, and why it went to its robot or waits";
        self.add::<NoQuery, typed::Explanation>("/v1/tasks/{id}", "get_task", summary, tasks::show);
        self.add::<TaskQuery, TaskList>(
            "/v1/tasks",
            "list_tasks",
            "List the tasks, by phase, by robot or by time",
            tasks::list,
        );

        let summary =
            "Read each stop and each end. With `Accept: text/event-stream` they come as server-sent events";
        self.add::<EventQuery, EventList>("/v1/events", "list_events", summary, tasks::list)
            .handler = Handler::Events;

        let summary = "Find what has happened in the last 30 days, by task, robot and time";
        self.add::<HistoryQuery, History>("/v1/history", "list_history", summary, tasks::list)
            .handler = Handler::History;
        let summary = "Export the history as CSV";
        self.add::<HistoryFilter, String>("/v1/history.csv", "export_history", summary, tasks::list)
            .handler = Handler::HistoryFile;
    }

    fn views(&mut self) {
        self.add::<PageQuery, RobotList>("/v1/robots", "list_robots", "List the robots", |relay, call| {
            page_of_status(relay, &call, "robots", "robot")
        });
        let summary = "List the resources, with who holds and who waits";
        self.add::<PageQuery, ResourceList>("/v1/resources", "list_resources", summary, |relay, call| {
            let (status, mut page) = page_of_status(relay, &call, "resources", "name")?;
            site::locate_resources(&mut page, relay.views.site.map().as_ref());
            Ok((status, page))
        });
        let summary = "List what needs a person: one incident for each cause, with its steps";
        self.add::<NoQuery, alerts::IncidentList>("/v1/alerts", "list_alerts", summary, alerts::list);
        self.add::<NoQuery, PlaceList>("/v1/places", "list_places", "List the named places", site::places);
        let summary = "List the floor that is closed";
        self.add::<NoQuery, ClosureList>("/v1/closures", "list_closures", summary, site::closures);
        let summary = "Show the whole fleet";
        self.add::<typed::GetStatus, typed::Status>("/v1/status", "get_status", summary, |relay, call| {
            let question = call.query::<typed::GetStatus>()?.with_halts();
            let status = relay.ask(&call, &question).map_err(refused)?;
            Ok((StatusCode::OK, status.into_json()))
        });
        self.question::<typed::GetTraffic>("Show who holds which floor");
        self.question::<typed::GetRollout>("Show the rollout of an update");
        self.question::<typed::GetSettings>("Show the version of the fleet's settings that each robot runs");
    }

    fn orders(&mut self) {
        self.order_as::<typed::Submit, bodies::Submit>(Verb::Submit, "Submit up to 1,000 tasks");
        self.order::<typed::Cancel>(Verb::Cancel, "Cancel tasks");
        self.order::<typed::ChangeTask>(Verb::Change, "Change a task that has not begun");
        self.order::<typed::Pause>(Verb::Pause, "Pause tasks, and halt robots");
        self.order::<typed::Pause>(Verb::Resume, "Resume tasks and robots");
        self.order::<typed::Halt>(Verb::Halt, "Make robots stand still");
        self.order::<typed::Drain>(Verb::Drain, "Take robots out of service, or back into it");
        self.order::<typed::Retire>(Verb::Retire, "Retire a robot that was taken off the floor");
        self.order::<typed::Charge>(Verb::Charge, "Send robots to charge");
        self.order::<typed::ConfirmPose>(Verb::ConfirmPose, "Say that doubted poses are right");
        self.order::<typed::Found>(Verb::Found, "Found a fleet");
        self.order::<typed::Recover>(
            Verb::Recover,
            "Recover a fleet without servers that has lost its majority",
        );
        self.order::<typed::Reopen>(Verb::Reopen, "Let other robots have the tasks of a lost robot");
        self.order::<typed::Clear>(Verb::Clear, "Say that a stranded load was taken off its robot");
        self.order::<typed::Unload>(
            Verb::Unload,
            "Let a robot take its stranded load to another place",
        );
        self.order::<typed::Hold>(
            Verb::Hold,
            "Hold a resource for a vehicle or person outside the fleet",
        );
        self.order::<typed::Free>(Verb::Free, "Free the resources that a lost robot holds");
        self.order::<typed::ChangeFloor>(Verb::Floor, "Close or open floor, or remove a robot from it");
        self.order::<typed::Acknowledge>(
            Verb::Acknowledge,
            "Tell all operators that you have seen an alert",
        );
        self.order::<typed::AddPlace>(Verb::Place, "Add a named place");
        self.order_as::<typed::Update, bodies::Update>(Verb::Update, "Steer the rollout of an update");
        self.order_as::<typed::Configure, bodies::Configure>(
            Verb::Configure,
            "Change the fleet's settings or its access list",
        );
    }

    /// Adds `POST /v1/orders/<verb>`.
    fn order<Q>(&mut self, verb: Verb, summary: &'static str)
    where
        Q: Question<Answer: JsonSchema> + JsonSchema + DeserializeOwned,
    {
        self.order_as::<Q, Q>(verb, summary);
    }

    /// Adds an order whose body is checked as a `B`.
    fn order_as<Q, B: DeserializeOwned>(&mut self, verb: Verb, summary: &'static str)
    where
        Q: Question<Answer: JsonSchema> + JsonSchema,
    {
        let (body, path) = (self.body::<Q, B>(), format!("/v1/orders/{}", verb.name()));
        let name = verb.name().replace('-', "_");
        let post = self.add::<NoQuery, Q::Answer>(&path, &name, summary, move |relay, call| {
            let answer = relay.order(&call, verb)?;
            if matches!(verb, Verb::Halt | Verb::Pause) {
                relay.check_robots(&call)?;
            }
            Ok(answer)
        });
        (post.method, post.verb, post.body) = (Method::POST, Some(verb), Some(body));
    }

    fn body<S: JsonSchema, B: DeserializeOwned>(&mut self) -> (Value, Check) {
        (self.schemas.request::<S>(), fits::<B>)
    }

    /// Adds `GET /v1/<verb>`, whose parameters are the fields of the question.
    fn question<Q>(&mut self, summary: &'static str)
    where
        Q: Question<Answer: JsonSchema> + JsonSchema + Default + DeserializeOwned,
    {
        let verb = Q::default().verb().name();
        let ask = |relay: &Relay, call: Call| {
            let answer = relay.ask(&call, &call.query::<Q>()?).map_err(refused)?;
            Ok((StatusCode::OK, answer.into_json()))
        };
        self.add::<Q, Q::Answer>(&format!("/v1/{verb}"), &format!("get_{verb}"), summary, ask);
    }

    /// Adds a `GET` with the parameters `Q` and the answer `A`.
    fn add<Q: JsonSchema, A: JsonSchema>(
        &mut self,
        path: &str,
        name: &str,
        summary: &'static str,
        work: impl Fn(&Relay, Call) -> Answer + Send + Sync + 'static,
    ) -> &mut Operation {
        self.all.push(Operation {
            method: Method::GET,
            path: path.to_owned(),
            has_id: path.contains("{id}"),
            name: name.to_owned(),
            summary,
            verb: None,
            query: Schemas::query::<Q>(),
            body: None,
            answer: self.schemas.answer::<A>(),
            handler: Handler::Blocking(Arc::new(work)),
        });
        self.all.last_mut().expect("it was just added")
    }
}

/// A page of a `list` in the status, in the order of the names under `key`.
fn page_of_status(relay: &Relay, call: &Call, list: &str, key: &str) -> Answer {
    let PageQuery { after, limit } = call.query()?;
    let mut status = relay
        .ask(call, &typed::GetStatus::default().with_halts())
        .map_err(refused)?
        .into_json();
    names::json::in_names(&mut status);
    let later = |item: &&Value| item[key].as_str() > after.as_deref();
    let mut items = Vec::from_iter(status[list].as_array().into_iter().flatten().filter(later));
    items.sort_by_key(|item| item[key].as_str());
    let (page, rest) = items.split_at(items.len().min(limit.unwrap_or(LIMIT)));
    let next = page.last().filter(|_| !rest.is_empty()).map(|last| &last[key]);
    let mut answer = json!({ list: page, "next": next });
    if let Some(halts) = status.get("halts").filter(|_| list == "robots") {
        answer["halts"] = halts.clone();
    }
    Ok((StatusCode::OK, answer))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_order_has_its_path() {
        let all = all(&mut Schemas::new());
        for verb in Verb::all().filter(|verb| verb.is_order()) {
            let path = format!("/v1/orders/{}", verb.name());
            assert!(
                all.iter().any(|operation| operation.path == path),
                "add {path} to the table"
            );
        }
    }
}
