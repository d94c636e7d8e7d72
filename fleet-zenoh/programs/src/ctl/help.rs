//! The help of `fleetctl`: its commands in groups, each with the flags that it uses.

use clap::{Command, CommandFactory};

use super::CommandLine;
use crate::cli;

/// A title, and the commands below it.
type Group = (&'static str, &'static [&'static str]);

/// The groups, in the order of the help.
#[rustfmt::skip]
const GROUPS: &[Group] = &[
    ("Daily work", &["status", "list", "watch", "explain", "estimate", "submit", "change", "cancel", "pause", "resume", "halt", "charge"]),
    ("When something is stuck", &["health", "resources", "traffic", "confirm-pose", "reopen", "clear", "unload", "recover"]),
    ("Change the fleet", &["settings", "drain", "retire", "rollout"]),
    ("Look back", &["report", "events", "replay"]),
    ("Access and encryption", &["token", "certs", "keys"]),
    ("Prepare a site", &["found", "map", "vda", "rounds", "place", "manifests", "completions"]),
];
/// The title of the commands that no group names.
const OTHERS: &str = "Other commands";

/// The flags of the fleet that a command needs to reach the orchestrators.
const FLAGS: &[&str] = &["config", "fleet", "connect", "certs", "trusted-network"];

const EXAMPLES: &str = "\
Examples:
  fleetctl --connect quic/127.0.0.1:7447 status    show the robots, and count the tasks
  fleetctl --config site.toml submit orders.csv   submit the tasks of a table";

/// Returns the command line of `fleetctl`, with its help.
pub(super) fn command() -> Command {
    let command = CommandLine::command()
        .mut_args(cli::list_only(FLAGS))
        .mut_args(cli::short_help(&[
            "json", "timeout", "config", "fleet", "connect", "certs",
        ]))
        .mut_subcommands(with_its_flags);
    with_groups(command.after_help(EXAMPLES), GROUPS)
}

/// Lists those flags of the fleet that `command` uses.
fn with_its_flags(command: Command) -> Command {
    let used: &[&str] = match command.get_name() {
        "submit" => &["config", "fleet", "connect", "certs", "map", "zone"],
        "rollout" => &["config", "fleet", "connect", "certs", "zone"],
        "report" | "events" | "replay" => &["config", "data", "key-file", "zone"],
        "keys" => &["config", "data", "key-file"],
        "token" => &["config", "certs"],
        "map" | "vda" => &["config", "map"],
        "rounds" => &["config", "map", "zone"],
        "manifests" => &["fleet", "strategy", "algorithm", "priority", "zone"],
        "place" | "completions" => &[],
        _ => FLAGS,
    };
    cli::list_only_in(command, used)
}

/// Lists the commands of `program` in `groups`. To fit on a screen, `-h` describes only those of the first group.
fn with_groups(program: Command, groups: &[Group]) -> Command {
    let (header, literal) = (
        program.get_styles().get_header(),
        program.get_styles().get_literal(),
    );
    let mut left: Vec<&Command> = program
        .get_subcommands()
        .filter(|command| !command.is_hide_set())
        .collect();
    let width = left
        .iter()
        .map(|command| command.get_name().len())
        .max()
        .unwrap_or(0);
    let mut sections = Vec::new();
    for (title, names) in groups {
        let take =
            |name: &&str| Some(left.remove(left.iter().position(|command| command.get_name() == *name)?));
        sections.push((*title, names.iter().filter_map(take).collect()));
    }
    sections.push((OTHERS, left));

    let (mut short, mut long) = (String::new(), String::new());
    for (title, commands) in sections.iter().filter(|(_, commands)| !commands.is_empty()) {
        long += &format!("\n{header}{title}:{header:#}\n");
        for command in commands {
            let (name, about) = (
                command.get_name(),
                command.get_about().cloned().unwrap_or_default(),
            );
            long += &format!("  {literal}{name:width$}{literal:#}  {about}\n");
        }
        if short.is_empty() {
            short = format!("{long}\n");
        } else {
            let names = Vec::from_iter(commands.iter().map(|command| command.get_name()));
            short += &format!("{header}{title}:{header:#} {}\n", names.join(", "));
        }
    }
    // Clap has one heading for all commands, and one template for both kinds of help. So the lists take the place of
    // `before_help`, which has a short and a long form, and changes neither man pages nor completions.
    let template = format!(
        "{{about}}{{after-help}}\n\n{{usage-heading}} {{usage}}\n\n{{before-help}}{header}Options:{header:#}\n{{options}}\n\n\
         `fleetctl help COMMAND` has the flags of a command."
    );
    program
        .before_help(short.trim().to_owned())
        .before_long_help(long.trim().to_owned())
        .help_template(template)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_that_no_group_names_comes_last() {
        let commands = ["new", "b", "a"].map(|name| Command::new(name).about("Does it"));
        let program = Command::new("program").subcommands(commands);
        let mut program = with_groups(program, &[("First", &["a", "gone", "b"]), ("Empty", &["gone"])]);
        let help = program.render_long_help().to_string();
        let listed =
            "\nFirst:\n  a    Does it\n  b    Does it\n\nOther commands:\n  new  Does it\n\nOptions:";
        assert!(help.contains(listed), "{help}");
    }
}
