// A key-value store with a primary and backups, after "Viewstamped Replication Revisited" (Liskov and Cowling, 2012).
// `node views.mjs N` is replica N of three, or of MEMBERS. Clients speak the Redis protocol, as with raft.mjs.
// The replicas take turns as the primary, one for each view. Unlike in the paper they keep their logs on disk, so all may crash at once.
// The store is correct unless BUG names a mistake. Each mistake is one line, and mistakes.ts describes it.
import { createHash } from "node:crypto";
import fs from "node:fs";
import net from "node:net";

/** @typedef {[key: string, value: string] | []} Operation - a write, or the place of a read */
/** @typedef {{ view?: number, normalView?: number, log?: Operation[], append?: Operation[] }} Change */
/** @typedef {{ kind: string, from: number, view: number, [field: string]: unknown }} Message */
/** @typedef {{ socket: net.Socket, heardAt: number, sentAt: number }} Channel */

const BUG = new Set(process.env.BUG?.split("+"));
const SIZE = Number(process.env.MEMBERS ?? 3);
const QUORUM = Math.floor(SIZE / 2) + 1;
const self = Number(process.argv[2]);
const others = Array.from({ length: SIZE }, (_, i) => i + 1).filter((id) => id !== self);
const TICK_MS = 200;
const SUSPECT_AFTER_MS = 700;
const KEEP_ALIVE_MS = 1000;
const HANG_UP_AFTER_MS = 2500;
const JOURNAL = `replica-${self}.journal`;

/** What the journal holds. `normalView` is the last view whose log this replica has adopted. */
const state = { view: 1, normalView: 0, log: /** @type {Operation[]} */ ([]) };
const values = new Map();
let executed = 0;
let isServing = false;
let primaryHeardAt = performance.now();
/** The replicas that want to leave this view. */
const suspicious = new Set();
/** At the primary of a view that has not started: the log that each replica has reported. */
const reports = new Map();
/** At the primary: how many operations each replica has on disk, and when it said so. */
const acks = new Map();
/** At the primary: the client that waits for each place of the log. */
const clients = new Map();

/** @type {(view: number) => number} */
const primaryOf = (view) => ((view - 1) % SIZE) + 1;
const isPrimary = () => primaryOf(state.view) === self;
const isNormal = () => state.normalView === state.view;

// The journal. Any error ends the process.

let journal = -1;
let isFlushed = true;
let flushes = Promise.resolve();

/** @type {(text: string) => string} */
const checksumOf = (text) => createHash("md5").update(text).digest("hex").slice(0, 8);

/** @param {Change} change */
function apply({ append = [], ...fields }) {
  Object.assign(state, fields);
  state.log.push(...append);
}

/** @param {Change} change - becomes one line, so that a crash keeps all of it or nothing */
function writeLine(change) {
  const text = JSON.stringify(change);
  fs.writeFileSync(journal, `${checksumOf(text)} ${text}\n`);
}

/** @param {Change} change */
function record(change) {
  writeLine(change);
  isFlushed = false;
  apply(change);
}

/** @param {() => void} task - runs once all earlier changes are on disk, unless the view has changed by then */
function afterFlush(task) {
  const { view } = state;
  flushes = flushes.then(async () => {
    if (!isFlushed) await flush();
    if (state.view === view) task();
  });
}

/** @returns {Promise<void>} */
function flush() {
  isFlushed = true;
  return new Promise((resolve) => {
    fs.fdatasync(journal, (error) => {
      if (error) throw error;
      resolve();
    });
  });
}

/** @returns {string[]} */
function readJournal() {
  try {
    return fs.readFileSync(JOURNAL, "utf8").split("\n");
  } catch (error) {
    if (error.code === "ENOENT") return [];
    throw error;
  }
}

function recover() {
  for (const line of readJournal()) {
    const text = line.slice(9);
    if (line.slice(0, 8) !== checksumOf(text)) break;
    apply(JSON.parse(text));
  }
  if (BUG.has("view-forgotten")) state.view = Math.max(state.normalView, 1);
  // A new file is needed, because the old one may have a torn tail, or pages that a failed sync never wrote.
  journal = fs.openSync(`${JOURNAL}.next`, "w");
  writeLine(state);
  fs.fsyncSync(journal);
  fs.renameSync(`${JOURNAL}.next`, JOURNAL);
  const folder = fs.openSync(".", "r");
  fs.fsyncSync(folder);
  fs.closeSync(folder);
  console.log(`recovered view=${state.view} ops=${state.log.length}`);
  if (!isPrimary() || !isNormal()) return;
  if (BUG.has("primary-resumes")) return startServing();
  // A primary sends operations before they are on its disk, so the backups may have some that it has lost.
  enterView(state.view + 1);
}

// The network. Each pair shares one connection, which the replica with the lower number dials.

/** @type {Map<number, Channel>} */
const channels = new Map();

/** @type {(to: number, kind: string, fields?: object) => void} */
function tell(to, kind, fields) {
  const channel = channels.get(to);
  if (channel === undefined || channel.socket.destroyed) return;
  const body = Buffer.from(JSON.stringify({ kind, from: self, view: state.view, ...fields }));
  const length = Buffer.alloc(4);
  length.writeUInt32BE(body.length);
  channel.socket.write(Buffer.concat([length, body]));
  channel.sentAt = performance.now();
}

/** @type {(kind: string, fields?: object) => void} */
function tellAll(kind, fields) {
  for (const id of others) tell(id, kind, fields);
}

/** @type {(id: number, socket: net.Socket) => void} */
function keepChannel(id, socket) {
  const old = channels.get(id);
  if (old?.socket !== socket) old?.socket.destroy();
  channels.set(id, { socket, heardAt: performance.now(), sentAt: old?.sentAt ?? 0 });
}

/** @param {net.Socket} socket */
function readFrames(socket) {
  let buffer = Buffer.alloc(0);
  socket.setNoDelay(true);
  socket.on("error", () => {});
  socket.on("data", (bytes) => {
    buffer = Buffer.concat([buffer, bytes]);
    while (buffer.length >= 4 && buffer.length >= 4 + buffer.readUInt32BE()) {
      const end = 4 + buffer.readUInt32BE();
      const message = JSON.parse(buffer.toString("utf8", 4, end));
      buffer = buffer.subarray(end);
      keepChannel(message.from, socket);
      dispatch(message);
    }
  });
}

/** @param {number} id */
function maintainChannel(id) {
  const channel = channels.get(id);
  if (channel && performance.now() - channel.heardAt > HANG_UP_AFTER_MS) channel.socket.destroy();
  if (channel && !channel.socket.destroyed) {
    if (performance.now() - channel.sentAt > KEEP_ALIVE_MS) tell(id, "alive");
  } else if (self < id) {
    const socket = net.connect(7000 + id, "127.0.0.1");
    readFrames(socket);
    keepChannel(id, socket);
    tell(id, "alive");
  }
}

/** @param {Message} message */
function dispatch(message) {
  if (message.view > state.view) enterView(message.view);
  if (message.view === state.view) return handlers[message.kind](message);
  if (
    BUG.has("old-view-prepared") &&
    message.kind === "prepare" &&
    message.view === state.normalView
  )
    accept(message);
}

// Changes of the view.

/** @param {number} view - from now on this replica takes no part in earlier views */
function enterView(view) {
  console.log(`view change view=${view} primary=${primaryOf(view)}`);
  record({ view });
  isServing = false;
  primaryHeardAt = performance.now();
  for (const answer of clients.values()) answer(false);
  for (const ofOldView of [suspicious, reports, acks, clients]) ofOldView.clear();
  pursueView();
}

/** Repeats until the view starts, because a connection may lose any message. */
function pursueView() {
  if (isPrimary()) return tellAll("alive");
  afterFlush(() => {
    if (!isNormal())
      tell(primaryOf(state.view), "report", { normalView: state.normalView, log: state.log });
  });
}

/** @param {number} id - a view ends only if a quorum wants that, so a replica that was cut off disturbs nobody */
function noteSuspicion(id) {
  if (suspicious.add(id).size >= QUORUM) enterView(state.view + 1);
}

function startView() {
  const logs = [state, ...reports.values()];
  logs.sort((a, b) => b.normalView - a.normalView || b.log.length - a.log.length);
  if (BUG.has("longest-log-chosen")) logs.sort((a, b) => b.log.length - a.log.length);
  adopt(logs[0].log);
  afterFlush(() => {
    tellAll("start", { log: state.log });
    startServing();
  });
}

/** @param {Operation[]} log */
function adopt(log) {
  record({ normalView: state.view, log });
  console.log(`normal view=${state.view} ops=${log.length}`);
}

// Normal operation.

function startServing() {
  isServing = true;
  suspicious.clear();
  noteAck(self, state.log.length);
}

/** @type {(operation: Operation, answer: (isDone: boolean) => void) => void} */
function order(operation, answer) {
  const first = state.log.length;
  clients.set(first, answer);
  record({ append: [operation] });
  tellAll("prepare", prepareFrom(first));
  afterFlush(() => noteAck(self, first + 1));
}

/** @type {(first: number) => object} */
const prepareFrom = (first) => ({ first, operations: state.log.slice(first), committed: executed });

/** @param {Message} prepare - within one view, a backup's log is a prefix of the primary's */
function accept({ from, view, first, operations, committed }) {
  if (first > state.log.length) return tell(from, "missing", { view, first: state.log.length });
  const append = operations.slice(state.log.length - first);
  if (append.length > 0) record({ append });
  const count = first + operations.length;
  afterFlush(() => tell(from, "ok", { view, count }));
  execute(committed);
}

/** @type {(id: number, count: number) => void} */
function noteAck(id, count) {
  acks.set(id, { count: Math.max(count, acks.get(id)?.count ?? 0), at: performance.now() });
  const counts = [...acks.values()].map((ack) => ack.count).sort((a, b) => b - a);
  execute(counts[QUORUM - 1] ?? 0);
}

/** @param {number} committed */
function execute(committed) {
  for (; executed < Math.min(committed, state.log.length); executed++) {
    const [key, value] = state.log[executed];
    if (key !== undefined) values.set(key, value);
    clients.get(executed)?.(true);
    clients.delete(executed);
  }
}

/** @type {Record<string, (message: Message) => void>} */
const handlers = {
  alive() {},
  suspect: ({ from }) => noteSuspicion(from),
  report(message) {
    if (isServing) return tell(message.from, "start", { log: state.log });
    if (isNormal()) return;
    reports.set(message.from, message);
    if (reports.size + 1 >= QUORUM) startView();
  },
  start({ log }) {
    if (!isNormal()) adopt(log);
  },
  prepare(message) {
    primaryHeardAt = performance.now();
    suspicious.clear();
    if (BUG.has("truncates-before-transfer") && !isNormal()) adopt(state.log.slice(0, executed));
    if (isNormal()) accept(message);
  },
  missing({ from, first }) {
    if (isServing) tell(from, "prepare", prepareFrom(first));
  },
  ok({ from, count }) {
    suspicious.delete(from);
    if (isServing) noteAck(from, count);
  },
};

function tick() {
  if (isServing) tellAll("prepare", prepareFrom(state.log.length));
  else if (!isNormal()) pursueView();
  others.forEach(maintainChannel);
  if (isServing || performance.now() - primaryHeardAt < SUSPECT_AFTER_MS) return;
  tellAll("suspect");
  noteSuspicion(self);
}

// Clients. GET reads this replica's copy. LGET takes a place in the log, which makes it linearizable.

/** @type {(key: string) => string} */
const lookUp = (key) =>
  values.has(key) ? `$${values.get(key).length}\r\n${values.get(key)}` : "$-1";

/** Whether no write is under way, and a quorum has replied too recently to suspect the primary. */
function seemsUnchallenged() {
  const isRecent = (id) => performance.now() - acks.get(id)?.at < SUSPECT_AFTER_MS / 2;
  return executed === state.log.length && others.filter(isRecent).length + 1 >= QUORUM;
}

/** @type {(words: string[], reply: (text: string) => void) => void} */
function serve([command, key, value], reply) {
  if (command === "GET") return reply(lookUp(key));
  if (!isServing) {
    const isKnown = isNormal() && !isPrimary();
    return reply(
      isKnown ? `-MOVED 0 127.0.0.1:${6000 + primaryOf(state.view)}` : "-ERR view change",
    );
  }
  const failure = "-ERR the view has ended";
  if (command === "SET") return order([key, value], (isDone) => reply(isDone ? "+OK" : failure));
  if (BUG.has("read-lease-from-receipt") && seemsUnchallenged()) return reply(lookUp(key));
  order([], (isDone) => reply(isDone ? lookUp(key) : failure));
}

/** @param {net.Socket} socket */
function readRequests(socket) {
  const lines = [""];
  socket.on("error", () => {});
  socket.on("data", (bytes) => {
    lines.push(...(lines.pop() + bytes).split("\r\n"));
    const length = 1 + 2 * Number(lines[0].slice(1));
    if (lines.length <= length) return;
    const words = lines.splice(0, length).filter((_, i) => i > 0 && i % 2 === 0);
    serve(words, (text) => socket.write(`${text}\r\n`));
  });
}

recover();
net.createServer(readFrames).listen(7000 + self, "127.0.0.1");
net.createServer(readRequests).listen(6000 + self, "127.0.0.1");
setInterval(tick, TICK_MS);
