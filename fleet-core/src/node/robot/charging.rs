//! When and where the robot charges, and what it expects of the chargers that are resources.

use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use ordered_float::OrderedFloat;

use super::charge_watch::ChargeWatch;
use crate::config::Config;
use crate::context::Context;
use crate::limits;
use crate::message::briefing::CutOffChargers;
use crate::orders::ChargeError;
use crate::output::Event;
use crate::place::Place;
use crate::resource::{self, Bookings, FIRST_CHARGE, Resource};
use crate::robot::Robot;
use crate::schedule::{Chargers, Refill};
use crate::sorted::{Sort, SortedSet};
use crate::task::Priority;
use crate::time::Time;
use crate::travel::Travel;

/// The leader repeats its bookings at each heartbeat while there are any. They lapse after this many.
const LAPSE: u32 = 3;
/// A robot that charges for a task takes this share of a battery more, for the time until it has the task.
const MARGIN: f64 = 0.02;
/// A charge that adds less than this is not worth the way, unless a task needs it.
const WORTHWHILE: f64 = 0.1;
/// The pause after a failed charge. It doubles this often with further failures.
const FIRST_PAUSE: Duration = Duration::from_secs(2);
const DOUBLINGS: u32 = 6;
/// A robot that gets no floor towards its charger for this long tries another. Most queues move up much sooner.
const PATIENCE: Duration = Duration::from_secs(120);
/// A robot that has to leave its charger asks for none until it is off the dock, or for this long if it cannot get off.
const LEAVING: Duration = Duration::from_secs(30);
/// How often a robot compares its battery with its plan.
const LOOK: Duration = Duration::from_millis(500);
/// A pose that changes by fewer metres from one look to the next is that of a standing robot.
const JITTER: f64 = 0.02;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Charging {
    /// Whether the robot waits for a charger, drives to one, or charges.
    is_on: bool,
    /// Whether its charger is a resource, which it must hold first.
    is_shared: bool,
    /// Whether people have sent the robot to charge. It takes no task until it has charged.
    is_ordered: bool,
    /// Since when the robot goes for a charge that it can do without. It does not queue for that.
    optional_since: Option<Time>,
    /// Whether it has called the body off its charger, and has not sent it to one since.
    is_called_off: bool,
    /// Whether the robot has left its charger for a critical task. It takes no other task until it has charged.
    is_broken_off: bool,
    /// The charge that the robot takes now, or as soon as it is idle: it lacked the charge for a task, or had to leave its
    /// charger.
    want: Option<Want>,
    /// The chargers at which the robot has failed since it last charged, how often it has, and when it tries again.
    failed: SortedSet<Place>,
    failures: u32,
    paused_until: Time,
    /// Whether that pause ends as soon as the robot has released its charger.
    is_leaving: bool,
    watch: ChargeWatch,
    /// Where the robot was when it last compared its battery with its plan, and when it does so again.
    looked: (Option<Place>, Time),
    /// The charger that the robot was last sent to, if that is no resource.
    plain: Option<Place>,
    /// What the leader has last said, and whether the request for a charger is from before that.
    cut_off: CutOffChargers,
    is_request_stale: bool,
    /// Since when the robot waits for floor on its way to a charger.
    waits_since: Option<Time>,
    prospects: Prospects,
}

/// Whether a charge from this `level` is worth the way, if no task needs it.
pub(in crate::node) fn is_worthwhile(level: f64, config: &Config) -> bool {
    level + WORTHWHILE < config.charge_to.0
}

/// Which tasks a robot takes, as far as its charging goes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Takes {
    All,
    Critical,
    Nothing,
}

/// A charge. The default is one to `charge_to` at any charger.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Want {
    /// The chargers that will do. Empty if all will.
    docks: Vec<Place>,
    level: OrderedFloat<f64>,
    /// Whether the robot charges before it goes on with its tasks.
    is_first: bool,
}

/// A charger that the robot has a way to. Only resources have a name.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Choice {
    metres: OrderedFloat<f64>,
    name: Option<String>,
    place: Place,
}

impl Want {
    pub(super) fn of(refill: Refill) -> Self {
        Want {
            docks: refill.docks,
            level: OrderedFloat((refill.level + MARGIN).min(1.0)),
            is_first: false,
        }
    }

    pub(super) fn first(self) -> Self {
        Want {
            is_first: true,
            ..self
        }
    }
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct Prospects {
    /// When each charger will be free, in the order of the resources.
    free: Vec<Time>,
    lapses: Time,
    filling: Option<Duration>,
    /// While the robot asks for a charger: when it expects its turn.
    turn: Time,
    /// The charger that the robot holds.
    held: Option<Place>,
}

impl Charging {
    /// For a robot that joins again. It still knows its chargers and its battery.
    pub(super) fn anew(&self) -> Self {
        Charging {
            watch: self.watch.clone(),
            ..Charging::default()
        }
    }

    pub(super) const fn watch(&self) -> &ChargeWatch {
        &self.watch
    }

    pub(super) const fn set_patience(&mut self, patience: Option<Duration>) {
        self.watch.set_patience(patience);
    }

    pub(super) const fn is_on(&self) -> bool {
        self.is_on
    }

    /// Whether the robot charges only because it is idle and a charger is free. It takes all tasks then.
    pub(super) const fn is_top_up(&self) -> bool {
        self.is_on && self.optional_since.is_some() && !self.is_broken_off
    }

    pub(super) fn takes(&self, robot: &Robot) -> Takes {
        match self.is_on && !self.is_top_up() {
            _ if self.is_ordered => Takes::Nothing,
            // A robot that waits for a charger, or is on its way, has no charge to spare.
            true if self.may_leave(robot).is_none() => Takes::Nothing,
            false if !self.is_broken_off => Takes::All,
            _ => Takes::Critical,
        }
    }

    /// The charger at which the robot takes a charge that it needs, if it may leave that for a critical task.
    pub(super) fn may_leave(&self, robot: &Robot) -> Option<Place> {
        let may = self.is_on && !self.is_top_up() && !self.comes_first();
        self.charger().filter(|at| may && robot.pose().place.is_at(*at))
    }

    /// The robot leaves its charger for a critical task, and comes back afterwards.
    pub(super) const fn break_off(&mut self) {
        (self.is_broken_off, self.is_on) = (true, false);
    }

    /// The leader has a free charger for the robot, which is idle. Returns whether the robot goes.
    pub(super) fn begin_top_up(&mut self, robot: &Robot, cx: &mut Context<'_>) -> bool {
        let is_due = self.is_on || self.is_broken_off || self.want.is_some();
        let is_free = !is_due && cx.now.time >= self.paused_until;
        let is_worthwhile = robot.battery().is_some_and(|battery| {
            is_worthwhile(battery.level(), cx.config) && self.has_room(battery.level())
        });
        let now = cx.now.time;
        let is_sound = |choice: &Choice| {
            choice.name.is_some()
                && !self.failed.contains(&choice.place)
                && !self.watch.avoids(choice.place, now)
                && !self.cut_off.contains(choice.place)
        };
        let goes = is_free && is_worthwhile && self.choices(robot, cx).iter().any(is_sound);
        if goes {
            self.watch.stop();
            (self.is_on, self.is_shared, self.optional_since) = (true, true, Some(cx.now.time));
        }
        goes
    }

    /// Ends an optional charge that gets no charger, and makes it a usual one if the robot has come to need it.
    pub(super) fn review_optional(&mut self, level: f64, for_update: bool, cx: &Context<'_>) {
        let Some(since) = self.optional_since else { return };
        if !self.is_on {
            return;
        }
        let waits = self.is_shared && self.prospects.held.is_none();
        if level < cx.config.charge_below.0 || self.is_ordered || for_update {
            (self.optional_since, self.want) = (None, Some(Want::default()));
            self.is_request_stale |= waits;
        } else if waits && cx.now.time.since(since) > cx.config.lease.length() {
            (self.is_on, self.is_broken_off, self.want) = (false, false, None);
        }
    }

    /// Whether a charge from this `level` gains enough before the battery stops.
    fn has_room(&self, level: f64) -> bool {
        level + WORTHWHILE < self.watch.limit()
    }

    /// The body is at its charger, and begins to charge.
    pub(super) fn dock(&mut self, level: f64, now: Time) {
        if self.is_on
            && let Some(at) = self.charger()
        {
            self.watch.begin(at, level, now);
        }
    }

    /// Follows the `level` of the battery. Returns whether the body is to charge, and the level has stopped rising.
    pub(super) fn has_stalled(&mut self, level: f64, now: Time) -> bool {
        self.watch.follow(level, now);
        if !self.is_on || self.charger().is_none() {
            self.watch.stop();
        }
        self.watch.has_stalled(now)
    }

    /// The charge has stopped below its target. If that is the charger's fault, the robot goes to another.
    pub(super) fn end_short(&mut self, robot: &Robot, cx: &Context<'_>) {
        let Some(battery) = robot.battery() else { return };
        if !self.is_on || !self.watch.is_on() {
            return;
        }
        self.watch.follow(battery.level(), cx.now.time);
        if self
            .watch
            .judge(battery, self.target(cx.config), cx.now.time, cx.config)
        {
            self.end();
        }
        self.leave(cx.now.time);
    }

    /// Another robot cannot wait. This one goes to the end of the queue, or leaves its charger if it has had its turn.
    /// Returns whether it leaves. It asks again if it still lacks the charge that it came for.
    pub(super) fn share(&mut self, level: f64, now: Time) -> bool {
        self.is_request_stale |= self.needs_resource() && self.prospects.held.is_none();
        let leaves = self.needs_resource() && self.watch.has_had_turn(now);
        if leaves {
            self.want.take_if(|want| !want.is_first && level >= want.level.0);
            self.is_broken_off = false;
            self.leave(now);
        }
        leaves
    }

    fn leave(&mut self, now: Time) {
        self.call_off();
        self.watch.stop();
        if self.is_shared {
            (self.is_leaving, self.paused_until) = (true, now + LEAVING);
        }
    }

    /// The body is told to leave its charger.
    pub(super) const fn call_off(&mut self) {
        (self.is_on, self.is_called_off) = (false, true);
    }

    pub(super) const fn take_call_off(&mut self) -> bool {
        core::mem::replace(&mut self.is_called_off, false)
    }

    /// Whether the robot has failed at a charger, and still wants the charge.
    #[cfg(feature = "sim")]
    pub(super) const fn will_retry(&self) -> bool {
        self.failures > 0 && self.want.is_some()
    }

    /// People send the robot to charge, as soon as it is idle.
    pub(super) fn order(&mut self, robot: &Robot, cx: &mut Context<'_>) -> Result<(), ChargeError> {
        let battery = robot.battery().ok_or(ChargeError::NoBattery)?;
        if cx.config.chargers.is_empty() && resource::chargers(&cx.config.resources).next().is_none() {
            return Err(ChargeError::NoCharger);
        }
        if !self.has_charger(robot, cx) {
            return Err(ChargeError::NoWay);
        }
        if battery.level() >= self.target(cx.config) {
            return Err(ChargeError::Full);
        }
        // People may have repaired a charger.
        self.watch.end_pauses(cx.now.time);
        self.is_ordered = true;
        Ok(())
    }

    /// Whether the robot waits for a charger that is a resource, drives to one, or charges there.
    pub(super) const fn needs_resource(&self) -> bool {
        self.is_on && self.is_shared
    }

    /// Whether the robot is at the charger that it was sent to.
    pub(super) fn has_arrived(&self, robot: &Robot, cx: &mut Context<'_>) -> bool {
        let metres = self
            .charger()
            .and_then(|at| cx.travel.distance(robot.pose().place, at));
        metres.is_some_and(|metres| metres <= Place::ARRIVED)
    }

    /// A charge that has begun, or that comes first, stays as it is.
    pub(super) fn set_wanted(&mut self, want: Option<Want>) {
        if !self.is_on && !self.comes_first() {
            self.want = want;
        }
    }

    /// Whether the robot must charge before it goes on with its tasks.
    pub(super) fn comes_first(&self) -> bool {
        self.want.as_ref().is_some_and(|want| want.is_first)
    }

    /// The charge that came first is enough for the robot's tasks.
    pub(super) fn put_tasks_first(&mut self) {
        self.want = None;
    }

    /// The level to which the robot charges.
    pub(super) fn target(&self, config: &Config) -> f64 {
        let wanted = self.want.as_ref().map(|want| want.level);
        config.charge_to.max(wanted.unwrap_or_default()).0
    }

    /// Returns whether the robot has moved since the last look. `None` if no look is due.
    pub(super) fn look(&mut self, here: Place, now: Time) -> Option<bool> {
        let (before, due) = self.looked;
        (now >= due).then(|| {
            self.looked = (Some(here), now + LOOK);
            let metres = before
                .and_then(Place::point)
                .zip(here.point())
                .map(|(a, b)| a.distance(b));
            metres.map_or(before != Some(here), |metres| metres > JITTER)
        })
    }

    pub(super) fn has_charger(&self, robot: &Robot, cx: &mut Context<'_>) -> bool {
        !self.choices(robot, cx).is_empty()
    }

    /// The robot is idle. It goes to charge if its battery is low, or too low for an update, or if it wants to. Returns
    /// whether it goes.
    pub(super) fn begin_if_low(&mut self, robot: &Robot, for_update: bool, cx: &mut Context<'_>) -> bool {
        let Some(battery) = robot.battery() else {
            return false;
        };
        if cx.now.time < self.paused_until {
            return false;
        }
        let (level, target) = (battery.level(), self.target(cx.config));
        let is_needed =
            level < cx.config.charge_below.0 || for_update || self.is_ordered || self.want.is_some();
        self.is_broken_off &= is_worthwhile(level, cx.config);
        if !(is_needed || self.is_broken_off) {
            return false;
        }
        let choices = self.choices(robot, cx);
        // A robot that must get to a far charger can be above the target now, and empty there.
        let must_go = self.want.as_ref().is_some_and(|want| *want != Want::default());
        let gains = |choice: &&Choice| {
            let metres = if must_go { choice.metres.0 } else { 0.0 };
            battery.level_after(battery.energy(metres, metres / robot.speed())) < target
        };
        let must_try = self.want.as_ref().is_some_and(|want| !want.docks.is_empty());
        let is_of_use =
            must_try || self.is_ordered || level < cx.config.charge_below.0 || self.has_room(level);
        let Some(nearest) = choices.first().filter(|nearest| is_of_use && gains(nearest)) else {
            (self.want, self.is_ordered, self.is_broken_off) = (None, false, false);
            return false;
        };
        if self.watch.avoids(nearest.place, cx.now.time) {
            // All its chargers are faulty, so it does the work that it has the charge for.
            self.want.take_if(|want| !want.is_first);
            (self.is_ordered, self.is_broken_off) = (false, false);
            self.paused_until = cx.now.time + FIRST_PAUSE;
            return false;
        }
        self.is_request_stale |= self
            .prospects
            .held
            .is_some_and(|held| self.watch.avoids(held, cx.now.time));
        self.watch.stop();
        self.is_shared = choices.iter().any(|choice| choice.name.is_some());
        if !self.is_shared {
            self.plain = Some(nearest.place);
            cx.out.event(Event::Charge { at: nearest.place });
        }
        self.want.get_or_insert_default();
        (self.is_on, self.optional_since) = (true, (!is_needed).then_some(cx.now.time));
        true
    }

    pub(super) fn end_if_full(&mut self, level: f64, config: &Config) {
        if self.is_on && level >= self.target(config) {
            self.end();
        }
    }

    /// The robot has the charge that it needs.
    pub(super) fn end(&mut self) {
        (self.is_on, self.is_ordered, self.want, self.failures) = (false, false, None, 0);
        self.is_broken_off = false;
        self.failed.clear();
    }

    /// The body has stopped. It goes back to a charger when it may.
    pub(super) const fn interrupt(&mut self) {
        self.is_on = false;
    }

    /// The body cannot get to its charger, or charge there. After a pause it tries again, at another charger if it can.
    pub(super) fn fail(&mut self, now: Time) {
        if core::mem::take(&mut self.is_on) {
            let charger = self.charger();
            // When all have failed, they take turns again. An order must not keep the robot from work for ever.
            if charger.is_some_and(|charger| self.failed.contains(&charger)) {
                self.failed.clear();
                (self.is_ordered, self.is_broken_off) = (false, false);
            }
            self.failed.extend(charger);
            self.paused_until = now + FIRST_PAUSE * (1 << self.failures);
            self.failures = DOUBLINGS.min(self.failures + 1);
        }
    }

    /// The robot chooses again if it has lost the way to its charger, or still waits for one of the former choice.
    pub(super) fn see_cut_off(&mut self, cut_off: &CutOffChargers, robot: &Robot, cx: &mut Context<'_>) {
        if self.cut_off == *cut_off {
            return;
        }
        self.cut_off = cut_off.clone();
        if self.is_on && self.charger().is_none_or(|at| cut_off.contains(at)) && !self.has_arrived(robot, cx)
        {
            self.is_request_stale |= self.is_shared;
            self.interrupt();
        }
    }

    pub(super) fn take_stale_request(&mut self) -> bool {
        core::mem::take(&mut self.is_request_stale)
    }

    /// Limits the wait for floor. The leader's survey misses some causes, such as a gap that only smaller robots can pass.
    pub(super) fn limit_wait(&mut self, lacks_floor: bool, robot: &Robot, cx: &mut Context<'_>) {
        let (now, goal) = (cx.now.time, self.charger());
        if goal.is_none() || !self.is_on || !lacks_floor {
            self.waits_since = None;
            return;
        }
        let since = *self.waits_since.get_or_insert(now);
        if now.since(since) >= PATIENCE {
            self.waits_since = None;
            let is_other =
                |choice: &Choice| Some(choice.place) != goal && !self.cut_off.contains(choice.place);
            if self.candidates(robot, cx).iter().any(is_other) {
                self.fail(now);
            }
        }
    }

    /// The chargers among the resources that the robot can use, the nearest first. If there is none, the robot stops
    /// waiting for one.
    pub(super) fn choose_shared(&mut self, robot: &Robot, cx: &mut Context<'_>) -> Option<Vec<String>> {
        let mut choices = self.choices(robot, cx);
        self.is_shared = choices.iter().any(|choice| choice.name.is_some());
        self.is_on &= self.is_shared;
        // A robot that is cut off from all waits for a way without a request. It must not keep a charger from the others.
        choices.retain(|choice| !self.cut_off.contains(choice.place));
        let names: Vec<String> = choices.into_iter().filter_map(|choice| choice.name).collect();
        (!names.is_empty()).then_some(names)
    }

    /// The charger that the robot was sent to.
    const fn charger(&self) -> Option<Place> {
        if self.is_shared {
            self.prospects.held
        } else {
            self.plain
        }
    }

    /// The chargers that the robot would go to now, the nearest first.
    fn choices(&self, robot: &Robot, cx: &mut Context<'_>) -> Vec<Choice> {
        let mut choices = self.candidates(robot, cx);
        prefer(&mut choices, |choice| !self.failed.contains(&choice.place));
        choices
    }

    /// The same, with those at which it has failed.
    fn candidates(&self, robot: &Robot, cx: &mut Context<'_>) -> Vec<Choice> {
        let (here, resources) = (robot.pose().place, &cx.config.resources);
        let is_open = |charger: &&Resource| {
            charger.admits(robot)
                && !resource::is_barred(resources, robot, charger.stops.iter().copied(), cx.travel.map())
        };
        let shared = resource::chargers(resources).filter(is_open);
        let mut all: Vec<_> = shared
            .map(|charger| (Some(charger.name.clone()), charger.stops[0]))
            .collect();
        all.extend(cx.config.chargers.iter().map(|place| (None, *place)));
        let choice = |(name, place)| {
            // A wait takes less charge than a drive, so holdups must not make a far charger the nearest.
            let metres = OrderedFloat(cx.travel.map().distance(here, place)?);
            Some(Choice { metres, name, place })
        };
        let mut choices: Vec<Choice> = all.into_iter().filter_map(choice).collect();
        choices.order();
        prefer(&mut choices, |choice| !self.cut_off.contains(choice.place));
        prefer(&mut choices, |choice| {
            !self.watch.avoids(choice.place, cx.now.time)
        });
        // A robot that is nearly empty leaves it to others to find out whether a charger was repaired.
        if robot
            .battery()
            .is_some_and(|it| priority_at(it.level(), cx.config) == Priority::Critical)
        {
            prefer(&mut choices, |choice| !self.watch.is_faulty(choice.place));
        }
        let docks = self.want.as_ref().map_or(&[][..], |want| &want.docks);
        prefer(&mut choices, |choice| docks.contains(&choice.place));
        if let Some((battery, nearest)) = robot.battery().zip(choices.first().map(|choice| choice.metres)) {
            // The other half of the reserve is for the wait.
            let joules = (battery.joules() + battery.usable()) / 2.0;
            let is_in_reach = |metres: f64| battery.energy(metres, metres / robot.speed()) <= joules;
            choices.retain(|choice| choice.metres == nearest || is_in_reach(choice.metres.0));
        }
        choices
    }

    /// The `docks` that plans may count on: those that are not faulty, unless all are.
    pub(super) fn working(&self, mut docks: Vec<Place>, now: Time) -> Vec<Place> {
        prefer(&mut docks, |dock| !self.watch.avoids(*dock, now));
        docks
    }

    pub(super) fn keep_bookings(&mut self, bookings: &Bookings, cx: &Context<'_>) {
        let (now, prospects) = (cx.now.time, &mut self.prospects);
        let waits = bookings.waits.iter().take(resource::MAX_RESOURCES);
        prospects.free = waits.map(|wait| now + limits::SERVICE.min(*wait)).collect();
        prospects.lapses = now + cx.config.heartbeat * LAPSE;
        // A new leader may have measured nothing yet.
        let filling = bookings.filling.map(|filling| filling.min(limits::SERVICE));
        prospects.filling = filling.or(prospects.filling);
    }

    /// The robot waits for a charger until about `turn`, or has `held` one.
    pub(super) fn keep_request(&mut self, turn: Option<Time>, held: Option<Place>) {
        (self.prospects.turn, self.prospects.held) = (turn.unwrap_or(Time::ZERO), held);
        if held.is_none() && core::mem::take(&mut self.is_leaving) {
            self.paused_until = Time::ZERO;
        }
    }

    /// The chargers that the schedule counts on. `None` if the robot has no battery, or may use no charger that is a
    /// resource.
    pub(super) fn expected(&self, robot: &Robot, cx: &Context<'_>) -> Option<Chargers> {
        robot.battery()?;
        let (now, prospects) = (cx.now, &self.prospects);
        let free = |k: usize| match prospects.free.get(k) {
            _ if self.needs_resource() => prospects.turn,
            Some(free) if now.time < prospects.lapses => *free,
            _ => Time::ZERO,
        };
        let docks: Vec<_> = resource::chargers(&cx.config.resources)
            .enumerate()
            .filter(|(_, charger)| charger.admits(robot) && !self.cut_off.contains(charger.stops[0]))
            .map(|(k, charger)| (charger.stops[0], now.utc + free(k).since(now.time)))
            .filter(|(place, _)| !self.watch.avoids(*place, now.time))
            .filter(|(place, _)| !self.needs_resource() || prospects.held.is_none_or(|held| held == *place))
            .collect();
        (!docks.is_empty()).then_some(Chargers {
            docks,
            below: cx.config.charge_below,
            to: cx.config.charge_to,
            filling: prospects.filling.unwrap_or(FIRST_CHARGE),
        })
    }
}

/// Keeps the choices that pass the test, unless none does.
fn prefer<T>(choices: &mut Vec<T>, test: impl Fn(&T) -> bool) {
    if choices.iter().any(&test) {
        choices.retain(test);
    }
}

/// The emptier the battery, the more urgent is the request for a charger.
pub(super) fn priority_at(level: f64, config: &Config) -> Priority {
    match level {
        level if level < config.charge_below.0 / 2.0 => Priority::Critical,
        level if level < config.charge_below.0 => Priority::High,
        _ => Priority::Normal,
    }
}
