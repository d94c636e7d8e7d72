//! The programs, as processes of their own on this machine.

mod actions;
mod alone;
mod assumed;
mod backups;
mod bodies;
mod canaries;
mod chaos;
mod clocks;
mod closed;
mod commands;
mod demo;
mod discovery;
#[cfg(target_os = "linux")]
mod doctor;
mod drains;
#[path = "../../../../fleet-core/tests/shared/effort.rs"]
mod effort;
mod embedded;
mod encryption;
mod events;
mod fleet_settings;
mod golden;
mod halt_records;
mod halts;
mod health;
mod help;
mod http;
mod identity;
#[path = "../../../../fleet-core/tests/shared/left_out.rs"]
mod left_out;
mod loads;
mod majority;
mod manifests;
mod maps;
mod names;
mod namespaces;
mod offload;
mod operator_errors;
mod orders;
mod page;
mod patterns;
mod place;
mod places;
#[path = "../../../tests/shared/ports.rs"]
mod ports;
mod prices;
mod processes;
mod python;
mod quic;
#[cfg(target_os = "linux")]
mod realtime;
mod reasons;
mod recorded;
#[path = "../../../tests/loopback/relay.rs"]
mod relay;
mod reports;
mod resources;
mod restores;
mod retire;
mod ros2;
mod rounds;
mod safety;
mod says;
mod scheduler;
mod secured;
mod settings;
mod site;
mod slow_links;
mod spreadsheets;
#[path = "../../../tests/shared/stock.rs"]
mod stock;
mod task_files;
mod traces;
mod traffic;
#[path = "../../../tests/shared/udp_port.rs"]
mod udp_port;
mod updates;
mod used_ids;
mod vehicles;
mod warehouse;
mod wifi;
mod wire_format;
