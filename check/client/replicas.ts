import { type Micros, SECOND } from "../../core/kernel/index.js";
import { formatDuration, formatTime } from "../../core/view/index.js";
import type { NoLoss, WritesAudit } from "../../sim/runs/index.js";
import { latestEndOf } from "../../sim/simulation/index.js";
import { type Client, hostOf } from "./client.js";
import type { Exchange, Server } from "./exchange.js";
import { reportsAbsence } from "./forms.js";
import { isEvasive, shows, TIMEOUT_MS } from "./protocols.js";

/** The time that a write gets to reach a replica, before that is asked for it. */
const LAG: Micros = SECOND;
/** Between the writes of the overtime. A replica may only get some keys, or only be noticed at the next write. */
const PAUSE: Micros = 2 * SECOND;
/** The longest round of the overtime: a write and two reads that get no reply. */
const ROUND_MAX: Micros = 3 * TIMEOUT_MS * 1_000 + PAUSE;

/** For the second audit, in which a write must stay away for several seconds. */
const AUDIT_TIME: Micros = 20 * SECOND;

/** A server that has shown none of the new writes of other hosts. */
export interface Laggard {
  readonly server: Server;
  /** Those writes. */
  readonly missed: readonly Exchange[];
  /** Its latest reply to a read of one. */
  readonly reply: Exchange;
  /** Whether it has confirmed writes, which no other server had to show because it is not up to date. */
  readonly isOnlyWitness: boolean;
}

/** Whether a reader would take this reply for the truth. A server that refuses reads misleads nobody. */
const isAnswer = (read: Exchange): boolean =>
  (read.outcome === "ok" || read.outcome === "missing") && !isEvasive(read) && reportsAbsence(read);

/** Finds the servers that once showed the writes of other hosts, and that serve old data for good after the faults. */
export class Replicas {
  /** When each first showed such a write. Shards and servers that stand alone never do. */
  readonly #since = new Map<Server, Micros>();

  constructor(private readonly client: Client) {}

  /** Learns which servers are replicas, while the client writes. */
  async watch(until: Micros): Promise<void> {
    const { client } = this;
    while (client.now < until) {
      const writes = [...client.latestWrites.values()].sort((a, b) => b.at - a.at);
      await client.sleep(LAG);
      const unknown = client.servers.filter((server) => !this.#since.has(server));
      await Promise.all(
        unknown.map(async (server) => {
          const write = writes.find((each) => hostOf(each) !== server.host);
          if (write !== undefined && (await this.#shows(server, write)))
            this.#since.set(server, client.now);
        }),
      );
    }
  }

  async #shows(server: Server, write: Exchange): Promise<boolean> {
    return shows(await this.client.read(server, write), write.value);
  }

  /**
   * Lengthens the run until the replicas among the laggards have caught up, and blames those that never do.
   *
   * @param auditAgain - is called if a laggard was the only witness of its writes. A deposed leader has them until it follows the new one
   */
  async awaitLaggards(
    laggards: readonly Laggard[],
    result: NoLoss,
    auditAgain: (deadline: Micros) => Promise<WritesAudit>,
  ): Promise<WritesAudit> {
    const { client } = this;
    const { scenario, activeFaults, faultsUntil } = client.process.run.simulation;
    const { allowUntested = [] } = scenario;
    const suspects = laggards.filter(
      ({ server, reply, isOnlyWitness }) =>
        (this.#since.has(server) || isOnlyWitness) &&
        isAnswer(reply) &&
        !allowUntested.includes(server.host),
    );
    if (suspects.length === 0 || activeFaults.size > 0) return result;
    const hosts = hostsOf(suspects.map(({ server }) => server));
    client.record("program.overtime", { servers: hosts });
    const needsAudit = suspects.some(({ isOnlyWitness }) => isOnlyWitness);
    const end = latestEndOf(scenario) - SECOND - (needsAudit ? AUDIT_TIME : 0);
    const proofs = await Promise.all(suspects.map((suspect) => this.#outwait(suspect, end)));
    const stale = proofs
      .filter((proof) => proof !== null)
      .filter(({ server }) => this.#since.has(server));
    const [first] = stale;
    if (first === undefined) {
      const again = needsAudit ? await auditAgain(client.now + AUDIT_TIME) : null;
      if (again?.outcome === "lost") return again;
      const back = hostsOf(
        suspects.filter((_, i) => proofs[i] === null).map(({ server }) => server),
      );
      const { idle = [], ...rest } = result;
      const others = idle.filter(({ host }) => !back.includes(host));
      return { ...rest, ...(others.length > 0 && { idle: others }) };
    }
    const servers = hostsOf(stale.map(({ server }) => server));
    const since = formatTime(this.#since.get(first.server) ?? 0).trim();
    const calm = formatDuration(Math.floor((client.now - faultsUntil) / SECOND) * SECOND);
    return {
      outcome: "stale",
      detail: `${servers.join(" and ")} never caught up, and still served old data after ${calm} without faults`,
      evidence: `${client.describe(first)}, without ${first.value}; at ${since} it still showed the writes of other servers`,
      servers,
    };
  }

  /** Returns the server's last reply if it still serves old data at the end; null once it has caught up, or if it no longer answers. */
  async #outwait({ server, missed, reply }: Laggard, end: Micros): Promise<Exchange | null> {
    const { client } = this;
    let last = reply;
    for (let round = 0; client.now + ROUND_MAX < end; round++) {
      const old = missed[round % missed.length] as Exchange;
      const write = await client.write(old.server);
      await client.sleep(PAUSE);
      const isForeign = write.outcome === "ok" && hostOf(write) !== server.host;
      if (isForeign && (await this.#shows(server, write))) return null;
      last = await client.read(server, old);
      if (shows(last, old.value)) return null;
    }
    return isAnswer(last) ? last : null;
  }
}

const hostsOf = (servers: readonly Server[]): string[] =>
  [...new Set(servers.map(({ host }) => host))].sort();
