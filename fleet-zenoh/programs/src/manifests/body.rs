//! What a robot's container moves, and where it finds ROS 2.

use crate::placement::service::Service;

/// The body of the robots of a service, as `robot --body` names it.
pub(super) fn kind<'a>(service: &'a Service, settings: &'a toml::Table) -> &'a str {
    flag(service, "--body")
        .or_else(|| settings.get("robot")?.get("body")?.as_str())
        .unwrap_or("simulated")
}

/// Whether the robots of a service look for the router of ROS 2 on their own machine.
pub(super) fn needs_host(service: &Service, settings: &toml::Table) -> bool {
    let given = flag(service, "--ros2").or(service.environment.get("FLEET_ROS2").map(String::as_str));
    match given {
        Some(endpoints) => endpoints.split(',').any(is_loopback),
        None if settings.contains_key("ros2") => has_local_router(settings),
        None => kind(service, settings) == "ros2",
    }
}

/// Whether the table `ros2` leads to the machine of the program that reads it.
pub(super) fn has_local_router(settings: &toml::Table) -> bool {
    settings.get("ros2").is_some_and(|ros2| {
        let endpoints = ros2.get("connect").and_then(toml::Value::as_array);
        let endpoints = endpoints.map_or(&[][..], Vec::as_slice);
        endpoints.is_empty() || endpoints.iter().filter_map(toml::Value::as_str).any(is_loopback)
    })
}

fn is_loopback(endpoint: &str) -> bool {
    ["tcp/127.", "tcp/localhost:", "tcp/[::1]:"]
        .iter()
        .any(|start| endpoint.starts_with(start))
}

/// The value of a flag in the service's command.
fn flag<'a>(service: &'a Service, name: &str) -> Option<&'a str> {
    let words = &service.command;
    words
        .iter()
        .enumerate()
        .find_map(|(k, word)| match word.strip_prefix(name)? {
            "" => words.get(k + 1).map(String::as_str),
            rest => rest.strip_prefix('='),
        })
}
