/** Node's own `net.Socket` on a simulated connection. It has no handle; the methods that would use one are replaced. */
import { Socket, type SocketConstructorOpts } from "node:net";
import { constants } from "node:os";
import { MILLISECOND, SECOND } from "../../../core/kernel/index.js";
import type { Process } from "../runtime/index.js";
import { openSockets } from "./parsers.js";
import { clientWrites, serverWrites } from "./requests.js";
import type { Address, End, Receiver } from "./tcp.js";

/** A writer waits after this many bytes, so that an endless stream takes time: about a gigabit a second. */
const BURST_BYTES = 128 << 10;

type Done = (error?: Error | null) => void;

/** An error as Node reports it for a system call. */
export function systemError(
  syscall: string,
  code: keyof typeof constants.errno,
  at?: Address,
): Error {
  const where = at === undefined ? "" : ` ${at.ip}:${at.port}`;
  return Object.assign(new Error(`${syscall} ${code}${where}`), {
    errno: -constants.errno[code],
    code,
    syscall,
    ...(at && { address: at.ip, port: at.port }),
  });
}

const ends = new WeakMap<Socket, End<Buffer>>();
const idleTimers = new WeakMap<Socket, NodeJS.Timeout>();

/** `Socket.setTimeout` on the simulated clock. Node's own uses internal timers. */
export function setIdleTimeout(socket: Socket, ms: number, onTimeout?: () => void): Socket {
  if (socket.destroyed) return socket;
  Object.assign(socket, { timeout: ms });
  clearTimeout(idleTimers.get(socket));
  idleTimers.delete(socket);
  if (ms > 0) idleTimers.set(socket, setTimeout(() => socket.emit("timeout"), ms).unref());
  if (onTimeout !== undefined) socket[ms > 0 ? "once" : "off"]("timeout", onTimeout);
  return socket;
}

/** Creates the server's socket of a connection, and passes it to `take`. */
export function acceptSocket(
  end: End<Buffer>,
  options: SocketConstructorOpts,
  take: (socket: Socket) => void,
): Receiver<Buffer> {
  const socket = new Socket(options);
  const receiver = receiverOf(socket, end.remote);
  attach(socket, end, (bytes) => end.peer && serverWrites(end.peer, bytes));
  take(socket);
  return receiver;
}

/** Connects a socket. @param connect - opens the connection */
export function connectSocket(
  socket: Socket,
  to: Address,
  connect: (receiver: Receiver<Buffer>) => End<Buffer>,
): void {
  if (socket.destroyed) (socket as Socket & { _undestroy(): void })._undestroy();
  Object.assign(socket, { connecting: true, write: Socket.prototype.write });
  const end = connect(receiverOf(socket, to));
  attach(socket, end, (bytes) => clientWrites(end, bytes));
}

function receiverOf(socket: Socket, remote: Address): Receiver<Buffer> {
  let bytesRead = 0;
  Object.defineProperty(socket, "bytesRead", { configurable: true, get: () => bytesRead });
  return {
    connected: () => {
      if (socket.destroyed) return;
      Object.assign(socket, { connecting: false });
      idleTimers.get(socket)?.refresh();
      socket.emit("connect");
      socket.emit("ready");
    },
    received: (bytes) => {
      if (socket.destroyed) return;
      idleTimers.get(socket)?.refresh();
      bytesRead += bytes.length;
      if (!socket.push(bytes)) ends.get(socket)?.setReading(false);
    },
    ended: () => {
      socket.push(null);
      socket.read(0);
    },
    failed: (code) => {
      const { connecting } = socket;
      socket.destroy(connecting ? systemError("connect", code, remote) : systemError("read", code));
    },
  };
}

/** Holds a process alive, unless `unref` was called or it is closed. */
export function reference(owner: Process): { ref(): void; unref(): void; close(): void } {
  let release: (() => void) | null = owner.keepAlive();
  let isClosed = false;
  const unref = (): void => {
    release?.();
    release = null;
  };
  return {
    ref: () => {
      if (!isClosed) release ??= owner.keepAlive();
    },
    unref,
    close: () => {
      isClosed = true;
      unref();
    },
  };
}

function attach(socket: Socket, end: End<Buffer>, writes: (bytes: Buffer) => void): void {
  const { owner, local, remote } = end;
  const alive = reference(owner);
  openSockets.add(socket);
  ends.set(socket, end);
  let burst = 0;
  let written = 0;
  const whenConnected = (task: () => void): void =>
    socket.connecting ? void socket.once("connect", task) : task();
  const write = (bytes: Buffer, done: Done): void =>
    whenConnected(() => {
      idleTimers.get(socket)?.refresh();
      if (bytes.length > 0) {
        writes(bytes);
        end.send(bytes, bytes.length);
      }
      written += bytes.length;
      burst += bytes.length;
      if (burst < BURST_BYTES) return end.whenWritable(done);
      const resume = (): void => end.whenWritable(done);
      owner.enter(resume, owner.run.at + Math.ceil((burst / BURST_BYTES) * MILLISECOND));
      burst = 0;
    });
  const chained =
    <Given extends unknown[]>(task: (...given: Given) => void) =>
    (...given: Given): Socket => {
      task(...given);
      return socket;
    };
  Object.assign(socket, {
    _read: () => end.setReading(true),
    _write: (chunk: Chunk["chunk"], encoding: BufferEncoding, done: Done) =>
      write(copyOf({ chunk, encoding }), done),
    _writev: (chunks: Chunk[], done: Done) => write(Buffer.concat(chunks.map(copyOf)), done),
    _final: (done: Done) =>
      whenConnected(() => {
        end.shutdown();
        done();
      }),
    _destroy: (error: Error | null, done: Done) => {
      Object.assign(socket, { connecting: false });
      clearTimeout(idleTimers.get(socket));
      end.close();
      alive.close();
      done(error);
      process.nextTick(() => {
        openSockets.delete(socket);
        socket.emit("close", Boolean(error));
      });
    },
    _getpeername: () => (socket.connecting ? {} : addressInfo(remote)),
    _getsockname: () => addressInfo(local),
    _unrefTimer: () => void idleTimers.get(socket)?.refresh(),
    ref: chained(alive.ref),
    unref: chained(alive.unref),
    resetAndDestroy: chained(() => {
      if (!owner.isCutOff) end.abort();
      socket.destroy();
    }),
    // Without a delay, the default of Linux applies: two hours.
    setKeepAlive: chained((isOn?: boolean, ms: number = 0) =>
      end.keepAlive(isOn ? (Math.floor(ms / 1000) || 7_200) * SECOND : null),
    ),
  });
  Object.defineProperties(socket, {
    pending: { configurable: true, get: () => socket.connecting || socket.destroyed },
    bytesWritten: { configurable: true, get: () => written },
  });
}

interface Chunk {
  readonly chunk: string | Uint8Array;
  readonly encoding: BufferEncoding;
}

/** The writer may use its buffer again before the bytes arrive. */
function copyOf({ chunk, encoding }: Chunk): Buffer {
  return typeof chunk === "string" ? Buffer.from(chunk, encoding) : Buffer.from(chunk);
}

/** An address as `socket.address()` gives it. */
export function addressInfo({ ip, port }: Pick<Address, "ip" | "port">): object {
  return { address: ip, family: "IPv4", port };
}
