//! `fleetctl resources`.

use fleet_site::protocol::{Free, Hold, ResourceUse, ResourceUser};

use super::Failure;
use super::asker::Asker;
use super::show::{self, plain};
use crate::out::outln;

/// What to do with resources. Without a command they are listed.
#[derive(clap::Args, Clone)]
pub(crate) struct Resources {
    #[command(subcommand)]
    command: Option<Command>,
}

#[derive(clap::Subcommand, Clone)]
enum Command {
    /// Hold a resource for a robot of another fleet, or for a person
    ///
    /// Ends when the resource is held. Exit code 4 means that the request still waits. Repeat the command to extend
    /// the hold.
    Hold {
        #[command(flatten)]
        target: Target,
        /// The hold, or the wait, ends after this time, or up to 3 s later
        #[arg(long, default_value_t = 60, value_parser = clap::value_parser!(u64).range(1..))]
        seconds: u64,
    },
    /// End such a hold
    Release(Target),
    /// Free what a lost robot holds, after you have taken the robot out
    ///
    /// A robot holds a resource until it reports that it has left, however long it is silent. Look first: the next
    /// robot drives in at once. A robot that is heard cannot be freed.
    Free {
        /// The name of the resource [default: all that the robot holds]
        resource: Option<String>,
        /// The name of the lost robot
        #[arg(long, value_name = "NAME")]
        robot: String,
    },
}

#[derive(clap::Args, Clone)]
struct Target {
    /// The name of the resource
    resource: String,
    /// Any name for the robot or person, in lower case
    #[arg(long = "for", value_name = "NAME")]
    robot: String,
}

pub(super) fn run(asker: &Asker, resources: &Resources, json: bool) -> Result<(), Failure> {
    let (Target { resource, robot }, seconds) = match &resources.command {
        Some(Command::Hold { target, seconds }) => (target, *seconds),
        Some(Command::Release(target)) => (target, 0),
        Some(Command::Free { resource, robot }) => {
            return show::ask(asker, &Free::new(robot, resource.as_deref()), json, |answer| {
                outln!("{robot} does not hold {} any more", answer.resources.join(", "))
            });
        }
        None => {
            show::answer(asker.status()?.resources.as_slice(), json, list);
            return Ok(());
        }
    };
    let order = Hold::new(resource, robot, seconds);
    show::ask(asker, &order, json, |answer| match seconds {
        0 => outln!("{robot} does not hold {resource} any more"),
        _ => outln!(
            "{robot} holds {resource} for {seconds} s: slot {}, epoch {}",
            plain(&answer.slot),
            plain(&answer.epoch)
        ),
    })
    .map_err(|failure| match failure {
        // The orchestrator names the field of the request, but the user has typed a flag.
        Failure::Refused(why) if why.starts_with("robot: ") => {
            Failure::Refused(why.replacen("robot", "--for", 1))
        }
        failure => failure,
    })
}

fn list(resources: &[ResourceUse]) {
    if resources.is_empty() {
        outln!(
            "no resources: name them under [[resources]] in the settings of the orchestrators, or add one with fleetctl settings set"
        );
        return;
    }
    let user = |user: &ResourceUser| {
        let turn = user.turn_in.map(|seconds| format!(", about {seconds} s more"));
        format!("{} ({} s{})", user.robot, user.seconds, turn.unwrap_or_default())
    };
    let users = |users: &[ResourceUser]| users.iter().map(user).collect::<Vec<_>>().join(", ");
    let row = |ResourceUse {
                   resource,
                   holders,
                   waiting,
                   ..
               }: &ResourceUse| {
        let holder = |holder: &ResourceUser| match holder.slot {
            Some(_) => user(holder),
            None => format!("{} ({} s without a lease)", holder.robot, holder.seconds),
        };
        vec![
            resource.name.clone(),
            resource.kind.clone(),
            resource.capacity.to_string(),
            holders.iter().map(holder).collect::<Vec<_>>().join(", "),
            users(waiting),
        ]
    };
    show::table(
        &["resource", "kind", "capacity", "held by", "waiting"],
        resources.iter().map(row),
    );
}
