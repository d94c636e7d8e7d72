//! What a person must know before starting the files.

use std::collections::BTreeSet;

use super::body;
use super::workload::{Deployment, Workload};
use crate::placement::service::Program;

const PLACEHOLDER: &str = "example.invalid/";

pub(super) fn of(deployment: &Deployment<'_>) -> Vec<String> {
    let names = |is_meant: &dyn Fn(&Workload) -> bool| {
        let meant = deployment.workloads.iter().filter(|workload| is_meant(workload));
        let names: BTreeSet<&str> = meant.map(|workload| workload.name.as_str()).collect();
        (!names.is_empty()).then(|| Vec::from_iter(names).join(", "))
    };
    let image = &deployment.options.image;
    let is_unset = |workload: &Workload| {
        let own = workload.service.image.as_ref();
        own.is_some_and(|own| own != image && own.starts_with(PLACEHOLDER))
    };
    let is_cut_off = |workload: &Workload| {
        workload.is(Program::Robot)
            && !workload.has_host_network()
            && body::needs_host(&workload.service, &deployment.settings)
    };
    let with_files = ["map", "round"]
        .into_iter()
        .filter(|key| deployment.settings.contains_key(*key));
    let with_files = Vec::from_iter(with_files).join(" and ");
    let warnings = [
        (!with_files.is_empty()).then(|| {
            format!("[settings] names files in {with_files}, which are not copied: put them into the image, and name them by their full paths there")
        }),
        // A name without a registry is looked up in a public one.
        (image.starts_with(PLACEHOLDER) || !image.contains('/')).then(|| {
            format!("manifests.image is {image:?}: build the Containerfile, and name that image with your registry")
        }),
        names(&is_unset).map(|names| {
            format!("set your own `image`, or `replicas = 0`, for the services {names}; --programs-only leaves them out")
        }),
        names(&|workload| deployment.body(workload) == Some("simulated")).map(|names| {
            format!(
                "the robots of the group {names} are simulated, and report tasks as done while nothing moves: \
                 for real ones set robot.body = \"ros2\" in [settings]"
            )
        }),
        names(&is_cut_off).map(|names| {
            format!("the robots of the group {names} cannot reach ROS 2 on their host: remove `host_network = false`, or set ros2.connect")
        }),
    ];
    warnings.into_iter().flatten().collect()
}
