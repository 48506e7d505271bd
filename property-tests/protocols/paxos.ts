/** Paxos for one value, after Lamport's "Paxos Made Simple". Each copy proposes its own name until it has learned the choice. */
import { type Cluster, cluster } from "../../check/cluster/index.js";
import { defineDaemon } from "../../core/host/index.js";
import { type Copy, copyOf, Deeds, isMajority, type Letter, toAll } from "./kit.js";

export type PaxosMistake = "breaks its promise" | "replies before its state is durable";

type Proposal = { ballot: number; value: string };

type Message =
  | { kind: "prepare" | "accepted"; ballot: number }
  | { kind: "promise"; ballot: number; accepted: Proposal | null }
  | { kind: "accept"; proposal: Proposal }
  | { kind: "chosen"; value: string };

type Stored = { promised: number; accepted: Proposal | null; ballot: number };

interface State extends Copy<Message> {
  disk: Stored;
  /** Of the proposer's current ballot. */
  round: {
    promises: Map<string, Proposal | null>;
    value: string | null;
    accepts: Set<string>;
  } | null;
  chosen: string | null;
}

export function paxos(mistake: PaxosMistake | null): Cluster {
  const daemon = defineDaemon<State, Message, Stored>({
    program: "paxos",
    create: (process) => ({
      ...copyOf<Message>(process),
      disk: process.stored ?? { promised: 0, accepted: null, ballot: 0 },
      round: null,
      chosen: null,
    }),
    step(state, stimulus, _now, { facts, effects }) {
      const { disk, peers, round } = state;
      const deeds = new Deeds<Message, Stored>(state, effects);
      const reply = (letter: Letter<Message>): void => {
        const isHasty = mistake === "replies before its state is durable";
        deeds.storeThen(disk, isHasty ? [] : [letter]);
        if (isHasty) deeds.send([letter]);
      };
      if (stimulus.kind === "stored") deeds.sendStored();
      if (stimulus.kind === "start") deeds.within(1_000, "propose");
      if (stimulus.kind === "timer" && state.chosen === null) {
        const turn = Math.floor(Math.max(disk.ballot, disk.promised) / peers.length) + 1;
        disk.ballot = turn * peers.length + peers.indexOf(state.host);
        state.round = { promises: new Map(), value: null, accepts: new Set() };
        deeds.storeThen(disk, toAll(state, { kind: "prepare", ballot: disk.ballot }));
        deeds.within(1_000, "propose");
      }
      if (stimulus.kind !== "message") return;
      const { from: to, message } = stimulus;
      if (message.kind === "chosen") state.chosen = message.value;
      else if (message.kind === "prepare") {
        if (message.ballot <= disk.promised) return;
        disk.promised = message.ballot;
        reply({
          to,
          message: { kind: "promise", ballot: message.ballot, accepted: disk.accepted },
        });
      } else if (message.kind === "accept") {
        const { proposal } = message;
        if (proposal.ballot < disk.promised && mistake !== "breaks its promise") return;
        disk.promised = Math.max(disk.promised, proposal.ballot);
        disk.accepted = proposal;
        reply({ to, message: { kind: "accepted", ballot: proposal.ballot } });
      } else if (round === null || message.ballot !== disk.ballot) return;
      else if (message.kind === "promise") {
        round.promises.set(to, message.accepted);
        if (round.value !== null || !isMajority(state, round.promises.size)) return;
        const known = [...round.promises.values()].filter((each) => each !== null);
        round.value = known.sort((one, other) => other.ballot - one.ballot)[0]?.value ?? state.host;
        deeds.send(
          toAll(state, { kind: "accept", proposal: { ballot: disk.ballot, value: round.value } }),
        );
      } else if (round.value !== null && isMajority(state, round.accepts.add(to).size)) {
        facts.push({ kind: "chosen", value: round.value });
        deeds.send(toAll(state, { kind: "chosen", value: round.value }));
        state.round = null;
      }
    },
  });
  return cluster({ etcd: false })
    .daemon(daemon)
    .always(
      "one value is chosen",
      (now) => new Set(now.said("chosen").map(({ value }) => value)).size <= 1,
    )
    .eventually("all know it", (now) => now.states(daemon).every(({ chosen }) => chosen !== null));
}
