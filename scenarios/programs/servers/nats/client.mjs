// Each key is a subject of one stream with three replicas. The stream's leader answers all reads.
import { randomUUID } from "node:crypto";
import { connect } from "node:net";

const STREAM = { name: "orrery", subjects: ["keys.*"], storage: "file", num_replicas: 3 };
const NO_MESSAGE = 10037;
const TIMEOUT_MS = 4000;
let hasStream = false;

/** Sends one request on a new connection, and returns the JSON of its reply. */
async function ask({ host, port }, subject, body) {
  const socket = connect(port, host);
  socket.setTimeout(TIMEOUT_MS, () => socket.destroy(new Error("No reply")));
  const inbox = `_INBOX.${randomUUID()}`;
  const options = JSON.stringify({ verbose: false, headers: true, no_responders: true });
  socket.write(`CONNECT ${options}\r\nSUB ${inbox} 1\r\n`);
  socket.write(`PUB ${subject} ${inbox} ${body.length}\r\n${body}\r\n`);
  let text = "";
  for await (const chunk of socket) {
    text += chunk;
    const refusal = /^(?:-ERR|NATS\/1\.0 \d).*/m.exec(text);
    if (refusal !== null) throw new Error(refusal[0]);
    const reply = /^MSG .*\r\n(.*)\r\n/m.exec(text);
    if (reply !== null) return JSON.parse(reply[1]);
  }
  throw new Error("The connection ended without a reply");
}

function succeeded(reply) {
  if (reply.error !== undefined) throw new Error(reply.error.description);
  return reply;
}

export async function write({ key, value, ...server }) {
  if (!hasStream) {
    succeeded(await ask(server, `$JS.API.STREAM.CREATE.${STREAM.name}`, JSON.stringify(STREAM)));
    hasStream = true;
  }
  succeeded(await ask(server, `keys.${key}`, value));
}

export async function read({ key, ...server }) {
  const request = JSON.stringify({ last_by_subj: `keys.${key}` });
  const reply = await ask(server, `$JS.API.STREAM.MSG.GET.${STREAM.name}`, request);
  if (reply.error?.err_code === NO_MESSAGE) return null;
  return atob(succeeded(reply).message.data);
}
