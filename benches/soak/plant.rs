//! Known mistakes, put back to see that they are found.

use fleet_core::planted::Bug;

/// The mistake of this name.
pub(crate) fn parse(name: &str) -> Result<Bug, String> {
    let all = || {
        Bug::ALL
            .into_iter()
            .chain(Bug::OF_SETTINGS)
            .chain(Bug::OF_RESOURCES)
            .chain(Bug::OF_ENERGY)
            .chain(Bug::OF_LOADS)
            .chain(Bug::OF_UPDATES)
            .chain(Bug::OF_MOVEMENT)
            .chain(Bug::OF_CLOSURES.iter().copied())
            .chain(Bug::OF_WALKERS.iter().copied())
            .chain(Bug::OF_HALLS.iter().copied())
            .chain(Bug::OF_HALTS.iter().copied())
            .chain(Bug::OF_SUCCESSION.iter().copied())
            .chain(Bug::OF_VEHICLES)
    };
    let found = all().find(|bug| bug.name() == name);
    found.ok_or_else(|| {
        let names: Vec<&str> = all().map(Bug::name).collect();
        format!("there is no such mistake: choose {}", names.join(", "))
    })
}

/// Whether this build can put mistakes back, or what to do.
pub(crate) fn available(bug: Bug) -> Result<(), String> {
    let how = format!(
        "cargo run --example soak --features planted -- --plant {}",
        bug.name()
    );
    if !cfg!(feature = "planted") {
        Err(format!("--plant: this build has no mistakes to put back: {how}"))
    } else if !cfg!(debug_assertions) {
        Err(format!(
            "--plant: a release build has no mistakes to put back: {how}"
        ))
    } else {
        Ok(())
    }
}

/// Puts it back on this thread.
#[cfg(all(feature = "planted", debug_assertions))]
pub(crate) fn plant(bug: Option<Bug>) {
    fleet_core::planted::plant(bug);
}

/// Refused before.
#[cfg(not(all(feature = "planted", debug_assertions)))]
pub(crate) fn plant(_bug: Option<Bug>) {}
