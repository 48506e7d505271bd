//! The protocol of `bench/lease-protocol.ts`: a lease by majority. The two programs in `bin` give it timers and a network.
use std::time::Duration;

pub const HOSTS: usize = 3;
pub const RUN: Duration = Duration::from_secs(70);
/// Orrery's hosts boot for so long.
pub const BOOT: Duration = Duration::from_secs(1);
const SECOND: u64 = 1_000_000;
const LEASE: u64 = 5 * SECOND;

#[derive(Clone, Copy)]
pub enum Message {
    Ask(u64),
    Grant(u64),
}

/// Times are in µs since the start of the run.
pub struct Lease {
    me: usize,
    granted: (Option<usize>, u64),
    asked: u64,
    votes: Vec<usize>,
    /// Present while it leads.
    expires: Option<u64>,
    asks_at: u64,
}

impl Lease {
    pub fn start(me: usize, now: u64) -> Self {
        let mut lease = Lease { me, granted: (None, now + LEASE), asked: 0, votes: vec![], expires: None, asks_at: 0 };
        lease.ask_again(now);
        lease
    }

    pub fn leads(&self) -> bool {
        self.expires.is_some()
    }

    /// The time until its next timer.
    pub fn pause(&self, now: u64) -> Duration {
        Duration::from_micros(self.asks_at.min(self.expires.unwrap_or(u64::MAX)).saturating_sub(now))
    }

    fn ask_again(&mut self, now: u64) {
        let turn = if self.leads() { 0 } else { (self.me as u64 + 1) * 170_000 };
        self.asks_at = now + SECOND + turn;
    }

    pub fn on_timer(&mut self, now: u64, out: &mut Vec<(usize, Message)>) {
        if self.expires.is_some_and(|at| at <= now) {
            self.expires = None;
        }
        if self.asks_at <= now {
            self.asked = now;
            self.votes.clear();
            out.extend((0..HOSTS).map(|to| (to, Message::Ask(now))));
            self.ask_again(now);
        }
    }

    pub fn on_message(&mut self, from: usize, message: Message, now: u64, out: &mut Vec<(usize, Message)>) {
        match message {
            Message::Ask(at) if self.granted.0 == Some(from) || now >= self.granted.1 => {
                self.granted = (Some(from), now + LEASE);
                out.push((from, Message::Grant(at)));
            }
            Message::Grant(at) if at == self.asked && !self.votes.contains(&from) => {
                self.votes.push(from);
                let until = at + LEASE - SECOND / 2;
                if self.votes.len() * 2 > HOSTS && now < until {
                    self.expires = Some(until);
                }
            }
            _ => {}
        }
    }
}

/// What the hosts of a run share: the property, and a count that shows that all simulators do the same work.
#[derive(Default)]
pub struct Judge {
    leads: [bool; HOSTS],
    pub messages: u64,
}

impl Judge {
    pub fn check(&mut self, lease: &Lease) {
        self.leads[lease.me] = lease.leads();
        assert!(self.leads.iter().filter(|leads| **leads).count() <= 1, "two holders");
    }
}

/// Runs as many seeds as the first argument says, and prints the number of delivered messages.
pub fn run_seeds(run: impl Fn(u64) -> u64) {
    let seeds: u64 = std::env::args().nth(1).and_then(|text| text.parse().ok()).expect("a number of seeds");
    println!("{}", (1..=seeds).map(run).sum::<u64>());
}
