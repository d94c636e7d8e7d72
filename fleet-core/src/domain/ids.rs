//! Ids of nodes, robots and tasks: UUIDs of different types, so that they cannot be mixed up.

use core::fmt;
use core::str::FromStr;

use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// The finaliser of splitmix64 (Steele, Lea & Flood 2014).
pub(crate) const fn scramble(value: u64) -> u64 {
    let value = value.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let value = (value ^ (value >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let value = (value ^ (value >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    value ^ (value >> 31)
}

/// A hash that is the same in every build.
pub(crate) fn scramble_bytes(bytes: &[u8]) -> u64 {
    bytes
        .iter()
        .fold(0, |hash, byte| scramble(hash ^ u64::from(*byte)))
}

fn name_in(bytes: &[u8; 16]) -> Option<&str> {
    let is_fit = |byte: &u8| byte.is_ascii_alphanumeric() || b"-_.".contains(byte);
    let (name, rest) = bytes.split_at(bytes.iter().position(|byte| !is_fit(byte))?);
    let is_name = !name.is_empty() && rest.iter().all(|byte| *byte == 0);
    core::str::from_utf8(name).ok().filter(|_| is_name)
}

macro_rules! id {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
        #[serde(transparent)]
        pub struct $name(Uuid);

        // The order of the bytes, as one number: comparing them as bytes takes a call, and so does `Uuid::as_u128`.
        impl Ord for $name {
            #[inline]
            fn cmp(&self, other: &Self) -> core::cmp::Ordering {
                u128::from_be_bytes(*self.0.as_bytes()).cmp(&u128::from_be_bytes(*other.0.as_bytes()))
            }
        }

        impl PartialOrd for $name {
            #[inline]
            fn partial_cmp(&self, other: &Self) -> Option<core::cmp::Ordering> {
                Some(self.cmp(other))
            }
        }

        impl $name {
            /// Creates the id with this UUID.
            pub const fn new(id: Uuid) -> Self {
                Self(id)
            }

            /// Creates the id whose UUID has this value, for tests and for fleets that number their members.
            pub const fn from_u128(id: u128) -> Self {
                Self(Uuid::from_u128(id))
            }

            /// Returns the name that the id contains, if it contains one. Programs write a name of up to 15 ASCII letters,
            /// digits, `-`, `_` and `.` into the bytes of an id, followed by zeros.
            pub fn name(&self) -> Option<&str> {
                name_in(self.0.as_bytes())
            }

            /// Returns the UUID of the id.
            pub const fn uuid(self) -> Uuid {
                self.0
            }

            /// Its bits mixed, for ids are often numbered.
            pub(crate) const fn scrambled(self) -> u64 {
                let id = self.0.as_u128();
                scramble((id as u64) ^ scramble((id >> 64) as u64))
            }
        }

        impl From<Uuid> for $name {
            fn from(id: Uuid) -> Self {
                Self(id)
            }
        }

        impl FromStr for $name {
            type Err = uuid::Error;

            fn from_str(text: &str) -> Result<Self, uuid::Error> {
                Uuid::from_str(text).map(Self)
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!(stringify!($name), "({})"), self.0)
            }
        }
    };
}

id!(
    /// The id of one node: a robot, a coordinator or an operator's client. Transports send frames to these ids.
    NodeId
);
id!(
    /// The id of one robot. Its node has the same UUID.
    RobotId
);
id!(
    /// The id of one task. The program that submits the task chooses it. To submit a task again under its id is
    /// harmless.
    TaskId
);
impl RobotId {
    /// Returns the id of the node that runs on this robot.
    pub const fn node(self) -> NodeId {
        NodeId(self.0)
    }
}

impl NodeId {
    /// Returns the robot id with the same UUID. Such a robot exists only if this node runs on a robot.
    pub const fn robot(self) -> RobotId {
        RobotId(self.0)
    }
}
