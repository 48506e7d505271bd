/** Lets a real browser reach the simulated servers. The command's thread has the real sockets, and this one carries their bytes. */
import { connect, type Socket } from "node:net";
import { BroadcastChannel, receiveMessageOnPort } from "node:worker_threads";
import { MILLISECOND, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { outside, unwatched } from "../../../../sim/programs/runtime/index.js";
import type { Client, Server } from "../../../client/index.js";

/** In both directions. A connection begins with its first bytes, and a message without bytes ends it. */
export type DoorMessage =
  | { readonly ports: readonly number[] }
  | { readonly id: number; readonly port: number; readonly bytes?: Uint8Array };

const TICK: Micros = 10 * MILLISECOND;
/** A request that takes longer is a long poll, during which the clock must not race. */
const HURRY_MAX: Micros = 2 * SECOND;

/** Simulated time keeps the real pace only while no request is under way. Returns once `isOver` holds. */
export async function holdDoor(
  client: Client,
  name: string,
  servers: readonly Server[],
  isOver: () => boolean,
): Promise<void> {
  const channel = outside(() => new BroadcastChannel(name));
  const tell = (message: DoorMessage): void => outside(() => channel.postMessage(message));
  // The thread also returns to its event loop between turns, and Node then delivers what has come.
  const delivered: DoorMessage[] = [];
  outside(() => {
    channel.onmessage = (event) => delivered.push(Object(event).data);
  });
  const next = (): DoorMessage | undefined =>
    delivered.shift() ?? outside(() => receiveMessageOnPort(channel as never)?.message);
  const sockets = new Map<number, Socket>();
  const waitingSince = new Map<number, Micros>();
  const open = (id: number, port: number): Socket => {
    const socket = connect(port, servers.find((each) => each.port === port)?.host);
    socket.on("error", () => {});
    socket.on("data", (bytes: Buffer) => {
      waitingSince.delete(id);
      tell({ id, port, bytes: new Uint8Array(bytes) });
    });
    socket.on("close", () => {
      for (const map of [sockets, waitingSince]) map.delete(id);
      tell({ id, port });
    });
    sockets.set(id, socket);
    return socket;
  };
  tell({ ports: [...new Set(servers.map(({ port }) => port))] });
  const never = new Int32Array(new SharedArrayBuffer(4));
  for (let ticks = 0; ticks % 100 !== 0 || !isOver(); ticks++) {
    for (let message = next(); message !== undefined && "id" in message; message = next()) {
      const { id, port, bytes } = message;
      if (bytes === undefined) sockets.get(id)?.destroy();
      else {
        if (!sockets.has(id)) waitingSince.set(id, client.now);
        (sockets.get(id) ?? open(id, port)).write(Buffer.from(bytes));
      }
    }
    if ([...waitingSince.values()].every((since) => client.now - since > HURRY_MAX))
      outside(() => unwatched(() => Atomics.wait(never, 0, 0, TICK / MILLISECOND)));
    await client.sleep(TICK);
  }
  outside(() => channel.close());
}
