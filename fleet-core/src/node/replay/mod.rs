//! Runs a coordinator again from its recorded inputs, and compares the decisions.

pub(super) mod recording;

use alloc::vec::Vec;

use self::recording::{Decisions, Input, Recording};
use super::Node;
use super::allocation::jobs::Job;
use crate::config::Config;
use crate::movement::Rules;
use crate::output::{Event, Output};
use crate::travel::Travel;

/// Repeats the decisions of a [recording coordinator](Node::recording_coordinator).
///
/// Play all recordings in order, from the first, with the same map and the same release of this library.
///
/// # Example
/// ```
/// use fleet_core::node::Replay;
/// use fleet_core::{Config, Euclidean, Node, NodeId, Place, Stop, Task, TaskId, TaskSpec, Time};
///
/// let (id, task) = (NodeId::from_u128(100), TaskId::from_u128(7));
/// let mut node = Node::recording_coordinator(Config::new(id), id, 1)?;
/// let spec = TaskSpec::new(task, vec![Stop::at(Place::at(2.0, 0.0))]);
/// node.turn(Time::ZERO, &mut Euclidean).submit(Task::new(spec)?)?;
/// while node.poll_output().is_some() {}
///
/// let mut replay = Replay::default();
/// replay.play(&node.take_recording().unwrap(), &mut Euclidean)?;
/// assert_eq!(replay.node().unwrap().record(task), node.record(task));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug, Default)]
pub struct Replay {
    node: Option<Node>,
    inputs: u64,
    decisions: Decisions,
    rules: Option<Rules>,
    /// The jobs that were out at this point of the recording. The replay does each one when it comes back.
    jobs: Vec<Job>,
}

/// Why a replay cannot continue.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ReplayError {
    /// The input with this number, from 1, makes no sense.
    #[error(
        "input {0} cannot be used: the recording is damaged, lacks its start, or is from another release"
    )]
    Input(u64),
    /// The replayed node has sent or stored something other than the recorded node.
    #[error(
        "the decisions differ after the first {same}: replay with the release and the map of the recording"
    )]
    Diverged {
        /// This many decisions are known to be the same.
        same: u64,
    },
}

impl Replay {
    /// Gives the replay the rules of a coordinator that [controlled the traffic](Node::control_movement). They are not
    /// in its recording.
    #[must_use]
    pub fn with_movement(mut self, rules: Rules) -> Self {
        self.rules = Some(rules);
        self
    }

    /// Plays the next recording, and returns the events of the replayed node.
    ///
    /// # Errors
    /// If an input cannot be used, or the decisions differ from the recorded ones. Do not continue then.
    pub fn play(
        &mut self,
        recording: &Recording,
        travel: &mut dyn Travel,
    ) -> Result<Vec<Event>, ReplayError> {
        let mut rest = recording.inputs.as_slice();
        while !rest.is_empty() {
            self.inputs += 1;
            let unusable = ReplayError::Input(self.inputs);
            let (input, next) = postcard::take_from_bytes(rest).map_err(|_| unusable)?;
            self.apply(input, recording.config.as_deref(), travel)
                .ok_or(unusable)?;
            rest = next;
        }
        let same = self.decisions.count;
        let events = self.poll(recording.decisions.count);
        match self.decisions == recording.decisions {
            true => Ok(events),
            false => Err(ReplayError::Diverged { same }),
        }
    }

    /// Returns the replayed node, to read its state. `None` before the first recording.
    pub const fn node(&self) -> Option<&Node> {
        self.node.as_ref()
    }

    /// Returns how many inputs were played.
    pub const fn inputs(&self) -> u64 {
        self.inputs
    }

    /// Returns how many sent frames and stored entries were compared.
    pub const fn decisions(&self) -> u64 {
        self.decisions.count
    }

    /// Takes outputs up to decision number `last`. The application had not polled later ones yet.
    fn poll(&mut self, last: u64) -> Vec<Event> {
        let mut events = Vec::new();
        while let Some(node) = &mut self.node
            && (self.decisions.count < last || node.out.is_event_next())
            && let Some(output) = node.poll_output()
        {
            self.decisions.add(&output);
            if let Output::Event(event) = output {
                events.push(event);
            }
        }
        events
    }

    fn apply(&mut self, input: Input<'_>, config: Option<&Config>, travel: &mut dyn Travel) -> Option<()> {
        let node = &mut self.node;
        // The results of commands are dropped: the recorded node has refused the same commands.
        match input {
            Input::Create(id, boot) => *node = Some(Node::coordinator(config?.clone(), id, boot).ok()?),
            Input::Memory(entries) => *node = Some(node.take()?.with_memory(entries).ok()?),
            Input::Joining(process) => *node = Some(node.take()?.joining(process)),
            Input::ExpectRealBodies => node.as_mut()?.expect_real_bodies(),
            Input::RequireTrafficChoice => node.as_mut()?.require_traffic_choice(),
            Input::Copied => *node = Some(node.take()?.copied()),
            Input::Map(hash) => node.as_mut()?.set_map(hash),
            Input::Agree(key, value) => _ = node.as_mut()?.agree_on(key, value),
            Input::Frame(now, from, frame) => node.as_mut()?.handle_frame(now, from, frame, travel),
            Input::Timeout(now) => node.as_mut()?.handle_timeout(now, travel),
            Input::LinkDown(now, other) => node.as_mut()?.link_down(now, other, travel),
            Input::Utc(now, utc) => node.as_mut()?.set_utc(now, utc),
            Input::Submit(now, task) => _ = node.as_mut()?.submit(now, *task, travel),
            Input::Cancel(now, task) => _ = node.as_mut()?.cancel(now, task, travel),
            Input::Pause(now, task, rest) => _ = node.as_mut()?.pause(now, task, rest, travel),
            Input::Reopen(now, task) => _ = node.as_mut()?.reopen(now, task, travel),
            Input::Drain(now, robot, drain) => _ = node.as_mut()?.drain(now, robot, drain, travel),
            Input::Halt(now, robot, halt) => _ = node.as_mut()?.halt(now, robot, halt, travel),
            Input::ClearLoad(now, robot, task) => _ = node.as_mut()?.clear_load(now, robot, task, travel),
            Input::DeliverLoad(now, robot, task) => _ = node.as_mut()?.deliver_load(now, robot, task, travel),
            Input::Charge(now, robot) => _ = node.as_mut()?.send_to_charge(now, robot, travel),
            Input::Change(now, task, change) => _ = node.as_mut()?.change_task(now, task, change, travel),
            Input::Confirm(now, subjects) => _ = node.as_mut()?.confirm_orders(now, &subjects, travel),
            Input::Order(now, order) => _ = node.as_mut()?.give_order(now, &order, travel),
            Input::Finish(now, order, answer, subjects) => {
                _ = node.as_mut()?.finish_order(now, &order, answer, subjects, travel)
            }
            Input::Estimate(now, task) => _ = node.as_mut()?.begin_estimate(now, *task, travel),
            Input::Refusal(error) => node.as_mut()?.handle_refusal(error),
            Input::Rights(rights) => node.as_mut()?.set_rights(rights),
            Input::Succession(rules) => node.as_mut()?.manage_witnesses(rules),
            Input::Trusted => *node = Some(node.take()?.trusted()),
            Input::RequireFounding => node.as_mut()?.require_founding(),
            Input::HandOver => node.as_mut()?.hand_over(),
            Input::CutOff(rules) => node.as_mut()?.set_cut_off(rules),
            Input::SendOrder(now, order) => _ = node.as_mut()?.send_order(now, &order, travel),
            Input::AskEnd(now, task) => _ = node.as_mut()?.ask_end(now, task, travel),
            Input::AskHalts(now) => _ = node.as_mut()?.ask_for_halts(now, travel),
            Input::AskStatus(now, task) => _ = node.as_mut()?.ask_status(now, task, travel),
            Input::AskRobots(now) => _ = node.as_mut()?.ask_for_robots(now, travel),
            Input::Message(to, bytes) => _ = node.as_mut()?.send_message(to, bytes),
            Input::Disk { is_slow, fails } => node.as_mut()?.set_disk(is_slow, fails),
            Input::JobTaken => self.jobs.push(node.as_mut()?.take_job()?),
            Input::JobDone(now, ticket) => {
                let place = self.jobs.iter().position(|job| job.ticket() == ticket)?;
                node.as_mut()?.handle_job(now, self.jobs.remove(place), travel);
            }
            Input::Marker(marker) => node.as_mut()?.handle_marker(marker),
            Input::Strategy(now, strategy) => node.as_mut()?.set_strategy(now, strategy, travel),
            Input::Witnesses(now, edition, old, new) => {
                _ = node.as_mut()?.change_witnesses(now, edition, old, new)
            }
            Input::Link(link) => _ = node.as_mut()?.follow_link(&link),
            Input::Scheduler(patience) => node.as_mut()?.use_scheduler(patience),
            Input::Movement => node.as_mut()?.control_movement(self.rules.clone()?).ok()?,
            Input::Floor(now, order) => _ = node.as_mut()?.order_floor(now, order, travel),
            Input::Places([stations, parking]) => node.as_mut()?.set_floor_places(&stations, &parking),
            Input::Plan(reply) => node.as_mut()?.handle_plan(*reply),
            Input::Hold(now, robot, resource, span) => {
                _ = node.as_mut()?.hold_for(now, robot, resource, span, travel)
            }
            Input::Free(now, robot, resource) => {
                _ = node.as_mut()?.free_resources(now, robot, resource, travel)
            }
            Input::Document(now, name, expected, value) => {
                _ = node.as_mut()?.write_document(now, name, expected, value, travel)
            }
        }
        Some(())
    }
}
