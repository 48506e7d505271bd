//! `raft-model STRATEGY SERVERS [MISTAKE]` searches a model of Raft with Stateright on one thread, and prints the outcome as JSON.
mod raft;

use raft::{Mistake, Raft};
use stateright::actor::{ActorModel, Network};
use stateright::{Checker, CheckerBuilder, Expectation, Model, UniformChooser};
use std::sync::atomic::{AtomicBool, Ordering};

/// `Checker::discovery` of Stateright 0.31.0 can panic while it rebuilds the path of a simulation, so the property records its own violation.
static VIOLATED: AtomicBool = AtomicBool::new(false);

fn mistake_of(name: &str) -> Mistake {
    match name {
        "vote-of-old-term" => Mistake::VoteOfOldTerm,
        "vote-cleared-by-append" => Mistake::VoteClearedByAppend,
        "follower-commits-its-tail" => Mistake::FollowerCommitsItsTail,
        "match-from-rejection" => Mistake::MatchFromRejection,
        "match-kept-across-terms" => Mistake::MatchKeptAcrossTerms,
        _ => panic!("no mistake {name}"),
    }
}

/// The network needs no losses, because a message may wait for ever.
fn checker(raft: Raft, duplicates: bool) -> CheckerBuilder<ActorModel<Raft>> {
    let network = if duplicates {
        Network::new_unordered_duplicating([])
    } else {
        Network::new_unordered_nonduplicating([])
    };
    ActorModel::new((), ())
        .actors(vec![raft.clone(); raft.servers])
        .init_network(network)
        .property(Expectation::Always, "servers agree", |_, world| {
            let servers = &world.actor_states;
            let agree =
                (0..servers.len()).all(|i| servers[..i].iter().all(|s| s.agrees_with(&servers[i])));
            VIOLATED.fetch_or(!agree, Ordering::Relaxed);
            agree
        })
        .checker()
        .threads(1)
}

fn report(checker: impl Checker<ActorModel<Raft>>) {
    let states = checker.join().state_count();
    if VIOLATED.load(Ordering::Relaxed) {
        println!(r#"{{"kind":"found","how":"after {states} states"}}"#);
    } else {
        println!(r#"{{"kind":"passed"}}"#);
    }
}

fn main() {
    let words: Vec<String> = std::env::args().collect();
    let servers = words[2].parse().expect("the number of servers");
    let mistake = words.get(3).map(|name| mistake_of(name));
    let raft = |bound| Raft { servers, mistake, bound };
    let simulate = |duplicates| {
        checker(raft(6), duplicates).target_max_depth(300).spawn_simulation(1, UniformChooser)
    };
    match words[1].as_str() {
        // A search of all states needs a smaller model than random walks do.
        "breadth-first" => report(checker(raft(3), true).spawn_bfs()),
        "simulation" => report(simulate(false)),
        "simulation-with-duplicates" => report(simulate(true)),
        strategy => panic!("no strategy {strategy}"),
    }
}
