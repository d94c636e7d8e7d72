//! The parts of the command line that programs share.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::{env, fs, process};

use clap::{Arg, ArgMatches, Args, Command, FromArgMatches, Parser};
use clap_complete::Shell;

use crate::out::outln;
use crate::setup::{Common, MonitorArgs, Settings};
use crate::{Wrong, say, stop};

/// The flags of each program that runs until it is stopped: `orchestrator`, `robot`, `router` and `scheduler`.
#[derive(Args, Clone, Debug)]
pub struct ServiceArgs {
    /// End when the standard input does
    #[arg(long)]
    with_parent: bool,
    #[command(flatten)]
    common: Common,
    #[command(flatten)]
    monitor: MonitorArgs,
    #[command(flatten)]
    log: say::Options,
}

impl ServiceArgs {
    /// Sets the level and the format of the log. Call this first, so that errors have that format too.
    pub fn choose_log(&self) {
        say::choose(&self.log);
    }

    /// Reads the settings file, and overrides it with these flags.
    ///
    /// # Errors
    /// If the file cannot be read, or a setting is wrong.
    pub fn read(&self) -> Result<Settings, Wrong> {
        let mut settings = Settings::read(&self.common)?;
        self.monitor.over(&mut settings);
        Ok(settings)
    }

    /// Returns a flag that is set when the program is [told to stop](stop::when_told).
    ///
    /// # Errors
    /// If the signal handler cannot be installed.
    pub fn stop_flag(&self) -> Result<Arc<AtomicBool>, String> {
        stop::when_told(self.with_parent)
    }
}

/// Returns a function for [`Command::mut_args`] that lists, of the flags of [`Common`], only those that are `used`. The
/// program still takes the others, so one script can give the same flags to all programs.
pub fn list_only(used: &'static [&'static str]) -> impl FnMut(Arg) -> Arg {
    let common = Common::flags();
    move |flag| {
        let is_common = common.iter().any(|other| other.get_id() == flag.get_id());
        let is_used = flag.get_long().is_some_and(|name| used.contains(&name));
        if is_common && !is_used {
            flag.hide(true)
        } else {
            flag
        }
    }
}

/// The layout of a program's help. Its examples come first, but they are given as `after_help`, because that is what
/// man pages include.
pub const EXAMPLES_FIRST: &str = "{about}{after-help}\n\n{usage-heading} {usage}\n\n{all-args}";

/// Returns a function for [`Command::mut_args`] that keeps only the `main` flags in `-h`, so that it fits on a screen.
/// `--help` still lists the others.
pub fn short_help(main: &'static [&'static str]) -> impl FnMut(Arg) -> Arg {
    move |flag| {
        let is_rare = flag.get_long().is_some_and(|name| !main.contains(&name));
        flag.hide_short_help(is_rare)
    }
}

/// Like [`list_only`], for one command of a program.
pub fn list_only_in(command: Command, used: &'static [&'static str]) -> Command {
    // Clap does not hand a flag of the program down to a command that has one with the same id.
    let mut flags = Common::flags();
    flags.retain(|flag| command.get_arguments().all(|own| own.get_id() != flag.get_id()));
    command.args(flags.into_iter().map(list_only(used)))
}

// No doc comment: clap would take it for the description of the program.
#[derive(Parser)]
#[command(next_help_heading = "Installation")]
struct Generate {
    /// Print completions for a shell, and end
    #[arg(long, value_name = "SHELL", hide_short_help = true)]
    completions: Option<Shell>,
    /// Write the man pages into a folder, and end
    #[arg(long, value_name = "FOLDER", hide_short_help = true)]
    man_pages: Option<PathBuf>,
}

/// Parses the arguments of the program `name`, and adds `--completions` and `--man-pages`. Ends the process after
/// those, after help, or after a mistake.
pub fn parse<P: Parser>(name: &'static str) -> P {
    FromArgMatches::from_arg_matches(&matches(P::command().name(name))).unwrap_or_else(|error| error.exit())
}

/// Like [`parse`], for a program that gives only its `Command`.
pub fn matches(command: Command) -> ArgMatches {
    let mut command = Generate::augment_args(command);
    if !fleet_zenoh::has_tls_fix() {
        command = command.version(concat!(
            env!("CARGO_PKG_VERSION"),
            " (lacks the fix for TLS links)"
        ));
    }
    // These flags are parsed apart, so that they work without the arguments that the program requires.
    let mut flags = env::args_os().skip(1).take_while(|arg| arg != "--");
    if !flags.any(|arg| {
        matches!(
            arg.to_string_lossy().split('=').next(),
            Some("--completions" | "--man-pages")
        )
    }) {
        return command.get_matches();
    }
    if let Err(error) = Generate::parse().run(command) {
        eprintln!("error: {error}");
        process::exit(1);
    }
    process::exit(0)
}

impl Generate {
    fn run(&self, command: Command) -> Result<(), String> {
        if let Some(shell) = self.completions {
            print_completions(shell, command.clone());
        }
        let Some(folder) = &self.man_pages else {
            return Ok(());
        };
        fs::create_dir_all(folder)
            .and_then(|()| clap_mangen::generate_to(command, folder))
            .map_err(|error| format!("--man-pages {}: {error}", folder.display()))
    }
}

pub(crate) fn print_completions(shell: Shell, mut command: Command) {
    let (name, mut script) = (command.get_name().to_owned(), Vec::new());
    clap_complete::generate(shell, &mut command, name, &mut script);
    outln!("{}", String::from_utf8_lossy(&script));
}
