// A write counts only when the primary and its replica have both synced it. Valkey has no stronger promise.
import { connect } from "node:net";
import { createInterface } from "node:readline";

const WAIT_MS = 2000;
const MAX_REDIRECTS = 3;

/** Sends the commands on one connection, follows `MOVED`, and returns the lines of the replies. */
async function ask({ host, port, servedBy }, commands) {
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
    const socket = connect(port, host);
    socket.write([...commands, "QUIT", ""].join("\r\n"));
    const lines = [];
    for await (const line of createInterface({ input: socket })) {
      lines.push(line);
      if (line.startsWith("-")) break;
    }
    socket.destroy();
    const moved = /^-MOVED \d+ (.+):(\d+)$/.exec(lines[0]);
    if (moved === null) {
      servedBy(host, port);
      return lines;
    }
    [host, port] = [moved[1], Number(moved[2])];
  }
  throw new Error("Too many redirects");
}

export async function write({ key, value, ...server }) {
  const reply = (await ask(server, [`SET ${key} ${value}`, `WAITAOF 1 1 ${WAIT_MS}`])).join(" ");
  if (!reply.startsWith("+OK *2 :1 :1")) throw new Error(reply);
}

export async function read({ key, ...server }) {
  const [head, value] = await ask(server, [`GET ${key}`]);
  if (head === "$-1") return null;
  if (!head?.startsWith("$") || value?.length !== Number(head.slice(1))) throw new Error(head);
  return value;
}
