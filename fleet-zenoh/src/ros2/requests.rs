//! Tasks that ROS nodes ask for.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use fleet_core::Task;
use fleet_core::ledger::Commitment;

use super::message::{DiagnosticStatus, KeyValue, Level, StringMessage};
use super::node::{Ros2Error, Ros2Node, Ros2Subscription, Unreadable};

/// The usual topic for task requests.
pub const TASK_REQUESTS: &str = "/fleet/task_requests";

/// Refusals that are remembered.
const REFUSALS: usize = 8;
/// Characters of one.
const REASON: usize = 200;

/// Receives tasks from ROS nodes until it is dropped. A request is a `std_msgs/String` with a task in JSON, with the
/// fields of [`TaskSpec`](fleet_core::TaskSpec). Each action comes with the number of its stop:
/// `"actions": [[0, {"name": "pick", "parameters": {"item": "box-7"}}]]`.
///
/// **Anyone who may publish on the topic can order tasks.** Restrict it with Zenoh's access control. A task that could
/// [unload a stranded load](Commitment::is_unloading) is refused.
///
/// ROS nodes get no reply. [`RequestLog::status`] reports refused requests on `/diagnostics`. A node can send a task
/// again without harm.
#[derive(Debug)]
pub struct TaskRequests {
    log: RequestLog,
    _subscription: Ros2Subscription,
}

impl TaskRequests {
    /// Calls `on_task` for each valid task on `topic`, such as [`TASK_REQUESTS`]. If `on_task` returns an error, the
    /// request counts as refused, with that text as the reason.
    ///
    /// Zenoh's threads call `on_task`, so it must not block. Pass the task to [`Handle::post`](crate::Handle::post). If
    /// `submit` then refuses the task, pass the reason to [`RequestLog::refuse`].
    ///
    /// # Errors
    /// If ROS does not accept the name of the topic, or the session is closed.
    pub fn hear(
        node: &Ros2Node,
        topic: &str,
        on_task: impl Fn(Task, &RequestLog) -> Result<(), String> + Send + Sync + 'static,
    ) -> Result<Self, Ros2Error> {
        let log = RequestLog::default();
        let own = log.clone();
        let subscription = node.subscribe(topic, move |message| {
            match task(message).and_then(|task| on_task(task, &own)) {
                Ok(()) => own.accept(),
                Err(why) => own.refuse(&why),
            }
        })?;
        Ok(TaskRequests {
            log,
            _subscription: subscription,
        })
    }

    /// Returns the log, which counts accepted and refused requests.
    pub const fn log(&self) -> &RequestLog {
        &self.log
    }
}

fn task(message: Result<StringMessage, Unreadable>) -> Result<Task, String> {
    let text = message.map_err(|wrong| format!("the message {wrong}"))?.data;
    let task = serde_json::from_str(&text).map_err(|wrong| format!("the task is not valid: {wrong}"))?;
    match Commitment::is_unloading(&task) {
        true => Err("its id is reserved for unloading a stranded load: take another id".to_owned()),
        false => Ok(task),
    }
}

/// Counts accepted and refused task requests, and keeps the last eight reasons for a refusal. Clones share one log.
#[derive(Clone, Debug, Default)]
pub struct RequestLog(Arc<Mutex<Kept>>);

#[derive(Debug, Default)]
struct Kept {
    taken: u64,
    refused: u64,
    latest: VecDeque<String>,
}

impl RequestLog {
    /// Returns the number of requests that `on_task` accepted.
    pub fn taken(&self) -> u64 {
        self.lock().taken
    }

    /// Returns the number of requests that were refused.
    pub fn refused(&self) -> u64 {
        self.lock().refused
    }

    /// Counts an accepted request. [`TaskRequests`] does this by itself.
    pub fn accept(&self) {
        self.lock().taken += 1;
    }

    /// Counts a refused request, and keeps the first 200 characters of the reason `why`. If `on_task` accepted the
    /// request before, it stays in [`taken`](Self::taken) too.
    pub fn refuse(&self, why: &str) {
        let mut kept = self.lock();
        kept.refused += 1;
        if kept.latest.len() == REFUSALS {
            kept.latest.pop_front();
        }
        kept.latest.push_back(why.chars().take(REASON).collect());
    }

    /// Returns an entry for `/diagnostics` with this name. It has the latest reasons, and the level `WARN` as soon as a
    /// request was refused.
    pub fn status(&self, name: &str) -> DiagnosticStatus {
        let kept = self.lock();
        let counts = [("taken", kept.taken), ("refused", kept.refused)];
        let counts = counts.map(|(key, count)| (key.to_owned(), count.to_string()));
        let first = kept.refused - kept.latest.len() as u64 + 1;
        let reasons = (first..)
            .zip(&kept.latest)
            .map(|(k, why)| (format!("refusal {k}"), why.clone()));
        DiagnosticStatus {
            level: if kept.refused > 0 { Level::Warn } else { Level::Ok },
            name: name.to_owned(),
            message: match kept.latest.back() {
                Some(why) => format!("{} refused, the last because {why}", kept.refused),
                None => "all requests were taken".to_owned(),
            },
            hardware_id: String::new(),
            values: counts
                .into_iter()
                .chain(reasons)
                .map(|(key, value)| KeyValue { key, value })
                .collect(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, Kept> {
        // Nothing panics while it is held.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_latest_refusals_are_told_and_no_more() {
        let log = RequestLog::default();
        assert_eq!(log.status("requests").level, Level::Ok);
        for k in 1..=20 {
            log.refuse(&format!("{k}{}", "x".repeat(1_000)));
        }
        let status = log.status("requests");
        assert_eq!((status.level, status.values.len()), (Level::Warn, 2 + REFUSALS));
        let last = status.values.last().unwrap();
        assert_eq!((last.key.as_str(), last.value.len()), ("refusal 20", REASON));
        assert_eq!(log.refused(), 20);
    }

    #[test]
    fn an_unloading_is_refused() {
        use fleet_core::{Load, Place, Stop, TaskId, TaskSpec};
        let request = |name: &[u8; 16]| {
            let stop = Stop::at(Place::at(1.0, 0.0)).loading(Load::new(&[-1.0]).unwrap());
            let spec = TaskSpec::new(TaskId::from_u128(u128::from_be_bytes(*name)), vec![stop]);
            let data = serde_json::to_string(&spec).unwrap();
            task(Ok(StringMessage { data }))
        };
        assert!(request(b"unload-5c01e7a0\0").unwrap_err().contains("reserved"));
        assert!(request(b"unload-truck-12\0").is_ok());
    }

    #[test]
    fn a_refusal_names_the_field() {
        let text = r#"{"id":"00000000-0000-0000-0000-000000000001","stops":[]}"#;
        let why = task(Ok(StringMessage { data: text.into() })).unwrap_err();
        assert!(why.contains("stops: must not be empty"), "{why}");
        let long = task(Err(Unreadable::TooLong(70_000))).unwrap_err();
        assert_eq!(long, "the message has 70000 bytes, more than 65536");
    }
}
