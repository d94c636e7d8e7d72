//! What a node knows of the others, and whom it must ask or connect to next. This has no I/O and no clock.

use std::collections::BTreeMap;
use std::net::SocketAddrV4;
use std::time::Duration;

use fleet_core::Time;

use super::datagram::{Content, Sender, Zid};

/// The most nodes that one node remembers, and the most addresses of each.
const MOST_PEERS: usize = 1_024;
const MOST_ADDRESSES: usize = 4;
/// A node without a link is asked at each round for this long, and then once a second.
const EAGER: Duration = Duration::from_secs(30);
const SELDOM: Duration = Duration::from_secs(1);
/// A silent node is forgotten after this long. One that has never answered may be a forgery, and is forgotten sooner.
const MEMORY: Duration = Duration::from_secs(300);
const MEMORY_OF_HEARSAY: Duration = Duration::from_secs(3);
/// So many attempts to connect can fail by bad luck. Further ones come after growing pauses, because each costs the other end time.
const FREE_FAILURES: u32 = 3;
const LONGEST_PAUSE: Duration = Duration::from_secs(8);
/// A link takes three round trips. The node whose turn it is not waits for twice as many.
const ROUND_TRIPS: u32 = 6;
/// It waits that long for each link that is under way, but for no more links than these.
const QUEUE: usize = 20;

pub(super) struct Peers {
    me: Sender,
    /// The time between two rounds of questions.
    retry: Duration,
    /// Tokens are times plus this number, so that nobody can answer who has not got the question.
    secret: u64,
    all: BTreeMap<Zid, Peer>,
    /// Where the next list of further nodes begins, since a large fleet does not fit into one answer.
    next_named: usize,
}

#[derive(Default)]
struct Peer {
    /// The one that has answered last comes first.
    addresses: Vec<SocketAddrV4>,
    /// When it was last linked, or has sent anything.
    heard: Time,
    has_answered: bool,
    asked: Time,
    link: Link,
    failures: u32,
    rests_until: Time,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Link {
    #[default]
    Missing,
    /// The other node has answered without a break since then, and it is its turn to connect.
    Expected(Time),
    Opening,
    Open,
}

/// What to do about a datagram.
#[derive(PartialEq, Eq, Debug)]
pub(super) enum Action {
    Reply(Content),
    Connect(Zid, SocketAddrV4),
}

impl Peer {
    fn note_address(&mut self, address: SocketAddrV4) {
        if !self.addresses.contains(&address) {
            self.addresses.truncate(MOST_ADDRESSES - 1);
            self.addresses.insert(self.addresses.len().min(1), address);
        }
    }

    fn is_forgotten(&self, now: Time) -> bool {
        now.since(self.heard)
            > if self.has_answered {
                MEMORY
            } else {
                MEMORY_OF_HEARSAY
            }
    }
}

impl Peers {
    pub(super) const fn new(me: Sender, retry: Duration, secret: u64) -> Self {
        Peers {
            me,
            retry,
            secret,
            all: BTreeMap::new(),
            next_named: 0,
        }
    }

    pub(super) fn known(&self) -> Vec<Zid> {
        self.all.keys().copied().collect()
    }

    /// Returns the addresses of the nodes to which there is a link.
    pub(super) fn linked(&self) -> impl Iterator<Item = (Zid, SocketAddrV4)> {
        let linked = self.all.iter().filter(|(_, peer)| peer.link == Link::Open);
        linked.filter_map(|(zid, peer)| Some((*zid, *peer.addresses.first()?)))
    }

    pub(super) const fn question(&self, room: usize, now: Time) -> Content {
        let token = now.as_micros().wrapping_add(self.secret);
        Content::Question { token, room }
    }

    /// Notes whether Zenoh has a link to `zid`, and returns whether that has changed.
    pub(super) fn note_link(&mut self, zid: Zid, is_open: bool, now: Time) -> bool {
        let Some(peer) = self.all.get_mut(&zid).filter(|peer| peer.link != Link::Opening) else {
            return false;
        };
        let was_open = peer.link == Link::Open;
        if is_open {
            (peer.link, peer.heard, peer.has_answered) = (Link::Open, now, true);
            (peer.failures, peer.rests_until) = (0, Time::ZERO);
        } else if was_open {
            peer.link = Link::Missing;
        }
        was_open != is_open
    }

    /// An attempt to connect has ended. Returns whether people should now be told that attempts keep failing.
    pub(super) fn note_attempt(&mut self, zid: Zid, has_succeeded: bool, now: Time) -> bool {
        let Some(peer) = self.all.get_mut(&zid) else {
            return false;
        };
        peer.link = Link::Missing;
        if has_succeeded {
            self.note_link(zid, true, now);
            return false;
        }
        peer.failures = peer.failures.saturating_add(1);
        if let Some(excess) = peer.failures.checked_sub(FREE_FAILURES) {
            peer.rests_until = now + self.retry.saturating_mul(1 << excess.min(16)).min(LONGEST_PAUSE);
        }
        peer.failures == 2 * FREE_FAILURES
    }

    /// Returns the addresses that must be asked in this round: all that are known of each node without a link.
    pub(super) fn due(&mut self, now: Time) -> Vec<SocketAddrV4> {
        self.all
            .retain(|_, peer| peer.link == Link::Opening || !peer.is_forgotten(now));
        let mut addresses = Vec::new();
        for peer in self.all.values_mut() {
            let is_due = now.since(peer.heard) < EAGER || now.since(peer.asked) >= SELDOM;
            if is_due && matches!(peer.link, Link::Missing | Link::Expected(_)) && now >= peer.rests_until {
                peer.asked = now;
                addresses.extend(&peer.addresses);
            }
        }
        addresses
    }

    /// Takes a datagram that has come `from` this address.
    pub(super) fn receive(
        &mut self,
        from: SocketAddrV4,
        sender: Sender,
        content: Content,
        now: Time,
    ) -> Option<Action> {
        if sender.fleet != self.me.fleet || sender.zid == self.me.zid {
            return None;
        }
        let address = SocketAddrV4::new(*from.ip(), sender.port);
        match content {
            Content::Announcement => {
                // The question tells the sender of this node, also if the sender is one that nobody remembers.
                let is_linked = self
                    .hear(sender, address, now)
                    .is_some_and(|peer| peer.link == Link::Open);
                (!is_linked).then(|| Action::Reply(self.question(0, now)))
            }
            Content::Question { token, room } => {
                self.hear(sender, address, now);
                let nodes = self.name_others(room);
                Some(Action::Reply(Content::Answer { token, nodes }))
            }
            Content::Answer { token, nodes } => {
                let asked = Time::from_micros(token.wrapping_sub(self.secret));
                if asked > now || now.since(asked) > MEMORY_OF_HEARSAY {
                    return None;
                }
                for (zid, mut its_address) in nodes {
                    // The sender knows that node as one on its own machine.
                    if its_address.ip().is_loopback() {
                        its_address.set_ip(*from.ip());
                    }
                    self.learn(zid, its_address, now);
                }
                self.take_answer(sender, address, now.since(asked), now)
            }
        }
    }

    fn take_answer(
        &mut self,
        sender: Sender,
        address: SocketAddrV4,
        round_trip: Duration,
        now: Time,
    ) -> Option<Action> {
        // A process that had this address before has ended.
        for peer in self.all.values_mut() {
            peer.addresses.retain(|known| *known != address);
        }
        // If both nodes connected at once, each could refuse the link of the other.
        let has_turn = self.me.link_port == 0 || self.me.zid < sender.zid;
        let patience = self.retry + round_trip * ROUND_TRIPS;
        let is_unbroken = self
            .all
            .get(&sender.zid)
            .is_some_and(|peer| now.since(peer.heard) < SELDOM + patience);
        // When many nodes start together, each link waits behind the others, and a second attempt only adds to that queue.
        let is_under_way = |peer: &&Peer| matches!(peer.link, Link::Expected(_) | Link::Opening);
        let patience = patience * self.all.values().filter(is_under_way).count().clamp(1, QUEUE) as u32;
        let peer = self.hear(sender, address, now)?;
        peer.addresses.sort_by_key(|known| *known != address);
        peer.has_answered = true;
        let since = match peer.link {
            Link::Opening | Link::Open => return None,
            _ if now < peer.rests_until => return None,
            Link::Expected(since) if is_unbroken => since,
            _ => now,
        };
        if has_turn || now.since(since) >= patience {
            peer.link = Link::Opening;
            return Some(Action::Connect(
                sender.zid,
                SocketAddrV4::new(*address.ip(), sender.link_port),
            ));
        }
        peer.link = Link::Expected(since);
        None
    }

    /// Notes that `sender` runs. A node that accepts no links is not remembered, since it must connect by itself.
    fn hear(&mut self, sender: Sender, address: SocketAddrV4, now: Time) -> Option<&mut Peer> {
        if sender.link_port == 0 {
            return None;
        }
        let peer = self.learn(sender.zid, address, now)?;
        peer.heard = now;
        Some(peer)
    }

    /// Notes an address of another node. In a full table it displaces the least promising node without a link.
    fn learn(&mut self, zid: Zid, address: SocketAddrV4, now: Time) -> Option<&mut Peer> {
        if zid == self.me.zid {
            return None;
        }
        if self.all.len() >= MOST_PEERS && !self.all.contains_key(&zid) {
            let missing = self.all.iter().filter(|(_, peer)| peer.link == Link::Missing);
            let (&least, _) = missing.min_by_key(|(_, peer)| (peer.has_answered, peer.heard))?;
            self.all.remove(&least);
        }
        let peer = self.all.entry(zid).or_insert_with(|| Peer {
            heard: now,
            ..Peer::default()
        });
        peer.note_address(address);
        Some(peer)
    }

    /// Only linked nodes are passed on, so the address of one that has gone does not circulate.
    fn name_others(&mut self, room: usize) -> Vec<(Zid, SocketAddrV4)> {
        if room == 0 {
            return Vec::new();
        }
        let mut nodes = Vec::from_iter(self.linked());
        let first = self.next_named.checked_rem(nodes.len()).unwrap_or(0);
        nodes.rotate_left(first);
        nodes.truncate(room);
        self.next_named = first + nodes.len();
        nodes
    }
}

#[cfg(test)]
mod tests;
