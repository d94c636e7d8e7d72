use super::*;

const RETRY: Duration = Duration::from_millis(250);

const fn sender(k: u8) -> Sender {
    Sender {
        fleet: 1,
        zid: [k; 16],
        port: 7441,
        link_port: 9000,
    }
}

const fn address(k: u8) -> SocketAddrV4 {
    SocketAddrV4::new(std::net::Ipv4Addr::new(10, 0, 0, k), 7441)
}

fn at(millis: u64) -> Time {
    Time::ZERO + Duration::from_millis(millis)
}

fn node(k: u8) -> Peers {
    Peers::new(sender(k), RETRY, 0x1234_5678_9abc)
}

/// `from` answers a question of `peers` within 10 ms.
fn answer(peers: &mut Peers, from: Sender, nodes: Vec<(Zid, SocketAddrV4)>, millis: u64) -> Option<Action> {
    let Content::Question { token, .. } = peers.question(0, at(millis)) else {
        unreachable!()
    };
    peers.receive(
        address(from.zid[0]),
        from,
        Content::Answer { token, nodes },
        at(millis + 10),
    )
}

fn connect(k: u8) -> Option<Action> {
    Some(Action::Connect(
        [k; 16],
        SocketAddrV4::new(*address(k).ip(), 9000),
    ))
}

#[test]
fn only_an_answer_to_a_question_leads_to_a_link() {
    let mut peers = node(1);
    let forged = Content::Answer {
        token: 7,
        nodes: vec![],
    };
    assert_eq!(peers.receive(address(2), sender(2), forged, at(0)), None);
    let question = Some(Action::Reply(peers.question(0, at(0))));
    assert_eq!(
        peers.receive(address(2), sender(2), Content::Announcement, at(0)),
        question
    );
    assert_eq!(peers.due(at(0)), [address(2)]);
    assert_eq!(
        answer(
            &mut peers,
            Sender {
                fleet: 2,
                ..sender(2)
            },
            vec![],
            0
        ),
        None
    );
    assert_eq!(answer(&mut peers, sender(1), vec![], 0), None);
    assert_eq!(answer(&mut peers, sender(2), vec![], 0), connect(2));
    assert_eq!(answer(&mut peers, sender(2), vec![], 5), None);
}

#[test]
fn the_node_with_the_higher_id_connects_only_if_the_other_does_not() {
    let mut peers = node(2);
    assert_eq!(answer(&mut peers, sender(1), vec![], 0), None);
    assert_eq!(answer(&mut peers, sender(1), vec![], 250), None);
    assert_eq!(answer(&mut peers, sender(1), vec![], 500), connect(1));

    let accepts_none = |k| Sender {
        link_port: 0,
        ..sender(k)
    };
    let mut peers = node(1);
    assert_eq!(answer(&mut peers, accepts_none(2), vec![], 0), None);
    assert_eq!(peers.due(at(250)), []);
    let mut peers = Peers::new(accepts_none(2), RETRY, 0);
    assert_eq!(answer(&mut peers, sender(1), vec![], 0), connect(1));
}

#[test]
fn a_node_waits_longer_for_its_turn_while_many_links_are_under_way() {
    let mut peers = node(9);
    for millis in [0, 500, 1_000] {
        assert!((1..=4).all(|k| answer(&mut peers, sender(k), vec![], millis).is_none()));
    }
    assert_eq!(answer(&mut peers, sender(1), vec![], 1_500), connect(1));
}

#[test]
fn all_addresses_of_a_lost_node_are_asked_until_it_is_forgotten() {
    let mut peers = node(1);
    answer(&mut peers, sender(2), vec![], 0);
    peers.note_attempt([2; 16], true, at(50));
    peers.receive(address(44), sender(2), Content::Announcement, at(100));
    assert_eq!(peers.due(at(250)), []);
    assert!(peers.note_link([2; 16], false, at(500)));
    assert_eq!(peers.due(at(500)), [address(2), address(44)]);
    let rounds = |peers: &mut Peers, from: u64| {
        (0..8)
            .filter(|k| !peers.due(at(from + k * 250)).is_empty())
            .count()
    };
    assert_eq!(
        [10_000, 60_000, 400_000].map(|from| rounds(&mut peers, from)),
        [8, 2, 0]
    );
}

#[test]
fn linked_nodes_are_passed_on_in_turn_and_hearsay_is_soon_forgotten() {
    let mut seed = node(1);
    for k in 2..=5 {
        answer(&mut seed, sender(k), vec![], 0);
        seed.note_attempt([k; 16], k != 5, at(50));
    }
    let named = [(); 2].map(|()| {
        match seed.receive(
            address(9),
            sender(9),
            Content::Question { token: 3, room: 2 },
            at(99),
        ) {
            Some(Action::Reply(Content::Answer { token: 3, nodes })) => nodes,
            other => panic!("{other:?}"),
        }
    });
    assert_eq!(
        named,
        [[2, 3], [4, 2]].map(|all| all.map(|k| ([k; 16], address(k))))
    );

    let mut newcomer = node(9);
    let beside_the_seed = ([7; 16], "127.0.0.1:5000".parse().unwrap());
    answer(
        &mut newcomer,
        sender(1),
        vec![([2; 16], address(2)), beside_the_seed],
        0,
    );
    let expected = [address(1), address(2), "10.0.0.1:5000".parse().unwrap()];
    assert_eq!(newcomer.due(at(250)), expected);
    assert_eq!(newcomer.due(at(20_000)), [address(1)]);
}

#[test]
fn a_node_that_refuses_links_is_tried_seldom_and_reported_once() {
    let (mut peers, mut attempts, mut reports) = (node(1), 0, 0);
    for millis in (0..60_000).step_by(250) {
        if answer(&mut peers, sender(2), vec![], millis).is_some() {
            attempts += 1;
            reports += u32::from(peers.note_attempt([2; 16], false, at(millis + 20)));
        }
    }
    assert!((10..20).contains(&attempts), "{attempts}");
    assert_eq!(reports, 1);
}

#[test]
fn a_flood_of_announcements_fills_a_bounded_table_and_displaces_nobody() {
    let mut peers = node(1);
    answer(&mut peers, sender(2), vec![], 0);
    peers.note_attempt([2; 16], true, at(50));
    for k in 0..5_000_u128 {
        let forged = Sender {
            zid: k.to_be_bytes(),
            ..sender(3)
        };
        peers.receive(address(k as u8), forged, Content::Announcement, at(100));
        peers.receive(address(k as u8), sender(2), Content::Announcement, at(100));
    }
    assert_eq!(peers.known().len(), MOST_PEERS);
    assert_eq!(Vec::from_iter(peers.linked()), [([2; 16], address(2))]);
    assert_eq!(answer(&mut peers, sender(9), vec![], 200), connect(9));
    peers.due(at(20_000));
    assert_eq!(peers.known(), [[2; 16], [9; 16]]);
}
