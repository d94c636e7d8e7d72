//! The granted floor, the sizes of robots, and who waits for whom.

use std::cmp::Reverse;
use std::time::Duration;

use fleet_core::movement::{Closure, FloorView, Holder};
use fleet_core::{Blockage, Condition, Point};

use super::View;
use crate::shapes::{Floor, Wait, room, rounded};

/// Shorter waits are part of driving, and would only make the page flicker.
const NOTABLE: Duration = Duration::from_secs(2);

impl View<'_> {
    pub(super) fn floor(&self, floor: &FloorView) -> Floor {
        let position = |point: &Point| [point.x(), point.y()].map(rounded);
        let moving = floor.holders.iter().filter(|holder| holder.way.len() > 1);
        let mut waits: Vec<Wait> = floor
            .holders
            .iter()
            .filter_map(|holder| self.wait(holder))
            .collect();
        waits.sort_by_key(|wait| Reverse(wait.seconds));
        let closure = |closure: &Closure| {
            let [[ax, ay], [bx, by]] = closure.corners.each_ref().map(position);
            (
                closure.name.clone(),
                [ax.min(bx), ay.min(by), ax.max(bx), ay.max(by)],
            )
        };
        let rooms = floor.holders.iter();
        let sightings = floor.holders.iter().flat_map(|holder| {
            let discs = holder
                .sightings
                .iter()
                .map(|(at, metres)| [at.x(), at.y(), *metres].map(rounded));
            discs.map(|disc| (self.names.robot(holder.robot), disc))
        });
        let caught = floor.holders.iter().flat_map(|holder| {
            let closures = holder.closures.iter();
            closures.map(|closure| (self.names.robot(holder.robot), closure.clone()))
        });
        Floor {
            caught: caught.collect(),
            sightings: sightings.collect(),
            rooms: rooms
                .map(|holder| (self.names.robot(holder.robot), room(holder)))
                .collect(),
            ways: moving
                .map(|holder| holder.way.iter().map(position).collect())
                .collect(),
            waits,
            closures: floor.closures.iter().map(closure).collect(),
        }
    }

    fn wait(&self, holder: &Holder) -> Option<Wait> {
        let (time, blockage) = holder.wait.as_ref().filter(|(time, _)| *time >= NOTABLE)?;
        let names = self.names;
        Some(Wait {
            robot: names.robot(holder.robot),
            seconds: time.as_secs(),
            other: match blockage {
                Blockage::Robot(other) | Blockage::TooNear(other) | Blockage::NoRoom(other, _) => {
                    Some(names.robot(*other))
                }
                _ => None,
            },
            why: Condition::Blocked(blockage.clone()).describe(&|id| names.of_node(id.as_u128()), &|id| {
                names.of_task(id.as_u128())
            }),
        })
    }
}
