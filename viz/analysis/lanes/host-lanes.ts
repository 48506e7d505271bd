import type { Micros } from "../../../core/kernel/index.js";
import { isTerminated, printable, type RoleLabel } from "../../../core/view/index.js";
import { isImported } from "../incident/index.js";
import type { HostHistory, Timeline } from "../timeline/index.js";
import { overlaid, simplified } from "./bars.js";
import type { Bar, Lane, Tone } from "./lane.js";
import { loggedBars } from "./logged-bars.js";
import { isInHostLane, type Processes } from "./processes.js";

const ROLES: Readonly<Record<RoleLabel, readonly [tone: Tone, text: string]>> = {
  leader: ["leader", "leader"],
  follower: ["member", "follower"],
  "pre-candidate": ["candidate", "candidate"],
  candidate: ["candidate", "candidate"],
  learner: ["member", "learner"],
  stopped: ["stopped", "etcd stopped"],
  down: ["down", "down"],
  none: ["up", "up"],
};

const DOWN: Readonly<Record<string, string>> = {
  "power-loss": "no power",
  "power-off": "switched off",
  reboot: "reboots",
  panic: "panicked",
  "no-bootable-slot": "no OS that boots",
  "ignition-failed": "Ignition failed",
  "broken-image": "broken OS image",
};

/**
 * Returns a lane for each host: its power, its part in etcd or else its one program, and its OS version.
 *
 * @param versions - of all hosts; the lanes have their indexes
 * @param isSpecial - whether a host belongs to a problem
 */
export function hostLanes(
  timeline: Timeline,
  versions: readonly string[],
  processes: Processes,
  barsMax: number,
  isSpecial: (host: string) => boolean,
): Lane[] {
  const { chronicle, duration, latest } = timeline;
  return chronicle.hosts.map((host, i): Lane => {
    const now = latest.hosts[i];
    const end = now !== undefined && isTerminated(now) ? (now.terminatedAt ?? duration) : duration;
    const name = printable(host.name);
    const stated = barsOf(host, duration, end);
    const ofHost = isImported(timeline) ? loggedBars(timeline, host.name, stated) : stated;
    const own = isInHostLane(timeline, name) ? processes.get(name) : undefined;
    const bars =
      own === undefined
        ? ofHost
        : overlaid(
            own,
            ofHost.filter(([, , tone]) => tone !== "up"),
          );
    return {
      name,
      group: "host",
      bars: simplified(bars, barsMax),
      // A host that goes back and forth between two versions for ever shows the last times.
      versions: host.versions
        .slice(-barsMax)
        .map(({ from, to, version }) => [from, to ?? duration, versions.indexOf(version)]),
      isPlain: !isSpecial(host.name),
    };
  });
}

function barsOf({ powers, roles }: HostHistory, duration: Micros, gone: Micros): Bar[] {
  return powers.flatMap(({ from, power, reason, to }): Bar[] => {
    const end = to ?? duration;
    if (power !== "up") {
      const isRebooting = power === "rebooting" || reason === "reboot";
      const text = DOWN[reason] ?? (isRebooting ? "reboots" : "down");
      const last = Math.min(end, gone);
      const down: Bar[] =
        last > from ? [[from, last, isRebooting ? "rebooting" : "down", text]] : [];
      return gone < end ? [...down, [Math.max(from, gone), end, "removed", "removed"]] : down;
    }
    return roles
      .filter((role) => role.role !== "down" && role.from < end && (role.to ?? duration) > from)
      .map(({ role, term, isAssumed, ...span }) => {
        const [tone, text] = ROLES[role];
        const known = role === "leader" ? `leader in term ${term}` : text;
        const words = isAssumed ? "member" : known;
        return [Math.max(from, span.from), Math.min(end, span.to ?? duration), tone, words];
      });
  });
}
