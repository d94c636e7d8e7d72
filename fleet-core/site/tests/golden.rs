//! The types of the protocol against what programs have said. `golden/README.md` explains the transcripts.

use std::collections::BTreeSet;

use fleet_site::Wrong;
use fleet_site::protocol::*;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

const TRANSCRIPTS: [&str; 3] = [
    include_str!("golden/orders.txt"),
    include_str!("golden/documents.txt"),
    include_str!("golden/map.txt"),
];

/// Each step whose first line of output is JSON: its first two words, the rest, and that line.
fn steps() -> Vec<([&'static str; 2], &'static str, &'static str)> {
    let lines: Vec<&str> = TRANSCRIPTS.iter().flat_map(|text| text.lines()).collect();
    let step = |pair: &[&'static str]| {
        let output = pair[1]
            .strip_prefix("= ")
            .filter(|output| output.starts_with(['{', '[']))?;
        let mut words = pair[0]
            .trim_start_matches('~')
            .split(" ... ")
            .next()?
            .splitn(3, ' ');
        Some((
            [words.next()?, words.next()?],
            words.next().unwrap_or_default(),
            output,
        ))
    };
    lines.windows(2).filter_map(step).collect()
}

#[track_caller]
fn same<T: Serialize + DeserializeOwned>(text: &str) {
    let message: T = serde_json::from_str(text).unwrap_or_else(|error| panic!("{error}: {text}"));
    assert_eq!(to_json(&message).to_string(), text);
}

/// What an orchestrator makes of a question, if its reader is in this crate.
fn read(verb: &str, question: &Value) -> Option<Result<Value, Wrong>> {
    Some(match Verb::named(verb)? {
        Verb::Submit => Submit::read(question).map(|order| to_json(&order)),
        Verb::Cancel => Cancel::read(question).map(|order| to_json(&order)),
        Verb::Reopen => Reopen::read(question).map(|order| to_json(&order)),
        Verb::Drain => Drain::read(question).map(|order| to_json(&order)),
        Verb::Pause | Verb::Resume | Verb::Halt => Pause::read(question).map(|order| to_json(&order)),
        Verb::List => List::read(question).map(|order| to_json(&order)),
        Verb::Explain => Explain::read(question).map(|order| to_json(&order)),
        _ => return None,
    })
}

#[test]
fn each_answer_is_read_and_written_the_same() {
    let mut verbs = BTreeSet::new();
    for (words, _, text) in steps() {
        match words {
            ["ask", _] if text.starts_with(r#"{"error":"#) => same::<ErrorAnswer>(text),
            ["ask" | "ctl", "submit"] if !text.starts_with('[') => same::<Submitted>(text),
            ["ctl", "submit"] => same::<Vec<Task>>(text),
            ["ask" | "ctl", "cancel"] => same::<Cancelled>(text),
            ["ask" | "ctl", "reopen"] => same::<Reopened>(text),
            ["ask" | "ctl", "drain"] => same::<Drained>(text),
            ["ask" | "ctl", "pause" | "resume" | "halt"] => same::<Paused>(text),
            ["ask" | "ctl", "explain"] => same::<Explanation>(text),
            ["ask", "list"] => same::<TaskPage>(text),
            ["ctl", "list"] => same::<Vec<TaskState>>(text),
            ["ask", "status"] => same::<Status>(text),
            ["ctl", "status"] => same::<Vec<Status>>(text),
            ["ctl", "health"] if text.contains(r#""nodes""#) => same::<Health>(text),
            ["ctl", "health"] => same::<NodeHealth>(text),
            ["ctl", "resources"] if text.starts_with('[') => same::<Vec<ResourceUse>>(text),
            ["ask", "hold"] | ["ctl", "resources"] => same::<Held>(text),
            ["ask", "settings"] => same::<SettingsState>(text),
            ["ask", "configure"] => same::<Stored>(text),
            ["ask", "rollout" | "update"] => same::<Rollout>(text),
            ["ask", verb] => panic!("no type for the answer to {verb}"),
            _ => continue,
        }
        verbs.extend(Verb::named(words[1]).map(Verb::name));
    }
    assert_eq!(verbs.len(), 15, "{verbs:?}");
}

#[test]
fn each_piece_of_news_is_read_and_written_the_same() {
    let mut kinds = BTreeSet::new();
    for (_, _, text) in steps().into_iter().filter(|([kind, _], ..)| *kind == "news") {
        same::<News>(text);
        let news: News = serde_json::from_str(text).unwrap();
        assert_eq!(news.state.is_some(), news.what == "state", "{text}");
        kinds.insert(news.what);
    }
    assert_eq!(kinds.len(), 9, "{kinds:?}");
}

#[test]
fn each_question_of_fleetctl_is_read_and_written_the_same() {
    let mut verbs = BTreeSet::new();
    for ([_, verb], _, text) in steps().into_iter().filter(|([kind, _], ..)| *kind == "sent") {
        match Verb::named(verb).unwrap() {
            Verb::Halt => same::<Halt>(text),
            Verb::Status => same::<GetStatus>(text),
            Verb::Hold => same::<Hold>(text),
            Verb::Update => same::<Update>(text),
            Verb::Configure => same::<Configure>(text),
            _ => {
                let question = serde_json::from_str(text).unwrap();
                assert_eq!(read(verb, &question).unwrap().unwrap().to_string(), text);
            }
        }
        verbs.insert(verb);
    }
    assert_eq!(verbs.len(), 12, "{verbs:?}");
}

#[test]
fn a_wrong_question_is_refused_in_the_recorded_words() {
    let mut refused = 0;
    for ([kind, verb], question, text) in steps() {
        let question = serde_json::from_str(question).ok().filter(|_| kind == "ask");
        if let Some(Err(wrong)) = question.and_then(|question| read(verb, &question)) {
            assert_eq!(to_json(&ErrorAnswer::new(wrong, false)).to_string(), text);
            refused += 1;
        }
    }
    assert_eq!(refused, 23);
}

#[test]
fn an_answer_of_another_build_is_read_and_passed_on_as_it_came() {
    let robot = json!({ "robot": "r", "alive": true, "activity": "dancing", "later": [1] });
    let json = json!({ "leads": true, "robots": [robot], "tasks": { "open": 2, "later": 1 }, "later": {} });
    let status = Received::<Status>::read(json.clone()).unwrap();
    assert!(status.leads && status.is_ready());
    assert_eq!((status.alive(), status.tasks.left()), (1, 2));
    assert_eq!(
        (&status.robots[0].state.halt, status.robots[0].heard),
        (&None, None)
    );
    assert_eq!(to_json(&status), json);

    let node = json!({ "node": "r", "restriction": { "effect": "later", "lost": [] } });
    let node: NodeHealth = serde_json::from_value(node).unwrap();
    assert_eq!((node.restriction, node.level), (None, None));
}
