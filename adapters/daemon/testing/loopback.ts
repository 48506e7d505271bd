import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";

/** A socket on a free port of loopback. */
export async function boundSocket(address = "127.0.0.1"): Promise<Socket> {
  const socket = createSocket(address.includes(":") ? "udp6" : "udp4");
  await once(socket.bind(0, address), "listening");
  return socket;
}

/** The option `peers`, with a free port of loopback for each name. */
export async function freePeers<Name extends string>(
  ...names: readonly Name[]
): Promise<Record<Name, string>> {
  const sockets = await Promise.all(names.map(() => boundSocket()));
  const entries = sockets.map((socket, i) => [names[i], `127.0.0.1:${socket.address().port}`]);
  await Promise.all(sockets.map((socket) => once(socket.close(), "close")));
  return Object.fromEntries(entries);
}

export const portOf = (address: string): number => Number(address.split(":").at(-1));

export async function until(holds: () => boolean): Promise<void> {
  const deadline = Date.now() + 120_000;
  while (!holds()) {
    if (Date.now() > deadline) throw new Error(`still false: ${holds}`);
    await sleep(5);
  }
}
