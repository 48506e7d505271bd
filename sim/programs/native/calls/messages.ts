/** The calls that send and receive on sockets. See send(2), recv(2) and cmsg(3). */

import { aligned, fail, ints, NO_BYTES, O, POLL, SOCK, wordAt, words } from "../abi/index.js";
import {
  blocking,
  type Calls,
  type Description,
  described,
  guarded,
  install,
  partial,
  type Result,
  type Thread,
  type Wait,
} from "../kernel/index.js";
import type { Message, Returned, Socket } from "../sockets/index.js";
import { type Buffers, buffersAt, gather, scatter, sizeOf } from "./buffers.js";
import { ADDRESS, flagsOf, INT, LONG, UNSIGNED } from "./kinds.js";
import { writeAll } from "./read-write.js";
import { LEVEL, SOCKET } from "./socket-options.js";
import { addressAt, putAddress } from "./sockets.js";

const MSG = {
  PEEK: 2,
  DONTROUTE: 4,
  CTRUNC: 8,
  TRUNC: 0x20,
  DONTWAIT: 0x40,
  EOR: 0x80,
  WAITALL: 0x100,
  CONFIRM: 0x800,
  ERRQUEUE: 0x2000,
  NOSIGNAL: 0x4000,
  MORE: 0x8000,
  WAITFORONE: 0x10000,
  CMSG_CLOEXEC: 0x4000_0000,
} as const;
const [SEND_FLAGS, RECV_FLAGS] = [flagsOf("MSG_", MSG, "send"), flagsOf("MSG_", MSG, "recv")];
/** Offsets in a `msghdr`, and in the `mmsghdr` around it. */
const HEADER = {
  name: 0,
  nameSize: 8,
  buffers: 16,
  count: 24,
  control: 32,
  controlSize: 40,
  flags: 48,
  moved: 56,
} as const;
const MMSGHDR_BYTES = 64;
/** UIO_MAXIOV. */
const MESSAGES_MAX = 1_024;
const CMSG_BYTES = 16;
const CONTROL_BYTES_MAX = 20_480;
const SCM_RIGHTS = 1;

function send(thread: Thread, socket: Socket, message: Message, flags: number): Wait {
  const step = (done: number): number | null =>
    socket.send(done === 0 ? message : { bytes: message.bytes.subarray(done) }, thread);
  return writeAll(thread, socket, message.bytes.length, step, {
    mayWait: !(flags & MSG.DONTWAIT),
    raisesSigpipe: !(flags & MSG.NOSIGNAL),
  });
}

function receive(
  thread: Thread,
  socket: Socket,
  buffers: Buffers,
  flags: number,
  report: (message: Message | Returned, isCut: boolean) => void,
): Wait {
  if (flags & MSG.ERRQUEUE) {
    const returned = socket.takeReturned() ?? fail("EAGAIN");
    const count = scatter(thread, buffers, returned.bytes);
    report(returned, count < returned.bytes.length);
    return { attempt: () => count };
  }
  const [size, peeks] = [sizeOf(buffers), (flags & MSG.PEEK) !== 0];
  const wantsAll = flags & MSG.WAITALL && socket.type === SOCK.STREAM;
  let done = 0;
  const attempt = (): number | null => {
    if (wantsAll && peeks && socket.unreadBytes < size && !(socket.poll() & POLL.RDHUP))
      return null;
    for (;;) {
      const message = socket.receive(size - done, peeks);
      if (message === null) return null;
      const count = scatter(thread, buffers, message.bytes, done);
      done += flags & MSG.TRUNC ? message.bytes.length : count;
      report(message, count < message.bytes.length);
      if (!wantsAll || peeks || count === 0 || done === size || message.rights?.length) return done;
    }
  };
  return {
    ...blocking(thread, socket, "read", attempt, !(flags & MSG.DONTWAIT)),
    progress: () => done,
  };
}

const optionalAddress = (thread: Thread, at: number, size: number): Buffer | undefined =>
  at === 0 || size === 0 ? undefined : addressAt(thread, at, size);

function sendto(
  thread: Thread,
  socket: Socket,
  at: number,
  size: number,
  flags: number,
  nameAt: number,
  nameSize: number,
): Wait {
  return send(
    thread,
    socket,
    { bytes: gather(thread, [[at, size]]), address: optionalAddress(thread, nameAt, nameSize) },
    flags,
  );
}

function recvfrom(
  thread: Thread,
  socket: Socket,
  at: number,
  size: number,
  flags: number,
  nameAt: number,
  sizeAt: number,
): Wait {
  return receive(thread, socket, [[at, size]], flags, ({ address, rights = [] }) => {
    for (const description of rights) description.release();
    putAddress(thread, nameAt, sizeAt, address);
  });
}

function rightsAt(thread: Thread, controlAt: number, size: number): Description[] {
  const control = size > CONTROL_BYTES_MAX ? fail("ENOBUFS") : thread.memory.read(controlAt, size);
  const rights: Description[] = [];
  for (let at = 0; at + CMSG_BYTES <= size; at += aligned(wordAt(control, at), 8)) {
    const [end, level, type] = [
      at + wordAt(control, at),
      control.readInt32LE(at + 8),
      control.readInt32LE(at + 12),
    ];
    if (end < at + CMSG_BYTES || end > size) fail("EINVAL");
    if (level !== LEVEL.SOCKET || type !== SCM_RIGHTS)
      thread.kernel.refuse(`control data of level ${level} and type ${type}`, "EINVAL");
    for (let fdAt = at + CMSG_BYTES; fdAt + 4 <= end; fdAt += 4)
      rights.push(described(thread, control.readInt32LE(fdAt)));
  }
  return rights;
}

const buffersIn = (thread: Thread, header: Buffer): Buffers =>
  buffersAt(thread, wordAt(header, HEADER.buffers), wordAt(header, HEADER.count));

function sendmsg(thread: Thread, socket: Socket, at: number, flags: number): Wait {
  const header = thread.memory.read(at, HEADER.moved);
  const message = {
    bytes: gather(thread, buffersIn(thread, header)),
    address: optionalAddress(
      thread,
      wordAt(header, HEADER.name),
      header.readInt32LE(HEADER.nameSize),
    ),
    rights: rightsAt(thread, wordAt(header, HEADER.control), wordAt(header, HEADER.controlSize)),
  };
  return send(thread, socket, message, flags);
}

const controlOf = (level: number, type: number, data: Buffer): Buffer =>
  Buffer.concat([words(CMSG_BYTES + data.length), ints(level, type), data]);

function recvmsg(thread: Thread, socket: Socket, at: number, flags: number): Wait {
  const { memory } = thread;
  const header = memory.read(at, HEADER.moved);
  const room = wordAt(header, HEADER.controlSize);
  return receive(thread, socket, buffersIn(thread, header), flags, (message, isCut) => {
    const { address, rights = [] } = message;
    putAddress(thread, wordAt(header, HEADER.name), at + HEADER.nameSize, address);
    const fds = rights
      .slice(0, Math.max(0, (room - CMSG_BYTES) >> 2))
      .map((each) => install(thread, each, flags & MSG.CMSG_CLOEXEC ? O.CLOEXEC : 0));
    for (const description of rights) description.release();
    let control = fds.length === 0 ? NO_BYTES : controlOf(LEVEL.SOCKET, SCM_RIGHTS, ints(...fds));
    let lacksRoom = fds.length < rights.length;
    if ("data" in message) {
      lacksRoom = room < CMSG_BYTES + message.data.length;
      if (room >= CMSG_BYTES)
        control = controlOf(
          message.level,
          message.type,
          message.data.subarray(0, room - CMSG_BYTES),
        );
    }
    memory.write(wordAt(header, HEADER.control), control);
    memory.write(at + HEADER.controlSize, words(Math.min(room, aligned(control.length, 8))));
    const cuts = (isCut ? MSG.TRUNC : 0) | (lacksRoom ? MSG.CTRUNC : 0);
    memory.write(at + HEADER.flags, ints(cuts | (flags & MSG.ERRQUEUE)));
  });
}

/** Makes `sendmmsg` or `recvmmsg` of the call for one message. An error after the first message only ends the call. */
const ofEachMessage =
  (single: typeof sendmsg) =>
  (thread: Thread, socket: Socket, at: number, count: number, flags: number): Result => {
    if (count === 0) return 0;
    const most = socket.type !== SOCK.STREAM ? Math.min(count, MESSAGES_MAX) : 1;
    const movesAtOnce = (headerAt: number): boolean => {
      const moved = single(thread, socket, headerAt, flags).attempt?.() ?? -1;
      if (moved >= 0) thread.memory.write(headerAt + HEADER.moved, ints(moved));
      return moved >= 0;
    };
    const wait = single(thread, socket, at, flags);
    const attempt = (): number | null => {
      const moved = wait.attempt?.() ?? (wait.progress?.() || null);
      if (moved === null || moved < 0) return moved;
      thread.memory.write(at + HEADER.moved, ints(moved));
      let done = 1;
      while (done < most && guarded(() => movesAtOnce(at + done * MMSGHDR_BYTES)) === true) done++;
      return done;
    };
    return { ...wait, attempt, progress: () => 0 };
  };

const BATCH_NOTE = "Only the first message is waited for, and a stream moves one at a time";
const NOTE = "Urgent data is refused, and so is all control data but descriptors and errors of UDP";

export const MESSAGE_CALLS: Calls = {
  sendto: partial([SOCKET, ADDRESS, LONG, SEND_FLAGS, ADDRESS, INT], sendto, NOTE),
  recvfrom: partial([SOCKET, ADDRESS, LONG, RECV_FLAGS, ADDRESS, ADDRESS], recvfrom, NOTE),
  sendmsg: partial([SOCKET, ADDRESS, SEND_FLAGS], sendmsg, NOTE),
  recvmsg: partial([SOCKET, ADDRESS, RECV_FLAGS], recvmsg, NOTE),
  sendmmsg: partial([SOCKET, ADDRESS, UNSIGNED, SEND_FLAGS], ofEachMessage(sendmsg), BATCH_NOTE),
  recvmmsg: partial([SOCKET, ADDRESS, UNSIGNED, RECV_FLAGS], ofEachMessage(recvmsg), BATCH_NOTE),
};
