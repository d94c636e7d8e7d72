//! What is printed in the end.

use std::io;

use fleet_simulator::study::{self, Table};

use crate::summary::{Count, Failure, Smaller, Summary};

/// Failures that are printed; all that are kept are in the JSON.
const SHOWN: usize = 10;

pub(crate) fn print(json: bool, summary: &Summary) -> io::Result<()> {
    match json {
        true => study::print(&(serde_json::to_string_pretty(summary)? + "\n")),
        false => study::print(&text(summary)),
    }
}

fn text(summary: &Summary) -> String {
    let mut text = format!("{}\n", coverage(summary).text());
    if !summary.never.is_empty() && summary.seeds > 0 {
        text += &format!("never happened: {}\n", summary.never.join("; "));
    }
    let lines = [
        ("seeds", seeds(summary)),
        (
            "time",
            format!("{:.1} s on {} threads", summary.wall, summary.threads),
        ),
        ("seeds a second", format!("{:.1}", summary.seeds_per_second)),
        ("broken promises", violations(summary)),
    ];
    for (name, value) in lines {
        text += &format!("{name:<16}{value}\n");
    }
    for failure in summary.failures.iter().take(SHOWN) {
        text += &format!("\n{}\n", told(failure));
    }
    if summary.failed > SHOWN as u64 {
        text += &format!("\nand {} more\n", summary.failed - SHOWN as u64);
    }
    text.extend(summary.smaller.iter().map(needs));
    text
}

fn coverage(summary: &Summary) -> Table {
    let row = |(name, Count { times, seeds }): (&&str, &Count)| {
        let mark = if *seeds == 0 { "NEVER" } else { "" };
        vec![
            name.to_string(),
            times.to_string(),
            seeds.to_string(),
            mark.into(),
        ]
    };
    let heads = ["what happened", "times", "in seeds", ""];
    Table::new(1, heads, summary.coverage.iter().map(row))
}

fn seeds(summary: &Summary) -> String {
    match summary.seeds {
        0 => "none".into(),
        1 => format!("1, number {}", summary.from),
        many => format!("{many} from {}", summary.from),
    }
}

fn violations(summary: &Summary) -> String {
    if summary.failed == 0 {
        return "none".into();
    }
    let named: Vec<String> = summary
        .violations
        .iter()
        .map(|(promise, seeds)| format!("{promise} in {seeds}"))
        .collect();
    format!("{} (of {} seeds that failed)", named.join(", "), summary.failed)
}

/// A failure, and the command that shows it again.
pub(crate) fn told(Failure { seed, broken, replay }: &Failure) -> String {
    format!("seed {seed} breaks {broken}\n  {replay}")
}

fn needs(smaller: &Smaller) -> String {
    let mut text = format!(
        "\nseed {} made smaller breaks {}\n  {}\n  parts that are left, of {}:\n",
        smaller.seed,
        smaller.broken,
        smaller.replay,
        smaller.left_out.len() + smaller.parts.len(),
    );
    for part in &smaller.parts {
        text += &format!("    {}\n", crate::trace::short(part));
    }
    text
}
