// A store of lists with optimistic transactions. Its arguments name its mistakes.
import { appendFileSync, existsSync, fsyncSync, openSync, readFileSync } from "node:fs";
import { createServer } from "node:http";

const has = (trait) => process.argv.includes(trait);
const lists = new Map();
const open = new Map();
const apply = (written) => {
  for (const [key, list] of written) lists.set(key, list);
};
for (const line of existsSync("log") ? readFileSync("log", "utf8").split("\n").slice(0, -1) : [])
  apply(JSON.parse(line));
const log = openSync("log", "a");
fsyncSync(openSync(".", "r"));

const COMMANDS = {
  begin() {
    const id = crypto.randomUUID();
    open.set(id, { before: new Map(lists), written: new Map(), read: new Set() });
    return id;
  },
  read(id, key) {
    const { before, written, read } = open.get(id);
    read.add(key);
    return written.get(key) ?? before.get(key) ?? [];
  },
  append(id, key, value) {
    open.get(id).written.set(key, [...COMMANDS.read(id, key), Number(value)]);
    return null;
  },
  commit(id) {
    const { before, written, read } = open.get(id);
    open.delete(id);
    // The lists of the client's ordinary writes are far above those of its transactions.
    const isOfWorkload = [...read].some((key) => key < 1e9);
    const checked = [...(has("skews") ? written.keys() : read)];
    if (checked.some((key) => lists.get(key) !== before.get(key))) return false;
    if (has("refuses") && isOfWorkload) return false;
    if (written.size > 0 && !(has("forgets") && isOfWorkload)) {
      appendFileSync(log, `${JSON.stringify([...written])}\n`);
      fsyncSync(log);
    }
    apply(written);
    return true;
  },
};

createServer((request, reply) => {
  const [, command, ...words] = request.url.split("/");
  const isKnown = command === "begin" || open.has(words[0]);
  const body = isKnown ? JSON.stringify(COMMANDS[command](...words)) : "gone";
  // The client then gives up on a transaction that has committed.
  if (has("hangs") && command === "commit" && process.uptime() < 6 && Math.random() < 0.05) return;
  reply.end(body);
}).listen(process.env.PORT);
