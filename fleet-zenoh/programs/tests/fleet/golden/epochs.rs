//! Epochs are compared by what is promised of them: their order, and which are equal.
//!
//! Their counts depend on the machine. An offer that is given up before it is answered uses one up.

use serde_json::Value;

/// The keys that name the task or resource to which the epochs in and below an object belong.
const SUBJECTS: [&str; 4] = ["task", "resource", "id", "name"];

/// An epoch is written as its count, or as a list that begins with its count.
fn count_of(epoch: &mut Value) -> Option<&mut Value> {
    match epoch {
        Value::Array(parts) => parts.first_mut(),
        count => Some(count),
    }
}

/// Leaves of a count only whether it is zero, which means that there was no owner yet.
pub(super) fn mask(epoch: &mut Value) {
    if let Some(count) = count_of(epoch).filter(|count| count.as_u64() > Some(0)) {
        *count = 1.into();
    }
}

/// The epochs of a transcript so far: the subject, the recorded count, and that of this run.
#[derive(Default)]
pub(super) struct Epochs(Vec<(String, u64, u64)>);

impl Epochs {
    /// Compares each epoch of an output with the earlier ones of its subject. Once masked, both outputs must be equal.
    pub(super) fn compare(&mut self, recorded: &[String], output: &[String]) -> Result<(), String> {
        for ((subject, then), (_, now)) in counts(recorded).into_iter().zip(counts(output)) {
            for (_, earlier_then, earlier_now) in self.0.iter().filter(|(other, ..)| *other == subject) {
                if then.cmp(earlier_then) != now.cmp(earlier_now) {
                    return Err(format!(
                        "{subject} has the epochs {earlier_now} and {now}, but {earlier_then} and {then} are recorded"
                    ));
                }
            }
            self.0.push((subject, then, now));
        }
        Ok(())
    }
}

/// The subject and the count of each epoch in these lines.
fn counts(lines: &[String]) -> Vec<(String, u64)> {
    let mut found = Vec::new();
    for mut value in lines.iter().filter_map(|line| serde_json::from_str(line).ok()) {
        collect(&mut value, "", &mut found);
    }
    found
}

fn collect(value: &mut Value, outer: &str, found: &mut Vec<(String, u64)>) {
    let own = SUBJECTS.iter().find_map(|key| value.get(key)?.as_str());
    let subject = own.unwrap_or(outer).to_owned();
    let count = value.get_mut("epoch").and_then(|epoch| count_of(epoch)?.as_u64());
    found.extend(count.map(|count| (subject.clone(), count)));
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| collect(item, &subject, found)),
        Value::Object(fields) => fields
            .values_mut()
            .for_each(|field| collect(field, &subject, found)),
        _ => {}
    }
}

#[test]
fn other_counts_pass_but_another_order_does_not() {
    let lines = |[bay, holder, door]: [u64; 3]| {
        [
            format!(r#"{{"epoch":{bay},"resource":"bay"}}"#),
            format!(r#"[{{"holders":[{{"epoch":{holder}}}],"name":"bay"}}]"#),
            format!(r#"{{"epoch":[{door},1,"o1"],"task":"door"}}"#),
        ]
    };
    let passes = |recorded, run| Epochs::default().compare(&lines(recorded), &lines(run)).is_ok();
    assert!(passes([1, 1, 1], [2, 2, 1]) && passes([1, 2, 1], [2, 5, 9]));
    assert!(!passes([1, 1, 1], [1, 2, 1]));
    assert!(!passes([1, 2, 1], [2, 2, 1]) && !passes([1, 2, 1], [3, 2, 1]));

    let masked = |counts| super::mask::lines("", &lines(counts));
    assert_eq!(masked([1, 1, 1]), masked([2, 3, 4]));
    assert_ne!(masked([1, 1, 1]), masked([1, 1, 0]));
}
