//! What nodes of one fleet have to agree on: told key by key when they meet, compared, and taken over by robots.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;
use core::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::config::Config;
use crate::features::Features;
use crate::ids::{NodeId, scramble_bytes};
use crate::invalid::{Invalid, at_most, refuse};
use crate::message::Setting;
use crate::sorted::SortedSet;

/// A setting that has different values on two nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Difference {
    /// The name of the setting: a field of [`Config`], `map`, or a key [of the application](crate::Node::agree_on).
    pub key: String,
    /// The value on this node.
    pub here: String,
    /// The value on the other node.
    pub there: String,
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {} here, {} there", self.key, self.here, self.there)
    }
}

/// One field of [`Config`] that is shared.
struct Shared {
    key: &'static str,
    /// Whether witnesses that differ in it could break a promise.
    vital: bool,
    read: fn(&Config) -> Vec<u8>,
    /// Takes the value over, if it is one.
    write: fn(&mut Config, &[u8]) -> bool,
    show: fn(&Config) -> String,
}

impl Shared {
    fn is_of_set(&self) -> bool {
        names_witnesses(self.key)
    }
}

macro_rules! shared {
    ($key:ident, $vital:expr) => {
        shared!($key, $vital, |config| format!("{:?}", config.$key))
    };
    ($key:ident, $vital:expr, $show:expr) => {
        Shared {
            key: stringify!($key),
            vital: $vital,
            read: |config| encode(&config.$key),
            write: |config, bytes| decode(bytes).map(|value| config.$key = value).is_some(),
            show: $show,
        }
    };
}

/// All but what is each node's own business: how fast its body stops, how long it waits before it goes on alone, and
/// its limits.
const SHARED: &[Shared] = &[
    shared!(edition, true),
    shared!(witnesses, true, |config| listed(&config.witnesses)),
    shared!(successors, true, |config| listed(&config.successors)),
    shared!(lease, true, |config| format!(
        "{:?} (drift {})",
        config.lease.length(),
        config.lease.drift()
    )),
    shared!(heartbeat, true),
    shared!(suspicion, true),
    shared!(remember, true),
    shared!(strategy, false),
    shared!(objective, false),
    shared!(scheme, false),
    shared!(scheduling, false),
    shared!(rule, false),
    shared!(room, false),
    shared!(keep, false),
    shared!(gather, false),
    shared!(auction, false),
    shared!(retry, false),
    shared!(reoffer, false),
    shared!(settle, false),
    shared!(commit, false),
    shared!(absence, false),
    shared!(team_found, false),
    shared!(team_there, false),
    shared!(attempts, false),
    shared!(refuges, false),
    shared!(chargers, false),
    shared!(charge_below, false),
    shared!(charge_to, false),
    shared!(abilities, false),
    shared!(resources, true, |config| match config.resources.len() {
        0 => "none".to_string(),
        count => format!(
            "{count} with the hash {:016x}",
            crate::ledger::fingerprint(&encode(&config.resources))
        ),
    }),
];

/// A node without resources does not tell this key and value, just like a build that knows no resources.
const NO_RESOURCES: (&str, &[u8]) = ("resources", &[0]);

/// Times are added up: whatever another node says, that must have a result.
const LONGEST: Duration = Duration::from_secs(1 << 40);

pub(crate) fn encode(value: &impl Serialize) -> Vec<u8> {
    // Settings are plain data in memory: serialising them into a growing vector cannot fail.
    postcard::to_vec(value).expect("settings are serialisable")
}

pub(crate) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    match postcard::take_from_bytes(bytes) {
        Ok((value, [])) => Some(value),
        _ => None,
    }
}

fn listed(nodes: &[NodeId]) -> String {
    let names: Vec<String> = nodes.iter().map(NodeId::to_string).collect();
    format!("[{}]", names.join(", "))
}

/// What `config` shares with the other nodes of the fleet.
pub(crate) fn settings(config: &Config) -> Vec<Setting> {
    let setting = |shared: &Shared| Setting {
        key: shared.key.to_string(),
        value: (shared.read)(config),
    };
    let is_told = |setting: &Setting| (setting.key.as_str(), setting.value.as_slice()) != NO_RESOURCES;
    SHARED.iter().map(setting).filter(is_told).collect()
}

/// Whether `setting` is a field of [`Config`]. These seldom change, so a short introduction has only their hash.
pub(crate) fn is_shared(setting: &Setting) -> bool {
    SHARED.iter().any(|shared| shared.key == setting.key)
}

/// Whether the setting of this `key` is a part of the set of witnesses.
pub(crate) fn names_witnesses(key: &str) -> bool {
    ["edition", "witnesses", "successors"].contains(&key)
}

/// A hash of all that keeps a witness out if it differs, but for the set of witnesses. `own` are the node's other settings.
pub(crate) fn setup(config: &Config, own: &Agreed, map: Option<u64>) -> u64 {
    let vital = SHARED.iter().filter(|shared| shared.vital && !shared.is_of_set());
    let values = Vec::from_iter(vital.map(|shared| (shared.read)(config)));
    let own = SortedSet::from_iter(own.0.iter());
    scramble_bytes(&encode(&(values, Vec::from_iter(own), map)))
}

/// The key under which a witness tells that it hears no earlier build.
const CURRENT: &str = "current";

pub(crate) fn current_setting() -> Setting {
    Setting {
        key: CURRENT.to_string(),
        value: Vec::new(),
    }
}

pub(crate) fn tells_all_are_current(theirs: &[Setting]) -> bool {
    theirs.iter().any(|setting| setting.key == CURRENT)
}

/// The key under which a node tells the hash of its map.
const MAP: &str = "map";

/// The setting that tells the hash of a map.
pub(crate) fn map_setting(hash: u64) -> Setting {
    Setting {
        key: MAP.to_string(),
        value: encode(&hash),
    }
}

/// The hash of the map in `theirs`, if they tell one.
pub(crate) fn map_of(theirs: &[Setting]) -> Option<u64> {
    decode(&theirs.iter().find(|setting| setting.key == MAP)?.value)
}

/// The difference between two maps. A node that tells nothing of its map agrees with all.
pub(crate) fn map_conflict(here: Option<u64>, there: Option<u64>) -> Option<Difference> {
    let (here, there) = (here?, there?);
    let show = |hash| match hash {
        0 => "none".to_string(),
        hash => format!("{hash:016x}"),
    };
    (here != there).then(|| Difference {
        key: MAP.to_string(),
        here: show(here),
        there: show(there),
    })
}

/// The key under which a node states its features.
const FEATURES: &str = "features";
/// The key under which a node tells what its calendar shows.
pub(crate) const CALENDAR: &str = "calendar";

pub(crate) fn features_setting() -> Setting {
    Setting {
        key: FEATURES.to_string(),
        value: encode(&Features::OWN),
    }
}

/// The features of the process that has introduced itself with `theirs`. `None` if it has told nothing.
///
/// Earlier builds state none. Those that tell their calendar have commitments and presence, which came in the same release.
pub(crate) fn features_of(theirs: &[Setting]) -> Option<Features> {
    let find = |key| theirs.iter().find(|setting| setting.key == key);
    match (find(FEATURES), find(CALENDAR)) {
        (Some(stated), _) => decode(&stated.value),
        (None, Some(_)) => Some(Features::COMMITMENTS.and(Features::PRESENCE)),
        (None, None) => (!theirs.is_empty()).then_some(Features::NONE),
    }
}

/// How the keys of the application's settings begin, so that they never meet a field of [`Config`].
const OF_APPLICATION: &str = "application.";

/// The key under which witnesses with traffic control tell their rules.
const TRAFFIC: &str = "traffic";

/// The rules in `theirs`, if the witness that tells them controls the traffic.
pub(crate) fn traffic_of(theirs: &[Setting]) -> Option<String> {
    decode(&theirs.iter().find(|setting| setting.key == TRAFFIC)?.value)
}

/// The settings of the application that witnesses must share.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Agreed(Vec<Setting>);

impl Agreed {
    const KEYS: usize = 16;
    const BYTES: usize = 256;

    pub(crate) const fn new() -> Self {
        Agreed(Vec::new())
    }

    pub(crate) fn set(&mut self, key: &str, value: &str) -> Result<(), Invalid> {
        at_most(key, key.len() + value.len(), Self::BYTES)?;
        let (key, value) = (format!("{OF_APPLICATION}{key}"), encode(&value));
        self.0.retain(|setting| setting.key != key);
        at_most("keys", self.0.len() + 1, Self::KEYS)?;
        self.0.push(Setting { key, value });
        Ok(())
    }

    pub(crate) fn set_traffic(&mut self, rules: &str) {
        self.0.retain(|setting| setting.key != TRAFFIC);
        self.0.push(Setting {
            key: TRAFFIC.to_string(),
            value: encode(&rules),
        });
    }

    pub(crate) fn settings(&self) -> &[Setting] {
        &self.0
    }

    /// The keys under which `theirs` have another value. A key that one side lacks counts only for traffic control.
    pub(crate) fn conflicts(&self, theirs: &[Setting]) -> impl Iterator<Item = Difference> {
        let (here, there) = (traffic_of(&self.0), traffic_of(theirs));
        let traffic = (here != there && !theirs.is_empty()).then(|| Difference {
            key: TRAFFIC.to_string(),
            here: here.unwrap_or_else(|| "off".to_string()),
            there: there.unwrap_or_else(|| "off".to_string()),
        });
        let others = self.0.iter().filter_map(|ours| {
            let other = theirs.iter().find(|other| other.key == ours.key)?;
            Some(Difference {
                key: ours.key.strip_prefix(OF_APPLICATION)?.to_string(),
                here: decode(&ours.value)?,
                there: decode(&other.value).filter(|_| other.value != ours.value)?,
            })
        });
        others.chain(traffic)
    }
}

/// What `theirs` says under `key`, if this version knows it.
fn told<'a>(shared: &Shared, theirs: &'a [Setting]) -> Option<&'a [u8]> {
    let setting = theirs.iter().find(|setting| setting.key == shared.key);
    let implied = (shared.key == NO_RESOURCES.0 && !theirs.is_empty()).then_some(NO_RESOURCES.1);
    setting.map(|setting| setting.value.as_slice()).or(implied)
}

/// The settings in which another witness must not differ from `config`, and does. While the set of witnesses is being
/// changed, one of the two may not have heard of it: that is no difference.
pub(crate) fn conflicts(config: &Config, theirs: &[Setting]) -> Vec<Difference> {
    let edition = &SHARED[0];
    let changing = told(edition, theirs).is_some_and(|other| other != (edition.read)(config));
    let vital = SHARED
        .iter()
        .filter(|shared| shared.vital && !(changing && shared.is_of_set()));
    vital
        .filter_map(|shared| difference(shared, config, theirs))
        .collect()
}

/// Whether two nodes that tell these settings could be witnesses of one fleet.
pub(crate) fn agree(ours: &[Setting], theirs: &[Setting]) -> bool {
    let mut vital = SHARED.iter().filter(|shared| shared.vital);
    vital.all(|shared| match (told(shared, ours), told(shared, theirs)) {
        (Some(one), Some(other)) => one == other,
        _ => true,
    })
}

fn difference(shared: &Shared, config: &Config, theirs: &[Setting]) -> Option<Difference> {
    let other = told(shared, theirs).filter(|other| *other != (shared.read)(config))?;
    let mut there = config.clone();
    (shared.write)(&mut there, other).then(|| Difference {
        key: shared.key.to_string(),
        here: (shared.show)(config),
        there: (shared.show)(&there),
    })
}

/// Whether these settings name `node` among the witnesses.
pub(crate) fn names(theirs: &[Setting], node: NodeId) -> bool {
    let lists = theirs
        .iter()
        .filter(|setting| ["witnesses", "successors"].contains(&setting.key.as_str()));
    let mut lists = lists.filter_map(|setting| decode::<Vec<NodeId>>(&setting.value));
    lists.any(|list| list.contains(&node))
}

/// Whether anything that is shared differs.
pub(crate) fn differs(config: &Config, theirs: &[Setting]) -> bool {
    let differs = |shared: &Shared| difference(shared, config, theirs).is_some();
    SHARED.iter().any(differs)
}

/// Takes over all that a node of the fleet shares, and returns what was different.
///
/// # Errors
/// If the result makes no sense with what is this node's own; nothing is changed then.
pub(crate) fn adopt(config: &mut Config, theirs: &[Setting]) -> Result<Vec<Difference>, Invalid> {
    let mut adopted = config.clone();
    let mut differences = Vec::new();
    for shared in SHARED {
        if let Some(difference) = difference(shared, config, theirs) {
            differences.push(difference);
            told(shared, theirs).map(|value| (shared.write)(&mut adopted, value));
        }
    }
    let spans = [
        ("heartbeat", adopted.heartbeat),
        ("suspicion", adopted.suspicion),
        ("gather", adopted.gather),
        ("auction", adopted.auction),
        ("retry", adopted.retry),
        ("reoffer", adopted.reoffer),
        ("settle", adopted.settle),
        ("commit", adopted.commit),
        ("absence", adopted.absence),
        ("team_found", adopted.team_found),
        ("team_there", adopted.team_there),
    ];
    if let Some((field, _)) = spans.into_iter().find(|(_, span)| *span > LONGEST) {
        return refuse(field, "is too long");
    }
    adopted.check()?;
    *config = adopted;
    Ok(differences)
}

#[cfg(test)]
mod tests {
    use core::time::Duration;

    use super::*;
    use crate::ledger::LeaseTerms;

    fn config() -> Config {
        Config::new(NodeId::from_u128(1))
    }

    fn keys(differences: &[Difference]) -> Vec<&str> {
        differences
            .iter()
            .map(|difference| difference.key.as_str())
            .collect()
    }

    #[test]
    fn each_setting_is_shared_or_a_node_s_own() {
        let own = ["stopping", "degrade", "restore", "bandwidth", "limits"];
        let all = alloc::format!("{:#?}", config());
        let fields = all
            .lines()
            .filter_map(|line| line.strip_prefix("    ")?.split_once(": "));
        let fields = fields
            .map(|(field, _)| field)
            .filter(|field| !field.starts_with(' '));
        let shared = |field: &&str| SHARED.iter().any(|shared| shared.key == *field);
        let (shared, rest): (Vec<_>, Vec<_>) = fields.partition(shared);
        assert_eq!((shared.len(), &rest[..]), (SHARED.len(), &own[..]));
    }

    #[test]
    fn equal_settings_have_no_differences() {
        let (one, theirs) = (config(), settings(&config()));
        assert_eq!(conflicts(&one, &theirs), []);
        assert_eq!(adopt(&mut config(), &theirs), Ok(Vec::new()));
    }

    #[test]
    fn a_difference_names_the_key_and_both_values() {
        let mut other = config();
        other.lease = LeaseTerms::new(Duration::from_secs(30), 0.001).unwrap();
        other.gather = Duration::from_millis(7);
        let [difference] = &conflicts(&config(), &settings(&other))[..] else {
            panic!("one difference matters to witnesses");
        };
        let text = difference.to_string();
        assert_eq!(text, "lease: 5s (drift 0.001) here, 30s (drift 0.001) there");
    }

    #[test]
    fn the_order_of_the_witnesses_counts() {
        let (mut one, mut other) = (config(), config());
        one.witnesses = alloc::vec![NodeId::from_u128(1), NodeId::from_u128(2)];
        other.witnesses = alloc::vec![NodeId::from_u128(2), NodeId::from_u128(1)];
        assert_eq!(keys(&conflicts(&one, &settings(&other))), ["witnesses"]);
        other.edition += 1; // the set is being changed, and one of the two has not heard
        assert_eq!(conflicts(&one, &settings(&other)), []);
    }

    #[test]
    fn a_robot_takes_over_all_but_its_own() {
        let (mut robot, mut fleet) = (config(), config());
        fleet.witnesses = alloc::vec![NodeId::from_u128(7)];
        fleet.chargers = alloc::vec![crate::Place::at(1.0, 2.0)];
        fleet.stopping = Duration::from_millis(1);
        fleet.limits.plan = 3;
        let own = (robot.stopping, robot.limits);
        let differences = adopt(&mut robot, &settings(&fleet)).unwrap();
        assert_eq!(keys(&differences), ["witnesses", "chargers"]);
        assert_eq!(
            (&robot.witnesses, &robot.chargers),
            (&fleet.witnesses, &fleet.chargers)
        );
        assert_eq!((robot.stopping, robot.limits), own);
    }

    #[test]
    fn what_makes_no_sense_with_a_robots_own_settings_is_refused() {
        let (mut robot, mut fleet) = (config(), config());
        robot.stopping = Duration::from_secs(3);
        fleet.lease = LeaseTerms::new(Duration::from_secs(2), 0.001).unwrap();
        let before = robot.clone();
        assert_eq!(adopt(&mut robot, &settings(&fleet)).unwrap_err().field, "lease");
        assert_eq!(robot, before);
    }

    #[test]
    fn keys_and_values_of_other_versions_are_passed_over() {
        let mut theirs = settings(&config());
        theirs.push(Setting {
            key: "later".into(),
            value: alloc::vec![1],
        });
        for setting in &mut theirs {
            if setting.key == "objective" {
                setting.value.push(9); // it has one more field
            }
        }
        assert_eq!(adopt(&mut config(), &theirs), Ok(Vec::new()));
    }
}
