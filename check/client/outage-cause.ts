/** Finds out why a service takes no more writes, from the lives of its servers and the connections between them. */
import { type Micros, SECOND } from "../../core/kernel/index.js";
import { formatDuration } from "../../core/view/index.js";
import type { OutageCause } from "../../sim/runs/index.js";

/** What a server that the requests need has done with one peer. Times are those of the run. */
export interface LinkState {
  readonly host: string;
  readonly peer: string;
  /** Of its present process. */
  readonly startedAt: Micros;
  readonly dialledAt: Micros;
  readonly repliedAt: Micros;
  /** How many connections have ever worked, and the line that opened the first. */
  readonly connections: number;
  readonly openedBy: string;
  /** Its open connections whose last message has no reply, the oldest first. */
  readonly waits: readonly { readonly since: Micros; readonly sentBy: string }[];
}

export interface OutageTimes {
  readonly firstFault: Micros;
  /** When the last fault ended. */
  readonly calmFrom: Micros;
  readonly now: Micros;
}

/** The client keeps asking, so a link that has been silent for so long is not in use. */
const SILENT: Micros = 15 * SECOND;

const at = (line: string): string => line && ` at ${line}`;

/** @param links - the one that is nearest to the data first, because a proxy only passes a failure on */
export function causeIn(links: readonly LinkState[], times: OutageTimes): OutageCause | undefined {
  const recently = Math.max(times.calmFrom, times.now - SILENT);
  const broken = links.flatMap((link) =>
    link.repliedAt < recently ? (causeOfSilence(link, times, recently) ?? []) : [],
  );
  const [nearest] = links;
  if (broken.length > 0 || nearest === undefined || nearest.repliedAt < recently) return broken[0];
  return {
    kind: "still-fails",
    text: `${nearest.host} reaches ${nearest.peer} again, but still fails`,
    remedy: `look for state that the fault has left in ${nearest.host} or has taken from ${nearest.peer}, such as an open transaction or a script`,
  };
}

/** Undefined if it keeps trying, because the peer is to blame then. */
function causeOfSilence(
  { host, peer, startedAt, dialledAt, repliedAt, connections, openedBy, waits }: LinkState,
  { firstFault, calmFrom }: OutageTimes,
  recently: Micros,
): OutageCause | undefined {
  const stuck = waits.filter(({ since }) => since < recently);
  const [oldest] = stuck;
  if (oldest !== undefined) {
    const where = stuck.length === 1 ? "a dead connection" : `${stuck.length} dead connections`;
    return {
      kind: "waits",
      text: `${host} waits for a reply from ${peer} on ${where}${at(oldest.sentBy)}, without a timeout`,
      remedy: "give each query a timeout, and close its connection when that expires",
    };
  }
  if (dialledAt >= recently) return undefined;
  if (startedAt > firstFault && repliedAt < startedAt)
    return {
      kind: "gave-up",
      text: `${host} could not reach ${peer} when it started, and has stopped trying`,
      remedy: "retry without a limit, or exit so that the server is restarted",
    };
  if (dialledAt > firstFault && repliedAt < dialledAt && dialledAt < calmFrom + SECOND)
    return {
      kind: "gave-up",
      text: `${host} stopped trying to reach ${peer} after ${formatDuration(dialledAt - firstFault)}`,
      remedy: "retry without a limit",
    };
  if (connections === 1)
    return {
      kind: "never-reconnects",
      text: `${host} never connected to ${peer} again${openedBy && `, and opened its only connection at ${openedBy}`}`,
      remedy: "use a pool, or connect again after an error",
    };
  return {
    kind: "never-reconnects",
    text: `${host} no longer connects to ${peer}${openedBy && `, as it did at ${openedBy}`}`,
    remedy: "give each connection back to its pool also after an error, and replace broken ones",
  };
}
