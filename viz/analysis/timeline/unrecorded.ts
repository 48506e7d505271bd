import type { Micros } from "../../../core/kernel/index.js";
import { type HostView, isDaemonLog } from "../../../core/view/index.js";
import { cached } from "./cached.js";
import { facts, type LoggedFact } from "./facts.js";
import { foldOf, States } from "./states.js";
import type { Timeline } from "./timeline.js";

/** The nodes that Kubernetes has lost touch with, until they boot or are ready. */
class Silences {
  readonly nodes = new States();

  add(fact: LoggedFact): void {
    const { kind, host, data } = fact;
    if (data.isSilent === true) this.nodes.set(host, fact, "silent");
    else if (
      kind === "host.up" ? data.running !== true : data.condition === "NotReady" && !data.holds
    )
      this.nodes.set(host, fact, "");
  }
}

const silencesOf = foldOf(["node.condition", "host.up"], () => new Silences());

const lastLinesOf = cached((timeline: Timeline): ReadonlyMap<string, Micros> => {
  const byHost = Map.groupBy(facts(timeline, ["log.began", "log.ended"]), ({ host }) => host);
  const isKnown = (mark: LoggedFact<"log.began" | "log.ended">): boolean =>
    mark.kind === "log.began" && mark.fields.programs.length > 0;
  return new Map(
    [...byHost].map(([host, marks]) => {
      // A timeline that is read up to a time lacks the later ends.
      const ends = marks.filter(({ kind }) => kind === "log.ended");
      const last = 2 * ends.length < marks.length ? Infinity : (ends.at(-1)?.at ?? 0);
      return [host, marks.some(isKnown) ? last : -Infinity];
    }),
  );
});

/**
 * Until when real logs vouch for a host: its last line, if it has lines whose boots and stops we can read. The lines of other
 * programs vouch for no time, because those may hang or restart without a word. A node of a dump has no lines, but a state.
 */
export const witnessedUntil = (timeline: Timeline, host: string): Micros =>
  lastLinesOf(timeline).get(host) ?? Infinity;

/** Whether real logs leave open if a host runs at a record. A view has no such state: its hosts are down until they boot. */
export function isPowerUnknown(timeline: Timeline, host: HostView, index: number): boolean {
  // A process records nothing about its machine.
  if (isDaemonLog(timeline.header)) return true;
  if (timeline.header.origin.program !== "import") return false;
  if (host.power !== "up") return host.boots === 0 && host.reason === "";
  // The peers of a quiet member of etcd would miss it.
  const at = index < 0 ? 0 : timeline.store.at(index);
  if (host.etcd === null && at > witnessedUntil(timeline, host.name)) return true;
  return silencesOf(timeline).nodes.of(host.name, index)?.text === "silent";
}
