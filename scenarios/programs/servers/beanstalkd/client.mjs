import { connect } from "node:net";

/** The power losses of the sweep keep the first page of a new file, so the jobs must fill several. */
const JOB_BYTES = 500;

async function ask({ host, port }, command, expected) {
  const socket = connect(port, host);
  socket.write(`${command}\r\nquit\r\n`);
  let reply = "";
  for await (const chunk of socket) reply += chunk;
  const match = expected.exec(reply);
  if (match === null) throw new Error(`Unexpected reply: ${reply}`);
  return match[1] ?? null;
}

export const write = ({ value, ...server }) =>
  ask(server, `put 0 0 60 ${JOB_BYTES}\r\n${value.padEnd(JOB_BYTES)}`, /^INSERTED (\d+)\r\n/);

export const read = ({ receipt, ...server }) =>
  ask(server, `peek ${receipt}`, /^NOT_FOUND|^FOUND .*\r\n(.*)\r\n/);
