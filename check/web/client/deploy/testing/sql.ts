import type { Client } from "../../../../client/client.js";

const STARTUP = Buffer.of(0, 0, 0, 8, 0, 3, 0, 0);

function message(type: string, text: string): Buffer {
  const head = Buffer.from(`${type}0000`);
  head.writeInt32BE(text.length + 4, 1);
  return Buffer.concat([head, Buffer.from(text)]);
}

/**
 * Lets a process of the host `a` send statements to PostgreSQL, past the client's wire. Returns false if the process is killed at one.
 *
 * @param lines - each may end with ` ⇒ ` and an error
 * @param uptime - the age of the process
 */
export function execute(client: Client, lines: readonly string[], uptime = 0): boolean {
  let isAlive = true;
  const kill = (): void => {
    isAlive = false;
  };
  const owner = { host: "a", unit: "server", uptime, run: client.process.run, kill };
  const ends = { local: { node: "a" }, remote: { node: "db" }, hold() {} };
  const own = { ...ends, isClient: true, owner };
  const ask = (bytes: Buffer) => client.network.onSend?.(Object(own), bytes);
  const answer = (...parts: Buffer[]) =>
    client.network.onSend?.(
      Object({ ...ends, isClient: false, peer: own }),
      Buffer.concat([...parts, message("Z", "I")]),
    );
  ask(STARTUP);
  answer();
  for (const line of lines) {
    const [text, error] = line.split(" ⇒ ");
    ask(message("Q", `${text}\0`));
    answer(error ? message("E", `M${error}\0\0`) : message("C", "OK\0"));
    if (!isAlive) return false;
  }
  return true;
}
