//! Orders of people, each of which takes effect once.
//!
//! Give an [`Order`] to a witness with [`Node::give_order`](crate::Node::give_order), and repeat that call until its
//! [`Progress`] has the outcome. You may give it to all witnesses at once, and again after any failure.
//! [`Node::send_order`](crate::Node::send_order) does that from any node, as far as its [`Rights`] go.
//!
//! 1. The leader stores a *receipt* with a majority, which gives the order its place among all others.
//! 2. It carries the order out, and waits until a majority has the effect.
//! 3. It stores the outcome in the receipt, also a refusal. From then on each witness answers a repetition from there.
//!
//! If the leader fails in between, the next one takes the order over, unless a later order has set the same thing.
//! Halts, pauses and drains leave out the first step: each witness acts at once, also in a minority. So does an order
//! that ends halts, if it names them or [cannot be a repetition](Order::is_fresh).
//! An order that only submits or cancels needs no receipt, because the records of its tasks answer a repetition.
//!
//! # Example
//! ```
//! use fleet_core::halt::{Halt, Resume};
//! use fleet_core::orders::{Command, Order, Stage};
//! use fleet_core::{Config, Euclidean, Node, NodeId, Time};
//!
//! let me = NodeId::from_u128(100);
//! let mut node = Node::coordinator(Config::new(me), me, 1)?;
//! let halt = Halt::of_site().by("anna", "fire drill").locked(true);
//! let progress = node.give_order(Time::ZERO, &Order::new(1, Command::Halt(halt)), &mut Euclidean);
//! assert_eq!(progress.stage, Stage::Done); // the only witness is a majority
//!
//! let resume = Resume::halts(progress.outcome.given.map(|halt| halt.id()));
//! node.give_order(Time::ZERO, &Order::new(2, Command::Resume(resume)), &mut Euclidean);
//! assert!(node.halts().is_empty());
//! # Ok::<(), fleet_core::Invalid>(())
//! ```

mod order;
mod outcome;
pub(crate) mod receipts;
mod refusal;
mod rights;

pub(crate) use order::Mode;
pub use order::{Command, Order, Unload};
pub use outcome::{Outcome, Progress, Stage, TaskOutcome};
pub use refusal::{ChargeError, Refusal};
pub use rights::{Right, Rights};
