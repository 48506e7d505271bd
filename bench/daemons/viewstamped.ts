/**
 * A replicated log by Viewstamped Replication, with view changes and state transfer.
 * Replicas keep their views and logs on disk, so there is no recovery protocol. The argument names a mistake.
 */
import type { DaemonDefinition } from "../../check/index.js";
import { type ClientMessage, clientOf } from "./client.js";
import * as io from "./outbox.js";

export type ViewstampedMistake =
  "truncates-before-transfer" | "client-table-outlives-view" | "ok-before-view-is-stored";

interface Disk {
  view: number;
  /** The last view whose log this replica has. It is behind `view` during a view change. */
  normalView: number;
  log: string[];
  /** The number of committed records. */
  commit: number;
}

type Protocol = { readonly view: number } & (
  | { kind: "prepare"; op: number; record: string; commit: number }
  | { kind: "commit"; op: number; commit: number }
  | { kind: "prepare-ok"; op: number }
  | { kind: "start-view-change" }
  | ({ kind: "do-view-change" } & Disk)
  | { kind: "get-state" }
  | { kind: "start-view" | "new-state"; log: string[]; commit: number }
);
type Message = Protocol | ClientMessage;
type Out = io.Out<Message, io.Numbered<Disk>>;

export interface Replica extends Disk {
  readonly me: string;
  readonly peers: readonly string[];
  readonly mistake: ViewstampedMistake | null;
  readonly timeoutMs: number;
  readonly outbox: io.Outbox<Message>;
  /** The records that have been prepared, so that a repeated request is not appended twice. */
  readonly clientTable: Set<string>;
  /** How many records each backup has confirmed in this view. */
  readonly prepared: Map<string, number>;
  readonly changing: Set<string>;
  readonly offers: Map<string, Disk>;
}

const primaryOf = ({ peers }: Replica, view: number): string =>
  peers[view % peers.length] as string;
const leads = (s: Replica): boolean => s.normalView === s.view && primaryOf(s, s.view) === s.me;
const isQuorum = (s: Replica, count: number): boolean => 2 * count > s.peers.length;
const diskOf = ({ view, normalView, log, commit }: Replica): Disk => ({
  view,
  normalView,
  log: [...log],
  commit,
});
const persist = (s: Replica, out: Out): void => io.store(s.outbox, out, diskOf(s));
const send = (s: Replica, out: Out, to: string, m: Message): void =>
  io.sendSynced(s.outbox, out, to, m);

function broadcast(s: Replica, out: Out, message: Message): void {
  for (const peer of s.peers) if (peer !== s.me) send(s, out, peer, message);
}

function append(s: Replica, out: Out, record: string): void {
  s.log.push(record);
  s.clientTable.add(record);
  persist(s, out);
}

function adoptLog(s: Replica, out: Out, view: number, log: readonly string[]): void {
  s.view = view;
  s.normalView = view;
  s.log = [...log];
  s.prepared.clear();
  if (s.mistake !== "client-table-outlives-view") s.clientTable.clear();
  for (const record of log) s.clientTable.add(record);
  persist(s, out);
}

function onAppend(s: Replica, out: Out, record: string): void {
  if (!leads(s)) return;
  if (!s.clientTable.has(record)) {
    append(s, out, record);
    broadcast(s, out, {
      kind: "prepare",
      view: s.view,
      op: s.log.length,
      record,
      commit: s.commit,
    });
    return;
  }
  const offset = s.log.lastIndexOf(record);
  if (offset < 0 || offset >= s.commit) return;
  send(s, out, clientOf(record), { kind: "appended", record, offset });
}

function onPrepareOk(s: Replica, out: Out, from: string, op: number): void {
  s.prepared.set(from, Math.max(op, s.prepared.get(from) ?? 0));
  for (const record of s.log.slice(s.commit)) {
    const backups = [...s.prepared.values()].filter((count) => count > s.commit);
    if (!isQuorum(s, backups.length + 1)) return;
    send(s, out, clientOf(record), { kind: "appended", record, offset: s.commit });
    s.commit++;
  }
}

function onPrepareOrCommit(
  s: Replica,
  out: Out,
  from: string,
  m: Protocol & { kind: "prepare" | "commit" },
): void {
  io.after(out, s.timeoutMs, "primary is silent");
  if (m.view > s.normalView) {
    if (s.mistake === "truncates-before-transfer")
      adoptLog(s, out, m.view, s.log.slice(0, s.commit));
    send(s, out, from, { kind: "get-state", view: m.view });
    return;
  }
  if (m.kind === "prepare" && m.op === s.log.length + 1) append(s, out, m.record);
  s.commit = Math.max(s.commit, Math.min(m.commit, s.log.length));
  if (m.op > s.log.length) send(s, out, from, { kind: "get-state", view: s.view });
  else if (m.op > m.commit) send(s, out, from, { kind: "prepare-ok", view: s.view, op: m.op });
}

function onLog(
  s: Replica,
  out: Out,
  from: string,
  m: Protocol & { kind: "start-view" | "new-state" },
): void {
  const isNewView = m.view > s.normalView;
  if (!isNewView && m.log.length <= s.log.length) return;
  io.after(out, s.timeoutMs, "primary is silent");
  s.commit = Math.max(s.commit, m.commit);
  adoptLog(s, out, m.view, m.log);
  const message: Message = { kind: "prepare-ok", view: s.view, op: s.log.length };
  if (isNewView && s.mistake === "ok-before-view-is-stored")
    out.effects.push({ kind: "send", to: from, message });
  else send(s, out, from, message);
}

function changeView(s: Replica, out: Out, view: number): void {
  s.view = view;
  s.changing.clear();
  s.offers.clear();
  persist(s, out);
  broadcast(s, out, { kind: "start-view-change", view });
  io.after(out, s.timeoutMs, "primary is silent");
}

function onViewChange(
  s: Replica,
  out: Out,
  from: string,
  m: Protocol & { kind: "start-view-change" | "do-view-change" },
): void {
  if (m.view > s.view) changeView(s, out, m.view);
  if (s.normalView === s.view) return;
  if (m.kind === "start-view-change") {
    s.changing.add(from);
    if (!isQuorum(s, s.changing.size + 1)) return;
    send(s, out, primaryOf(s, s.view), { kind: "do-view-change", ...diskOf(s) });
    return;
  }
  s.offers.set(from, m);
  if (!isQuorum(s, s.offers.size)) return;
  const offers = [...s.offers.values()];
  const best = offers.reduce((a, b) =>
    (b.normalView - a.normalView || b.log.length - a.log.length) > 0 ? b : a,
  );
  s.commit = Math.max(s.commit, ...offers.map(({ commit }) => commit));
  s.offers.clear();
  adoptLog(s, out, s.view, best.log);
  broadcast(s, out, { kind: "start-view", view: s.view, log: [...s.log], commit: s.commit });
}

function onMessage(s: Replica, out: Out, from: string, m: Protocol): void {
  if (m.view < s.view) return;
  switch (m.kind) {
    case "prepare":
    case "commit":
      onPrepareOrCommit(s, out, from, m);
      break;
    case "prepare-ok":
      if (leads(s) && m.view === s.view) onPrepareOk(s, out, from, m.op);
      break;
    case "get-state":
      if (leads(s))
        send(s, out, from, { kind: "new-state", view: s.view, log: [...s.log], commit: s.commit });
      break;
    case "start-view":
    case "new-state":
      onLog(s, out, from, m);
      break;
    case "start-view-change":
    case "do-view-change":
      onViewChange(s, out, from, m);
  }
}

function onTimer(s: Replica, out: Out, timer: string): void {
  if (timer === "heartbeat") {
    if (leads(s))
      broadcast(s, out, { kind: "commit", view: s.view, op: s.log.length, commit: s.commit });
    io.after(out, 300, "heartbeat");
  } else if (!leads(s)) changeView(s, out, s.view + 1);
}

export const replica: DaemonDefinition<Replica, Message, io.Numbered<Disk>> = {
  program: "replica",
  create: ({ host, peers, stored, seed, argv }) => ({
    me: host,
    peers,
    mistake: (argv[1] as ViewstampedMistake | undefined) ?? null,
    timeoutMs: 1000 + (seed % 500),
    view: stored?.view ?? 0,
    normalView: stored?.normalView ?? 0,
    log: [...(stored?.log ?? [])],
    commit: stored?.commit ?? 0,
    outbox: io.emptyOutbox(),
    clientTable: new Set(stored?.log),
    prepared: new Map(),
    changing: new Set(),
    offers: new Map(),
  }),
  step(s, stimulus, _now, out) {
    if (stimulus.kind === "start") {
      io.after(out, 300, "heartbeat");
      io.after(out, s.timeoutMs, "primary is silent");
    } else if (stimulus.kind === "timer") onTimer(s, out, stimulus.timer);
    else if (stimulus.kind === "stored") io.release(s.outbox, out, stimulus.value.write);
    else if (stimulus.kind === "message") {
      const { from, message } = stimulus;
      if (message.kind === "append") onAppend(s, out, message.record);
      else if (message.kind !== "appended") onMessage(s, out, from, message);
    }
  },
};
