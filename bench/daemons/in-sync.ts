/**
 * A replicated log in the manner of Kafka: followers fetch from a leader, and a record is committed once all in-sync replicas (ISR) have it.
 * Unlike Kafka's, these brokers sync each write. The argument names a mistake.
 */
import type { DaemonDefinition } from "../../check/index.js";
import { type ClientMessage, clientOf } from "./client.js";
import type { Assignment, ControlMessage } from "./in-sync-controller.js";
import * as io from "./outbox.js";

export type InSyncMistake =
  "truncates-to-watermark" | "joins-at-old-watermark" | "diverged-fetch-counted";

interface Entry {
  readonly epoch: number;
  readonly record: string;
}

interface Disk {
  assignment: Assignment;
  /** The ISR that this leader has requested. The controller may already use it. */
  proposed: readonly string[] | null;
  log: Entry[];
  /** The high watermark: the number of committed records. */
  commit: number;
}

/** The end of a follower's log, and the leader's epoch. A reply repeats them, so that a late one is recognized. */
interface Position {
  readonly epoch: number;
  readonly offset: number;
  readonly lastEpoch: number;
}

type Reply =
  | { kind: "records"; at: Position; entries: Entry[]; commit: number }
  | { kind: "diverged"; at: Position; endEpoch: number; end: number };
type Message = { kind: "fetch"; at: Position } | Reply | ControlMessage | ClientMessage;
type Out = io.Out<Message, io.Numbered<Disk>>;

export interface Broker extends Disk {
  readonly me: string;
  readonly mistake: InSyncMistake | null;
  readonly outbox: io.Outbox<Message>;
  /** The offset of each follower's last fetch in this epoch. */
  readonly fetched: Map<string, number>;
  /** The followers that have reached the end of the log since the last check of their lag. */
  readonly caughtUp: Set<string>;
  /** The length of the log when this process began to lead. Records before it may be committed, although `commit` is lower. */
  inherited: number;
}

const CONTROLLER = "controller-1";
const ISR_MIN = 2;
const ENTRIES_MAX = 10;
const PERIODS_MS = { fetch: 250, heartbeat: 500, lag: 3000 } as const;

const leads = (s: Broker): boolean => s.assignment.leader === s.me;
const epochBefore = (s: Broker, offset: number): number => s.log[offset - 1]?.epoch ?? 0;
const endOfEpoch = (s: Broker, epoch: number): number =>
  s.log.findLastIndex((entry) => entry.epoch <= epoch) + 1;
const send = (s: Broker, out: Out, to: string, m: Message): void =>
  io.sendSynced(s.outbox, out, to, m);

function persist({ outbox, assignment, proposed, log, commit }: Broker, out: Out): void {
  io.store(outbox, out, { assignment, proposed, log: [...log], commit });
}

function fetch(s: Broker, out: Out): void {
  const { epoch, leader } = s.assignment;
  if (epoch === 0 || leads(s)) return;
  const offset = s.log.length;
  send(s, out, leader, { kind: "fetch", at: { epoch, offset, lastEpoch: epochBefore(s, offset) } });
}

function heartbeat(s: Broker, out: Out): void {
  if (s.proposed === null) send(s, out, CONTROLLER, { kind: "heartbeat" });
  else
    send(s, out, CONTROLLER, { kind: "alter-isr", version: s.assignment.version, isr: s.proposed });
}

function propose(s: Broker, out: Out, isr: readonly string[]): void {
  if (s.proposed !== null) return;
  s.proposed = isr;
  persist(s, out);
  heartbeat(s, out);
}

function advanceCommit(s: Broker, out: Out): void {
  if (!leads(s) || s.assignment.isr.length < ISR_MIN) return;
  const followers = [...s.assignment.isr, ...(s.proposed ?? [])].filter((each) => each !== s.me);
  const end = Math.min(...followers.map((follower) => s.fetched.get(follower) ?? 0));
  for (const { record } of s.log.slice(s.commit, end)) {
    send(s, out, clientOf(record), { kind: "appended", record, offset: s.commit });
    s.commit++;
  }
}

function beginEpoch(s: Broker): void {
  s.fetched.clear();
  s.inherited = s.log.length;
  if (s.mistake === "truncates-to-watermark" && !leads(s)) s.log = s.log.slice(0, s.commit);
}

function onAssignment(s: Broker, out: Out, assignment: Assignment): void {
  if (assignment.version <= s.assignment.version) return;
  const isNewEpoch = assignment.epoch > s.assignment.epoch;
  s.assignment = assignment;
  s.proposed = null;
  if (isNewEpoch) beginEpoch(s);
  for (const member of assignment.isr) s.caughtUp.add(member);
  persist(s, out);
  advanceCommit(s, out);
}

function onAppend(s: Broker, out: Out, record: string): void {
  if (!leads(s)) return;
  const offset = s.log.findLastIndex((entry) => entry.record === record);
  if (offset < 0 && s.assignment.isr.length >= ISR_MIN) {
    s.log.push({ epoch: s.assignment.epoch, record });
    persist(s, out);
  } else if (offset >= 0 && offset < s.commit)
    send(s, out, clientOf(record), { kind: "appended", record, offset });
}

function countFetch(s: Broker, out: Out, from: string, offset: number): void {
  s.fetched.set(from, offset);
  if (offset >= s.log.length) s.caughtUp.add(from);
  const needed =
    s.mistake === "joins-at-old-watermark" ? s.commit : Math.max(s.commit, s.inherited);
  if (!s.assignment.isr.includes(from) && offset >= needed)
    propose(s, out, [...s.assignment.isr, from]);
  advanceCommit(s, out);
}

function onFetch(s: Broker, out: Out, from: string, at: Position): void {
  if (!leads(s) || at.epoch !== s.assignment.epoch) return;
  const hasDiverged = epochBefore(s, at.offset) !== at.lastEpoch;
  if (!hasDiverged || s.mistake === "diverged-fetch-counted") countFetch(s, out, from, at.offset);
  if (hasDiverged) {
    const end = endOfEpoch(s, at.lastEpoch);
    send(s, out, from, { kind: "diverged", at, endEpoch: epochBefore(s, end), end });
  } else {
    const entries = s.log.slice(at.offset, at.offset + ENTRIES_MAX);
    send(s, out, from, { kind: "records", at, entries, commit: s.commit });
  }
}

function onReply(s: Broker, out: Out, reply: Reply): void {
  const { epoch, offset, lastEpoch } = reply.at;
  if (
    epoch !== s.assignment.epoch ||
    offset !== s.log.length ||
    lastEpoch !== epochBefore(s, offset)
  )
    return;
  if (reply.kind === "diverged")
    s.log = s.log.slice(0, Math.min(reply.end, endOfEpoch(s, reply.endEpoch)));
  else {
    s.log.push(...reply.entries);
    s.commit = Math.max(s.commit, Math.min(reply.commit, s.log.length));
  }
  if (s.log.length === offset) return;
  persist(s, out);
  fetch(s, out);
}

function dropLaggards(s: Broker, out: Out): void {
  const isr = s.assignment.isr.filter((member) => member === s.me || s.caughtUp.has(member));
  if (leads(s) && isr.length < s.assignment.isr.length) propose(s, out, isr);
  s.caughtUp.clear();
}

export const broker: DaemonDefinition<Broker, Message, io.Numbered<Disk>> = {
  program: "broker",
  create: ({ host, stored, argv }) => ({
    me: host,
    mistake: (argv[1] as InSyncMistake | undefined) ?? null,
    assignment: stored?.assignment ?? { version: 0, epoch: 0, leader: "", isr: [] },
    proposed: stored?.proposed ?? null,
    log: [...(stored?.log ?? [])],
    commit: stored?.commit ?? 0,
    outbox: io.emptyOutbox(),
    fetched: new Map(),
    caughtUp: new Set(),
    inherited: 0,
  }),
  step(s, stimulus, _now, out) {
    if (stimulus.kind === "start") {
      beginEpoch(s);
      for (const [timer, ms] of Object.entries(PERIODS_MS)) io.after(out, ms, timer);
    } else if (stimulus.kind === "timer") {
      const timer = stimulus.timer as keyof typeof PERIODS_MS;
      if (timer === "fetch") fetch(s, out);
      else if (timer === "heartbeat") heartbeat(s, out);
      else dropLaggards(s, out);
      io.after(out, PERIODS_MS[timer], timer);
    } else if (stimulus.kind === "stored") io.release(s.outbox, out, stimulus.value.write);
    else if (stimulus.kind === "message") {
      const { from, message } = stimulus;
      if (message.kind === "append") onAppend(s, out, message.record);
      else if (message.kind === "assignment") onAssignment(s, out, message.assignment);
      else if (message.kind === "fetch") onFetch(s, out, from, message.at);
      else if (message.kind === "records" || message.kind === "diverged") onReply(s, out, message);
    }
  },
};
