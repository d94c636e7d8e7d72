//! The messages of a simulated vehicle.

use fleet_core::UtcTime;
use serde_json::{Value, json};

use super::order::Action;
use super::vehicle::SimulatedVehicle;
use crate::{Publish, Version, write};

impl SimulatedVehicle {
    pub(super) fn report_state(&mut self) {
        let (memory, version) = (&self.memory, self.dialect.version);
        let action =
            |it: &Action| json!({ "actionId": it.id, "actionType": it.kind, "actionStatus": it.status });
        let instant = memory
            .instant
            .iter()
            .filter(|_| !self.quirks.hides_instant_actions);
        let (mut actions, instant) = (
            Vec::from_iter(memory.actions.iter().map(action)),
            instant.map(action),
        );
        let nodes = memory.nodes.iter();
        let nodes =
            nodes.map(|it| json!({ "nodeId": it.id, "sequenceId": it.sequence, "released": it.is_released }));
        let errors = memory.error.iter().map(|((kind, description), order)| {
            let references = [json!({ "referenceKey": "orderId", "referenceValue": order })];
            json!({ "errorType": kind, "errorLevel": "WARNING", "errorDescription": description, "errorReferences": references })
        });
        let obstacle = |words| json!({ "errorType": "noRouteError", "errorLevel": "WARNING", "errorDescription": words });
        let errors = errors.chain(self.obstacle.iter().map(obstacle));
        let stop = if self.is_stopped { "MANUAL" } else { "NONE" };
        let mut state = json!({
            "orderId": memory.order.0,
            "orderUpdateId": memory.order.1,
            "lastNodeId": memory.last.0,
            "lastNodeSequenceId": memory.last.1,
            "edgeStates": [],
            "driving": memory.is_driving,
            "paused": memory.is_paused,
            "operatingMode": if self.is_manual { "MANUAL" } else { "AUTOMATIC" },
            "safetyState": { version.word("eStop", "activeEmergencyStop"): stop, "fieldViolation": false },
            version.word("agvPosition", "mobileRobotPosition"): {
                "x": self.at.x(),
                "y": self.at.y(),
                "theta": self.heading,
                "mapId": self.map_id,
                version.word("positionInitialized", "localized"): self.is_localized,
            },
            version.word("batteryState", "powerSupply"): {
                version.word("batteryCharge", "stateOfCharge"): 100.0 * self.charge,
                "charging": memory.is_charging,
            },
        });
        if let Some(keys) = state.as_object_mut().filter(|_| self.quirks.hides_position) {
            keys.remove(version.word("agvPosition", "mobileRobotPosition"));
        }
        match version {
            Version::V3_0 => state["instantActionStates"] = instant.collect(),
            _ => actions.extend(instant),
        }
        (state["nodeStates"], state["errors"]) = (nodes.collect(), errors.collect());
        if !self.quirks.hides_loads {
            state["loads"] = Value::from_iter(self.is_loaded.then(|| json!({})));
        }
        state["actionStates"] = actions.into();
        self.publish("state", state);
    }

    pub(super) fn report_factsheet(&mut self) {
        let version = self.dialect.version;
        let actions = ["pick", "drop", "startCharging"]
            .map(|kind| json!({ "actionType": kind, "actionScopes": ["NODE"] }));
        let factsheet = json!({
            "typeSpecification": { "seriesName": "simulated", version.word("maxLoadMass", "maximumLoadMass"): 1000 },
            "physicalParameters": { version.word("speedMax", "maximumSpeed"): self.speed },
            "protocolFeatures": { version.word("agvActions", "mobileRobotActions"): actions },
        });
        self.publish("factsheet", factsheet);
    }

    /// Its clock is never set, as on many real vehicles.
    fn publish(&mut self, name: &str, message: Value) {
        self.memory.header = self.memory.header.wrapping_add(1);
        let (number, version) = (self.memory.header, self.dialect.version);
        self.outbox.push_back(Publish {
            topic: self.dialect.topic(&self.address, name),
            payload: write::with_header(message, number, UtcTime::from_secs(0), &self.address, version),
            retain: name == "factsheet",
        });
    }
}
