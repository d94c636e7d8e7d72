//! Known bugs that a test can put back, one at a time, to see whether the checks find them.
//!
//! Only builds with the feature `planted` and with debug assertions have the function `plant`, which puts a bug back.
//! In all other builds no bug is ever active.

/// A known bug that `plant` can put back.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Bug {
    /// A robot counts its lease from the moment when the grant arrives, not from the moment when it asked.
    LeaseFromReceipt,
    /// A witness holds a grant only as long as the lease, without the margin for clocks that drift.
    NoDriftMargin,
    /// A witness grants a task under an epoch that it has already granted to another robot.
    EpochReuse,
    /// A robot goes on with a task after its lease has ended.
    NoFencing,
    /// The coordinator does not repeat an award that the robot has not answered.
    AwardOnce,
    /// A robot reports the end of a task only once, even if no majority of the witnesses has stored it.
    DoneOnce,
    /// A witness that starts without its memory grants leases at once. It does not first ask the other witnesses what
    /// it forgot.
    NoRestartGrace,
    /// A robot takes the grant of a single witness for a lease.
    GrantWithoutMajority,
    /// A witness forgets an ended task while other witnesses may still think that the task is open.
    ForgetTooEarly,
    /// A witness sends its messages before the journal entries that they depend on are durable.
    AckBeforeSync,
    /// A robot begins a task of a team without waiting for the other robots of the team.
    BeginAlone,
    /// When a new process takes over a robot's name, the witnesses free the tasks of the former process at once. They
    /// do not wait until its leases have run out.
    NoReplacementGrace,
    /// Two processes with the same name both take part in the fleet.
    NoNameCheck,
    /// A node takes part in the fleet although its settings differ from those of the other nodes.
    NoSettingsCheck,
    /// A node reads the frames that are meant for earlier builds, and its robot takes a task that has lost its actions.
    TaskWithoutActions,
    /// A witness votes for a document although it has promised a higher ballot.
    BrokenPromise,
    /// A witness writes a document without regard to what the other witnesses have voted for.
    BlindWrite,
    /// A witness does not write its votes on documents into its journal.
    VoteNotStored,
    /// A witness that has lost its journal votes on documents before it has copied them.
    NoDocumentCatchUp,
    /// A node takes the version of a document that arrives last, and not the newest.
    LateCopyWins,
    /// A witness grants a slot of a resource although it has granted the slot to another robot.
    TrustOffers,
    /// A robot takes the grant of a single witness for a lease on a resource.
    SlotWithoutMajority,
    /// A witness that restarts takes all slots of resources for free.
    ForgetSlots,
    /// A witness grants a slot under an epoch that is not above those of its former holders.
    StaleSlotEpoch,
    /// A robot that needs another resource waits in the one that it holds.
    HoldAndWait,
    /// The leader offers resources in the order of the ids, not of the queue.
    UnfairQueue,
    /// A robot installs an update before it is drained.
    UpdateAtWork,
    /// A rollout takes robots out of service without regard to the minimum that must stay.
    NoFloor,
    /// A rollout goes on although a group exceeds a threshold.
    NoThreshold,
    /// A robot that falls silent after its update counts as updated.
    SilenceIsSuccess,
    /// A rollout waits for a robot that is switched off.
    WaitForAbsent,
    /// A witness takes a resource for free when its lease has ended, although the robot may still stand in it.
    ForgetBodies,
    /// A robot whose safety check fails hands over its tasks, but still drives to a charger or out of a resource.
    DriveUnsafe,
    /// Plans and waiting robots forget the way to a charger.
    NoWayBack,
    /// A robot takes the load of a task that it has left for put down.
    ForgetLoad,
    /// A robot works at a stop before a majority of the witnesses has stored its commitment.
    ActBeforeCommit,
    /// The leader tells a robot of floor before a majority of the witnesses has stored the grant.
    GrantBeforeStoring,
    /// The leader frees the floor of a robot that is silent.
    ExpiringGrants,
    /// A new leader begins with an empty table of grants.
    ForgetTable,
    /// A witness chooses between the contents of one id before it knows what all witnesses have.
    EarlyTieBreak,
    /// In that choice, it counts what a witness had before that one lost its journal.
    CountLostVote,
    /// The table overlooks conflicts between lanes that have no vertex in common.
    MissingConflict,
    /// A robot takes the steps of its former claim for those of its new one, after a restart for example.
    ObeyOldGrant,
    /// The planner orders a ring of moves, which no robot can begin.
    RingOfMoves,
    /// No escort helps a robot that the planner fails.
    NoEscort,
    /// An entry of the table's log drops the bases that only the entry before it in its document had.
    ForgetEntry,
    /// The table takes all robots for the usual size.
    OneSize,
    /// The table grants leeway without regard to other robots.
    FreeLeeway,
    /// The base of a vehicle's order goes one node beyond the granted way.
    BaseBeyondGrant,
    /// The broker retains the orders for a vehicle.
    RetainedOrder,
    /// An order that a vehicle has not confirmed counts as lost, although it may still arrive.
    NoBarrier,
    /// A vehicle that has forgotten its order counts as not having done its work.
    ForgottenIsUndone,
    /// A halt of the site covers only the robots that have reported.
    HaltOfKnownRobots,
    /// An order to resume ends the halts that are there when it arrives.
    LateResume,
    /// The witnesses keep no receipts of orders.
    NoReceipts,
    /// A robot believes each pose of its body.
    BelieveJump,
    /// A robot that starts claims its place, however far that is from the floor that it holds.
    BelieveRestart,
    /// A body outside its room stops no other robot.
    IgnoreIntruder,
    /// A leader takes the next set of witnesses before a majority has stored it.
    EditionWithoutVote,
    /// Between the two steps of a change, a majority of the old witnesses can write a document.
    OldMajority,
    /// A witness tells of tasks and commitments although no majority has answered it for long.
    StaleWitnessTells,
    /// A robot goes on along the way that it holds, although that leads into a closure.
    DriveIntoClosure,
    /// A witness that loses its seat drops the orders that only it has taken.
    NoHandover,
    /// A node takes the frames of another fleet for those of its own.
    NoFleetCheck,
    /// A robot begins at the first stop of a task of which another robot has finished some stops.
    StartOver,
}

impl Bug {
    /// The known bugs that storms of tasks find.
    pub const ALL: [Bug; 15] = [
        Bug::LeaseFromReceipt,
        Bug::NoDriftMargin,
        Bug::EpochReuse,
        Bug::NoFencing,
        Bug::AwardOnce,
        Bug::DoneOnce,
        Bug::NoRestartGrace,
        Bug::GrantWithoutMajority,
        Bug::ForgetTooEarly,
        Bug::AckBeforeSync,
        Bug::BeginAlone,
        Bug::NoReplacementGrace,
        Bug::NoNameCheck,
        Bug::NoSettingsCheck,
        Bug::TaskWithoutActions,
    ];

    /// The known bugs in the store below the settings.
    pub const OF_SETTINGS: [Bug; 5] = [
        Bug::BrokenPromise,
        Bug::BlindWrite,
        Bug::VoteNotStored,
        Bug::NoDocumentCatchUp,
        Bug::LateCopyWins,
    ];

    /// The bugs that only a site with resources can have.
    pub const OF_RESOURCES: [Bug; 7] = [
        Bug::TrustOffers,
        Bug::SlotWithoutMajority,
        Bug::ForgetSlots,
        Bug::StaleSlotEpoch,
        Bug::HoldAndWait,
        Bug::UnfairQueue,
        Bug::ForgetBodies,
    ];

    /// The known bugs that break the promises about health and energy. Storms with resources find them.
    pub const OF_ENERGY: [Bug; 2] = [Bug::DriveUnsafe, Bug::NoWayBack];

    /// The bugs that only a fleet with loads can have.
    pub const OF_LOADS: [Bug; 3] = [Bug::ForgetLoad, Bug::ActBeforeCommit, Bug::StartOver];

    /// The known bugs that storms with traffic control find.
    pub const OF_MOVEMENT: [Bug; 7] = [
        Bug::GrantBeforeStoring,
        Bug::ExpiringGrants,
        Bug::ForgetTable,
        Bug::MissingConflict,
        Bug::ObeyOldGrant,
        Bug::RingOfMoves,
        Bug::NoEscort,
    ];

    /// The known bugs that break the promise about closures. Storms with traffic control find them.
    pub const OF_CLOSURES: &[Bug] = &[Bug::DriveIntoClosure];

    /// The known bugs that storms in halls find, beside those of other storms with traffic control.
    pub const OF_HALLS: &[Bug] = &[Bug::ForgetEntry, Bug::OneSize, Bug::FreeLeeway];

    /// The known bugs that storms of VDA 5050 vehicles find, beside [`Bug::ActBeforeCommit`].
    pub const OF_VEHICLES: [Bug; 4] = [
        Bug::BaseBeyondGrant,
        Bug::RetainedOrder,
        Bug::NoBarrier,
        Bug::ForgottenIsUndone,
    ];

    /// The known bugs that storms with halts find.
    pub const OF_HALTS: &[Bug] = &[Bug::HaltOfKnownRobots, Bug::LateResume, Bug::NoReceipts];

    /// The known bugs that storms with walking bodies find.
    pub const OF_WALKERS: &[Bug] = &[Bug::BelieveJump, Bug::BelieveRestart, Bug::IgnoreIntruder];

    /// The known bugs of a fleet that replaces its witnesses.
    pub const OF_SUCCESSION: &[Bug] = &[Bug::EditionWithoutVote, Bug::NoHandover, Bug::NoFleetCheck];

    /// The known bugs that storms of updates find.
    pub const OF_UPDATES: [Bug; 5] = [
        Bug::UpdateAtWork,
        Bug::NoFloor,
        Bug::NoThreshold,
        Bug::SilenceIsSuccess,
        Bug::WaitForAbsent,
    ];

    /// Returns the name of the bug on the command line, such as `no-fencing`.
    pub const fn name(self) -> &'static str {
        match self {
            Bug::LeaseFromReceipt => "lease-from-receipt",
            Bug::NoDriftMargin => "no-drift-margin",
            Bug::EpochReuse => "epoch-reuse",
            Bug::NoFencing => "no-fencing",
            Bug::ForgetLoad => "forget-load",
            Bug::ActBeforeCommit => "act-before-commit",
            Bug::TrustOffers => "trust-offers",
            Bug::SlotWithoutMajority => "slot-without-majority",
            Bug::ForgetSlots => "forget-slots",
            Bug::StaleSlotEpoch => "stale-slot-epoch",
            Bug::HoldAndWait => "hold-and-wait",
            Bug::UnfairQueue => "unfair-queue",
            Bug::ForgetBodies => "forget-bodies",
            Bug::AwardOnce => "award-once",
            Bug::DoneOnce => "done-once",
            Bug::NoRestartGrace => "no-restart-grace",
            Bug::GrantWithoutMajority => "grant-without-majority",
            Bug::ForgetTooEarly => "forget-too-early",
            Bug::AckBeforeSync => "ack-before-sync",
            Bug::BeginAlone => "begin-alone",
            Bug::NoReplacementGrace => "no-replacement-grace",
            Bug::NoNameCheck => "no-name-check",
            Bug::NoSettingsCheck => "no-settings-check",
            Bug::TaskWithoutActions => "task-without-actions",
            Bug::BrokenPromise => "broken-promise",
            Bug::BlindWrite => "blind-write",
            Bug::VoteNotStored => "vote-not-stored",
            Bug::NoDocumentCatchUp => "no-document-catch-up",
            Bug::LateCopyWins => "late-copy-wins",
            Bug::UpdateAtWork => "update-at-work",
            Bug::NoFloor => "no-floor",
            Bug::NoThreshold => "no-threshold",
            Bug::SilenceIsSuccess => "silence-is-success",
            Bug::WaitForAbsent => "wait-for-absent",
            Bug::DriveIntoClosure => "drive-into-closure",
            Bug::NoHandover => "no-handover",
            Bug::NoFleetCheck => "no-fleet-check",
            Bug::StartOver => "start-over",
            Bug::HaltOfKnownRobots => "halt-of-known-robots",
            Bug::LateResume => "late-resume",
            Bug::NoReceipts => "no-receipts",
            Bug::BelieveJump => "believe-jump",
            Bug::BelieveRestart => "believe-restart",
            Bug::IgnoreIntruder => "ignore-intruder",
            Bug::EditionWithoutVote => "edition-without-vote",
            Bug::OldMajority => "old-majority",
            Bug::DriveUnsafe => "drive-unsafe",
            Bug::NoWayBack => "no-way-back",
            Bug::GrantBeforeStoring => "grant-before-storing",
            Bug::ExpiringGrants => "expiring-grants",
            Bug::ForgetTable => "forget-table",
            Bug::EarlyTieBreak => "early-tie-break",
            Bug::CountLostVote => "count-lost-vote",
            Bug::MissingConflict => "missing-conflict",
            Bug::ObeyOldGrant => "obey-old-grant",
            Bug::RingOfMoves => "ring-of-moves",
            Bug::NoEscort => "no-escort",
            Bug::ForgetEntry => "forget-entry",
            Bug::OneSize => "one-size",
            Bug::FreeLeeway => "free-leeway",
            Bug::BaseBeyondGrant => "base-beyond-grant",
            Bug::RetainedOrder => "retained-order",
            Bug::NoBarrier => "no-barrier",
            Bug::StaleWitnessTells => "stale-witness-tells",
            Bug::ForgottenIsUndone => "forgotten-is-undone",
        }
    }
}

#[cfg(all(feature = "planted", debug_assertions))]
std::thread_local! {
    static PLANTED: core::cell::Cell<Option<Bug>> = const { core::cell::Cell::new(None) };
}

/// Puts this bug back on the current thread, in place of any other. `None` removes the bug.
#[cfg(all(feature = "planted", debug_assertions))]
pub fn plant(bug: Option<Bug>) {
    PLANTED.set(bug);
}

/// Whether this mistake is made.
#[cfg(all(feature = "planted", debug_assertions))]
pub fn is(bug: Bug) -> bool {
    PLANTED.get() == Some(bug)
}

/// Whether this mistake is made: never.
#[cfg(not(all(feature = "planted", debug_assertions)))]
pub const fn is(_bug: Bug) -> bool {
    false
}
