//! The values that the recorded journal entries hold, and their bytes as text.

use std::sync::Arc;
use std::time::Duration;

use fleet_core::ledger::{Order, Phase, TaskRecord, TaskState};
use fleet_core::message::Halt;
use fleet_core::{Ability, Epoch, Load, NodeId, Place, RobotId, Stop, Task, TaskId, TaskSpec, UtcTime};

pub(crate) const TASK: TaskId = TaskId::from_u128(0x0102);
pub(crate) const EPOCH: Epoch = Epoch {
    count: 3,
    boot: 2,
    issuer: NodeId::from_u128(9),
};

fn task() -> Task {
    let stops = vec![
        Stop::at(Place::at(1.0, 2.0)).lasting(Duration::from_millis(2_500)),
        Stop::at(Place::Site(300)).loading(Load::new(&[1.5]).unwrap()),
    ];
    let mut spec = TaskSpec::new(TASK, stops);
    spec.due = Some(UtcTime::from_secs(-1));
    spec.needs = [Ability::new("lift").unwrap()].into();
    spec.after = vec![TaskId::from_u128(7)];
    spec.team = vec![TaskId::from_u128(8)];
    spec.note = vec![0xab];
    spec.on_loss = fleet_core::OnLoss::Retry;
    Task::new(spec).unwrap()
}

pub(crate) const fn halt() -> Halt {
    Halt {
        robot: RobotId::from_u128(5),
        number: 300,
        halted: true,
    }
}

pub(crate) fn order() -> Order {
    Order {
        cancelled: false,
        number: 6,
        by: Some(NodeId::from_u128(9)),
        paused: true,
    }
}

pub(crate) fn states() -> Vec<TaskState> {
    let phases = [
        Phase::Submitted,
        Phase::Held,
        Phase::Running(300),
        Phase::Open,
        Phase::Failed("no".into()),
        Phase::Cancelled,
        Phase::Done,
    ];
    let state = |phase: Phase| TaskState {
        settled: phase.is_terminal(),
        epoch: EPOCH,
        robot: phase.is_owned().then_some(RobotId::from_u128(5)),
        phase,
        failures: 2,
    };
    phases.into_iter().map(state).collect()
}

pub(crate) fn record() -> TaskRecord {
    TaskRecord {
        task: Arc::new(task()),
        submitted: UtcTime::from_micros(-7),
        state: states().remove(2),
        order: order(),
    }
}

/// The bytes that these digits mean.
pub(crate) fn bytes(hex: &str) -> Vec<u8> {
    let digits: Vec<u8> = hex.bytes().filter(u8::is_ascii_hexdigit).collect();
    let byte = |pair: &[u8]| u8::from_str_radix(std::str::from_utf8(pair).unwrap(), 16).unwrap();
    digits.chunks(2).map(byte).collect()
}

pub(crate) fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}
