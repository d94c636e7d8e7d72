//! Finds how a vehicle speaks, and writes that as settings.

use std::time::Duration;

use fleet_vda5050::{ActionSettings, Dialect, Version};

use super::probe::Probe;
use crate::ctl::Failure;

/// How long the vehicle is heard before it is asked anything, and while it is asked in one way.
const LISTEN: Duration = Duration::from_secs(2);
/// Seconds between two requests for the state, meanwhile.
const ASK: f64 = 0.25;
/// The standard wants a state each 30 s.
const LONGEST_SILENCE: Duration = Duration::from_secs(35);

/// Finds the topics, the version and the spelling to which the vehicle answers, and leaves the probe with them. Returns whether
/// it answers `stateRequest`.
pub(super) fn find(probe: &mut Probe) -> Result<bool, Failure> {
    let mut dialect = probe.dialect.clone();
    let mut unasked = probe.count_states(&dialect, 0.0, LISTEN)?;
    if probe.heard.told().is_none() {
        wait_for_a_message(probe)?;
        unasked = probe.count_states(&dialect, 0.0, LISTEN)?;
    }
    if let Some((prefix, version)) = probe.heard.told() {
        dialect.version = version.unwrap_or(dialect.version);
        dialect.prefix = Some(prefix).filter(|prefix| prefix != dialect.version.prefix());
    }
    for aliases in [dialect.aliases, Some(dialect.version != Version::V2_0)] {
        let mut tried = dialect.clone();
        tried.aliases = aliases;
        if probe.count_states(&tried, ASK, LISTEN)? >= unasked + 3 {
            return probe.use_dialect(tried).map(|()| true);
        }
    }
    dialect.poll = 0.0;
    if unasked < 2 {
        dialect.silence = dialect.silence.max(LONGEST_SILENCE.as_secs_f64());
    }
    probe.use_dialect(dialect).map(|()| false)
}

/// Asks on the usual topics. A vehicle on others is heard when it sends its next state.
fn wait_for_a_message(probe: &mut Probe) -> Result<(), Failure> {
    let mut asking = probe.dialect.clone();
    asking.aliases = Some(true);
    for version in [Version::V2_1, Version::V3_0] {
        asking.version = version;
        probe.count_states(&asking, ASK, LISTEN / 2)?;
    }
    if probe.heard.told().is_none() {
        eprintln!(
            "the vehicle has sent nothing yet: waits for up to {} s",
            LONGEST_SILENCE.as_secs()
        );
    }
    let is_heard = probe.wait(LONGEST_SILENCE, |probe| probe.heard.told().is_some());
    match is_heard.map_err(Failure::Silence)? {
        true => Ok(()),
        false => Err(Failure::Silence(probe.silence())),
    }
}

/// The table for the settings file. It has the version, and what is not as usual.
pub(super) fn as_settings((manufacturer, serial): (&str, &str), dialect: &Dialect) -> String {
    let usual = Dialect::default();
    let unusual = |of: fn(&Dialect) -> toml::Value| Some(of(dialect)).filter(|value| *value != of(&usual));
    let keys = [
        ("version", Some(dialect.version.to_string().into())),
        ("prefix", dialect.prefix.clone().map(toml::Value::from)),
        ("aliases", dialect.aliases.map(toml::Value::from)),
        ("pause", unusual(|it| it.pause.into())),
        ("updates", unusual(|it| it.updates.into())),
        ("stitch_actions", dialect.stitch_actions.map(toml::Value::from)),
        ("text_parameters", unusual(|it| it.text_parameters.into())),
        ("loads", unusual(|it| it.loads.into())),
        ("omits", unusual(|it| it.omits.clone().into())),
        ("poll", unusual(|it| it.poll.into())),
        ("silence", unusual(|it| it.silence.into())),
        ("trajectories", unusual(|it| it.trajectories.into())),
        ("deviation", unusual(|it| it.deviation.into())),
        ("order_interval", unusual(|it| it.order_interval.into())),
        ("ahead", unusual(|it| it.ahead.into())),
        ("layout_type", dialect.layout_type.clone().map(toml::Value::from)),
    ];
    let keys = keys
        .into_iter()
        .filter_map(|(key, value)| Some(format!("dialect.{key} = {}\n", value?)));
    let action = |(name, set): (&String, &ActionSettings)| {
        let table = serde_json::json!({ "parameters": set.parameters });
        let mut table = toml::Table::try_from(table).unwrap_or_default();
        table.extend(set.kind.clone().map(|kind| ("type".to_owned(), kind.into())));
        format!(
            "dialect.actions.{} = {}\n",
            toml::Value::from(name.as_str()),
            toml::Value::from(table)
        )
    };
    let hints = ["pick", "drop"]
        .into_iter()
        .filter(|name| !dialect.actions.contains_key(*name));
    let hints = hints.map(|name| {
        format!("# dialect.actions.{name}.parameters = {{ stationType = \"floor\", loadType = \"EPAL\" }}\n")
    });
    let (manufacturer, serial) = (toml::Value::from(manufacturer), toml::Value::from(serial));
    let mut text = format!("[[vda5050.vehicles]]\nmanufacturer = {manufacturer}\nserials = [{serial}]\n");
    text.extend(keys.chain(dialect.actions.iter().map(action)).chain(hints));
    text + "# Many vehicles refuse an action without parameters. Give those that the layout lacks."
}
