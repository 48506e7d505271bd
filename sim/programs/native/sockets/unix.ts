import { basename, resolve } from "node:path";
import { type FileNode, unless } from "../../files/index.js";
import { outside } from "../../runtime/index.js";
import {
  AF,
  AT,
  cString,
  E,
  fail,
  ints,
  MAY,
  NO_BYTES,
  POLL,
  SOCK,
  shorts,
  textOfName,
} from "../abi/index.js";
import { type Description, pidSeenBy, type Task, type Thread } from "../kernel/index.js";
import { addName, checkAccess, freeLocation, locate, lookUp, type UnixRow } from "../vfs/index.js";
import { familyOf } from "./addresses.js";
import { type Message, Socket } from "./socket.js";

/** Linux's net.core.wmem_default. */
export const SOCKET_BUFFER_BYTES = 212_992;
/** A datagram must be so much smaller than SO_SNDBUF: see unix(7). */
const DATAGRAM_OVERHEAD_BYTES = 32;
const SOCKADDR_UN_BYTES = 110;
const UNNAMED = shorts(AF.UNIX);
/** Every libc asks these, and does without them. */
const ROUTINE = /nscd|systemd|^\/dev\/log$/;

declare module "../kernel/index.js" {
  interface HostKernel {
    readonly socketFiles: Map<FileNode, UnixSocket>;
  }
  interface Namespaces {
    /** Those of the network namespace, by their names. */
    readonly abstractSockets: Map<string, UnixSocket>;
  }
}

/** An abstract name begins with a zero byte. */
function pathIn(address: Buffer): string {
  if (familyOf(address) !== AF.UNIX || address.length > SOCKADDR_UN_BYTES) fail("EINVAL");
  return address[2] === 0
    ? address.toString("latin1", 2)
    : textOfName(address.subarray(2)).replace(/\0.*/s, "");
}

/** Undefined if the file is there, but nothing is bound to it. */
function socketAt(thread: Thread, path: string): UnixSocket | undefined {
  const { kernel } = thread;
  const node = unless(() => lookUp(thread, AT.FDCWD, path).node, "ENOENT");
  if (node === undefined) {
    if (!ROUTINE.test(path))
      kernel.lacks(`the socket ${basename(path)} (other lines are reached by TCP)`);
    note(thread, path, "missed");
    return fail("ENOENT");
  }
  checkAccess(thread, node, MAY.WRITE);
  return kernel.host.socketFiles.get(node);
}

function note(thread: Thread, path: string, use: "bound" | "missed"): void {
  const { kernel } = thread;
  if (!ROUTINE.test(path)) kernel.usedSocket(addressInLog(thread, path), use);
}

function passToOtherLine({ kernel }: Thread, rights: readonly Description[]): void {
  if (!rights.every(({ isOfHost }) => isOfHost))
    kernel.refuse(
      "passing a descriptor to another container or unit, other than one of a file, a pipe, a Unix socket, an eventfd or inotify",
      "EINVAL",
    );
  for (const description of rights) description.leaveLine();
}

/** A path as the log has it. It is relative within the project, whose place depends on the machine. */
function addressInLog(thread: Thread, path: string): string {
  if (path.startsWith("\0")) return `@${path.slice(1)}`;
  const { kernel, task } = thread;
  const whole =
    unless(() => locate(thread, AT.FDCWD, path, true).path) ?? resolve(task.directory.path, path);
  const folder = kernel.owner.run.simulation.scenario.procfile?.folders[0] ?? ".";
  const project = `${outside(() => resolve(folder))}/`;
  if (kernel.container === null && whole.startsWith(project)) return whole.slice(project.length);
  // The link is not followed above if the folder of the socket is missing.
  return whole.replace(/^\/var\/run\//, "/run/");
}

/** See unix(7). A path reaches all lines of the host that see its file, and an abstract name those of one network namespace. */
export class UnixSocket extends Socket {
  override readonly isOfHost = true;
  /** Whether a line other than its own may have it. */
  #hasLeftLine = false;
  /** Frees its name. */
  #unbind = (): void => {};
  #name = UNNAMED;
  #peer: UnixSocket | null = null;
  #listener: Task | null = null;
  readonly #queue: Message[] = [];
  #queuedBytes = 0;
  #endsReads = false;
  #endsWrites = false;
  #error = 0;
  /** Those that have found its queue full. */
  readonly #blocked = new Set<UnixSocket>();

  get name(): Buffer {
    return this.#name;
  }

  get peerName(): Buffer {
    return (this.#peer ?? fail("ENOTCONN")).name;
  }

  override get row(): UnixRow {
    const unlessListening = this.#peer === null ? "unconnected" : "connected";
    const state = this.backlog === null ? unlessListening : "listening";
    return {
      table: "unix",
      type: this.type,
      state,
      path: pathIn(this.#name).replaceAll("\0", "@"),
    };
  }

  /** @param task - the process that has this socket */
  pair(other: UnixSocket, task: Task, otherTask: Task): void {
    this.#peer = other;
    this.peerIds = this.#idsOf(otherTask);
    other.#peer = this;
    other.peerIds = other.#idsOf(task);
  }

  #idsOf(task: Task): Buffer {
    const { uid, gid } = task.credentials;
    return ints(pidSeenBy(this.kernel, task), uid.effective, gid.effective);
  }

  override leaveLine(): void {
    this.#hasLeftLine = true;
  }

  bind(address: Buffer, thread: Thread): void {
    const { kernel } = thread;
    const { abstractSockets } = this.kernel.namespaces;
    const given = pathIn(address);
    const path = given || this.#freeName();
    if (this.#name !== UNNAMED) fail("EINVAL");
    if (path.startsWith("\0")) {
      if (abstractSockets.has(path)) fail("EADDRINUSE");
      abstractSockets.set(path, this);
      this.#unbind = () => abstractSockets.delete(path);
      this.#name = Buffer.concat([UNNAMED, Buffer.from(path, "latin1")]);
    } else {
      const location =
        unless(() => freeLocation(thread, AT.FDCWD, path), "EEXIST") ?? fail("EADDRINUSE");
      const node = kernel.disk.overlay.create(this.mode & ~thread.task.umask);
      addName(thread, "bind", location, node);
      kernel.host.socketFiles.set(node, this);
      this.#unbind = () => kernel.host.socketFiles.delete(node);
      this.#name = Buffer.concat([UNNAMED, cString(path)]);
    }
    if (given !== "") note(thread, path, "bound");
  }

  /** Each container counts by itself, so another one may have the next name. */
  #freeName(): string {
    for (;;) {
      const name = `\0${this.kernel.newId().toString(16).padStart(5, "0")}`;
      if (!this.kernel.namespaces.abstractSockets.has(name)) return name;
    }
  }

  override listen({ task }: Thread): void {
    if (this.type === SOCK.DGRAM) fail("EOPNOTSUPP");
    if (this.#name === UNNAMED || this.#peer !== null) fail("EINVAL");
    this.backlog ??= [];
    this.#listener = task;
  }

  #find(address: Buffer, thread: Thread): UnixSocket {
    const path = pathIn(address);
    const found = path.startsWith("\0")
      ? this.kernel.namespaces.abstractSockets.get(path)
      : socketAt(thread, path);
    if (found !== undefined) return found.type === this.type ? found : fail("EPROTOTYPE");
    note(thread, path, "missed");
    return fail("ECONNREFUSED");
  }

  connect(address: Buffer, thread: Thread): void {
    const server = this.#find(address, thread);
    if (this.type === SOCK.DGRAM) {
      this.#peer = server;
      return;
    }
    if (this.#peer !== null) fail("EISCONN");
    if (server.backlog === null || server.#listener === null) fail("ECONNREFUSED");
    const accepted = new UnixSocket(server.kernel, this.family, this.type);
    accepted.#hasLeftLine = server.#hasLeftLine;
    accepted.#name = server.#name;
    this.pair(accepted, thread.task, server.#listener);
    server.backlog.push(accepted);
    server.changed();
    this.changed();
  }

  send({ bytes, address, rights = [] }: Message, thread?: Thread): number | null {
    const isAimed = this.type === SOCK.DGRAM && address !== undefined && thread !== undefined;
    const peer = isAimed ? this.#find(address, thread) : (this.#peer ?? fail("ENOTCONN"));
    if (this.#endsWrites) fail("EPIPE");
    if (peer.#endsReads) fail("ECONNREFUSED");
    const limit = this.bufferBytes("SO_SNDBUF");
    const most = limit === undefined ? SOCKET_BUFFER_BYTES : limit - DATAGRAM_OVERHEAD_BYTES;
    if (this.type !== SOCK.STREAM && bytes.length > most) fail("EMSGSIZE");
    if (this.type === SOCK.STREAM && bytes.length === 0) return 0;
    if (!this.#hasRoomAt(peer)) return null;
    if (thread !== undefined && (peer.kernel !== thread.kernel || peer.#hasLeftLine))
      passToOtherLine(thread, rights);
    const room = limit === undefined ? SOCKET_BUFFER_BYTES : limit - peer.#queuedBytes;
    const taken = this.type === SOCK.STREAM ? bytes.subarray(0, room) : bytes;
    for (const description of rights) description.references++;
    peer.#queue.push({
      bytes: taken,
      rights,
      address: this.#name === UNNAMED ? undefined : this.#name,
    });
    peer.#queuedBytes += taken.length;
    peer.changed();
    return taken.length;
  }

  #hasRoomAt(peer: UnixSocket): boolean {
    if (peer.#queuedBytes < (this.bufferBytes("SO_SNDBUF") ?? SOCKET_BUFFER_BYTES)) return true;
    peer.#blocked.add(this);
    return false;
  }

  receive(size: number, peeks: boolean): Message | null {
    if (this.#peer === null && this.type !== SOCK.DGRAM) fail("EINVAL");
    if (this.type === SOCK.STREAM) this.#cutFirst(size);
    const [first] = this.#queue;
    if (first === undefined) {
      if (this.takeError() !== 0) fail("ECONNRESET");
      return this.#endsReads ? { bytes: NO_BYTES } : null;
    }
    if (peeks) return { ...first, rights: [] };
    this.#queue.shift();
    this.#queuedBytes -= first.bytes.length;
    for (const sender of this.#blocked) sender.changed();
    this.#blocked.clear();
    return first;
  }

  /** Makes the first message of a stream what a read of that size gets. A read ends after a message with descriptors. */
  #cutFirst(size: number): void {
    const pieces: Message[] = [];
    for (let room = size; !pieces.at(-1)?.rights?.length && (room > 0 || pieces.length === 0);) {
      const next = this.#queue.shift();
      if (next === undefined) break;
      if (next.bytes.length > room) this.#queue.unshift({ bytes: next.bytes.subarray(room) });
      pieces.push({ ...next, bytes: next.bytes.subarray(0, room) });
      room -= next.bytes.length;
    }
    if (pieces.length > 0)
      this.#queue.unshift({
        ...pieces.at(-1),
        bytes: Buffer.concat(pieces.map(({ bytes }) => bytes)),
      });
  }

  override get unreadBytes(): number {
    return this.type === SOCK.DGRAM ? (this.#queue[0]?.bytes.length ?? 0) : this.#queuedBytes;
  }

  /** As Linux's `unix_poll`. */
  override poll(): number {
    if (this.backlog !== null) return this.backlog.length > 0 || this.#endsReads ? POLL.IN : 0;
    const isUnconnected = this.#peer === null && this.type !== SOCK.DGRAM;
    return (
      (this.#queue.length > 0 ? POLL.IN : 0) |
      (this.#endsReads ? POLL.IN | POLL.RDHUP : 0) |
      (this.#peer === null || this.#hasRoomAt(this.#peer) ? POLL.OUT : 0) |
      (isUnconnected || (this.#endsReads && this.#endsWrites) ? POLL.HUP : 0) |
      (this.#error === 0 ? 0 : POLL.ERR)
    );
  }

  override takeError(): number {
    const error = this.#error;
    this.#error = 0;
    return error;
  }

  override shutdown(endsReads: boolean, endsWrites: boolean): void {
    this.#endsReads ||= endsReads;
    this.#endsWrites ||= endsWrites;
    if (endsReads) {
      for (const waiting of this.backlog ?? []) waiting.release();
      this.backlog = null;
    }
    this.changed();
    const peer = this.#peer;
    if (peer === null || this.type === SOCK.DGRAM) return;
    peer.#endsReads ||= endsWrites;
    peer.#endsWrites ||= endsReads;
    peer.changed();
  }

  protected override close(): void {
    if (this.#peer !== null && this.type !== SOCK.DGRAM && this.#queue.length > 0)
      this.#peer.#error = E.ECONNRESET;
    for (const description of this.#queue.splice(0).flatMap(({ rights = [] }) => rights))
      description.release();
    this.#queuedBytes = 0;
    this.shutdown(true, true);
    for (const sender of this.#blocked) sender.changed();
    this.#unbind();
  }
}
