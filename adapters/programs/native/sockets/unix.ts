import { basename } from "node:path";
import { type FileNode, unless } from "../../files/index.js";
import { AF, AT, cString, E, fail, ints, MAY, NO_BYTES, POLL, SOCK, shorts } from "../abi/index.js";
import { attached, type Kernel, type Task, type Thread } from "../kernel/index.js";
import { addName, checkAccess, freeLocation, lookUp } from "../vfs/index.js";
import { familyOf } from "./addresses.js";
import { type Message, Socket } from "./socket.js";

/** Linux's net.core.wmem_default. */
export const SOCKET_BUFFER_BYTES = 212_992;
const UNNAMED = shorts(AF.UNIX);
/** Every libc asks these, and does without them. */
const ROUTINE = /nscd|systemd|^\/dev\/log$/;

/** By their files, or by their abstract names. */
const namedOf = attached((_: Kernel) => new Map<FileNode | string, UnixSocket>());

const idsOf = ({ pid, credentials: { uid, gid } }: Task): Buffer =>
  ints(pid, uid.effective, gid.effective);

/** An abstract name begins with a zero byte. */
function pathIn(address: Buffer): string {
  if (familyOf(address) !== AF.UNIX) fail("EINVAL");
  return address[2] === 0
    ? address.toString("latin1", 2)
    : address.toString("utf8", 2).replace(/\0.*/s, "");
}

/** See unix(7). It only reaches processes of its own line, because each line is a host. */
export class UnixSocket extends Socket {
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

  /** @param task - the process that has this socket */
  pair(other: UnixSocket, task: Task, otherTask: Task): void {
    this.#peer = other;
    this.peerIds = idsOf(otherTask);
    other.#peer = this;
    other.peerIds = idsOf(task);
  }

  bind(address: Buffer, thread: Thread): void {
    const named = namedOf(this.kernel);
    const path = pathIn(address) || `\0${this.kernel.newId().toString(16).padStart(5, "0")}`;
    if (this.#name !== UNNAMED) fail("EINVAL");
    if (path.startsWith("\0")) {
      if (named.has(path)) fail("EADDRINUSE");
      named.set(path, this);
      this.#name = Buffer.concat([UNNAMED, Buffer.from(path, "latin1")]);
      return;
    }
    const location =
      unless(() => freeLocation(thread, AT.FDCWD, path), "EEXIST") ?? fail("EADDRINUSE");
    const node = this.kernel.disk.overlay.create(this.mode & ~thread.task.umask);
    addName(thread, "bind", location, node);
    named.set(node, this);
    this.#name = Buffer.concat([UNNAMED, cString(path)]);
  }

  override listen({ task }: Thread): void {
    if (this.type === SOCK.DGRAM) fail("EOPNOTSUPP");
    if (this.#name === UNNAMED || this.#peer !== null) fail("EINVAL");
    this.backlog ??= [];
    this.#listener = task;
  }

  #find(address: Buffer, thread: Thread): UnixSocket {
    const path = pathIn(address);
    const key = path.startsWith("\0")
      ? path
      : unless(() => lookUp(thread, AT.FDCWD, path).node, "ENOENT");
    if (key === undefined && !ROUTINE.test(path))
      this.kernel.lacks(`the socket ${basename(path)} (other lines are reached by TCP)`);
    if (typeof key === "object") checkAccess(thread, key, MAY.WRITE);
    const found = namedOf(this.kernel).get(key ?? fail("ENOENT")) ?? fail("ECONNREFUSED");
    return found.type === this.type ? found : fail("EPROTOTYPE");
  }

  connect(address: Buffer, thread: Thread): void {
    const server = this.#find(address, thread);
    if (this.type === SOCK.DGRAM) {
      this.#peer = server;
      return;
    }
    if (this.#peer !== null) fail("EISCONN");
    if (server.backlog === null || server.#listener === null) fail("ECONNREFUSED");
    const accepted = new UnixSocket(this.kernel, this.family, this.type);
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
    if (this.type !== SOCK.STREAM && bytes.length > SOCKET_BUFFER_BYTES) fail("EMSGSIZE");
    if (this.type === SOCK.STREAM && bytes.length === 0) return 0;
    if (!this.#hasRoomAt(peer)) return null;
    const taken = bytes.subarray(0, SOCKET_BUFFER_BYTES);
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
    if (peer.#queuedBytes < SOCKET_BUFFER_BYTES) return true;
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
    for (let room = size; !pieces.at(-1)?.rights?.length && (room > 0 || pieces.length === 0); ) {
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
    for (const [key, each] of namedOf(this.kernel))
      if (each === this) namedOf(this.kernel).delete(key);
  }
}
