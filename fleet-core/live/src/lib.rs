//! The live page of a fleet, and the HTTP server of the programs.
//!
//! A program implements [`Backend`], mostly by calling a [`View`] of its node, and gives the [`router`] to an
//! [`http::Server`]. The page asks twice a second. So nothing queues up for a slow browser, any server can answer the
//! next request, and no view is made while nobody watches.
//!
//! A [`run`] that has ended is told as a [`report`], a page that needs no server.

mod acknowledgements;
mod answer;
pub mod assets;
mod backend;
mod csv;
mod day;
mod history;
pub mod http;
mod incidents;
mod origin;
mod picture;
mod reasons;
pub mod report;
mod routes;
pub mod run;
mod schedule;
mod shapes;
mod site;
mod timeline;
mod troubles;
pub mod v1;
mod view;

pub use acknowledgements::{Acknowledgements, Causes};
pub use answer::{Answer, add_reason, add_route, add_schedule, robot_to_ask};
pub use backend::{Backend, Credentials, Names, Query, TaskFilter, User};
pub use csv::history_csv;
pub use day::Day;
pub use history::History;
pub use incidents::IncidentLog;
pub use origin::url;
pub use reasons::{Reason, Reasons};
pub use routes::{router, router_with};
pub use schedule::{Visit, schedule};
pub use site::Site;
pub use view::View;
