//! A fleet of robots without a server.

mod cut_off;
mod handover;
mod identity;
mod links;
mod observer;
mod requests;
mod rig;
mod scheme;
mod storms;
mod succession;
