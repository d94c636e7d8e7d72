//! Tasks with names and actions as values and as bytes.

use fleet_core::ledger::{Entry, TaskRecord};
use fleet_core::message::{Between, KINDS, Message};
use fleet_core::{Ability, Action, Place, Stop, Task, TaskId, TaskSpec, UtcTime, wire};
use proptest::prelude::*;

use crate::wire::golden::{bytes, hex};

fn plain() -> Task {
    let mut spec = TaskSpec::new(TaskId::from_u128(1), vec![Stop::at(Place::Site(2)); 10]);
    spec.note = vec![7];
    spec.on_loss = fleet_core::OnLoss::Retry;
    Task::new(spec).unwrap()
}

fn small() -> Task {
    let action = Action::new("pick")
        .unwrap()
        .with("a", true)
        .unwrap()
        .with("b", -2)
        .unwrap();
    let action = action.with("c", 0.5).unwrap().with("d", "x").unwrap();
    let mut spec = plain().into_spec();
    spec.stops.truncate(1);
    Task::new(spec)
        .unwrap()
        .named("n")
        .unwrap()
        .with_action(0, action)
        .unwrap()
}

/// The need of the action; the task's own id in `after`; and in the note name, actions and note.
const TASK: &str = "1000000000000000000000000000000001 01 0102000000 000000 01 \
    0111726f626f742e616374696f6e2e7069636b 011000000000000000000000000000000001 00 000000 \
    25 01016e 0100047069636b 04 01610001 01620103 016302000000000000e03f 0164030178 0107";

#[test]
fn details_keep_their_bytes_in_entries_and_travel_in_frames() {
    let record = TaskRecord::new(small().into(), UtcTime::from_micros(0));
    let rest = postcard::to_vec(&(record.submitted, &record.state, record.order)).unwrap();
    let golden = format!("{TASK}{}", hex(&rest));
    let entry = Entry::Record(record.clone());
    assert_eq!(hex(&entry.encode()), hex(&bytes(&format!("0100{golden}"))));
    assert_eq!(Entry::decode(&entry.encode()), Ok(entry));

    let records = Between::Records {
        records: vec![record],
        scope: None,
        echo: true,
    };
    let message = Message::Witness(0, records);
    let frame = wire::encode(&message);
    assert_eq!(wire::kind(&frame).map(|kind| KINDS[kind]), Some("witness"));
    assert_eq!(wire::decode(&frame, frame.len()), Ok(message));
}

#[test]
fn a_result_has_the_bytes_that_it_always_had() {
    let golden =
        bytes("010c 1000000000000000000000000000000001 02 0304 1000000000000000000000000000000009 026f6b");
    let Ok(Entry::Result(result)) = Entry::decode(&golden) else {
        panic!("no result");
    };
    let read = (result.task(), result.stop(), result.epoch().count, result.text());
    assert_eq!(read, (TaskId::from_u128(1), 2, 3, "ok"));
    assert_eq!(Entry::Result(result).encode(), golden);
}

#[test]
fn a_task_needs_the_abilities_of_its_present_actions() {
    let task = small().with_action(0, Action::new("drop").unwrap()).unwrap();
    assert_eq!(
        Vec::from_iter(task.needs()),
        [&Ability::of_action("drop").unwrap()]
    );
    assert_eq!(task.with_spec(task.clone().into_spec()).as_ref(), Ok(&task));
    assert!(!task.lacks_actions() && Task::new(task.into_spec()).unwrap().lacks_actions());
}

#[test]
fn what_is_beyond_a_limit_is_refused_by_its_field() {
    let pick = || Action::new("pick").unwrap();
    let large = pick().with("text", "x".repeat(1_000)).unwrap();
    let too_many = (0..10).try_fold(plain(), |task, stop| task.with_action(stop, large.clone()));
    let fields = [
        Action::new("").unwrap_err(),
        Action::new("Pick").unwrap_err(),
        Action::new(&"a".repeat(33)).unwrap_err(),
        pick().with("a b", true).unwrap_err(),
        pick().with("force", f64::NAN).unwrap_err(),
        large.clone().with("more", "x".repeat(20)).unwrap_err(),
        too_many.unwrap_err(),
        plain().with_action(10, pick()).unwrap_err(),
        plain().named("").unwrap_err(),
        plain().named("a\nb").unwrap_err(),
        plain().named(&"a".repeat(129)).unwrap_err(),
    ];
    let expected =
        "action action action parameters parameters.force parameters actions stops[10].action name name name";
    assert_eq!(fields.map(|invalid| invalid.field).join(" "), expected);
}

fn action() -> impl Strategy<Value = Action> {
    ("[a-z-]{1,32}", any::<(bool, i64)>(), -1e9..1e9_f64, ".{0,40}").prop_map(
        |(name, (flag, whole), number, text)| {
            let action = Action::new(&name)
                .unwrap()
                .with("flag", flag)
                .unwrap()
                .with("whole", whole)
                .unwrap();
            let action = action
                .with("number", number)
                .unwrap()
                .with("round", number.round())
                .unwrap();
            action.with("text", text).unwrap()
        },
    )
}

proptest! {
    /// V3.
    #[test]
    fn a_task_with_details_is_equal_when_it_is_read_back(
        name in proptest::option::of("\\PC{1,32}"),
        actions in proptest::collection::vec((0..10_usize, action()), 0..4),
    ) {
        let task = actions.into_iter().fold(plain(), |task, (stop, action)| task.with_action(stop, action).unwrap());
        let task = name.into_iter().fold(task, |task, name| task.named(&name).unwrap());
        let json = serde_json::to_string(&task).unwrap();
        prop_assert_eq!(&serde_json::from_str::<Task>(&json).unwrap(), &task);
        let bytes = postcard::to_vec(&task).unwrap();
        prop_assert_eq!(&postcard::from_bytes::<Task>(&bytes).unwrap(), &task);
    }
}
