//! The datagrams of discovery, and their bytes.
//!
//! | bytes | content |
//! |--:|---|
//! | 4 | `FLT`, and the version 1 |
//! | 8 | the hash of the fleet |
//! | 1 | the kind: 0 for an announcement, 1 for a question, 2 for an answer |
//! | 16 | the sender's id in Zenoh |
//! | 2, 2 | its port for datagrams, and its port for links |
//! | 8 | the token |
//! | 22 each | in an answer, further nodes: id, IPv4 address and port. In a question, as many zeros as it has room for |
//!
//! Numbers are big-endian. An answer is never longer than its question, so that a forged sender cannot direct much
//! traffic at somebody else.

use std::net::{Ipv4Addr, SocketAddrV4};

const MAGIC: [u8; 4] = *b"FLT\x01";
const HEAD: usize = 41;
const ENTRY: usize = 22;
/// So many further nodes fit into a datagram that no network needs to fragment.
pub(super) const MOST_NAMED: usize = 50;
pub(super) const LONGEST: usize = HEAD + MOST_NAMED * ENTRY;

/// The id of a session in Zenoh. Each process draws a new one.
pub(super) type Zid = [u8; 16];

/// Who sends a datagram.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Sender {
    pub(super) fleet: u64,
    pub(super) zid: Zid,
    /// The port at which only this node gets datagrams. The port for multicast may be shared.
    pub(super) port: u16,
    /// 0 if the node accepts no links.
    pub(super) link_port: u16,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Content {
    /// This goes to the multicast group. Nodes without a link to its sender reply with a question.
    Announcement,
    /// The answer must repeat the token, and has room for this many further nodes.
    Question { token: u64, room: usize },
    Answer {
        token: u64,
        nodes: Vec<(Zid, SocketAddrV4)>,
    },
}

pub(super) fn encode(sender: &Sender, content: &Content) -> Vec<u8> {
    let (kind, token) = match content {
        Content::Announcement => (0, 0),
        Content::Question { token, .. } => (1, *token),
        Content::Answer { token, .. } => (2, *token),
    };
    let mut bytes = [&MAGIC[..], &sender.fleet.to_be_bytes(), &[kind], &sender.zid].concat();
    bytes.extend(sender.port.to_be_bytes());
    bytes.extend(sender.link_port.to_be_bytes());
    bytes.extend(token.to_be_bytes());
    match content {
        Content::Announcement => {}
        Content::Question { room, .. } => bytes.resize(HEAD + room * ENTRY, 0),
        Content::Answer { nodes, .. } => {
            for (zid, address) in nodes {
                bytes.extend([&zid[..], &address.ip().octets(), &address.port().to_be_bytes()].concat());
            }
        }
    }
    bytes
}

/// Returns `None` for anything that is no datagram of this version.
pub(super) fn decode(mut bytes: &[u8]) -> Option<(Sender, Content)> {
    if bytes.len() > LONGEST || take(&mut bytes)? != MAGIC {
        return None;
    }
    let (fleet, [kind]) = (u64::from_be_bytes(take(&mut bytes)?), take(&mut bytes)?);
    let sender = Sender {
        fleet,
        zid: take(&mut bytes)?,
        port: u16::from_be_bytes(take(&mut bytes)?),
        link_port: u16::from_be_bytes(take(&mut bytes)?),
    };
    let (token, room) = (u64::from_be_bytes(take(&mut bytes)?), bytes.len() / ENTRY);
    let content = match kind {
        0 => Content::Announcement,
        1 => Content::Question { token, room },
        2 => {
            let nodes = std::iter::from_fn(|| node(&mut bytes)).collect();
            Content::Answer { token, nodes }
        }
        _ => return None,
    };
    Some((sender, content))
}

fn node(bytes: &mut &[u8]) -> Option<(Zid, SocketAddrV4)> {
    let (zid, ip) = (take(bytes)?, Ipv4Addr::from(take::<4>(bytes)?));
    Some((zid, SocketAddrV4::new(ip, u16::from_be_bytes(take(bytes)?))))
}

fn take<const N: usize>(bytes: &mut &[u8]) -> Option<[u8; N]> {
    let (first, rest) = bytes.split_first_chunk()?;
    *bytes = rest;
    Some(*first)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    const SENDER: Sender = Sender {
        fleet: 5,
        zid: [7; 16],
        port: 258,
        link_port: 3,
    };

    #[test]
    fn the_first_format_is_written_and_read() {
        let nodes = vec![([8; 16], "10.0.0.4:6".parse().unwrap())];
        let answer = Content::Answer { token: 9, nodes };
        let head = [
            &b"FLT\x01"[..],
            &[0; 7],
            &[5, 2],
            &[7; 16],
            &[1, 2, 0, 3],
            &[0; 7],
            &[9],
        ]
        .concat();
        let bytes = [&head[..], &[8; 16], &[10, 0, 0, 4, 0, 6]].concat();
        assert_eq!(encode(&SENDER, &answer), bytes);
        assert_eq!(decode(&bytes), Some((SENDER, answer)));

        let question = Content::Question { token: 9, room: 1 };
        assert_eq!(encode(&SENDER, &question).len(), bytes.len());
        assert_eq!(decode(&encode(&SENDER, &question)), Some((SENDER, question)));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn what_is_read_never_needs_more_bytes_than_have_come(
            kind in 0..4_u8,
            rest in prop::collection::vec(any::<u8>(), 0..1_200),
        ) {
            let bytes = [&MAGIC[..], &[0; 8], &[kind], &rest].concat();
            match decode(&bytes) {
                Some((sender, content)) => prop_assert!(encode(&sender, &content).len() <= bytes.len()),
                None => prop_assert!(kind == 3 || !(HEAD..=LONGEST).contains(&bytes.len())),
            }
        }
    }
}
