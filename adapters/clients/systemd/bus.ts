import { Duplex } from "node:stream";
import { createConnection, type DBusConnection, type Message } from "dbus-native";
import { type Observable, Subject } from "rxjs";

/** A method call, with `signature` and `body` as in D-Bus. */
export interface BusCall {
  readonly destination: string;
  readonly path: string;
  readonly interface: string;
  readonly member: string;
  readonly signature?: string;
  readonly body?: readonly unknown[];
}

export interface BusSignal {
  readonly sender: string;
  readonly path: string;
  readonly interface: string;
  readonly member: string;
  readonly body: readonly unknown[];
}

/** An error reply, with the name and text of the D-Bus error. */
export class BusError extends Error {
  constructor(
    readonly errorName: string,
    message: string,
  ) {
    super(message);
  }
}

export const BUS_GONE = "org.freedesktop.DBus.Error.Disconnected";
export const BUS_NO_REPLY = "org.freedesktop.DBus.Error.NoReply";

/** Types of messages. */
const [REPLY, ERROR, SIGNAL] = [2, 3, 4];

/** A method of the bus daemon itself. */
export function daemonCall(member: string): BusCall {
  const bus = "org.freedesktop.DBus";
  return { destination: bus, path: "/org/freedesktop/DBus", interface: bus, member };
}

/**
 * A connection to a message bus. dbus-native implements the wire format. This class adds time limits for all
 * calls, an event when the connection ends, and signals without proxies or match rules that pile up.
 *
 * In bodies a variant is `{ signature, value }`, a dictionary an object, and a 64-bit number a bigint.
 */
export class SystemBus {
  readonly #stream: Duplex;
  readonly #connection: DBusConnection;
  readonly #signals = new Subject<BusSignal>();
  /** Settles the call with this serial. */
  readonly #pending = new Map<number, (reply: readonly unknown[] | BusError) => void>();
  #serial = 0;
  #gone: BusError | null = null;
  readonly #listeners: ((reason: string) => void)[] = [];

  private constructor(stream: Duplex, uid: number, why: Promise<string>) {
    this.#stream = stream;
    stream.on("error", (error) => this.lost(error.message));
    for (const event of ["end", "close"]) {
      stream.on(event, () => void why.then((reason) => this.lost(reason)));
    }
    this.#connection = createConnection({
      stream: identified(stream, uid),
      authMethods: ["EXTERNAL"],
      plainValues: true,
      variants: "wrap",
      returnBigInt: true,
    });
    this.#connection.on("error", (error) => this.lost(error.message));
    this.#connection.on("message", (message) => this.#receive(message));
  }

  /**
   * Connects to a bus over a stream.
   *
   * @param uid - as which the other end of the stream is connected to the bus
   * @param why - says why the stream has ended, once it has
   * @throws BusError if the bus does not accept us within `deadlineMs`
   */
  static async over(
    stream: Duplex,
    uid: number,
    deadlineMs: number,
    why = Promise.resolve("the bus closed the connection"),
  ): Promise<SystemBus> {
    const bus = new SystemBus(stream, uid, why);
    try {
      await bus.call(daemonCall("Hello"), deadlineMs);
      return bus;
    } catch (error) {
      bus.close();
      throw error;
    }
  }

  /** Signals that match a rule of this connection. */
  get signals(): Observable<BusSignal> {
    return this.#signals;
  }

  /** Calls the listener once, when the connection has ended. */
  onGone(listener: (reason: string) => void): void {
    if (this.#gone !== null) listener(this.#gone.message);
    else this.#listeners.push(listener);
  }

  /** Calls a method and returns the body of the reply. @throws BusError after `deadlineMs` at the latest */
  call(call: BusCall, deadlineMs: number): Promise<readonly unknown[]> {
    return new Promise((resolve, reject) => {
      if (this.#gone !== null) return reject(this.#gone);
      const serial = ++this.#serial;
      const { signature = "", body = [] } = call;
      const content = signature === "" ? {} : { signature, body: [...body] };
      const { destination, path, member } = call;
      const target = { destination, path, interface: call.interface, member };
      this.#connection.message({ type: 1, serial, ...target, ...content });
      const settle = (reply: readonly unknown[] | BusError): void => {
        clearTimeout(timeout);
        this.#pending.delete(serial);
        if (reply instanceof BusError) reject(reply);
        else resolve(reply);
      };
      const late = (): void =>
        settle(new BusError(BUS_NO_REPLY, `${member}: no reply in ${deadlineMs} ms`));
      const timeout = setTimeout(late, deadlineMs);
      this.#pending.set(serial, settle);
    });
  }

  close(): void {
    this.lost("closed here");
    this.#stream.end();
  }

  /** Ends the connection. All calls in progress fail with this reason. */
  lost(reason: string): void {
    if (this.#gone !== null) return;
    this.#gone = new BusError(BUS_GONE, reason);
    for (const settle of [...this.#pending.values()]) settle(this.#gone);
    for (const listener of this.#listeners.splice(0)) listener(reason);
    this.#signals.complete();
  }

  #receive(message: Message): void {
    const { type, sender = "", path = "", member = "", body = [] } = message;
    const settle = this.#pending.get(message.replySerial ?? 0);
    if (type === REPLY) settle?.(body);
    else if (type === ERROR) settle?.(new BusError(message.errorName ?? "", String(body[0] ?? "")));
    else if (type === SIGNAL) {
      this.#signals.next({ sender, path, interface: message.interface ?? "", member, body });
    }
  }
}

/** Replaces the uid in the line `AUTH EXTERNAL …`, where dbus-native sends that of this process. */
function identified(stream: Duplex, uid: number): Duplex {
  const login = `AUTH EXTERNAL ${Buffer.from(String(uid)).toString("hex")}\r\n`;
  const outer = new Duplex({
    read: () => {},
    write(chunk: Buffer, _encoding, done) {
      const isLogin = chunk.toString("latin1", 0, 13) === "AUTH EXTERNAL";
      if (stream.writable) stream.write(isLogin ? login : chunk);
      done();
    },
  });
  stream.on("data", (chunk: Buffer) => outer.push(chunk));
  return outer;
}
