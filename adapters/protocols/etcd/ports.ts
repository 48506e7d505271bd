import { randomInt } from "node:crypto";
import { createServer, type Server } from "node:net";

/** The address that all servers of Orrery listen on. */
export const LOOPBACK = "127.0.0.1";

/**
 * Range of automatically chosen ports. It is below the ephemeral ports of common systems: a port that is closed
 * while a simulated process is down must not be given to an outgoing connection in the meantime.
 */
const ANY_FROM = 10_240;
const ANY_BELOW = 32_768;
const DRAWS_MAX = 200;

/** A loopback port that cannot be opened, because it is in use for example. */
export class PortTaken extends Error {
  constructor(
    readonly port: number,
    override readonly cause: NodeJS.ErrnoException,
  ) {
    super(`${LOOPBACK}:${port} ${listenProblem(cause)}`);
  }
}

/** Describes why an address cannot be opened, to follow the address: `127.0.0.1:80 is in use`. */
export function listenProblem({ code, message }: NodeJS.ErrnoException): string {
  if (code === "EADDRINUSE") return "is in use";
  return code === "EACCES" ? "cannot be opened" : `cannot be opened: ${message}`;
}

/** Listens on a loopback port; 0: any free port. Returns the port. Rejects with `PortTaken`. */
export async function listen(server: Server, port: number): Promise<number> {
  if (port !== 0) return listenOn(server, port);
  for (let draws = 1; ; draws++) {
    try {
      return await listenOn(server, randomInt(ANY_FROM, ANY_BELOW));
    } catch (error) {
      const taken = error instanceof PortTaken && error.cause.code === "EADDRINUSE";
      if (!taken || draws === DRAWS_MAX) throw error;
    }
  }
}

/**
 * Finds free loopback ports: for each port wanted that port, or any free one for 0. Rejects with `PortTaken`. The
 * ports are free again when this returns.
 */
export async function reservePorts(wanted: readonly number[]): Promise<readonly number[]> {
  // All are open at the same time, so that no port is returned twice.
  const servers = wanted.map(() => createServer());
  try {
    return await Promise.all(servers.map((server, index) => listen(server, wanted[index] ?? 0)));
  } finally {
    await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  }
}

function listenOn(server: Server, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    const failed = (error: Error): void => reject(new PortTaken(port, error));
    server.once("error", failed);
    server.listen(port, LOOPBACK, () => {
      server.off("error", failed);
      resolve(port);
    });
  });
}
