//! What a person does about an incident, in its order. A step that is done is no longer listed.

use fleet_site::protocol::{HaltRecord, IncidentStep};
use serde_json::json;

use super::groups::Group;
use super::safety::{self, Visit, protect};
use super::step::{look_at_robot, look_at_task, step};
use crate::shapes::{Fleet, Stranded};
use crate::troubles::{Cause, DOUBTED, FALLEN, MANUAL, NAMED, NO_BODY, SECURED, TOO_NEAR};

const STAND_UP: &str = "Stand the robot up. It goes on when the halt has ended.";

pub(super) fn of(group: &Group<'_>, fleet: &Fleet) -> Vec<IncidentStep> {
    match &group.cause {
        Cause::Robot(robot) => of_robot(robot, group, fleet),
        Cause::Closure(name) => {
            let open = ("floor", json!({ "open": name }));
            vec![step(
                "When the floor is clear, open it. The work then goes on.",
                [open],
            )]
        }
        Cause::Trouble(id) => of_kind(id, group, fleet),
    }
}

fn of_robot(robot: &str, group: &Group<'_>, fleet: &Fleet) -> Vec<IncidentStep> {
    if fleet.retired.iter().any(|retired| retired == robot) {
        return protect(Visit::Robot(robot), Vec::new(), fleet);
    }
    let has = |id: &str| group.subjects(id).iter().any(|subject| subject.name == robot);
    let is_silent = has("silent") || !fleet.conditions.contains_key(robot);
    let may_move = safety::is_silent_with_lease(robot, fleet);
    let loads = Vec::from_iter(fleet.stranded.iter().filter(|load| load.robot == robot));
    // What needs nobody on the floor comes first.
    let mut remote = Vec::new();
    let look = match is_silent {
        true => format!("Look at {robot}, and get it going if you can."),
        false if has(FALLEN) => format!("Secure {robot} as its maker says, and look at its load."),
        false if has(DOUBTED) => format!("Look where {robot} really is."),
        false if has("empty") => format!("Bring {robot} to a charger."),
        false if has(NO_BODY) => {
            let restart =
                format!("Start the body program of {robot} again. If that does not help, go on below.");
            remote.push(step(&restart, []));
            format!("Look at {robot}, and at what it carries.")
        }
        false if loads.is_empty() => format!("Look at {robot}, and clear whatever is in its way."),
        false => format!("Look at {robot}, and at what it carries."),
    };
    let can_drive = !is_silent && ![FALLEN, DOUBTED, "empty", NO_BODY, SECURED].into_iter().any(has);
    let movable = loads.iter().filter(|load| can_drive && load.certain);
    remote.extend(movable.take(NAMED).map(|load| send_away(load)));
    let mut steps = vec![look_at_robot(robot, &look)];
    steps.extend(has(FALLEN).then(|| step(STAND_UP, [])));
    if has(DOUBTED) {
        steps.extend(end_doubts(&[robot]));
    }
    steps.extend(loads.iter().take(NAMED).map(|load| take_off(load)));
    if is_silent {
        steps.extend(free(robot, fleet, may_move));
    }
    let own = Some(Cause::Robot(robot.to_owned()));
    let tasks = group
        .subjects("needs-person")
        .iter()
        .filter(|task| task.cause == own);
    let tasks = Vec::from_iter(tasks.map(|task| task.name.as_str()));
    steps.extend(tasks.iter().take(NAMED).map(|task| hand_over(task, &loads)));
    if is_silent {
        let text = format!("If {robot} stays away, retire it.");
        let mut retire = step(&text, [("retire", json!({ "robot": robot }))]);
        retire.waits = may_move || !loads.is_empty() || !tasks.is_empty();
        steps.push(retire);
    } else if fleet.halts.iter().any(|halt| halt.covers(robot)) {
        steps.extend(end_halts(&[robot], fleet));
    } else if has("halted") || !tasks.is_empty() {
        let text = format!("Or let {robot} go on, if it can.");
        steps.push(step(&text, [("resume", json!({ "robots": [robot] }))]));
    }
    [remote, protect(Visit::Robot(robot), steps, fleet)].concat()
}

fn hand_over(task: &str, loads: &[&Stranded]) -> IncidentStep {
    let has_load = loads.iter().any(|load| load.task.as_deref() == Some(task));
    let why = match has_load {
        true => "",
        false => " It is set to wait for a person when its robot is lost, whether or not it has begun.",
    };
    let order = json!({ "tasks": [task] });
    let text = format!("Give {task} to another robot, or cancel it.{why}");
    let mut step = step(&text, [("reopen", order.clone()), ("cancel", order)]);
    // Another robot would find nothing to pick up.
    step.waits = has_load;
    step
}

/// The order names the robots, so that nobody confirms a doubt that they have not seen.
fn end_doubts(robots: &[&str]) -> [IncidentStep; 2] {
    let confirm = ("confirm-pose", json!({ "robots": robots }));
    [
        step(
            "If the new pose is wrong, localise the robot. It then goes on by itself.",
            [],
        ),
        step("If the new pose is right, confirm it.", [confirm]),
    ]
}

/// One step for each halt of these robots, so that nobody ends the halt of somebody else unawares.
fn end_halts(robots: &[&str], fleet: &Fleet) -> Vec<IncidentStep> {
    let end = |halt: &HaltRecord| {
        let lock = if halt.locked { "the locked " } else { "" };
        let by = halt
            .by
            .as_ref()
            .map_or_else(String::new, |by| format!(" by {by}"));
        let why = halt
            .why
            .as_ref()
            .map_or_else(String::new, |why| format!(" ({why})"));
        let scope = match halt.robots.len() {
            _ if halt.all => " of the whole site".to_owned(),
            1 => String::new(),
            count => format!(" of {count} robots"),
        };
        let text = format!(
            "When nobody is in the way, end {lock}{}{scope}{by}{why}.",
            halt.name
        );
        step(&text, [("resume", json!({ "halts": [halt.name] }))])
    };
    // A halt that protects a person ends as the last step of its own incident.
    let covers = |halt: &&HaltRecord| {
        safety::robot_of(halt).is_none() && robots.iter().any(|robot| halt.covers(robot))
    };
    fleet.halts.iter().filter(covers).take(NAMED).map(end).collect()
}

fn send_away(load: &Stranded) -> IncidentStep {
    let of = load.task.as_deref().unwrap_or("finished tasks");
    let text =
        format!("Let the robot take the load of {of} to a place. To take it off by hand, go on below.");
    step(
        &text,
        [("unload", json!({ "robot": load.robot, "task": load.task }))],
    )
}

fn take_off(load: &Stranded) -> IncidentStep {
    let mut orders = vec![("clear", json!({ "robot": load.robot, "task": load.task }))];
    let text = match (&load.task, load.ended) {
        (Some(task), false) => {
            orders.push((
                "clear",
                json!({ "robot": load.robot, "task": task, "delivered": true }),
            ));
            format!("Take the load of {task} back to where it was picked up, or deliver it by hand.")
        }
        (Some(task), true) => format!("Take the load of {task} off."),
        (None, _) => "Take off what finished tasks have left on it.".to_owned(),
    };
    step(&text, orders)
}

/// The fleet keeps the floor and the resources of a silent robot until a person has looked.
fn free(robot: &str, fleet: &Fleet, may_move: bool) -> Vec<IncidentStep> {
    let mut steps = Vec::new();
    if fleet.floor.iter().any(|floor| floor.rooms.contains_key(robot)) {
        let remove = ("floor", json!({ "remove": robot }));
        steps.push(step(&format!("Take {robot} off the floor."), [remove]));
    }
    for used in &fleet.resources {
        if used
            .holders
            .iter()
            .any(|holder| !holder.watched && holder.robot == robot)
        {
            let resource = &used.resource.name;
            let free = ("free", json!({ "resource": resource, "robot": robot }));
            steps.push(step(&format!("Take {robot} out of {resource}."), [free]));
        }
    }
    for step in steps.iter_mut().filter(|_| may_move) {
        step.waits = true;
        step.text += " It may still move: wait until it counts as lost.";
    }
    steps
}

/// The steps of all that share one kind of trouble.
fn of_kind(id: &str, group: &Group<'_>, fleet: &Fleet) -> Vec<IncidentStep> {
    let subjects = group.subjects(id);
    let Some(first) = subjects.first().map(|subject| subject.name.as_str()) else {
        return Vec::new();
    };
    let say = |text: &str| step(text, []);
    let at_first = |text: &str| protect(Visit::Robot(first), vec![look_at_robot(first, text)], fleet);
    let at_each = |text: &str, more: &[IncidentStep]| {
        protect(
            Visit::Floor(id),
            [&[look_at_robot(first, text)][..], more].concat(),
            fleet,
        )
    };
    match id {
        "no-majority" | "silent-orchestrator" => {
            vec![say("Start the silent orchestrators, or repair their links.")]
        }
        "silent" => vec![look_at_robot(
            first,
            "So many at once point to the network: check its access points.",
        )],
        "empty" => at_each("Bring them to chargers.", &[]),
        NO_BODY => vec![say("Start the body programs again.")],
        FALLEN => at_each(
            "Secure each robot as its maker says, and look at its load.",
            &[say(STAND_UP)],
        ),
        DOUBTED => {
            let robots = Vec::from_iter(subjects.iter().map(|robot| robot.name.as_str()));
            at_each("Look where each robot really is.", &end_doubts(&robots))
        }
        MANUAL => vec![look_at_robot(
            first,
            "When the work by hand is over, switch back to automatic mode.",
        )],
        TOO_NEAR => at_first("Move the robots apart."),
        "halted" => {
            let robots = Vec::from_iter(subjects.iter().map(|robot| robot.name.as_str()));
            // A leader of an earlier build lists no halts.
            if !fleet.halts.is_empty() {
                return end_halts(&robots, fleet);
            }
            vec![step(
                "When nobody is in the way, resume.",
                [("resume", json!({ "robots": robots }))],
            )]
        }
        "blocked" => at_first("See what is in the way, and clear it."),
        "overrun" => at_first("See what keeps the robot. Help it, or cancel its task."),
        "stranded" => at_each("Look at each robot, and take its load off.", &[]),
        "needs-person" => vec![look_at_task(first, "Look at each task, and reopen or cancel it.")],
        "impossible" => vec![look_at_task(
            first,
            "Bring a robot that can do the work, or cancel it.",
        )],
        "unreachable" => {
            let text =
                "See on the map what is in the way. Cancel the work, or go on below to clear the path.";
            let clear = protect(Visit::Floor(id), vec![say("Clear the path.")], fleet);
            [vec![look_at_task(first, text)], clear].concat()
        }
        "starving" => vec![say("Bring more robots, or submit fewer tasks as critical.")],
        "overdue" => vec![look_at_task(
            first,
            "See why the work is late. A higher priority may help.",
        )],
        _ if id.starts_with("check:webhook:") => vec![
            say("Tell those who run the receiver. It must answer each event with 2xx, within 10 s."),
            say("Then wait: the orchestrator tries again by itself, and sends the events that have waited."),
        ],
        _ => Vec::new(),
    }
}
