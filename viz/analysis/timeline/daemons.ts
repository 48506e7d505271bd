import { rebootCauseOf } from "../../../core/host/index.js";
import { factsBack, type LoggedFact } from "./facts.js";
import type { Timeline } from "./timeline.js";

/** Facts of a daemon that are shown for one event. */
const RECENT_MAX = 3;

/** The last facts that the daemons of plugins wrote on a host up to a record, in the boot of that time. */
export function recentDaemonFacts(timeline: Timeline, host: string, index: number): LoggedFact[] {
  const { kinds } = timeline.plugins;
  if (kinds.length === 0) return [];
  const found: LoggedFact[] = [];
  for (const fact of factsBack(timeline, [...kinds, "host.up"], index, { host })) {
    if (fact.kind === "host.up" || found.unshift(fact) === RECENT_MAX) break;
  }
  return found;
}

const UPDATERS = /^(?:locksmith|zincati|bottlerocket)\./;

/** Whether a daemon of a plugin asked for the reboot that begins with a `host.rebooting` fact. */
export function isRebootOfDaemon(
  timeline: Timeline,
  { at, fields, host }: LoggedFact<"host.rebooting">,
): boolean {
  const { store, plugins } = timeline;
  if (!plugins.isAny) return false;
  const { by } = rebootCauseOf(fields.reason);
  if (by !== "updater") return by === "other";
  // A daemon may give the same reason as a built-in updater, but that one writes a fact at the same time.
  for (let i = timeline.seekTime(at); i >= 0 && store.at(i) === at; i--) {
    if (store.host(i) === host && UPDATERS.test(store.kind(i))) return false;
  }
  return true;
}
