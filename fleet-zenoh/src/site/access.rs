//! Takes over the access list that `fleetctl certs publish` gives to a working fleet.
//!
//! Zenoh fixes its rules when a session opens. So the program itself ignores revoked holders, admits new ones where Zenoh has
//! no say, and writes the list to
//! `access.json` for its next start. If the folder of the certificate is read-only, the data folder keeps the list for its
//! revocations.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, UNIX_EPOCH};

use fleet_core::{Event, Node, UtcTime};
use tracing::{info, warn};

use crate::access::SignedAccess;
use crate::certs::{Identity, files};
use crate::{Access, Blocklist, Tls};

/// The name of the signed list in the store.
pub const DOCUMENT: &str = "shared/access";

/// The certificates that a program started with, and what was published since. Clones share the latter.
#[derive(Clone, Default, Debug)]
pub struct AccessList {
    tls: Option<Tls>,
    data: Option<PathBuf>,
    valid: Arc<Mutex<Option<Valid>>>,
    /// The holders that were revoked since the start.
    pub revoked: Blocklist,
}

#[derive(Debug)]
struct Valid {
    access: Access,
    /// When the newest list that was taken over was signed.
    signed: Option<UtcTime>,
}

impl AccessList {
    /// Starts with the list that `tls` has.
    pub fn new(tls: Option<Tls>) -> Self {
        let valid = tls.as_ref().map(|tls| Valid {
            access: tls.access.clone(),
            signed: None,
        });
        AccessList {
            valid: Arc::new(Mutex::new(valid)),
            tls,
            data: None,
            revoked: Blocklist::default(),
        }
    }

    /// Keeps new lists in the folder `data`, if `access.json` cannot be replaced.
    #[must_use]
    pub fn with_data(mut self, data: &Path) -> Self {
        self.data = Some(data.to_owned());
        self
    }

    /// Returns the first valid certificate that `fits`, also if it was published after the start.
    pub fn holder(&self, fits: impl Fn(&Identity) -> bool) -> Option<Identity> {
        let valid = self.valid();
        let mut holders = valid.iter().flat_map(|valid| valid.access.live());
        holders.find(|holder| fits(holder)).cloned()
    }

    fn valid(&self) -> MutexGuard<'_, Option<Valid>> {
        self.valid.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Checks that the authority has signed a list.
    pub fn verify(&self, signed: &[u8]) -> Result<SignedAccess, String> {
        let tls = self.tls.as_ref().ok_or("the fleet runs without certificates")?;
        tls.verify_access(signed).map_err(|error| error.to_string())
    }

    /// Takes over the list if `event` tells of a new one.
    pub fn follow(&self, event: &Event, node: &Node) {
        if matches!(event, Event::Document { name, .. } if name == DOCUMENT)
            && let (Some(tls), Some(document)) = (&self.tls, node.document(DOCUMENT))
            && let Err(error) = self.adopt(tls, document.value())
        {
            warn!("access list: {error}");
        }
    }

    fn adopt(&self, tls: &Tls, signed: &[u8]) -> Result<(), String> {
        let list = self.verify(signed)?;
        let file = tls.authority.with_file_name("access.json");
        if let Some(valid) = self.valid().as_mut() {
            // Zenoh admits the keys of the start, also a stolen one whose holder has another by now.
            let revoked = list
                .revoked_holders(&tls.access)
                .chain(list.revoked_holders(&valid.access));
            revoked.for_each(|id| self.revoked.block(id));
            // An earlier list may have a certificate that was revoked in between.
            let is_newer = is_older(&file, &list).unwrap_or(false) && valid.signed < Some(list.signed);
            let holders = list
                .still_valid(&valid.access)
                .chain(list.access.live().filter(|_| is_newer));
            valid.access = Access::new(valid.access.fleet().clone(), holders.cloned());
            valid.signed = valid.signed.max(Some(list.signed));
        }
        let new = list
            .access
            .live()
            .filter(|identity| tls.access.holder(&identity.to_string()).is_none());
        match new.count() {
            0 => info!("access list: that of {} is in force", list.signed),
            count => warn!(
                "access list: new certificates: {count}. They get in over HTTP, and through a router that has read the new \
                 access.json. For a direct link to this program, restart it"
            ),
        }
        let saved = save(&list, &file);
        // A file that seems newer need not be: Kubernetes writes the same one anew for each pod.
        if let Some(data) = self.data.as_ref().filter(|_| !matches!(saved, Ok(true))) {
            let kept = files::replace(&kept_file(tls, data), &String::from_utf8_lossy(signed));
            kept.map_err(|error| format!("{error}: replace access.json by hand"))?;
        }
        saved
            .map(drop)
            .map_err(|error| format!("{error}: replace access.json by hand"))
    }
}

fn is_older(path: &Path, list: &SignedAccess) -> std::io::Result<bool> {
    Ok(UtcTime::from(fs::metadata(path)?.modified()?) < list.signed)
}

/// Replaces the file, unless people have put a newer one there. Returns whether it did.
fn save(list: &SignedAccess, path: &Path) -> Result<bool, Box<dyn std::error::Error>> {
    let is_older = is_older(path, list)?;
    if is_older {
        list.access.write(path)?;
        // The next list is then compared by the authority's clock, and not by this machine's.
        let signed = UNIX_EPOCH + Duration::from_micros(list.signed.as_micros().try_into()?);
        File::options().write(true).open(path)?.set_modified(signed)?;
    }
    Ok(is_older)
}

fn kept_file(tls: &Tls, data: &Path) -> PathBuf {
    data.join(format!("{}.access.json", tls.identity().id()))
}

/// Returns `access.json` without the certificates that the list in the folder `data` has revoked, if there is such a list.
pub(super) fn kept(tls: &Tls, data: &Path) -> Option<Access> {
    let path = Some(kept_file(tls, data)).filter(|path| path.exists())?;
    let read = || -> Result<_, Box<dyn std::error::Error>> {
        Ok(tls.verify_access(files::read(&path)?.as_bytes())?)
    };
    let list = read()
        .inspect_err(|error| warn!("access list: {} is ignored: {error}", path.display()))
        .ok()?;
    Some(Access::new(
        tls.access.fleet().clone(),
        list.still_valid(&tls.access).cloned(),
    ))
}
