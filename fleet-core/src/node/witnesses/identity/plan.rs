//! Whether a fleet can be founded or recovered, by the cards of the nodes in reach, and with which witnesses.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::card::{Card, Kinship, Majority, Memory};
use crate::edition::Edition;
use crate::identity::Identity;
use crate::ids::NodeId;
use crate::sorted::SortedMap;

/// Why there is no plan.
pub(super) enum Obstacle {
    /// More robots must be started.
    ForNow(String),
    ForGood(String),
}

/// The cards of the robots in reach.
pub(super) type Cards<'a> = SortedMap<NodeId, &'a Card>;

fn listed(nodes: impl Iterator<Item = NodeId>) -> String {
    Vec::from_iter(nodes.map(|node| node.to_string())).join(", ")
}

/// Plans a new fleet with the `first` witnesses of the settings. `new` has the numbers that were drawn for it. If the
/// seats are vacant, an earlier try of the same order may have `chosen` the witnesses already.
pub(super) fn found(
    cards: &Cards<'_>,
    first: &Edition,
    chosen: Option<Edition>,
    new: Identity,
) -> Result<(Identity, Edition), Obstacle> {
    if let Some((node, _)) = cards.iter().find(|(_, card)| card.majority > Majority::Absent) {
        return Err(Obstacle::ForGood(format!(
            "the fleet exists already, and {node} is part of it. New robots join it by themselves"
        )));
    }
    if let Some((node, _)) = cards.iter().find(|(_, card)| card.memory != Memory::Nothing) {
        return Err(Obstacle::ForGood(format!(
            "{node} has the data folder of a fleet. To go on with that fleet, start its witnesses or recover it. To found a new one, first switch {node} off or move its folder aside"
        )));
    }
    seat_founders(cards, first, chosen, new)
}

fn seat_founders(
    cards: &Cards<'_>,
    first: &Edition,
    chosen: Option<Edition>,
    new: Identity,
) -> Result<(Identity, Edition), Obstacle> {
    let is_there = |node: NodeId| cards.get(&node).is_some_and(|card| card.edition == *first);
    let edition = match first.witnesses == Edition::VACANT {
        true => chosen.map_or_else(|| fill_seats(cards, first), Ok)?,
        false => first.clone(),
    };
    if !edition.quorum().is_majority(is_there) {
        let missing = listed(edition.witnesses.iter().copied().filter(|node| !is_there(*node)));
        return Err(Obstacle::ForNow(format!(
            "most of the first witnesses must run, with the same list of witnesses: start {missing}"
        )));
    }
    let founders = edition.witnesses.iter().filter(|node| is_there(**node));
    let identity = Identity {
        is_founded: true,
        newcomers: founders.map(|node| (*node, cards[node].process)).collect(),
        edition: edition.number,
        ..new
    };
    Ok((identity, edition))
}

/// Plans a fleet with the servers `first`. If they have all lost their memory and robots remember the fleet, the new identity
/// follows that one, so that the site keeps its robots.
pub(super) fn found_with_servers(
    mut cards: Cards<'_>,
    first: &Edition,
    new: Identity,
) -> Result<(Identity, Edition), Obstacle> {
    let members = cards.values().filter(|card| card.memory.is_of_member());
    let remembered = Vec::from_iter(members.filter_map(|card| card.identity.as_ref()));
    let votes = |it: &Identity| remembered.iter().filter(|other| other.fleet == it.fleet).count();
    let former = remembered.iter().max_by_key(|it| (votes(it), it.generation()));
    let Some(former) = former.map(|former| (*former).clone()) else {
        return found(&cards, first, None, new);
    };
    if let Some((node, _)) = cards
        .iter()
        .find(|(_, card)| card.memory == Memory::OfWitness || card.admits)
    {
        return Err(Obstacle::ForGood(format!(
            "the fleet exists already, and {node} is part of it"
        )));
    }
    cards.retain(|node, _| first.names(*node));
    let (founded, edition) = seat_founders(&cards, first, None, new)?;
    let identity = Identity {
        recoveries: former.recoveries.saturating_add(1),
        draw: founded.draw,
        keepers: Vec::new(),
        newcomers: founded.newcomers,
        edition: founded.edition,
        ..former
    };
    Ok((identity, edition))
}

/// Gives the `vacant` seats to robots that run. A seat that is left over keeps its name, and the succession fills it later.
fn fill_seats(cards: &Cards<'_>, vacant: &Edition) -> Result<Edition, Obstacle> {
    let offers = || {
        let all = cards.iter();
        all.filter(|(_, card)| card.offers_seat && card.edition == *vacant)
    };
    // Witnesses must share their settings, so those of most robots count.
    let sharing = |setup: u32| offers().filter(move |(_, card)| card.setup == setup);
    let setups = offers().map(|(_, card)| card.setup);
    let setup = setups.max_by_key(|setup| (sharing(*setup).count(), *setup));
    let robots = Vec::from_iter(setup.into_iter().flat_map(sharing).map(|(node, _)| *node));
    let seats = vacant.witnesses.len();
    if robots.len() * 2 <= seats {
        return Err(Obstacle::ForNow(format!(
            "too few robots run that can become witnesses: the fleet needs {}, with the same settings",
            seats / 2 + 1
        )));
    }
    let left_over = vacant.witnesses.iter().copied().skip(robots.len());
    Ok(Edition {
        number: vacant.number.saturating_add(1),
        witnesses: robots.iter().copied().take(seats).chain(left_over).collect(),
        ..vacant.clone()
    })
}

/// Plans the recovery of the fleet of `source`. `new` has the numbers that were drawn for it.
pub(super) fn recover(
    cards: &Cards<'_>,
    source: NodeId,
    new: Identity,
) -> Result<(Identity, Edition), Obstacle> {
    if let Some((node, _)) = cards.iter().find(|(_, card)| card.majority > Majority::Absent) {
        return Err(Obstacle::ForGood(format!(
            "the fleet of {node} has a majority of its witnesses, so it needs no recovery"
        )));
    }
    let Some(own) = cards.get(&source).filter(|card| card.memory == Memory::OfWitness) else {
        return Err(Obstacle::ForGood(no_source(cards, source)));
    };
    let is_keeper = |node: &NodeId| {
        cards.get(node).is_some_and(|card| {
            card.memory == Memory::OfWitness
                && card.identity == own.identity
                && card.edition.number == own.edition.number
        })
    };
    let is_kin = |card: &Card| matches!(own.kinship(card), Kinship::Same | Kinship::Ahead);
    let can_begin = |node: &NodeId| {
        cards.get(node).is_some_and(|card| {
            let is_blank = card.memory == Memory::Nothing || card.memory.is_of_member();
            is_blank && is_kin(card) && card.offers_seat && card.setup == own.setup
        })
    };
    let keepers = Vec::from_iter(own.edition.quorum().all().iter().copied().filter(is_keeper));
    let seats = match own.edition.successors.is_empty() {
        true => &own.edition.witnesses,
        false => &own.edition.successors,
    };
    // A seat that no running robot can take keeps its name, and the succession fills it later.
    let mut witnesses = keepers.clone();
    let running = seats.iter().chain(cards.keys()).filter(|node| can_begin(node));
    for node in running.chain(seats) {
        if witnesses.len() < seats.len() && !witnesses.contains(node) {
            witnesses.push(*node);
        }
    }
    let newcomers = witnesses.iter().filter(|node| can_begin(node));
    let newcomers = Vec::from_iter(newcomers.map(|node| (*node, cards[node].process)));
    if (keepers.len() + newcomers.len()) * 2 <= witnesses.len() {
        return Err(Obstacle::ForNow(format!(
            "too few robots run that can become witnesses: the fleet needs {}, with the settings of {source}",
            witnesses.len() / 2 + 1
        )));
    }
    // A witness may have voted for the edition after its own, which must not pass for a later one.
    let latest = cards
        .values()
        .filter(|card| is_kin(card))
        .map(|card| card.edition.number)
        .max();
    let number = latest.unwrap_or(0).saturating_add(2);
    let (draw, former) = (new.draw, own.identity.clone().unwrap_or(new));
    let identity = Identity {
        recoveries: former.recoveries.saturating_add(1),
        draw,
        keepers: keepers.clone(),
        newcomers,
        edition: number,
        ..former
    };
    let edition = Edition {
        number,
        witnesses: keepers,
        successors: witnesses,
        offered_boot: None,
    };
    Ok((identity, edition))
}

fn no_source(cards: &Cards<'_>, source: NodeId) -> String {
    let why = match cards.contains_key(&source) {
        true => "does not have the data folder of a witness",
        false => "does not answer",
    };
    let witnesses = cards.iter().filter(|(_, card)| card.memory == Memory::OfWitness);
    let described = witnesses
        .map(|(node, card)| format!("{node} with {} open tasks and {} halts", card.tasks, card.halts));
    match Vec::from_iter(described).join(", ") {
        others if others.is_empty() => format!(
            "{source} {why}, and no witness with its data folder is in reach. Start a witness that has kept its folder. If the site is new, or there is no such witness, found the fleet with empty folders"
        ),
        others => format!("{source} {why}. These witnesses have kept their folders: {others}"),
    }
}
