//! The system calls.

use nix::errno::Errno;
use nix::sched::{CpuSet, sched_getaffinity, sched_setaffinity};
use nix::sys::mman::{MlockAllFlags, mlockall};
use nix::sys::resource::{RLIM_INFINITY, Resource, getrlimit, rlim_t, setrlimit};
use nix::unistd::Pid;
use thread_priority::{
    RealtimeThreadSchedulePolicy, ThreadPriority, ThreadSchedulePolicy, set_thread_priority_and_policy,
    thread_native_id,
};

use super::host::{Capability, Host};
use super::{Cpus, Request};

const THIS_THREAD: Pid = Pid::from_raw(0);

/// Carries out a request, or says why that is not possible.
pub(super) fn grant(request: Request<'_>) -> Result<(), String> {
    match request {
        Request::LockMemory => lock_memory(),
        Request::Pin(cpus) => pin(cpus),
        Request::Priority(priority) => take_priority(priority),
    }
}

fn lock_memory() -> Result<(), String> {
    let limit = raise_to_hard_limit(Resource::RLIMIT_MEMLOCK).map_err(refused)?;
    // Under a finite limit the call may succeed now, and an allocation would abort the program hours later.
    if limit != RLIM_INFINITY && !Host::new("/").has(Capability::IpcLock) {
        return Err(format!(
            "memlock is {} KiB, and must be unlimited: run `robot doctor`",
            limit / 1024
        ));
    }
    mlockall(MlockAllFlags::MCL_CURRENT | MlockAllFlags::MCL_FUTURE).map_err(refused)
}

fn pin(cpus: &Cpus) -> Result<(), String> {
    let before = sched_getaffinity(THIS_THREAD).map_err(refused)?;
    let mut wanted = CpuSet::new();
    cpus.iter().try_for_each(|cpu| wanted.set(cpu)).map_err(refused)?;
    let granted = match sched_setaffinity(THIS_THREAD, &wanted) {
        // The kernel silently drops CPUs from the set, as long as one is left.
        Ok(()) => sched_getaffinity(THIS_THREAD).map_err(refused)?,
        Err(Errno::EINVAL) => CpuSet::new(),
        Err(error) => return Err(refused(error)),
    };
    let missing: Cpus = cpus
        .iter()
        .filter(|cpu| granted.is_set(*cpu) != Ok(true))
        .collect();
    if missing.is_empty() {
        return Ok(());
    }
    sched_setaffinity(THIS_THREAD, &before).map_err(refused)?;
    Err(format!(
        "CPU {missing} is not online, or outside the program's cpuset"
    ))
}

fn take_priority(priority: u8) -> Result<(), String> {
    let limit = raise_to_hard_limit(Resource::RLIMIT_RTPRIO).map_err(refused)?;
    let value = priority.try_into().map_err(|_| "give 1 to 99")?;
    // Under SCHED_FIFO, a thread that reads a large map would keep the thread that renews leases off the CPU.
    let policy = ThreadSchedulePolicy::Realtime(RealtimeThreadSchedulePolicy::RoundRobin);
    match set_thread_priority_and_policy(thread_native_id(), ThreadPriority::Crossplatform(value), policy) {
        Ok(()) => Ok(()),
        Err(_) if limit < priority.into() && !Host::new("/").has(Capability::SysNice) => {
            Err(format!("rtprio is {limit}: run `robot doctor`"))
        }
        Err(thread_priority::Error::OS(code)) => Err(format!(
            "{}: check that the program's cgroup has real-time runtime",
            refused(Errno::from_raw(code))
        )),
        Err(error) => Err(error.to_string()),
    }
}

/// Any process may raise its soft limit to its hard limit. Returns that limit.
fn raise_to_hard_limit(resource: Resource) -> nix::Result<rlim_t> {
    let (_, hard) = getrlimit(resource)?;
    setrlimit(resource, hard, hard)?;
    Ok(hard)
}

fn refused(error: Errno) -> String {
    format!("the kernel refuses ({})", error.desc())
}
