import { connect } from "node:net";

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
  ask(server, `put 0 0 60 ${value.length}\r\n${value}`, /^INSERTED (\d+)\r\n/);

export const read = ({ receipt, ...server }) =>
  ask(server, `peek ${receipt}`, /^NOT_FOUND|^FOUND .*\r\n(.*)\r\n/);
