//! The elections and the log of bench/daemons/raft.mjs, without its clients, disks and snapshots.
use stateright::actor::{Actor, Id, Out, model_timeout};
use std::borrow::Cow;

const ENTRIES_MAX: usize = 3;
const SERVERS_MAX: usize = 5;

/// An entry of the log is only its term, because there are no commands.
type Term = u8;

#[derive(Clone, Copy, PartialEq)]
pub enum Mistake {
    VoteOfOldTerm,
    VoteClearedByAppend,
    FollowerCommitsItsTail,
    MatchFromRejection,
    MatchKeptAcrossTerms,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Message {
    AskVote { last_term: Term, last_index: usize },
    Vote { granted: bool },
    Append { prev: usize, prev_term: Term, entries: Vec<Term>, commit: usize },
    Ack { ok: bool, index: usize },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Timer {
    Election,
    Heartbeat,
    /// Stands in for a client's write.
    Propose,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
enum Role {
    #[default]
    Follower,
    /// Has a bit for each vote, so that their order makes no new state.
    Candidate(u8),
    Leader,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    role: Role,
    term: Term,
    vote: Option<Id>,
    log: Vec<Term>,
    commit: usize,
    next: [usize; SERVERS_MAX],
    matched: [usize; SERVERS_MAX],
    /// A bit for each term in which this server has led.
    led: u64,
}

impl Server {
    fn term_at(&self, index: usize) -> Option<Term> {
        if index == 0 { Some(0) } else { self.log.get(index - 1).copied() }
    }

    fn last(&self) -> (Term, usize) {
        (self.log.last().copied().unwrap_or(0), self.log.len())
    }

    /// The two have never led in the same term, and their committed entries agree.
    pub fn agrees_with(&self, other: &Self) -> bool {
        let mut committed = 1..=self.commit.min(other.commit);
        self.led & other.led == 0 && committed.all(|i| self.term_at(i) == other.term_at(i))
    }
}

#[derive(Clone)]
pub struct Raft {
    pub servers: usize,
    pub mistake: Option<Mistake>,
    /// The highest term, and the length at which a log takes no more writes.
    pub bound: u8,
}

impl Raft {
    fn has(&self, mistake: Mistake) -> bool {
        self.mistake == Some(mistake)
    }

    fn others(&self, id: Id) -> impl Iterator<Item = usize> {
        (0..self.servers).filter(move |&other| other != usize::from(id))
    }

    fn campaign(&self, id: Id, s: &mut Server, out: &mut Out<Self>) {
        s.role = Role::Candidate(1 << usize::from(id));
        s.term += 1;
        s.vote = Some(id);
        let (last_term, last_index) = s.last();
        for to in self.others(id) {
            out.send(to.into(), (s.term, Message::AskVote { last_term, last_index }));
        }
    }

    fn lead(&self, id: Id, s: &mut Server, out: &mut Out<Self>) {
        s.role = Role::Leader;
        s.led |= 1 << s.term;
        s.next.fill(s.log.len() + 1);
        if !self.has(Mistake::MatchKeptAcrossTerms) {
            s.matched.fill(0);
        }
        self.propose(id, s, out);
        out.set_timer(Timer::Heartbeat, model_timeout());
        out.set_timer(Timer::Propose, model_timeout());
    }

    fn propose(&self, id: Id, s: &mut Server, out: &mut Out<Self>) {
        s.log.push(s.term);
        s.matched[usize::from(id)] = s.log.len();
        for to in self.others(id) {
            self.replicate(s, out, to, ENTRIES_MAX);
        }
        self.advance_commit(s);
    }

    fn replicate(&self, s: &mut Server, out: &mut Out<Self>, to: usize, most: usize) {
        let prev = s.next[to] - 1;
        let prev_term = s.term_at(prev).expect("`next` is within the log");
        let entries: Vec<Term> = s.log[prev..].iter().take(most).copied().collect();
        s.next[to] += entries.len();
        let append = Message::Append { prev, prev_term, entries, commit: s.commit };
        out.send(to.into(), (s.term, append));
    }

    fn advance_commit(&self, s: &mut Server) {
        let is_committed = |&index: &usize| {
            let copies = s.matched.iter().filter(|&&matched| matched >= index).count();
            s.term_at(index) == Some(s.term) && 2 * copies > self.servers
        };
        s.commit = (s.commit + 1..=s.log.len()).rfind(is_committed).unwrap_or(s.commit);
    }

    fn on_ack(&self, s: &mut Server, out: &mut Out<Self>, from: usize, ok: bool, index: usize) {
        if ok {
            s.matched[from] = s.matched[from].max(index);
            s.next[from] = s.next[from].max(index.min(s.log.len()) + 1);
            self.advance_commit(s);
            if s.next[from] <= s.log.len() {
                self.replicate(s, out, from, ENTRIES_MAX);
            }
            return;
        }
        if self.has(Mistake::MatchFromRejection) {
            s.matched[from] = index;
        }
        let next = s.matched[from].max(index) + 1;
        if next < s.next[from] {
            s.next[from] = next;
            self.replicate(s, out, from, ENTRIES_MAX);
            s.next[from] = next;
        }
    }

    /// Appends entries that follow a matching one, and returns the index of the last.
    fn accept(&self, s: &mut Server, prev: usize, entries: &[Term], commit: usize) -> usize {
        for (index, &entry) in (prev + 1..).zip(entries) {
            if s.term_at(index) != Some(entry) {
                s.log.truncate(index - 1);
                s.log.push(entry);
            }
        }
        let index = prev + entries.len();
        let matched = if self.has(Mistake::FollowerCommitsItsTail) { s.log.len() } else { index };
        s.commit = s.commit.max(commit.min(matched));
        index
    }

    fn receive(
        &self,
        id: Id,
        s: &mut Server,
        from: Id,
        sent: (Term, Message),
        out: &mut Out<Self>,
    ) {
        let (term, message) = sent;
        if term > s.term {
            s.term = term;
            s.vote = None;
            s.role = Role::Follower;
        }
        match message {
            Message::AskVote { last_term, last_index } => {
                let is_free = s.vote.is_none_or(|vote| vote == from);
                if term == s.term && is_free && (last_term, last_index) >= s.last() {
                    s.vote = Some(from);
                    out.send(from, (term, Message::Vote { granted: true }));
                }
            }
            Message::Vote { granted } => {
                let counts = granted && (term == s.term || self.has(Mistake::VoteOfOldTerm));
                if counts && let Role::Candidate(votes) = &mut s.role {
                    *votes |= 1 << usize::from(from);
                    if 2 * votes.count_ones() as usize > self.servers {
                        self.lead(id, s, out);
                    }
                }
            }
            Message::Ack { ok, index } => {
                if s.role == Role::Leader && term == s.term {
                    self.on_ack(s, out, from.into(), ok, index);
                }
            }
            Message::Append { .. } if term < s.term => {
                out.send(from, (s.term, Message::Vote { granted: false }));
            }
            Message::Append { prev, prev_term, entries, commit } => {
                s.role = Role::Follower;
                if self.has(Mistake::VoteClearedByAppend) {
                    s.vote = None;
                }
                let ok = s.term_at(prev) == Some(prev_term);
                let index = if ok {
                    self.accept(s, prev, &entries, commit)
                } else {
                    (prev - 1).min(s.log.len())
                };
                out.send(from, (term, Message::Ack { ok, index }));
            }
        }
    }
}

impl Actor for Raft {
    type Msg = (Term, Message);
    type Timer = Timer;
    type State = Server;
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> Server {
        out.set_timer(Timer::Election, model_timeout());
        Server::default()
    }

    fn on_msg(&self, id: Id, s: &mut Cow<Server>, from: Id, sent: Self::Msg, out: &mut Out<Self>) {
        let mut next = s.as_ref().clone();
        self.receive(id, &mut next, from, sent, out);
        // Stateright skips a delivery that leaves the state borrowed and sends nothing.
        if next != **s {
            *s = Cow::Owned(next);
        }
    }

    fn on_timeout(&self, id: Id, s: &mut Cow<Server>, timer: &Timer, out: &mut Out<Self>) {
        out.set_timer(timer.clone(), model_timeout());
        let leads = s.role == Role::Leader;
        match timer {
            Timer::Election if !leads && s.term < self.bound => self.campaign(id, s.to_mut(), out),
            Timer::Heartbeat if leads => {
                for to in self.others(id) {
                    self.replicate(s.to_mut(), out, to, 0);
                }
            }
            Timer::Propose if leads && s.log.len() < self.bound.into() => {
                self.propose(id, s.to_mut(), out);
            }
            _ => {}
        }
    }
}
