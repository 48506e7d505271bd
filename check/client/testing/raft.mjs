// A small Raft store. BUG chooses a mistake: vote, leader-reads or follower-reads.
import fs from "node:fs";
import http from "node:http";
import { text } from "node:stream/consumers";

const { BUG, PORT } = process.env;
const peers = ["5000", "5100", "5200"].filter((port) => port !== PORT);
const state = fs.existsSync("state") ? JSON.parse(fs.readFileSync("state")) : { term: 0, log: [] };
let [leads, heard, next] = [false, performance.now(), {}];

function save() {
  fs.writeFileSync("state.new", JSON.stringify(state), { flush: true });
  fs.renameSync("state.new", "state");
  const folder = fs.openSync(".");
  fs.fsyncSync(folder);
  fs.closeSync(folder);
}

function see(term) {
  if (term <= state.term) return;
  [state.term, state.vote, leads] = [term, undefined, false];
  save();
}

async function ask(port, path, message) {
  const options = {
    method: "POST",
    body: JSON.stringify(message),
    signal: AbortSignal.timeout(500),
  };
  const reply = await fetch(`http://localhost:${port}${path}`, options)
    .then((got) => got.json())
    .catch(() => null);
  if (reply !== null) see(reply.term);
  return reply?.ok;
}

/** With one peer, there is a majority. */
const anyPeer = (task) =>
  Promise.any(peers.map(async (port) => (await task(port)) || Promise.reject())).catch(() => false);
const termAt = (length) => state.log[length - 1]?.term ?? 0;

const replicate = () =>
  anyPeer(async (port) => {
    const [from, { term, log }, { length }] = [next[port] ?? 0, state, state.log];
    const ok = await ask(port, "/append", {
      term,
      from,
      before: termAt(from),
      entries: log.slice(from),
    });
    if (term !== state.term) return false;
    if (ok !== undefined) next[port] = ok ? length : 0;
    return ok;
  });

async function campaign() {
  [state.term, state.vote, heard] = [state.term + 1, PORT, performance.now()];
  save();
  const [{ term }, { length }] = [state, state.log];
  const won = await anyPeer((port) =>
    ask(port, "/vote", { term, from: PORT, length, last: termAt(length) }),
  );
  if (!won || term !== state.term) return;
  [leads, next] = [true, {}];
  state.log.push({ term });
  save();
  console.log(`leader in term ${term}`);
}

const CALLS = {
  "/vote"({ from, length, last }) {
    const lead = last - termAt(state.log.length) || length - state.log.length;
    if ((state.vote ?? from) !== from || (lead < 0 && BUG !== "vote")) return false;
    [state.vote, heard] = [from, performance.now()];
    save();
    return true;
  },
  "/append"({ from, before, entries }) {
    heard = performance.now();
    if (termAt(from) !== before) return false;
    if (entries.every(({ term }, i) => termAt(from + i + 1) === term)) return true;
    state.log.splice(from, Infinity, ...entries);
    save();
    return true;
  },
};

const applied = new Map();

async function answer(method, key, body) {
  if (method === "POST") {
    const message = JSON.parse(body);
    see(message.term);
    return [
      200,
      JSON.stringify({ ok: message.term === state.term && CALLS[key](message), term: state.term }),
    ];
  }
  if (!leads && (method === "PUT" || BUG !== "follower-reads")) return [503];
  if (method === "PUT") {
    state.log.push({ term: state.term, key, value: body });
    save();
  }
  const entry = state.log.findLast((each) => each.key === key);
  const isLocal =
    method === "GET" && (!leads || (BUG === "leader-reads" && applied.get(key) === entry));
  if (!isLocal && !(await replicate())) return [503];
  applied.set(key, entry);
  return method === "PUT" ? [204] : [entry ? 200 : 404, entry?.value];
}

http
  .createServer(async (request, reply) => {
    const body = await text(request).catch(() => null);
    const [status, content] =
      body === null ? [400] : await answer(request.method, request.url, body);
    reply.writeHead(status).end(content);
  })
  .listen(PORT);

setInterval(
  () => {
    if (leads) void replicate();
    else if (performance.now() - heard > 1200 + Math.random() * 2000) void campaign();
  },
  450 + Math.random() * 100,
);
