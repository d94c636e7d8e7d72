//! The links of a program, as it measures them itself.

use fleet_site::protocol::{Link, to_json};
use fleet_zenoh::link::LinkReport;
pub(crate) use fleet_zenoh::site::links::Neighbours;
pub(crate) use fleet_zenoh::site::shared::session::open;
use serde_json::Value;
use zenoh::{Session, Wait};

/// Returns a link's report as JSON, with times in seconds.
pub fn json(report: &LinkReport) -> Value {
    to_json(&quality(report))
}

/// Returns a link's report as answers have it.
pub(crate) fn quality(report: &LinkReport) -> Link {
    let mut link = Link::default();
    [link.round_trip, link.longest] =
        [report.round_trip, report.longest].map(|time| Some(time?.as_secs_f64()));
    [link.jitter, link.silence, link.outage] =
        [report.jitter, report.silence, report.outage].map(|time| time.as_secs_f64());
    (link.loss, link.bytes_per_second) = (report.loss, report.bytes_per_second);
    link
}

/// Whether `session` has a link to any peer or router.
pub(crate) fn is_linked(session: &Session) -> bool {
    let info = session.info();
    info.peers_zid().wait().chain(info.routers_zid().wait()).count() > 0
}
