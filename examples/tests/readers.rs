//! Files that are read, and files that are refused with the place of the mistake.

mod common;
mod data;
mod deployments;
mod files;
mod lorr;
mod movingai;
mod mutations;
mod recorded;
mod routes;
mod scenario;
mod scenario_errors;
mod warehouse;
