/** Chain replication. Writes enter at the head, the tail confirms them and answers reads, and a master removes silent servers. */
import { type Cluster, cluster } from "../../check/cluster/index.js";
import { defineDaemon } from "../../core/host/index.js";
import { type Copy, copyOf, Deeds, type Letter } from "./kit.js";
import { type Call, type Done, type Entry, isRead, replyTo, withClients } from "./register.js";

export type ChainMistake = "answers reads without a lease" | "counts its lease from the reply";

const SERVERS = ["chain-1", "chain-2", "chain-3"];
const LEASE_MS = 1_500;
const REMOVAL_MS = 2_000;

type Message =
  | Call
  | Done
  | { kind: "ping"; round: number }
  | { kind: "pong"; round: number; chain: string[] }
  /** A chain only gets shorter, so its size is its epoch. */
  | { kind: "forward"; size: number; from: number; entries: Entry[] }
  | { kind: "has"; size: number; length: number };

interface Disk {
  chain: string[];
  readonly log: Entry[];
}

interface Server extends Copy<Message> {
  readonly disk: Disk;
  /** The length of its successor's log, as far as it knows. */
  forwarded: number;
  round: number;
  /** The last round that the master has answered, and the last whose lease has expired. */
  granted: number;
  expired: number;
}

const master = defineDaemon<Copy<Message> & { chain: string[] }, Message, string[]>({
  program: "master",
  create: (process) => ({ ...copyOf<Message>(process), chain: process.stored ?? [...SERVERS] }),
  step(state, stimulus, _now, { effects }) {
    const deeds = new Deeds<Message, string[]>(state, effects);
    if (stimulus.kind === "start") for (const server of SERVERS) deeds.after(REMOVAL_MS, server);
    else if (stimulus.kind === "stored") deeds.sendStored();
    else if (stimulus.kind === "timer" && state.chain.length > 1) {
      state.chain = state.chain.filter((server) => server !== stimulus.timer);
      deeds.storeThen(state.chain, []);
    } else if (stimulus.kind === "message" && stimulus.message.kind === "ping") {
      const message = { kind: "pong", round: stimulus.message.round, chain: state.chain } as const;
      deeds.after(REMOVAL_MS, stimulus.from);
      deeds.sendSynced([{ to: stimulus.from, message }]);
    }
  },
});

function forwards({ host, disk: { chain, log }, forwarded: from }: Server): Letter<Message>[] {
  const to = chain.includes(host) ? chain[chain.indexOf(host) + 1] : undefined;
  if (to === undefined || from >= log.length) return [];
  return [{ to, message: { kind: "forward", size: chain.length, from, entries: log.slice(from) } }];
}

function receive(
  state: Server,
  deeds: Deeds<Message, Disk>,
  from: string,
  message: Message,
  mistake: ChainMistake | null,
): void {
  const { host, disk } = state;
  const isTail = disk.chain.at(-1) === host;
  const append = (entries: readonly Entry[]): void => {
    disk.log.push(...entries);
    deeds.storeThen(disk, isTail ? entries.map((entry) => replyTo(entry, [])) : forwards(state));
  };
  if (message.kind === "pong") {
    if (message.chain.length < disk.chain.length) {
      state.forwarded = 0;
      disk.chain = message.chain;
      deeds.storeThen(disk, []);
    }
    // An earlier process has counted from another number.
    if (message.round > state.round) return;
    state.granted = Math.max(state.granted, message.round);
    if (mistake === "counts its lease from the reply")
      deeds.after(LEASE_MS, `lease ${message.round}`);
  } else if (message.kind === "call" && isRead(message.entry)) {
    const hasLease = state.granted > state.expired || mistake === "answers reads without a lease";
    if (isTail && hasLease) deeds.sendSynced([replyTo(message.entry, disk.log)]);
  } else if (message.kind === "call") {
    if (!disk.log.includes(message.entry)) {
      if (disk.chain[0] === host) append([message.entry]);
    } else if (isTail) deeds.sendSynced([replyTo(message.entry, [])]);
  } else if (message.kind === "has" && message.size === disk.chain.length) {
    state.forwarded = message.length;
  } else if (message.kind === "forward" && message.size === disk.chain.length) {
    const added =
      message.from <= disk.log.length ? message.entries.slice(disk.log.length - message.from) : [];
    if (added.length > 0) append(added);
    deeds.sendSynced([
      { to: from, message: { kind: "has", size: message.size, length: disk.log.length } },
    ]);
  }
}

export function chain(mistake: ChainMistake | null): Cluster {
  const server = defineDaemon<Server, Message, Disk>({
    program: "chain",
    create: (process) => ({
      ...copyOf<Message>(process),
      disk: process.stored ?? { chain: [...SERVERS], log: [] },
      forwarded: 0,
      round: process.seed,
      granted: 0,
      expired: process.seed,
    }),
    step(state, stimulus, _now, { effects }) {
      const deeds = new Deeds<Message, Disk>(state, effects);
      if (stimulus.kind === "stored") deeds.sendStored();
      else if (stimulus.kind === "message")
        receive(state, deeds, stimulus.from, stimulus.message, mistake);
      else if (stimulus.kind === "timer" && stimulus.timer !== "ping")
        state.expired = Math.max(state.expired, Number(stimulus.timer.slice("lease ".length)));
      else {
        deeds.send([{ to: "master-1", message: { kind: "ping", round: ++state.round } }]);
        deeds.sendSynced(forwards(state));
        if (mistake !== "counts its lease from the reply")
          deeds.after(LEASE_MS, `lease ${state.round}`);
        deeds.after(500, "ping");
      }
    },
  });
  return withClients(
    cluster({ etcd: false }).daemon(server).daemon(master, { copies: 1 }),
    SERVERS,
  );
}
