/** The UDP socket of one copy, and the addresses of all hosts. */
import { createSocket, type Socket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { isIP } from "node:net";
import { codeOf, DaemonError, messageOf, warn } from "./error.js";
import { addressText, type Peer } from "./options.js";
import { overflowsOf } from "./overflows.js";

/** A peer's name may get its address only when that peer starts, and another one when it moves. */
const LOOKUP_INTERVAL_MS = 5_000;

/** A larger buffer lets more messages be under way. Linux grants at most `net.core.rmem_max`, and doubles that (socket(7)). */
const BUFFER_BYTES = 4 * 2 ** 20;

const BIND_ADVICE: Readonly<Record<string, string>> = {
  EADDRINUSE: "the port is in use. Stop the process that has it, or choose another port in peers",
  EADDRNOTAVAIL: "this machine does not have that address. Check the options host and peers",
  EACCES: "this user may not use that port. Choose one above 1023 in peers",
};

export class Network {
  readonly #socket: Socket;
  readonly #family: number;
  /** Messages go to the first address of a peer, and may come from any. */
  readonly #peers = new Map<string, { readonly port: number; addresses: readonly string[] }>();
  readonly #warned = new Set<string>();
  readonly #timers = new Set<NodeJS.Timeout>();
  #sending = 0;
  #drained = (): void => {};
  #isClosed = false;

  private constructor(address: string) {
    this.#family = isIP(address);
    this.#socket = createSocket(this.#family === 6 ? "udp6" : "udp4");
  }

  /** Binds the address of `own`, and no other. @throws DaemonError */
  static async open(own: Peer, peers: readonly Peer[]): Promise<Network> {
    const address = await ownAddress(own, peers);
    const network = new Network(address);
    network.#peers.set(own.name, { port: own.port, addresses: [address] });
    await Promise.all(peers.filter((peer) => peer !== own).map((peer) => network.#follow(peer)));
    const socket = network.#socket;
    try {
      await once(socket.bind({ address, port: own.port, exclusive: true }), "listening");
    } catch (error) {
      await network.close();
      const reason = BIND_ADVICE[codeOf(error)] ?? messageOf(error);
      throw new DaemonError(`${own.name} cannot listen on ${addressText(own)}: ${reason}`);
    }
    try {
      socket.setRecvBufferSize(BUFFER_BYTES);
    } catch {
      // Other systems refuse a size above their limit. The senders adapt to any size.
    }
    socket.on("error", (error) => network.warnOnce(`cannot receive: ${error.message}`));
    return network;
  }

  get address(): string {
    return this.#socket.address().address;
  }

  get bufferBytes(): number {
    return this.#socket.getRecvBufferSize();
  }

  /** How many datagrams the kernel has dropped, because the buffer was full. */
  get overflows(): number {
    return overflowsOf(this.#socket.address());
  }

  /** `senders` are the names of the peers that have the address `from`. */
  listen(receive: (bytes: Buffer, senders: readonly string[], from: string) => void): void {
    this.#socket.on("message", (bytes, { address, port }) => {
      const senders: string[] = [];
      for (const [name, peer] of this.#peers)
        if (peer.port === port && peer.addresses.includes(address)) senders.push(name);
      receive(bytes, senders, addressText({ hostname: address, port }));
    });
  }

  /** A datagram that cannot be sent is lost, as any other may be. */
  send(to: string, bytes: Buffer, done?: (isSent: boolean) => void): void {
    const peer = this.#peers.get(to);
    if (peer?.addresses[0] === undefined) {
      done?.(false);
      return;
    }
    this.#sending++;
    this.#socket.send(bytes, peer.port, peer.addresses[0], (error) => {
      done?.(!error);
      if (error) this.warnOnce(`messages to ${to} are lost: ${error.message}`);
      if (--this.#sending === 0) this.#drained();
    });
  }

  /** Waits until the operating system has taken the last datagrams. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const timer of this.#timers) clearTimeout(timer);
    this.#socket.removeAllListeners("message");
    if (this.#sending > 0)
      await new Promise<void>((resolve) => {
        this.#drained = resolve;
      });
    await new Promise<void>((resolve) => this.#socket.close(resolve));
  }

  /** Finds the addresses of a peer, and keeps those of a name current. After a failure the last ones stay. */
  async #follow(peer: Peer): Promise<void> {
    const { name, hostname, port } = peer;
    try {
      const found = await lookup(hostname, { family: this.#family, all: true });
      this.#peers.set(name, { port, addresses: found.map(({ address }) => address) });
    } catch (error) {
      if (!this.#peers.has(name))
        this.warnOnce(
          `${hostname} has no IPv${this.#family} address (${codeOf(error)}), so messages to and from ${name} are lost until it has one`,
        );
    }
    if (isIP(hostname) !== 0 || this.#isClosed) return;
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      void this.#follow(peer);
    }, LOOKUP_INTERVAL_MS);
    this.#timers.add(timer);
  }

  warnOnce(message: string): void {
    if (!this.#warned.has(message)) warn(message);
    this.#warned.add(message);
  }
}

/** One socket speaks one version of IP. If all peers are names, IPv4 is preferred, so that all copies choose alike. */
async function ownAddress({ name, hostname }: Peer, peers: readonly Peer[]): Promise<string> {
  const [family = 0, other] = new Set(peers.flatMap((peer) => isIP(peer.hostname) || []));
  if (other !== undefined)
    throw new DaemonError(
      "the hosts have addresses of both IPv4 and IPv6; give all of them the same kind",
    );
  try {
    const found = await lookup(hostname, { family, all: true });
    const chosen = found.find((each) => each.family === 4) ?? found[0];
    if (chosen !== undefined) return chosen.address;
  } catch {
    // The message below says more than the resolver's.
  }
  const kind = family === 0 ? "IP" : `IPv${family}`;
  throw new DaemonError(`${hostname} has no ${kind} address. Correct peers.${name}`);
}
