//! The links of an orchestrator.

use std::sync::atomic::AtomicBool;

use fleet_core::NodeId;
use fleet_zenoh::link::Metered;
use fleet_zenoh::site::shared::session::GivenNames;
use fleet_zenoh::{Blocklist, Seat, ZenohSettings, ZenohTransport};
use zenoh::Session;
use zenoh::query::Queryable;

use crate::links::{self, Neighbours};
use crate::map::{self, SiteMap};
use crate::setup::{Settings, warn_of_missing_address};

/// An open session. It measures its links and hands out the map until it is dropped.
pub(super) struct Network {
    pub(super) neighbours: Neighbours,
    _map: Option<Queryable<()>>,
    _names: GivenNames,
    pub(super) session: Session,
}

impl Network {
    pub(super) fn open(
        settings: &Settings,
        link: &ZenohSettings,
        id: NodeId,
        map: Option<&SiteMap>,
        stop: &AtomicBool,
    ) -> Result<Self, String> {
        warn_of_missing_address(link);
        let session = links::open(link, stop)?;
        let (fleet, witnesses) = (&settings.fleet, settings.config.witnesses.iter().copied());
        Ok(Network {
            _map: map.map(|map| map::serve(&session, fleet, map)).transpose()?,
            _names: GivenNames::tell(&session, fleet, id)?.and_hear_all()?,
            neighbours: Neighbours::of(&session, fleet, id, witnesses)?.and_all(&session, fleet, id)?,
            session,
        })
    }

    /// Returns the transport for the node at `seat`. It drops the frames of `revoked` nodes.
    pub(super) fn transport(
        &self,
        seat: Seat,
        revoked: Blocklist,
    ) -> Result<Metered<ZenohTransport>, String> {
        let transport = ZenohTransport::join(&self.session, seat).map_err(|error| error.to_string())?;
        Ok(Metered::new(
            transport.with_blocklist(revoked),
            self.neighbours.meter(),
        ))
    }
}
