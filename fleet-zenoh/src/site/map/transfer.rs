//! How a map gets from an orchestrator to a robot: in pieces, on `fleet/<fleet>/map/<hash>/<piece>/<robot>`.

use std::time::Duration;

use fleet_core::RobotId;
use fleet_maps::SiteMap;
use zenoh::qos::{CongestionControl, Priority};
use zenoh::query::{ConsolidationMode, Query, Queryable};
use zenoh::{Session, Wait};

use crate::FleetId;

/// Bytes of a piece; a shorter one is the last. Pieces are small so that heartbeats get through on a slow link.
const PIECE: usize = 16 << 10;
/// The most pieces of a map.
const PIECES: usize = 8_192;
/// How long a robot waits for one piece.
const PATIENCE: Duration = Duration::from_secs(10);

/// Hands out `map` until the result is dropped.
pub fn serve(session: &Session, fleet: &FleetId, map: &SiteMap) -> Result<Queryable<()>, String> {
    let packed = map.pack();
    let answer = move |query: Query| {
        if let Some(number) = query
            .key_expr()
            .rsplit('/')
            .nth(1)
            .and_then(|number| number.parse().ok())
        {
            let piece = packed.chunks(PIECE).nth(number).unwrap_or_default();
            // The robot asks again if the answer is lost.
            let _ = query.reply(query.key_expr().clone(), piece).wait();
        }
    };
    let queryable = session.declare_queryable(format!("fleet/{fleet}/map/{:016x}/*/*", map.hash()));
    queryable
        .complete(true)
        .callback(answer)
        .wait()
        .map_err(|error| format!("link: {error}"))
}

/// Gets the map with this hash from any orchestrator that has it.
pub(super) fn fetch(
    session: &Session,
    fleet: &FleetId,
    robot: RobotId,
    hash: u64,
) -> Result<SiteMap, String> {
    let mut packed = Vec::new();
    for number in 0..PIECES {
        let query = session
            .get(format!("fleet/{fleet}/map/{hash:016x}/{number}/{robot}"))
            .timeout(PATIENCE);
        let query = query
            .priority(Priority::DataLow)
            .congestion_control(CongestionControl::Drop);
        let replies = query
            .consolidation(ConsolidationMode::None)
            .wait()
            .map_err(|error| error.to_string())?;
        let piece = replies
            .iter()
            .find_map(|reply| reply.into_result().ok())
            .ok_or("no orchestrator sends it")?;
        packed.extend_from_slice(&piece.payload().to_bytes());
        if piece.payload().len() != PIECE {
            break;
        }
    }
    let map = SiteMap::unpack(&packed).map_err(|error| format!("it {error}"))?;
    if map.hash() == hash {
        Ok(map)
    } else {
        Err("another map arrived".to_owned())
    }
}
