/** Ends a first run with a series of writes. One confirmed write does not show that the next ones work. */
import { type Micros, SECOND } from "../../core/kernel/index.js";
import type { Client } from "./client.js";
import type { Exchange, Server } from "./exchange.js";
import type { Lives } from "./lives.js";
import { isRateLimit } from "./protocols.js";

/** About as many as a drill makes before its fault ends. */
const WRITES = 48;
const TIME_MAX: Micros = 15 * SECOND;
const PAUSE_AFTER_FAILURE: Micros = SECOND / 4;

/** A young cluster may elect another leader once or twice, which fails some writes in a row. */
const OUTAGES_MAX = 2;

export interface CalmProblem {
  /** What has gone wrong, as a clause. */
  readonly cause: string;
  readonly failed: readonly Exchange[];
}

/** Returns what goes wrong although no fault strikes; null if nothing does. @param server - one that has confirmed a write */
export async function problemOfCalmWrites(
  client: Client,
  lives: Lives,
  server: Server,
): Promise<CalmProblem | null> {
  const { duration } = client.process.run.simulation.scenario;
  const end = Math.min(client.now + TIME_MAX, duration - TIME_MAX);
  const life = lives.startOf(server.host);
  const replies: Exchange[] = [];
  while (replies.length < WRITES && client.now < end) {
    const reply = await client.write(server);
    // The drills find out how many writes such a limit allows.
    if (isRateLimit(reply)) break;
    replies.push(reply);
    if (reply.outcome !== "ok") await client.sleep(PAUSE_AFTER_FAILURE);
  }
  const failed = replies.filter(({ outcome }) => outcome !== "ok");
  const ending = lives.crashSince(server.host, life);
  if (ending !== null && failed.length > 0)
    return { cause: `${server.host} ended with ${ending} while it took writes`, failed };
  const outages = replies.filter(
    ({ outcome }, i) => outcome !== "ok" && (replies[i - 1]?.outcome ?? "ok") === "ok",
  ).length;
  // A server may refuse more entries than a quota allows, or may no longer lead.
  const isBroken = ({ outcome, status = 0 }: Exchange): boolean =>
    outcome !== "ok" && status >= 500;
  const hasBrokenDown =
    client.servers.length === 1 &&
    replies.length === WRITES &&
    replies.slice(WRITES / 2).every(isBroken);
  if (outages <= OUTAGES_MAX && !hasBrokenDown) return null;
  return { cause: `${failed.length} of ${replies.length} writes failed`, failed };
}
