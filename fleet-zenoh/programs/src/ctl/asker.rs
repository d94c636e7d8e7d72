//! Asking within the time that a command may take, and why nobody answers.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use fleet_files::moment::{self, TimeZone};
use fleet_site::protocol::{GetStatus, List, Question, Received, Status, TaskPage, TaskState, Verb};
use fleet_zenoh::certs::{Identity, Role};
use fleet_zenoh::site::shared::session::wrong_certificate;
use fleet_zenoh::{SettingsError, Tls, ZenohSettings};
use zenoh::Session;

use super::{CommandLine, Failure};
use crate::ask::{self, AskError, Client};
use crate::setup::Settings;
use crate::{links, names};

/// How long an answer is waited for, if people do not say how long the command may take.
const ANSWER: Duration = Duration::from_secs(5);
/// How long other fleets are asked who they are, when this one is silent.
const OTHERS: Duration = Duration::from_millis(700);
/// Time that is kept to tell how things stand, when something was waited for in vain.
const LAST: Duration = Duration::from_secs(1);
/// How long an answer is waited for that will not come, as the certificate does not allow the question. The orchestrators
/// write down that it was asked.
const REFUSED: Duration = Duration::from_secs(1);
/// How long the orchestrators may take to state their wire format, before an order is sent even so.
const FORMAT: Duration = Duration::from_secs(1);

/// Who asks, and the time that there is.
pub(super) struct Asker {
    client: Client,
    /// When the command must end.
    end: Option<Instant>,
    /// Whom the certificate names.
    holder: Option<Identity>,
    link: ZenohSettings,
    order_id: Option<String>,
    has_checked_format: AtomicBool,
}

impl Asker {
    /// Opens a session with what `args` say.
    ///
    /// # Errors
    /// If the settings are wrong, or there is no link in time.
    pub(super) fn open(args: &CommandLine) -> Result<Self, Failure> {
        let end = args.timeout.map(|timeout| Instant::now() + timeout);
        let mut settings = Settings::read(&args.common)?;
        // The file may be an orchestrator's, and nobody connects to this program.
        let listen = std::mem::take(&mut settings.link.listen);
        if !settings.link.connect.is_empty() {
            // An address is quicker than links to the whole fleet.
            (settings.link.discover, settings.link.seeds) = (false, Vec::new());
        } else if !settings.link.discovers() {
            settings.link.connect = listen.iter().map(|endpoint| on_this_machine(endpoint)).collect();
        }
        if !settings.link.reaches_out() {
            let message = "connect: there is no address of an orchestrator: give --connect quic/HOST:PORT, FLEET_CONNECT, or a settings file with link.connect";
            return Err(Failure::Input(message.into()));
        }
        let mut link = settings.session_of_people()?;
        // This program cannot end while it tries to reach a silent orchestrator.
        link.attempt = Duration::from_secs(2);
        let caller = caller(args, link.tls.as_ref())?;
        let within = args.timeout.unwrap_or(ANSWER);
        let holder = link.tls.as_ref().map(|tls| tls.identity().clone());
        let session = open(&link, within)?;
        if link.discovery.is_some() || link.connect.iter().any(|it| it.starts_with("quic/")) {
            let _ = crate::out::TO_CLOSE.set(session.downgrade());
        }
        let client = Client {
            session,
            fleet: settings.fleet,
            caller,
            within,
        };
        Ok(Asker {
            client,
            end,
            holder,
            link,
            order_id: args.order_id.clone(),
            has_checked_format: AtomicBool::new(false),
        })
    }

    /// The session and the fleet.
    pub(super) fn client(&self) -> &Client {
        &self.client
    }

    /// Whether the time that people gave the command is over, but for what it takes to tell how things stand.
    pub(super) fn is_late(&self) -> bool {
        let last = LAST.min(self.client.within / 3);
        self.end.is_some_and(|end| Instant::now() + last >= end)
    }

    /// The best answer; if there is none, any good one.
    pub(super) fn ask<Q: Question>(&self, question: &Q) -> Result<Received<Q::Answer>, Failure> {
        let answer = self.with_id(question.verb(), |client, id| {
            client.request_with_id(question, Some(id))
        })?;
        self.note_repetition(std::slice::from_ref(&answer));
        Ok(answer)
    }

    /// How the fleet is, as the orchestrator that leads says; if none does, any.
    pub(super) fn status(&self) -> Result<Status, Failure> {
        self.ask(&GetStatus::default()).map(Received::into_inner)
    }

    /// The time zone of the site. `None` if the orchestrator has no name for it.
    pub(super) fn zone(&self) -> Result<Option<TimeZone>, Failure> {
        let name = self.status()?.zone;
        let zone = name.map(|name| moment::zone(Some(&name))).transpose();
        zone.map_err(|why| Failure::Input(format!("this machine does not know the site's zone: {why}")))
    }

    /// The good answers of all orchestrators.
    pub(super) fn all<Q: Question>(&self, question: &Q) -> Result<Vec<Received<Q::Answer>>, Failure> {
        let answers = self.with_id(question.verb(), |client, id| {
            client.request_all_with_id(question, Some(id), self.order_id.is_none())
        })?;
        self.note_repetition(&answers);
        Ok(answers)
    }

    /// Whether people have given `--order-id`.
    pub(super) fn has_order_id(&self) -> bool {
        self.order_id.is_some()
    }

    /// Whether the `answers` are those of an earlier command with the same `--order-id`.
    pub(super) fn is_repeated<A>(&self, answers: &[Received<A>]) -> bool {
        self.order_id.is_some() && answers.iter().all(|answer| answer.json()[ask::REPEATED] == true)
    }

    fn note_repetition<A>(&self, answers: &[Received<A>]) {
        if self.is_repeated(answers) {
            crate::out::remark(format_args!(
                "note: this order was carried out before, and is not repeated. A later order may have replaced it"
            ));
        }
    }

    /// Asks under the id of the command, or a drawn one. If no majority confirms the order, the error names that id.
    fn with_id<T>(
        &self,
        verb: Verb,
        ask: impl FnOnce(&Client, &str) -> Result<T, AskError>,
    ) -> Result<T, Failure> {
        let id = self.order_id.clone().unwrap_or_else(ask::new_token);
        self.within(verb, |client| ask(client, &id)).map_err(|failure| match failure {
            Failure::NotYet(why) if ask::has_receipt(verb) && why.contains("no majority") => Failure::NotYet(format!(
                "{why}\nStart the orchestrators that are down, and give the order again with --order-id {id}"
            )),
            failure => failure,
        })
    }

    /// All tasks in these phases, or in any.
    pub(super) fn tasks(&self, phases: &[String]) -> Result<Vec<Received<TaskState>>, Failure> {
        pages(phases, |question| self.ask(question))
    }

    /// Asks in the time that is left, and keeps some of it to find out why nobody answers.
    fn within<T>(&self, verb: Verb, ask: impl FnOnce(&Client) -> Result<T, AskError>) -> Result<T, Failure> {
        let left = match self.end {
            Some(end) => end.saturating_duration_since(Instant::now()),
            None => self.client.within,
        };
        if left.is_zero() {
            let message = format!(
                "not finished within {} s: give it more with --timeout",
                self.client.within.as_secs_f64()
            );
            return Err(Failure::NotYet(message));
        }
        let others = OTHERS.min(left / 3);
        let mut client = self.client.clone();
        client.within = left - others;
        if self.may_not(verb).is_some() {
            client.within = client.within.min(REFUSED);
        } else if verb.is_order()
            && !matches!(verb, Verb::Halt | Verb::Pause)
            && !self.has_checked_format.swap(true, Ordering::Relaxed)
        {
            // What stops robots must not wait for this, and does no harm at a site of another format.
            let begun = Instant::now();
            client.check_format(FORMAT.min(client.within / 4))?;
            client.within = client.within.saturating_sub(begun.elapsed());
        }
        ask(&client).map_err(|error| match error {
            AskError::Silence(_) => Failure::Silence(self.silence(verb, others)),
            AskError::NotYet(wrong, _) => Failure::NotYet(wrong.to_string()),
            error => Failure::Refused(error.to_string()),
        })
    }

    /// Who the caller is, if the role of its certificate does not allow the question.
    fn may_not(&self, verb: Verb) -> Option<&Identity> {
        let holder = self.holder.as_ref()?;
        (verb.is_order() && !holder.role().may_order(verb.name())).then_some(holder)
    }

    /// Why nobody answers, as far as that can be known.
    fn silence(&self, verb: Verb, within: Duration) -> String {
        if let Some(holder) = self.may_not(verb) {
            let (name, verb) = (holder.id(), verb.name());
            let role = match holder.role() {
                Role::Submitter => "a submitter",
                _ => "an observer",
            };
            return format!(
                "not allowed: {name} is {role}, who may not {verb}: use the certificate of an operator"
            );
        }
        if !links::is_linked(&self.client.session) {
            return no_link(&self.link, within / 2, self.client.within);
        }
        if let Some(why) = self.client.wrong_fleet(within) {
            return why;
        }
        let mut text = AskError::Silence(self.client.within).to_string();
        if let Some(holder) = &self.holder {
            text += &format!(
                " Or it does not allow the certificate {holder}: its access.json must name it, and it reads that when it starts"
            );
        }
        text
    }
}

/// The tasks in these phases, page after page, each with what `ask` gets as an answer.
pub(super) fn pages(
    phases: &[String],
    ask: impl Fn(&List) -> Result<Received<TaskPage<Received<TaskState>>>, Failure>,
) -> Result<Vec<Received<TaskState>>, Failure> {
    let (mut tasks, mut question) = (Vec::new(), List::default());
    question.phases = phases.to_vec();
    loop {
        let mut page = ask(&question)?.into_inner();
        tasks.append(&mut page.tasks);
        if !page.more {
            return Ok(tasks);
        }
        question.after = tasks.last().map(|last| last.task.id.clone());
    }
}

/// Opens the session, or gives up. Zenoh itself may try for much longer where nothing answers, and cannot be told to stop.
fn open(link: &ZenohSettings, within: Duration) -> Result<Session, Failure> {
    let end = Instant::now() + within;
    let is_client = link.mode == fleet_zenoh::Mode::Client;
    let (tell, told) = mpsc::channel();
    let own = link.clone();
    let opening = thread::Builder::new().spawn(move || {
        // If nobody waits for it any more, the program ends.
        let _ = tell.send(own.open_unless(|| Instant::now() >= end));
    });
    opening.map_err(|error| Failure::Input(format!("link: {error}")))?;
    match told.recv_timeout(within) {
        Ok(Ok(session)) => Ok(session),
        Ok(Err(error)) if !(is_client && matches!(error, SettingsError::Open(_))) => {
            Err(Failure::Input(format!("link: {error}")))
        }
        _ => Err(Failure::Silence(no_link(link, OTHERS / 2, within))),
    }
}

/// Why there is no link after the command has `waited`.
fn no_link(link: &ZenohSettings, within: Duration, waited: Duration) -> String {
    let silence = || AskError::Silence(waited).to_string();
    wrong_certificate(link, within).map_or_else(silence, |why| format!("connect: {why}"))
}

/// The address under which this machine reaches a program that listens at `endpoint`.
fn on_this_machine(endpoint: &str) -> String {
    endpoint
        .replace("/0.0.0.0:", "/127.0.0.1:")
        .replace("/[::]:", "/[::1]:")
}

/// Who asks. With a certificate nobody can ask as somebody else.
fn caller(args: &CommandLine, tls: Option<&Tls>) -> Result<String, Failure> {
    let holder = tls.map(|tls| tls.identity().id());
    let caller = args.caller.as_deref().or(holder).unwrap_or("fleetctl");
    names::id(caller).map_err(|error| Failure::Input(format!("--as: {error}")))?;
    match holder {
        Some(holder) if holder != caller => Err(Failure::Input(format!(
            "--as: is '{caller}', but the certificate is of '{holder}': leave it out"
        ))),
        _ => Ok(caller.to_owned()),
    }
}
