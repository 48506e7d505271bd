import {
  type ClusterView,
  formatDuration,
  type HostView,
  numberOf,
  textOf,
} from "../../core/view/index.js";
import type { Explanation, Moment } from "./explanation.js";
import type { Past } from "./past.js";

const LOCKSMITH = "locksmithd.service";

/** Says why a host that has installed an update has not rebooted into it. */
export function explainReboot(past: Past, host: HostView, view: ClusterView): Explanation {
  const installed = past.last("update.status");
  const state = `has installed ${host.updateVersion}, but has not rebooted`;
  const say = (why: string, next: string, ...moments: (Moment | null)[]): Explanation =>
    past.explain(state, why, next, installed, ...moments);

  const unit = host.units.get(LOCKSMITH);
  if (host.locksmith === "" || host.locksmith === "exited" || unit?.active !== "active") {
    const ofDaemons = past.ofDaemons();
    if (ofDaemons.length > 0) return say("none of its daemons has rebooted it", "", ...ofDaemons);
    const stopped = past.lastAnywhere(
      ["systemd.unit"],
      (moment) => moment.host === host.name && textOf(moment.data, "unit") === LOCKSMITH,
    );
    return say(
      "locksmithd doesn't run",
      "Start locksmithd.service, or reboot the host. With `reboot-strategy: off` it never runs.",
      past.last("locksmith.state"),
      stopped,
    );
  }
  const waiting = past.last("lock.waiting");
  const reason = textOf(waiting?.data ?? {}, "reason");
  switch (host.locksmith) {
    case "waiting-for-window": {
      const delay = numberOf(waiting?.data ?? {}, "delay");
      const opens = (waiting?.at ?? 0) + delay;
      return say(
        "its reboot window is closed",
        delay > 0 ? `The window opens at ${past.time(opens)}.` : "",
        waiting,
      );
    }
    case "login-delay":
      return say("a user is logged in", "It reboots five minutes after the update.", waiting);
    case "rebooting":
      return { ...say("it is shutting down", "", past.last("host.rebooting")), isStuck: false };
    case "reboot-planned":
      return waitsForLock(past, view, reason, waiting, say);
    default:
      if (reason === "healthy") {
        const next = "What `reboot.healthy` asks for must be true before it reboots again.";
        return say("it has not been healthy since its last boot", next, waiting);
      }
      return say(
        "locksmithd still releases the lock of the last reboot",
        reason === "" ? "" : `Its last attempt failed: ${withoutPurpose(reason)}.`,
        waiting,
      );
  }
}

function waitsForLock(
  past: Past,
  view: ClusterView,
  reason: string,
  waiting: Moment | null,
  say: (why: string, next: string, ...moments: (Moment | null)[]) => Explanation,
): Explanation {
  if (reason === "quorum") {
    return say("etcd would lose its quorum without it", "It asks again by itself.", waiting);
  }
  const holders = [...new Set([...view.lock.holders, ...lockedByOperators(past)])];
  if (holders.length === 0 || !/semaphore/i.test(reason)) {
    const outage = past.lastAnywhere(["cluster.quorum", "cluster.leader"], () => true);
    const isOut = textOf(outage?.data ?? {}, "is") === "lost";
    const why = isOut
      ? `etcd has no ${outage?.kind === "cluster.quorum" ? "quorum" : "leader"} since ${past.time(outage?.at ?? 0)}`
      : "it can't take the reboot lock";
    const said = reason === "" ? "" : `etcd's last answer: ${withoutPurpose(reason)}.`;
    return say(why, said, isOut ? outage : null, waiting);
  }
  const taken = holders.map((holder) =>
    past.lastAnywhere(["lock.semaphore", "lock.acquired", "operator.action"], (moment) =>
      takes(past, moment, holder),
    ),
  );
  const first = taken.find((moment) => moment !== null) ?? null;
  const isByHand = first?.kind === "operator.action";
  const since = first === null ? "" : ` since ${past.time(first.at)}`;
  const lock = holders.length > 1 ? `all ${holders.length} reboot locks` : "the reboot lock";
  const verb = holders.length > 1 ? "hold" : "holds";
  return say(
    `${holders.join(", ")} ${verb} ${lock}${since}`,
    isByHand
      ? "An operator took that lock, and has to release it."
      : holders.map((holder) => stateOf(past, view, holder)).join(" "),
    ...taken,
    waiting,
  );
}

/** Hosts that operators have locked and not unlocked. No host writes that semaphore, so the log shows only the commands. */
function lockedByOperators(past: Past): string[] {
  const decided = new Map<string, boolean>();
  for (const { data } of past.back(["operator.action"])) {
    const action = textOf(data, "do");
    const host = textOf(data, "host");
    if ((action === "lock" || action === "unlock") && !decided.has(host)) {
      decided.set(host, action === "lock");
    }
  }
  return [...decided].filter(([, isLocked]) => isLocked).map(([host]) => host);
}

/** Whether a host got the lock then. */
function takes({ timeline: { names } }: Past, { kind, data }: Moment, holder: string): boolean {
  if (kind === "lock.acquired") return names.ofMachine(textOf(data, "holder")) === holder;
  return kind === "operator.action" && textOf(data, "do") === "lock" && data.host === holder;
}

function stateOf(past: Past, view: ClusterView, holder: string): string {
  const host = view.hosts.find(({ name }) => name === holder);
  if (host === undefined) {
    return `No host is named ${holder}: \`locksmithctl unlock ${holder}\` releases its lock.`;
  }
  if (host.terminatedAt !== null) {
    return `${holder} was removed, so an operator has to unlock it.`;
  }
  if (host.power !== "up") {
    const down = formatDuration(past.at - host.since);
    return `${holder} has been down for ${down}, and releases the lock when it is up again.`;
  }
  return `${holder} is up, and releases the lock when it has finished.`;
}

const withoutPurpose = (reason: string): string => reason.replace(/^release: /, "");
