import {
  DatagramSocket,
  type Endpoint,
  ERRNO,
  type SocketOption,
  StreamSocket,
} from "../linux/index.js";
import { acceptedStream, connectStream, LOOPBACK, ProgramNetwork } from "../net/index.js";
import type { Process } from "../runtime/index.js";
import type { Imports } from "./instances.js";
import type { Memory } from "./program.js";

const ANY = "0.0.0.0";

/** Go makes only the calls that suit the kind of a socket. */
interface Socket {
  readonly local: Endpoint;
  readonly remote?: Endpoint | null;
  ready(): number;
  accept?(): number;
  read?(into: Buffer): number;
  write?(bytes: Buffer): number;
  set?(option: SocketOption, value: number): void;
  close(): void;
}

/** The sockets of a Go process, by their numbers. A negative result is an errno. */
export class Sockets {
  readonly #open = new Map<number, Socket>();
  readonly #network: ProgramNetwork;
  #lastId = 0;
  #wake: (id: number) => void = () => {};
  #release: (() => void) | null = null;

  constructor(
    private readonly owner: Process,
    private readonly memory: Memory,
  ) {
    this.#network = ProgramNetwork.of(owner);
  }

  /** The frequent calls. They pass only numbers, which is much faster than `syscall/js`. */
  readonly imports: Imports = {
    read: (id, at, size) => this.#open.get(id)?.read?.(this.memory(at, size)),
    write: (id, at, size) =>
      orUnreachable(() => this.#open.get(id)?.write?.(this.memory(at, size))),
  };

  readonly calls = {
    onChange: (wake: (id: number) => void) => {
      this.#wake = wake;
    },
    socket: (isDatagram: boolean, local: Endpoint | null, remote: Endpoint | null) =>
      orUnreachable(() => this.#create(isDatagram, local, remote)),
    close: this.#close.bind(this),
    ready: (id: number) => this.#open.get(id)?.ready(),
    accept: (id: number) => this.#open.get(id)?.accept?.(),
    address: (id: number, side: "local" | "remote") => this.#open.get(id)?.[side],
    set: (id: number, option: SocketOption, value: number) =>
      this.#open.get(id)?.set?.(option, value),
    aim: (id: number, ip: string, port: number) => {
      const socket = this.#open.get(id);
      if (socket instanceof DatagramSocket) socket.remote = { ip, port };
    },
    /** Returns "" for a name outside the simulation. */
    lookup: (name: string): string => {
      const host = this.#network.find(this.owner, name);
      if (host === undefined) this.owner.refuse(`the host name ${name}`);
      return host?.ip ?? "";
    },
  };

  #create(isDatagram: boolean, given: Endpoint | null, remote: Endpoint | null): number {
    const [network, { owner }] = [this.#network, this];
    if (remote !== null && !isDatagram) {
      const to = network.dial(owner, remote.ip, remote.port);
      const id = ++this.#lastId;
      const port = given?.port || undefined;
      const socket = new StreamSocket(
        (receiver) => connectStream(owner, to, receiver, { port }),
        this.#waker(id),
      );
      return this.#add(id, socket);
    }
    const isAny = given === null || ["", ANY, "::"].includes(given.ip);
    const host = isAny
      ? { node: owner.node, ip: this.#sourceFor(remote) }
      : network.find(owner, given.ip);
    if (host?.node !== owner.node) return -ERRNO.EADDRNOTAVAIL;
    const local = { ip: host.ip, port: given?.port || network.freePort() };
    const id = ++this.#lastId;
    return isDatagram
      ? this.#add(id, new DatagramSocket(local, remote, this.#waker(id)))
      : this.#listen(id, local);
  }

  /** The address that the kernel chooses for a socket without one. */
  #sourceFor(remote: Endpoint | null): string {
    if (remote === null) return ANY;
    return this.#network.find(this.owner, remote.ip)?.ip === LOOPBACK
      ? LOOPBACK
      : this.owner.address;
  }

  #listen(id: number, local: Endpoint): number {
    const backlog: number[] = [];
    const closePort = this.#network.listen(local.port, {
      owner: this.owner,
      isLocal: local.ip === LOOPBACK,
      accept: (end) => {
        const accepted = ++this.#lastId;
        const socket = new StreamSocket(() => acceptedStream(end), this.#waker(accepted));
        if (this.#open.has(id)) backlog.push(this.#add(accepted, socket));
        else end.abort();
        this.#waker(id)();
        return socket.receiver;
      },
    });
    if (closePort === null) return -ERRNO.EADDRINUSE;
    const close = (): void => {
      closePort();
      for (const waiting of backlog) {
        this.#open.get(waiting)?.set?.("linger", 0);
        this.#close(waiting);
      }
    };
    return this.#add(id, {
      local,
      ready: () => 0,
      accept: () => backlog.shift() ?? -ERRNO.EAGAIN,
      close,
    });
  }

  #add(id: number, socket: Socket): number {
    this.#release ??= this.owner.keepAlive();
    this.#open.set(id, socket);
    return id;
  }

  #close(id: number): void {
    this.#open.get(id)?.close();
    this.#open.delete(id);
    if (this.#open.size > 0) return;
    this.#release?.();
    this.#release = null;
  }

  /** Go must not be entered while it calls the host. */
  #waker(id: number): () => void {
    const wake = (): void => {
      if (this.owner.isAlive && this.#open.has(id)) this.#wake(id);
    };
    return () => void Promise.resolve().then(wake);
  }
}

/** A refused address gets the error of a host without a route. An exception would be a panic in Go. */
function orUnreachable<Result>(call: () => Result): Result | number {
  try {
    return call();
  } catch (error) {
    if (Object(error).code === "ENOSYS") return -ERRNO.ENETUNREACH;
    throw error;
  }
}
