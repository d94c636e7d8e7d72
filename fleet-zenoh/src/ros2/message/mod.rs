//! The ROS 2 messages that this crate can publish and receive. Their fields have the names and the order that they have
//! in ROS.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_repr::{Deserialize_repr, Serialize_repr};

use super::cdr::{self, CdrError};

/// A ROS 2 message that a topic can have as its type. Its serde traits describe its CDR form.
pub trait Message: Serialize + DeserializeOwned {
    /// The name of the type in ROS, such as `std_msgs/msg/String`.
    const TYPE: &'static str;
    /// The hash of the type's description. With it ROS checks that both sides use the same definition.
    const HASH: &'static str;

    /// Encodes the message as CDR, with the header in front.
    fn encode(&self) -> Vec<u8> {
        cdr::encode(self)
    }

    /// Decodes a message from `bytes`.
    ///
    /// # Errors
    /// If the bytes are not such a message.
    fn decode(bytes: &[u8]) -> Result<Self, CdrError> {
        cdr::decode(bytes)
    }

    /// Returns the name of the type as DDS spells it, such as `std_msgs::msg::dds_::String_`.
    fn dds_type() -> String {
        let (package, name) = Self::TYPE.split_once("/msg/").unwrap_or(("", Self::TYPE));
        format!("{package}::msg::dds_::{name}_")
    }
}

/// A type of ROS as its fields are: how it is encoded, and how ROS describes it.
macro_rules! fields {
    ($(#[$doc:meta])* $name:ident as $ros:literal { $($(#[$about:meta])* $field:ident: $of:ty,)* }) => {
        $(#[$doc])*
        #[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
        #[allow(clippy::exhaustive_structs)]
        pub struct $name {
            $($(#[$about])* pub $field: $of,)*
        }

        #[cfg(test)]
        impl crate::ros2::hash::Described for $name {
            fn describe(types: &mut crate::ros2::hash::Types) -> crate::ros2::hash::Kind {
                let fields = vec![$((stringify!($field), <$of as crate::ros2::hash::Described>::describe(types)),)*];
                types.insert($ros, fields);
                crate::ros2::hash::Kind::nested($ros)
            }
        }
    };
}

/// A number of ROS that stands for one of a few things.
macro_rules! codes {
    ($(#[$doc:meta])* $name:ident as $number:ident, $kind:literal { $($(#[$about:meta])* $code:ident = $value:literal,)* }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize_repr, Deserialize_repr)]
        #[repr($number)]
        #[allow(clippy::exhaustive_enums)]
        pub enum $name {
            #[default]
            $($(#[$about])* $code = $value,)*
        }

        #[cfg(test)]
        impl crate::ros2::hash::Described for $name {
            fn describe(_: &mut crate::ros2::hash::Types) -> crate::ros2::hash::Kind {
                crate::ros2::hash::Kind::of($kind)
            }
        }
    };
}

macro_rules! messages {
    ($($name:ident: $ros:literal, $hash:literal;)*) => {$(
        impl Message for $name {
            const TYPE: &'static str = $ros;
            const HASH: &'static str = $hash;
        }
    )*};
}

messages! {
    StringMessage: "std_msgs/msg/String",
        "RIHS01_df668c740482bbd48fb39d76a70dfd4bd59db1288021743503259e948f6b1a18";
    DiagnosticArray: "diagnostic_msgs/msg/DiagnosticArray",
        "RIHS01_5a8a36efb05fb25070fa0fb3810290c0e6cd4862b54a8fb975a1ee8dc55a333e";
    BatteryState: "sensor_msgs/msg/BatteryState",
        "RIHS01_4bee5dfce981c98faa6828b868307a0a73f992ed0789f374ee96c8f840e69741";
    PoseStamped: "geometry_msgs/msg/PoseStamped",
        "RIHS01_10f3786d7d40fd2b54367835614bff85d4ad3b5dab62bf8bca0cc232d73b4cd8";
    GoalStatusArray: "action_msgs/msg/GoalStatusArray",
        "RIHS01_6c1684b00f177d37438febe6e709fc4e2b0d4248dca4854946f9ed8b30cda83e";
    SpeedLimit: "nav2_msgs/msg/SpeedLimit",
        "RIHS01_83d8e4e842559f4d9a988b19d31b162216ec738536389f98438d1a166f91845a";
}

fields! {
    /// The highest speed that Nav2's controller may command.
    #[non_exhaustive]
    SpeedLimit as "nav2_msgs/msg/SpeedLimit" {
        /// The time of the limit.
        header: Header,
        /// Whether the limit is in per cent of the robot's highest speed, and not in metres a second.
        percentage: bool,
        /// The limit. 0 lifts it.
        speed_limit: f64,
    }
}

fields! {
    /// A message with a text.
    StringMessage as "std_msgs/msg/String" {
        /// The text.
        #[serde(with = "cdr::text")]
        data: String,
    }
}

fields! {
    /// A time in the calendar.
    Time as "builtin_interfaces/msg/Time" {
        /// Seconds since 1970, rounded down.
        sec: i32,
        /// Nanoseconds after `sec`, up to 999,999,999.
        nanosec: u32,
    }
}

fields! {
    /// The time and the coordinate frame of a message's data.
    Header as "std_msgs/msg/Header" {
        /// The time to which the data belong.
        stamp: Time,
        /// The name of the coordinate frame. Empty if the data have no coordinates.
        #[serde(with = "cdr::text")]
        frame_id: String,
    }
}

codes! {
    /// The health of the component in a [`DiagnosticStatus`].
    Level as u8, 16 {
        /// The component works as it should.
        Ok = 0,
        /// The component works, but a person should look at it.
        Warn = 1,
        /// The component does not work.
        Error = 2,
        /// Nothing was heard of the component for too long.
        Stale = 3,
    }
}

fields! {
    /// A named value in a [`DiagnosticStatus`].
    KeyValue as "diagnostic_msgs/msg/KeyValue" {
        /// The name of the value, with its unit if it has one.
        #[serde(with = "cdr::text")]
        key: String,
        /// The value as text.
        #[serde(with = "cdr::text")]
        value: String,
    }
}

fields! {
    /// The health of one component, such as a robot or a link.
    DiagnosticStatus as "diagnostic_msgs/msg/DiagnosticStatus" {
        /// How well the component works.
        level: Level,
        /// The name of the component.
        #[serde(with = "cdr::text")]
        name: String,
        /// A summary in a few words.
        #[serde(with = "cdr::text")]
        message: String,
        /// The id of the robot or node that the entry is about. Empty if there is none.
        #[serde(with = "cdr::text")]
        hardware_id: String,
        /// Details, such as measured values.
        values: Vec<KeyValue>,
    }
}

fields! {
    /// The health of several components.
    DiagnosticArray as "diagnostic_msgs/msg/DiagnosticArray" {
        /// The time of the report.
        header: Header,
        /// One entry for each component.
        status: Vec<DiagnosticStatus>,
    }
}

fields! {
    /// The state of a battery. Unknown numbers are NaN.
    BatteryState as "sensor_msgs/msg/BatteryState" {
        /// The time of the measurement.
        header: Header,
        /// Voltage, in volts.
        voltage: f32,
        /// Temperature, in degrees Celsius.
        temperature: f32,
        /// Current, in amperes; negative while the battery discharges.
        current: f32,
        /// Charge that is left, in ampere-hours.
        charge: f32,
        /// Charge of the full battery, in ampere-hours.
        capacity: f32,
        /// Charge of the full battery when it was new, in ampere-hours.
        design_capacity: f32,
        /// Charge as a share of a full battery, from 0 to 1.
        percentage: f32,
        /// Whether the battery charges. 0: unknown, 1: charging, 2: discharging, 3: neither of these, 4: full.
        power_supply_status: u8,
        /// Condition of the battery. 0: unknown, 1: good; other values stand for defects.
        power_supply_health: u8,
        /// Chemistry of the battery, by its number in ROS; 0 if unknown.
        power_supply_technology: u8,
        /// Whether the battery is in place.
        present: bool,
        /// Voltage of each cell, in volts.
        cell_voltage: Vec<f32>,
        /// Temperature of each cell, in degrees Celsius.
        cell_temperature: Vec<f32>,
        /// The place where the battery is built in.
        #[serde(with = "cdr::text")]
        location: String,
        /// The serial number of the battery.
        #[serde(with = "cdr::text")]
        serial_number: String,
    }
}

fields! {
    /// A point, in metres.
    Point as "geometry_msgs/msg/Point" {
        /// Position on the axis that points forward.
        x: f64,
        /// Position on the axis that points to the left.
        y: f64,
        /// Position on the axis that points up.
        z: f64,
    }
}

fields! {
    /// A rotation in space, as a unit quaternion.
    Quaternion as "geometry_msgs/msg/Quaternion" {
        /// X component of the rotation axis, times the sine of half the angle.
        x: f64,
        /// Y component of the rotation axis, times the sine of half the angle.
        y: f64,
        /// Z component of the rotation axis, times the sine of half the angle.
        z: f64,
        /// Cosine of half the rotation angle.
        w: f64,
    }
}

fields! {
    /// The position and the orientation of an object.
    Pose as "geometry_msgs/msg/Pose" {
        /// The position of the object.
        position: Point,
        /// The rotation of the object against the axes of the coordinate frame.
        orientation: Quaternion,
    }
}

fields! {
    /// A [`Pose`] with its time and its coordinate frame.
    PoseStamped as "geometry_msgs/msg/PoseStamped" {
        /// The time and the coordinate frame of the pose.
        header: Header,
        /// The pose.
        pose: Pose,
    }
}

fields! {
    /// A UUID.
    Uuid as "unique_identifier_msgs/msg/UUID" {
        /// The 16 bytes, in the order in which a UUID is written.
        uuid: [u8; 16],
    }
}

fields! {
    /// The id and the time of a goal.
    GoalInfo as "action_msgs/msg/GoalInfo" {
        /// The id of the goal. In the reports of a fleet it is the id of the task.
        goal_id: Uuid,
        /// The time at which the goal was accepted. In the reports of a fleet it is the time at which the task was
        /// submitted, or 0 if the node does not know that.
        stamp: Time,
    }
}

codes! {
    /// The state of a goal. [`Ros2Fleet`](super::Ros2Fleet) says which states tasks have.
    GoalState as i8, 2 {
        /// The state of the goal is not known.
        Unknown = 0,
        /// The goal was accepted, and waits to be executed.
        Accepted = 1,
        /// A robot works on the goal.
        Executing = 2,
        /// The goal is to be cancelled, but has not ended yet.
        Canceling = 3,
        /// The goal was reached.
        Succeeded = 4,
        /// The goal was cancelled before it was reached.
        Canceled = 5,
        /// The goal failed.
        Aborted = 6,
    }
}

fields! {
    /// A goal and its state.
    GoalStatus as "action_msgs/msg/GoalStatus" {
        /// The id and the time of the goal.
        goal_info: GoalInfo,
        /// The state of the goal.
        status: GoalState,
    }
}

fields! {
    /// The states of several goals.
    GoalStatusArray as "action_msgs/msg/GoalStatusArray" {
        /// One entry for each goal.
        status_list: Vec<GoalStatus>,
    }
}

pub mod action;
#[cfg(test)]
mod tests;
