//! The session of each kind of program.

use fleet_core::NodeId;
use fleet_site::settings::Mode;
use fleet_zenoh::certs::Role;
use fleet_zenoh::site::shared::session::{self, certificate, check_holder, holder, of_site};
use fleet_zenoh::{Tls, ZenohSettings};

use super::Settings;
use crate::Wrong;

impl Settings {
    /// Returns the Zenoh settings for the robot `id`.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_robot(&self, id: NodeId) -> Result<ZenohSettings, Wrong> {
        session::of_robot(self, id)
    }

    /// Returns the Zenoh settings for the client of an operator, a submitter or an observer.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_people(&self) -> Result<ZenohSettings, Wrong> {
        let tls = certificate(self)?;
        if let Some(tls) = &tls
            && !tls.identity().role().is_client()
        {
            let message = format!(
                "has the certificate of {}, and people need one of an operator or an observer: \
                 fleetctl certs issue operator NAME",
                holder(tls.identity())
            );
            return Err(Wrong::new("tls.folder", message));
        }
        let mut settings = of_site(self, &self.link.connect, tls)?;
        if let Some(discovery) = &mut settings.discovery {
            discovery.accepts = false;
        }
        Ok(settings)
    }

    /// The session of the orchestrator `id` that stands at `at` among them. Where each of them listens and has its place in
    /// `connect`, it connects to those before it, and those after it connect to it. If robots choose for themselves it passes on what
    /// they say to each other; not with certificates, as nobody is heard through another's.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_orchestrator(&self, at: usize, id: NodeId) -> Result<ZenohSettings, Wrong> {
        // A client, and who does not listen, is connected to by nobody: `connect` has routers then.
        let listens = !self.link.listen.is_empty() && self.link.mode != Some(Mode::Client);
        let connect = match listens && self.link.connect.len() == self.config.witnesses.len() {
            true => &self.link.connect[..at],
            false => &self.link.connect[..],
        };
        let tls = certificate(self)?;
        check_holder(tls.as_ref(), Role::Orchestrator, id)?;
        let mut settings = of_site(self, connect, tls)?;
        if self.link.mode.is_none()
            && self.config.strategy != fleet_core::Strategy::Centralized
            && settings.tls.is_none()
            && settings.discovery.is_none()
        {
            settings.mode = fleet_zenoh::Mode::Router;
        }
        Ok(settings)
    }

    /// Returns the session of a scheduler, which has a certificate of the role orchestrator.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_scheduler(&self) -> Result<ZenohSettings, Wrong> {
        if !self.link.reaches_out() {
            let missing = "is missing: give --connect, or FLEET_CONNECT, with all orchestrators";
            return Err(Wrong::new("link.connect", missing));
        }
        let tls = certificate(self)?;
        if let Some(is) = tls
            .as_ref()
            .map(Tls::identity)
            .filter(|is| is.role() != Role::Orchestrator)
        {
            let message = format!(
                "has the certificate of {}: fleetctl certs issue orchestrator scheduler",
                holder(is)
            );
            return Err(Wrong::new("tls.folder", message));
        }
        let mut settings = of_site(self, &self.link.connect, tls)?;
        // A scheduler may share the settings file of an orchestrator, but not its port.
        settings.listen.clear();
        Ok(settings)
    }

    /// Returns the session of the server `id`, to which robots offload. Its certificate has the role orchestrator.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_service(&self, id: NodeId) -> Result<ZenohSettings, Wrong> {
        if self.link.listen.is_empty() && self.link.connect.is_empty() && !self.link.discovers() {
            return Err(Wrong::new(
                "link.listen",
                "is missing: give --listen, or --connect with a router",
            ));
        }
        let tls = certificate(self)?;
        check_holder(tls.as_ref(), Role::Orchestrator, id)?;
        of_site(self, &self.link.connect, tls)
    }

    /// Returns the Zenoh settings for a router.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn session_of_router(&self) -> Result<ZenohSettings, Wrong> {
        if self.link.listen.is_empty() {
            let missing = "is missing: give --listen, or FLEET_LISTEN, for those whom a router connects";
            return Err(Wrong::new("link.listen", missing));
        }
        if !matches!(self.link.mode, None | Some(Mode::Router)) {
            return Err(Wrong::new("link.mode", "is 'router' for a router"));
        }
        let tls = certificate(self)?;
        if let Some(tls) = &tls
            && tls.identity().role() != Role::Router
        {
            let is = holder(tls.identity());
            let message = format!("has the certificate of {is}: fleetctl certs issue router NAME");
            return Err(Wrong::new("tls.folder", message));
        }
        let mut settings = of_site(self, &self.link.connect, tls)?;
        settings.mode = fleet_zenoh::Mode::Router;
        Ok(settings)
    }
}
