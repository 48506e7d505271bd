import { spawnSync } from "node:child_process";
import { closeSync, constants, fstatSync, openSync } from "node:fs";
import { createServer, type Server } from "node:net";

/** Code of the error for a file that another writer has open. */
export const LOCKED = "ELOCKED";

/**
 * Locks an open file against other writers. The kernel holds the lock, so it leaves no file behind and ends with the
 * process, however that ends. Node.js has no call for flock(2), so each system has its own way.
 *
 * @returns a function that unlocks the file, to be called when the descriptor is closed
 * @throws an error with the code `LOCKED`
 */
export function lockFile(path: string, descriptor: number): () => void {
  const unlock = /darwin|bsd/.test(process.platform) ? lockByOpening(path) : lockByName(descriptor);
  if (unlock !== null) return unlock;
  throw Object.assign(new Error("another process writes this file"), { code: LOCKED });
}

/** The flag of open(2) on macOS and the BSDs that also calls flock(2). */
const O_EXLOCK = 0x20;

function lockByOpening(path: string): (() => void) | null {
  try {
    const holder = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK | O_EXLOCK);
    return () => closeSync(holder);
  } catch (error) {
    // Any other error means that this file system has no locks.
    return error instanceof Error && "code" in error && error.code === "EAGAIN" ? null : () => {};
  }
}

/** Only one process can listen on a name. This one is made of the file's identity, so links to the file share it. */
function lockByName(descriptor: number): (() => void) | null {
  const { dev, ino } = fstatSync(descriptor, { bigint: true });
  const holder = listen(`orrery-log-${dev}-${ino}`);
  if (holder === null && canListen()) return null;
  const unlock = (): void => void holder?.close();
  if (!isLockedElsewhere(descriptor)) return unlock;
  unlock();
  return null;
}

/** Listens on an abstract socket of Linux or a named pipe of Windows; null if that fails. */
function listen(name: string): Server | null {
  // Versions of Node differ in how they pad a shorter name.
  const path =
    process.platform === "win32" ? `\\\\.\\pipe\\${name}` : `\0${name}`.padEnd(108, "\0");
  const server = createServer((socket) => socket.destroy()).on("error", () => {});
  // The name is bound at once, but the reason of a failure only arrives later.
  return server.listen({ path, exclusive: true }).unref().listening ? server : null;
}

/** False in a sandbox that forbids sockets, where a failure doesn't mean that the name is taken. */
function canListen(): boolean {
  return listen(`orrery-probe-${process.pid}-${Math.random()}`)?.close() !== undefined;
}

/**
 * Containers that share a volume don't share abstract sockets. So where flock(1) is installed, it locks the file as well.
 * Its lock belongs to the open file that it inherits from us.
 */
function isLockedElsewhere(descriptor: number): boolean {
  const stdio = ["ignore", "ignore", "ignore", descriptor] as const;
  return spawnSync("flock", ["-n", "-x", "3"], { stdio: [...stdio] }).status === 1;
}
