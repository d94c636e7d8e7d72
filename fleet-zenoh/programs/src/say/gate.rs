//! Who may take part in the fleet, as sentences for operators.

use fleet_core::output::{Difference, Outside};
use fleet_core::{Event, Node, NodeId};
use fleet_zenoh::site::shared;
use tracing::Level;

use super::line::{Line, line};
use crate::names;

/// What is to be said of `event` at `node`, which is called `me`.
pub(super) fn about_gate(me: &str, event: &Event, node: &Node) -> Option<Line> {
    match event {
        Event::Joined { boot, heard } if heard.is_empty() && node.unanswered().next().is_some() => {
            let text = format!(
                "{me} is up, start {boot}, and no orchestrator has answered yet: check that they run, that the name of the fleet and link.connect or link.seeds are right, and with certificates that their access.json lists {me}"
            );
            line(Level::WARN, "times that it joined", text)
        }
        Event::Joined { boot, heard } => {
            let answered = match heard.is_empty() {
                true => String::new(),
                false => format!("; {} answered", list(heard)),
            };
            let text = format!("{me} takes part in the fleet, start {boot}{answered}");
            line(Level::INFO, "times that it joined", text)
        }
        Event::KeptOut(outside @ Outside::Unanswered(_)) => {
            line(Level::WARN, "times that it was kept out", kept_out(me, outside))
        }
        Event::KeptOut(outside) => line(Level::ERROR, "times that it was kept out", kept_out(me, outside)),
        Event::Adopted { from, differences } => {
            let changes = changes(differences)?;
            let text = format!(
                "{me} takes the settings of its fleet from {}: {changes}",
                names::node(*from)
            );
            line(Level::INFO, "settings that it took over", text)
        }
        Event::Namesake { node, .. } => {
            let name = names::node(*node);
            let text = format!(
                "two processes want to be {name}: the one that works goes on, the other one is kept out. Stop it, or give it \
                 another id"
            );
            line(Level::ERROR, "names that two processes want", text)
        }
        Event::Recalled { tasks } if node.config().witnesses.len() > 1 => {
            let text = format!(
                "this orchestrator began without current data of its own, which is normal on the first start, after a long absence, or with a copied folder. It has learned of {tasks} open tasks from other programs or from clients"
            );
            line(Level::INFO, "memories that were lost", text)
        }
        Event::Recalled { tasks } => {
            let text = format!(
                "this orchestrator began with an empty data folder. On the first start that is normal. Open tasks that it has \
                 learned of since: {tasks}. If the folder was lost, submit the missing tasks again: with the same ids that \
                 does no harm"
            );
            line(Level::WARN, "memories that were lost", text)
        }
        _ => None,
    }
}

/// Why `me` does not take part, and what to do.
pub fn kept_out(me: &str, outside: &Outside) -> String {
    match outside {
        Outside::NameInUse { by, silence } => format!(
            "{me} is kept out of the fleet: another process works under this name, {} heard it {:.1} s ago. Stop one of the two, \
             or give it another id",
            names::node(*by),
            silence.as_secs_f64()
        ),
        Outside::Settings { with, differences } => {
            let with = names::node(*with);
            format!(
                "{me} is kept out of the fleet, because most orchestrators are set up in another way: {}. Give all the same \
                 settings, and start this one again",
                compare(differences, me, &with)
            )
        }
        Outside::Copy => format!(
            "{me} waits: its data folder is a copy. Start the others. If none has its own folder, stop all, and run each \
             copy once with --trust-copy"
        ),
        Outside::BesideCopy(other) => format!(
            "{me} waits: it has no memory, and {} has a copy. Start the others. If none has its own folder, stop all, and \
             run the copy once with --trust-copy",
            names::node(*other)
        ),
        other => shared::news::kept_out(me, other),
    }
}

fn compare(differences: &[Difference], here: &str, there: &str) -> String {
    let one = |difference: &Difference| {
        let values = [&difference.here, &difference.there].map(|value| names::readable(value));
        let key = setting(&difference.key);
        format!("{key} is {} in {here}, {} in {there}", values[0], values[1])
    };
    differences.iter().map(one).collect::<Vec<_>>().join("; ")
}

/// Lists the settings that a robot has replaced with the fleet's. Returns `None` if none is worth a line.
fn changes(differences: &[Difference]) -> Option<String> {
    // Only orchestrators place resources and find chargers on the map, so these differ even if all read the same file.
    let is_expected = |it: &Difference| it.key == "resources" || (it.key == "chargers" && it.here == "[]");
    let one = |difference: &Difference| {
        let values = [&difference.there, &difference.here].map(|value| names::readable(value));
        format!("{} is {}, not {}", setting(&difference.key), values[0], values[1])
    };
    let changes = Vec::from_iter(differences.iter().filter(|it| !is_expected(it)).map(one));
    (!changes.is_empty()).then(|| changes.join("; "))
}

/// The name of a field of the core's settings in a settings file, if it has one there.
fn setting(key: &str) -> String {
    match key {
        "witnesses" => "orchestrators".into(),
        "scheme" => "priority".into(),
        "rule" => "algorithm".into(),
        "heartbeat" | "lease" | "suspicion" | "remember" | "gather" | "auction" | "retry" | "reoffer"
        | "settle" | "commit" | "absence" | "keep" => format!("timing.{key}"),
        _ => key.into(),
    }
}

fn list(nodes: &[NodeId]) -> String {
    let names: Vec<String> = nodes.iter().map(|node| names::node(*node)).collect();
    names.join(", ")
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn id(name: &str) -> NodeId {
        NodeId::from_u128(names::id(name).unwrap())
    }

    #[test]
    fn a_difference_is_told_by_the_names_of_the_settings_file() {
        let list = |names: [&str; 2]| format!("[{}, {}]", id(names[0]), id(names[1]));
        let outside = Outside::Settings {
            with: id("two"),
            differences: vec![Difference {
                key: "witnesses".into(),
                here: list(["two", "one"]),
                there: list(["one", "two"]),
            }],
        };
        let text = kept_out("one", &outside);
        assert!(
            text.contains("orchestrators is [two, one] in one, [one, two] in two"),
            "{text}"
        );
    }

    #[test]
    fn a_name_that_is_in_use_says_who_hears_the_other_process() {
        let silence = Duration::from_millis(340);
        let text = kept_out(
            "robot-7",
            &Outside::NameInUse {
                by: id("one"),
                silence,
            },
        );
        assert!(text.contains("one heard it 0.3 s ago"), "{text}");
    }
}
