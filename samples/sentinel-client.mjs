// A client for `orrery check --client` that follows the primary of Redis Sentinel. Give the ports of the Sentinels as --ports.
import { connect } from "node:net";

/** The name in `sentinel monitor`. */
const SERVICE = "mymaster";

/** Resolves with the lines of the reply, without those that only give a length. */
function command(host, port, ...words) {
  return new Promise((resolve, reject) => {
    const socket = connect(port, host).on("error", reject);
    socket.on("close", () => reject(new Error("the connection was closed")));
    socket.setEncoding("utf8").write(`${words.join(" ")}\r\n`);
    socket.once("data", (reply) => {
      socket.destroy();
      if (reply.startsWith("-")) reject(new Error(reply.trim()));
      else resolve(reply.split("\r\n").filter((line) => /^[^$*]/.test(line)));
    });
  });
}

async function atPrimary(sentinel, ...words) {
  const [host, port] = await command(
    sentinel.host,
    sentinel.port,
    "SENTINEL",
    "get-master-addr-by-name",
    SERVICE,
  );
  sentinel.servedBy(host, Number(port));
  return command(host, Number(port), ...words);
}

export const write = (call) => atPrimary(call, "SET", call.key, call.value);
export const read = async (call) => (await atPrimary(call, "GET", call.key))[0] ?? null;
