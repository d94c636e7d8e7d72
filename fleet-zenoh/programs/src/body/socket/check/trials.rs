//! What `check-body` asks of a body. Each trial begins with a body that stands, and returns what it has found.

use std::time::Instant;

use serde_json::json;

use super::super::protocol::{Act, Command, Control, End, Goal, Term, Work, shortened};
use super::super::{SILENCE, TOLERANCE};
use super::rig::Rig;

/// For how many seconds a body is watched that must stand still.
const WATCHED: f64 = 1.0;
/// By how many radians the heading of a standing body may vary.
const TURN: f64 = 0.15;
/// This many seconds of a command outlast each trial.
const LONG: f64 = 60.0;
/// The seconds that traffic control allows between a pose and the begin of the braking.
const REACTION: f64 = 0.1;
/// The seconds that the last pose of a drive may come after its answer.
const LATE: f64 = 0.5;

type Found = Result<String, String>;

pub(super) struct Trial {
    pub(super) name: &'static str,
    /// Why the trial matters.
    pub(super) why: &'static str,
    /// Whether only a body that stops by itself can pass.
    pub(super) needs_watchdog: bool,
    pub(super) run: fn(&mut Rig<'_>) -> Found,
}

/// The name of the trial that only a body with `extends` gets.
pub(super) const GROWING: &str = "growing drive";

pub(super) const TRIALS: [Trial; 12] = [
    Trial {
        name: "hello",
        why: "A robot joins its fleet only when its body has said `hello`, stands still, and knows where it is.",
        needs_watchdog: false,
        run: hello,
    },
    Trial {
        name: "drive",
        why: "The work at a stop begins when the drive is `done`. Operators count on the speed limit.",
        needs_watchdog: false,
        run: drive,
    },
    Trial {
        name: GROWING,
        why: "A body that says `extends` gets its way point by point. It must drive on to the last, and ignore the points of an ended drive.",
        needs_watchdog: false,
        run: growing_drive,
    },
    Trial {
        name: "halt",
        why: "The robot halts its body `stopping` seconds before its lease ends. After that, another robot may have its task or its door. Traffic control counts on its `braking`.",
        needs_watchdog: false,
        run: halt,
    },
    Trial {
        name: "expiry",
        why: "If `robot` hangs, no halt comes. Only the expiry of the command stops the body before another robot gets its task.",
        needs_watchdog: true,
        run: expiry,
    },
    Trial {
        name: "old line",
        why: "A line can wait in a buffer while a program is frozen. Count `for` from the moment at which you sent the state line `seq`.",
        needs_watchdog: true,
        run: old_line,
    },
    Trial {
        name: "work",
        why: "Work that goes on after a halt or an expiry can pick a load that the fleet has given to another robot.",
        needs_watchdog: false,
        run: work,
    },
    Trial {
        name: "closed socket",
        why: "The socket closes when `robot` dies. Nobody can halt the body then, not even an operator.",
        needs_watchdog: true,
        run: closed_socket,
    },
    Trial {
        name: "restart",
        why: "`robot` restarts after a crash or an update. The body must connect again, and forget its old command and its ids.",
        needs_watchdog: false,
        run: restart,
    },
    Trial {
        name: "newer robot",
        why: "A later `robot` may send more fields and commands. A command without an answer blocks the robot.",
        needs_watchdog: false,
        run: newer_robot,
    },
    Trial {
        name: "lines",
        why: "`robot` drops wrong lines. It hands over its tasks when state lines stop for `robot.silence`, by default 1 s.",
        needs_watchdog: false,
        run: lines,
    },
    Trial {
        name: "settings",
        why: "Traffic control halts a body that is farther from its way than the tolerance.",
        needs_watchdog: false,
        run: |rig| Ok(rig.seen.to_string()),
    },
];

fn hello(rig: &mut Rig<'_>) -> Found {
    rig.connect()?;
    let [x, y, heading] = rig.pose.unwrap_or_default();
    let (sin, cos) = heading.sin_cos();
    rig.line = Some([[x, y], [x + cos * rig.args.distance, y + sin * rig.args.distance]]);
    holds_its_place(rig, [x, y])?;
    stands(rig, "without a command")?;
    Ok(format!("the body stands at ({x:.2}, {y:.2})"))
}

/// A body that steps in place drifts too slowly to show in a second.
fn holds_its_place(rig: &mut Rig<'_>, at: [f64; 2]) -> Result<(), String> {
    let (began, noise) = (Instant::now(), rig.args.noise);
    let mut farthest = 0.0_f64;
    rig.wait(rig.args.rest, |rig| {
        farthest = farthest.max(position(rig).map_or(0.0, |here| distance(here, at)));
        false
    })?;
    rig.seen.noise = farthest;
    let (metres, seconds) = (distance(position(rig)?, at), began.elapsed().as_secs_f64());
    match (metres > noise, farthest > noise) {
        (true, _) => Err(format!(
            "it drifted {metres:.2} m in {seconds:.0} s without a command, or {:.1} m a minute: make it hold its place, or raise --noise if it only sways",
            60.0 * metres / seconds
        )),
        (false, true) => Err(format!("it moved by more than {noise} m without a command")),
        (false, false) => Ok(()),
    }
}

/// Returns how far from its `goal` the body has ended its drive. Like `robot`, this waits for a pose that is late.
fn miss(rig: &mut Rig<'_>, goal: [f64; 2]) -> Result<f64, String> {
    rig.wait(LATE, |rig| !has_left(rig, goal, rig.args.noise))?;
    Ok(distance(position(rig)?, goal))
}

fn drive(rig: &mut Rig<'_>) -> Found {
    let (goal, began) = (far_end(rig)?, Instant::now());
    arrives(rig, goal, "the drive")?;
    let (seconds, off) = (began.elapsed().as_secs_f64(), miss(rig, goal)?);
    if off > TOLERANCE {
        return Err(format!(
            "it answered `done` {off:.2} m from the goal; send a state line before each answer"
        ));
    }
    let speed = (rig.args.distance - off) / seconds;
    if speed > 1.2 * rig.args.speed {
        return Err(format!(
            "it drove {speed:.2} m/s, and `configure` had set a limit of {}",
            rig.args.speed
        ));
    }
    rig.seen.deviation = rig.seen.deviation.max(off);
    stands(rig, "after `done`")?;
    Ok(format!(
        "it arrived after {seconds:.1} s, {off:.2} m from the goal"
    ))
}

fn growing_drive(rig: &mut Rig<'_>) -> Found {
    let (from, goal, began) = (position(rig)?, far_end(rig)?, Instant::now());
    let share = |share: f64| [0, 1].map(|k| from[k] + (goal[k] - from[k]) * share);
    let extend = |rig: &mut Rig<'_>, to| {
        let (id, to) = (rig.term(0.0).id, point(to));
        rig.send(&Control::Extend { id, to });
    };
    rig.command(drive_to(share(0.5)));
    extend(rig, share(0.75));
    let third = distance(from, goal) / 3.0;
    rig.wait(rig.args.timeout, |rig| {
        rig.answer.is_some() || has_left(rig, from, third)
    })?;
    extend(rig, goal);
    answers(rig, End::Done, rig.args.timeout, "the drive")?;
    let (seconds, off) = (began.elapsed().as_secs_f64(), miss(rig, goal)?);
    if off > TOLERANCE.min(distance(from, goal) / 8.0) {
        return Err(format!("it answered `done` {off:.2} m from the last point"));
    }
    extend(rig, from);
    stands(rig, "after `done` and a late `extend`")?;
    Ok(format!("it drove through three points in {seconds:.1} s"))
}

fn halt(rig: &mut Rig<'_>) -> Found {
    // A body needs some way to reach its speed.
    set_out(rig, rig.args.distance / 3.0)?;
    // The command stays valid, so that only the halt can end it.
    rig.send(&Control::Continue(rig.term(LONG)));
    let (from, age) = (position(rig)?, rig.pose_age + rig.heard.elapsed().as_secs_f64());
    rig.halt();
    let seconds = answers(rig, End::Stopped, rig.args.stopping, "the halt")?;
    let metres = distance(from, position(rig)?);
    rig.seen.halt = Some((seconds, metres, rig.args.speed));
    stands(rig, "after `stopped`")?;
    brakes_as_stated(rig, metres, age)?;
    Ok(format!("it stood after {seconds:.2} s"))
}

/// Compares the `metres` of a halt with the body's `braking`. They count from a pose of this `age`.
fn brakes_as_stated(rig: &Rig<'_>, metres: f64, age: f64) -> Result<(), String> {
    let (Some(stated), speed) = (rig.braking(), rig.args.speed) else {
        return Ok(());
    };
    let allowed = speed * (age + REACTION) + speed * speed / (2.0 * stated) + rig.args.noise;
    if metres <= allowed {
        return Ok(());
    }
    Err(format!(
        "it needed {metres:.2} m to stand from {speed} m/s, and its `braking` of {stated} allows {allowed:.2} m: state {:.2} or less",
        speed * speed / (2.0 * (metres - speed * age))
    ))
}

fn expiry(rig: &mut Rig<'_>) -> Found {
    set_out(rig, rig.args.noise)?;
    lets_expire(rig)?;
    rig.stale = None;
    rig.send(&Control::Continue(rig.term(LONG)));
    stands(rig, "after `expired` and a late `continue`")?;
    Ok("it stopped in time, and a late `continue` did not revive the drive".to_owned())
}

fn old_line(rig: &mut Rig<'_>) -> Found {
    let (old, act) = (rig.seq, drive_to(far_end(rig)?));
    // The line is younger than the usual `for`, so that a body must read this one.
    rig.wait(SILENCE / 2.0, |_| false)?;
    let from = position(rig)?;
    let term = Term {
        seq: old,
        seconds: SILENCE / 4.0,
        ..rig.begin()
    };
    rig.renewal = None;
    rig.send(&Command { act, term });
    let what = "a drive that had expired on its way";
    answers(rig, End::Expired, rig.args.stopping, what)?;
    stays_at(rig, from, &format!("on {what}"))?;
    Ok(format!("it refused {what}"))
}

fn work(rig: &mut Rig<'_>) -> Found {
    let work = Act::Work(Work {
        name: "check-body".to_owned(),
        stop: 0,
        epoch: 1,
        action: rig.args.action.clone(),
        parameters: rig
            .args
            .action
            .as_ref()
            .map(|_| rig.args.parameter.iter().cloned().collect()),
        service: LONG,
        load: Vec::new(),
        task: json!({"id": "check-body"}),
    });
    let begin = |rig: &mut Rig<'_>| {
        rig.command(work.clone());
        match rig.wait(WATCHED / 4.0, |rig| rig.answer.is_some())? {
            true => Err(format!(
                "{} at once, so the work cannot be halted: name an --action that takes some seconds, and each --parameter that it needs",
                said(rig)
            )),
            false => Ok(()),
        }
    };
    begin(rig)?;
    rig.send(&Control::Continue(rig.term(LONG)));
    rig.halt();
    let seconds = answers(rig, End::Stopped, rig.args.stopping, "the halt")?;
    if rig.stops_itself() {
        begin(rig)?;
        lets_expire(rig)?;
    }
    Ok(format!("it ended its work {seconds:.2} s after a halt"))
}

fn closed_socket(rig: &mut Rig<'_>) -> Found {
    set_out(rig, rig.args.noise)?;
    // The command stays valid, so that only the closed socket can end it.
    rig.renewal = Some(LONG);
    let seq = rig.seq;
    rig.wait(SILENCE, |rig| rig.seq > seq + 1)?;
    let from = position(rig)?;
    let allowed = rig.args.way_to_stop();
    rig.die(2.0 * rig.args.stopping + 1.5);
    rig.connect()
        .map_err(|why| format!("after the socket had closed, {why}"))?;
    match distance(position(rig)?, from) {
        moved if moved > allowed => Err(format!(
            "it drove {moved:.2} m more, and {allowed:.2} m would do to stop"
        )),
        moved => Ok(format!("it stood after {moved:.2} m")),
    }
}

fn restart(rig: &mut Rig<'_>) -> Found {
    if rig.stops_itself() {
        set_out(rig, rig.args.noise)?;
    }
    rig.die(rig.args.stopping);
    rig.connect().map_err(|why| format!("after the restart, {why}"))?;
    stands(rig, "after its new `hello`")?;
    let home = rig.line.unwrap_or_default()[0];
    arrives(rig, home, "the first drive after the restart")?;
    Ok("it connected again, stood, and drove back to its start".to_owned())
}

fn newer_robot(rig: &mut Rig<'_>) -> Found {
    rig.send(&json!({"weather": {"do": "rain", "id": 1}}));
    let Term { id, seq, seconds } = rig.begin();
    rig.send(&json!({"do": "a-check-that-must-be-refused", "id": id, "seq": seq, "for": seconds}));
    answers(rig, End::Failed, rig.args.timeout, "an unknown command")?;
    let (Term { id, seq, seconds }, [x, y]) = (rig.begin(), position(rig)?);
    rig.send(&json!({"style": {"x": [], "do": "halt"}, "do": "drive", "id": id, "seq": seq, "for": seconds, "x": x, "y": y}));
    answers(rig, End::Done, rig.args.timeout, "a drive with an unknown field")?;
    Ok("it refused an unknown command, and ignored unknown fields".to_owned())
}

fn lines(rig: &mut Rig<'_>) -> Found {
    match (&rig.bad, rig.longest_gap.as_secs_f64()) {
        (Some((first, count)), _) => Err(format!(
            "{count} lines were wrong, the first because of this: {first}"
        )),
        (None, gap) if gap > SILENCE => Err(format!("once no state line came for {gap:.2} s")),
        (None, gap) => Ok(format!(
            "all were valid, with at most {gap:.2} s between two state lines"
        )),
    }
}

/// Drives to `goal`, and expects `done`. An error calls the drive `what`.
fn arrives(rig: &mut Rig<'_>, goal: [f64; 2], what: &str) -> Result<f64, String> {
    rig.command(drive_to(goal));
    answers(rig, End::Done, rig.args.timeout, what)
}

const fn drive_to(to: [f64; 2]) -> Act {
    Act::Drive(point(to))
}

const fn point([x, y]: [f64; 2]) -> Goal {
    Goal {
        x,
        y,
        heading: None,
        site: None,
        leeway: None,
    }
}

fn distance(a: [f64; 2], b: [f64; 2]) -> f64 {
    (a[0] - b[0]).hypot(a[1] - b[1])
}

fn position(rig: &Rig<'_>) -> Result<[f64; 2], String> {
    let [x, y, _] = rig.pose.ok_or("the body has lost its pose")?;
    Ok([x, y])
}

fn far_end(rig: &Rig<'_>) -> Result<[f64; 2], String> {
    let ([start, end], at) = (rig.line.unwrap_or_default(), position(rig)?);
    Ok(if distance(at, start) > distance(at, end) {
        start
    } else {
        end
    })
}

fn has_left(rig: &Rig<'_>, from: [f64; 2], metres: f64) -> bool {
    position(rig).is_ok_and(|at| distance(at, from) > metres)
}

/// Starts a drive, and returns its goal when the body has driven this many `metres`.
fn set_out(rig: &mut Rig<'_>, metres: f64) -> Result<[f64; 2], String> {
    // From the middle of a short line, the drive would end before the trial does.
    let end = far_end(rig)?;
    if !has_left(
        rig,
        end,
        rig.args.way_to_try().max(metres + rig.args.way_to_stop()),
    ) {
        arrives(rig, end, "the drive to the end of the line")?;
    }
    let (from, goal) = (position(rig)?, far_end(rig)?);
    rig.command(drive_to(goal));
    match rig.wait(rig.args.timeout, |rig| {
        rig.answer.is_some() || has_left(rig, from, metres)
    })? {
        false => Err("the body does not set out".to_owned()),
        true if rig.answer.is_some() => Err(format!("{} before the check could begin", said(rig))),
        true => Ok(goal),
    }
}

/// Renews the open command only with lines that name an old state, as those from a buffer do, and expects `expired` in time.
fn lets_expire(rig: &mut Rig<'_>) -> Result<f64, String> {
    rig.stale = Some(rig.seq);
    let left = SILENCE - rig.heard.elapsed().as_secs_f64();
    answers(
        rig,
        End::Expired,
        left + rig.args.stopping,
        "the last `continue` with a new `seq`, which was for 1 s",
    )
}

/// Returns after how many seconds the body has given the `expected` answer.
fn answers(rig: &mut Rig<'_>, expected: End, seconds: f64, after: &str) -> Result<f64, String> {
    let began = Instant::now();
    rig.wait(seconds, |rig| rig.answer.is_some())?;
    match rig.answer.as_ref().map(|answer| answer.is) {
        None => Err(format!(
            "it had not answered `{expected}` {seconds:.2} s after {after}"
        )),
        Some(end) if end == expected => Ok(began.elapsed().as_secs_f64()),
        Some(End::Done) if expected != End::Failed => Err(format!(
            "it answered `done`, and not `{expected}`, after {after}. If it was too near its end, give a longer --distance or --action"
        )),
        Some(_) => Err(format!("{}, and not `{expected}`, after {after}", said(rig))),
    }
}

fn said(rig: &Rig<'_>) -> String {
    match rig.answer.as_ref().map(|answer| (answer.is, &answer.why)) {
        Some((end, Some(why))) => format!("it answered `{end}` ({})", shortened(why)),
        Some((end, None)) => format!("it answered `{end}`"),
        None => "it has not answered".to_owned(),
    }
}

fn stands(rig: &mut Rig<'_>, when: &str) -> Result<(), String> {
    stays_at(rig, position(rig)?, when)
}

fn stays_at(rig: &mut Rig<'_>, at: [f64; 2], when: &str) -> Result<(), String> {
    let (seq, heading) = (rig.seq, rig.pose.unwrap_or_default()[2]);
    let has_turned = |rig: &Rig<'_>| {
        rig.pose
            .is_some_and(|[.., now]| (now - heading).cos() < TURN.cos())
    };
    let mut noise = rig.seen.noise;
    let has_moved = rig.wait(WATCHED, |rig| {
        noise = noise.max(position(rig).map_or(0.0, |here| distance(here, at)));
        has_turned(rig) || has_left(rig, at, rig.args.noise)
    })?;
    rig.seen.noise = noise;
    match has_moved {
        true if has_turned(rig) => Err(format!("it turned by more than {TURN} rad {when}")),
        true => Err(format!("it moved by more than {} m {when}", rig.args.noise)),
        false if rig.seq == seq => Err(format!("it sent no state line for {WATCHED} s {when}")),
        false => Ok(()),
    }
}
