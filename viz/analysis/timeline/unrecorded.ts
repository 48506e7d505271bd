import { type HostView, isDaemonLog } from "../../../core/view/index.js";
import type { LoggedFact } from "./facts.js";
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

/** Whether real logs leave open if a host runs at a record. A view has no such state: its hosts are down until they boot. */
export function isPowerUnknown(timeline: Timeline, host: HostView, index: number): boolean {
  // A process records nothing about its machine.
  if (isDaemonLog(timeline.header)) return true;
  if (timeline.header.origin.program !== "import") return false;
  if (host.power !== "up") return host.boots === 0 && host.reason === "";
  return silencesOf(timeline).nodes.of(host.name, index)?.text === "silent";
}
