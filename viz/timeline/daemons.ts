import { fieldsOf, textOf } from "../../core/view/index.js";
import type { Timeline } from "./timeline.js";

/** Facts of a daemon that are shown for one event. */
const RECENT_MAX = 3;

/** Facts of other hosts that are passed in search of them. */
const SEARCHED_MAX = 100_000;

/** Indexes of the last facts that the daemons of plugins wrote on a host up to a record, in the boot of that time. */
export function recentDaemonFacts(timeline: Timeline, host: string, index: number): number[] {
  const { store, plugins } = timeline;
  if (plugins.kinds.length === 0) return [];
  const ids = [...plugins.kinds, "host.up"].map((kind) => store.kindId(kind));
  const found: number[] = [];
  let i = index + 1;
  for (let left = SEARCHED_MAX; left > 0 && found.length < RECENT_MAX; left--) {
    i = store.ofKinds(ids, i, -1);
    if (i < 0) break;
    if (store.host(i) !== host) continue;
    if (store.kind(i) === "host.up") break;
    found.unshift(i);
  }
  return found;
}

/** The reasons that the host itself gives: for an operator, for a failed health check and for `FailureAction=`. */
const OF_HOST = /^(?:operator(?: boots the other slot)?$|not healthy when the slot|\w+Action=)/;

const OF_UPDATER = /^update(?: to \S*)?$/;
const UPDATERS = /^(?:locksmith|zincati|bottlerocket)\./;

/** Whether a daemon of a plugin asked for the reboot that begins with a `host.rebooting` record. */
export function isRebootOfDaemon(timeline: Timeline, index: number): boolean {
  const { store, plugins } = timeline;
  if (!plugins.isAny) return false;
  const reason = textOf(fieldsOf(store.data(index)), "reason");
  if (!OF_UPDATER.test(reason)) return !OF_HOST.test(reason);
  // A daemon may give the same reason as a built-in updater, but that one writes a fact at the same time.
  const at = store.at(index);
  for (let i = timeline.seekTime(at); i >= 0 && store.at(i) === at; i--) {
    if (store.host(i) === store.host(index) && UPDATERS.test(store.kind(i))) return false;
  }
  return true;
}
