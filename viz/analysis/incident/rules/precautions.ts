import { fieldsOf, numberOf } from "../../../../core/view/index.js";
import { facts, findFact, type Timeline } from "../../timeline/index.js";
import { quorumOutages } from "../problems/outages.js";
import { scenarioOf, unitSetting } from "../settings.js";
import type { RootCause } from "./root-cause.js";

/** The advice that is left if the cluster already does what the usual advice asks for; otherwise null. */
type Rest = (timeline: Timeline, cause: RootCause) => string | null;

const hasSafeguard = (timeline: Timeline, name: string): boolean =>
  fieldsOf(scenarioOf(timeline).safeguards)[name] === true;

const takeLock = (timeline: Timeline, hosts: readonly string[]): boolean =>
  hosts.every((host) => findFact(facts(timeline, ["lock.acquired"], 0, { host }), () => true));

/** Whether a server, a controller or a rollout decides when hosts reboot. */
function hasCoordinator(timeline: Timeline): boolean {
  const permits = ["fleetlock.granted", "brupop.step", "kubernetes.lock-taken"] as const;
  return [...facts(timeline, [...permits, "operator.action"])].some(
    ({ kind, data }) => kind !== "operator.action" || data.do === "rollout",
  );
}

const RESTS: Readonly<Record<string, Rest>> = {
  // Simulated hardware fails only because a fault says so.
  "power-loss": () => "the scenario injected this fault; make the cluster survive a power loss",
  "reboot-by-update"(timeline, { hosts }) {
    if (!takeLock(timeline, hosts)) return hasCoordinator(timeline) ? "" : null;
    return quorumOutages(timeline).length === 0 || hasSafeguard(timeline, "quorumGate")
      ? ""
      : "let a host reboot only if etcd keeps its quorum without it";
  },
  "reboots-not-coordinated"(timeline, { hosts }) {
    const lower = "lower the number of hosts that may reboot at a time";
    if (!takeLock(timeline, hosts)) return hasCoordinator(timeline) ? lower : null;
    if (findFact(facts(timeline, ["lock.semaphore"]), ({ data }) => numberOf(data, "max") > 1))
      return lower;
    return hasSafeguard(timeline, "rebootHealthGate")
      ? "do not release the reboot lock by hand or by a timeout while its holder is away"
      : "release the reboot lock only when its holder is healthy again";
  },
  "reboot-by-operator": (_, { hosts }) =>
    hosts.length === 1 ? "check that the cluster can do without HOST before you reboot it" : null,
  "member-isolated": (timeline) =>
    hasSafeguard(timeline, "preVote") ? "restore the network of HOST" : null,
  "process-killed"(timeline, { hosts, unit }) {
    // The scenario lacks the unit files of the OS, but the log shows their Restart=.
    const restart = findFact(
      facts(timeline, ["systemd.unit"]),
      ({ host, fields }) =>
        hosts.includes(host) && fields.unit === unit && fields.sub === "auto-restart",
    );
    return restart && "find out what killed UNIT";
  },
  "process-hung": (timeline, { hosts, unit = "" }) =>
    hosts.some((host) =>
      /[1-9]/.test(unitSetting(timeline, host, unit, "WatchdogSec").at(-1) ?? ""),
    )
      ? "find out why UNIT hung on HOST"
      : null,
};

/** The next step without the precautions that a simulated cluster already takes, written as in `CAUSES`. Null if it takes none. */
export const stepLeft: Rest = (timeline, cause) =>
  timeline.header.kind === "run" && Object.hasOwn(RESTS, cause.kind)
    ? (RESTS[cause.kind]?.(timeline, cause) ?? null)
    : null;
