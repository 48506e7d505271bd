import {
  fieldsOf,
  GONE,
  isForUpdate,
  nodeNames,
  printable,
  textOf,
  textsOf,
  UNREACHABLE,
} from "../../core/view/index.js";
import {
  isRebootOfDaemon,
  type LoggedFact,
  lastFact,
  recentDaemonFacts,
  type Timeline,
} from "../timeline/index.js";
import type { Reason } from "./reason.js";

/** Says why a host was down at a record. */
export function whyDown(timeline: Timeline, host: string, index: number): Reason {
  const kinds = ["host.down", "host.rebooting"];
  const down = lastFact(timeline, kinds, index, (fact) => fact.host === host);
  if (down === null) return { who: [host], text: "had not booted", facts: [] };
  if (down.kind === "host.rebooting") return whyRebooted(timeline, host, down);
  const reason = textOf(down.data, "reason");
  switch (reason) {
    case "panic": {
      const version = versionAt(timeline, host, down.index);
      return {
        who: [host],
        text: `panicked on ${version}`,
        facts: [...release(timeline, version, down), down],
      };
    }
    case "reboot":
      return whyRebooted(timeline, host, down);
    case "power-loss":
    case "power-off": {
      const origin = originOf(timeline, host, down);
      const action = origin?.kind === "operator.action" ? textOf(origin.data, "do") : "";
      const text = OPERATED[action] ?? (reason === "power-off" ? "was switched off" : "lost power");
      const shown = origin === null ? [down] : origin.at === down.at ? [origin] : [origin, down];
      return { who: [host], text, facts: shown };
    }
    default: {
      const text = UNBOOTABLE[reason] ?? `was down (${reason})`;
      const version = versionAt(timeline, host, down.index);
      return { who: [host], text, facts: [...release(timeline, version, down), down] };
    }
  }
}

const OPERATED: Readonly<Record<string, string>> = {
  "power-off": "was switched off by an operator",
  terminate: "was removed by an operator",
  "replace-host": "was replaced by an operator",
};

const UNBOOTABLE: Readonly<Record<string, string>> = {
  "no-bootable-slot": "had no OS slot that boots",
  "broken-image": "could not boot the image in its OS slot",
  [UNREACHABLE]: "could not be reached",
  [GONE]: "stopped renewing its registration in etcd, so it is down or cut off",
};

function whyRebooted(timeline: Timeline, host: string, down: LoggedFact): Reason {
  const begun = lastFact(timeline, ["host.rebooting"], down.index, (fact) => fact.host === host);
  const why = textOf(begun?.data ?? {}, "reason");
  if (begun !== null && isRebootOfDaemon(timeline, begun)) {
    const led = recentDaemonFacts(timeline, host, begun.index);
    const text = `was rebooted by a daemon${why === "" ? "" : ` (${printable(why)})`}`;
    return { who: [host], text, facts: [...led, begun] };
  }
  if (begun === null || !isForUpdate(why)) {
    const action = lastFact(timeline, ["operator.action"], down.index, ({ data, at }) => {
      return at >= (begun?.at ?? 0) - 1_000_000 && textsOf(data, "hosts").includes(host);
    });
    const text = action === null ? "rebooted" : "was rebooted by an operator";
    return { who: [host], text, facts: [action, down].filter((fact) => fact !== null) };
  }
  const view = timeline.at(begun.index - 1).hosts.find(({ name }) => name === host);
  const version = view?.updateVersion ?? "";
  const lock = lastFact(timeline, ["lock.acquired"], begun.index, ({ data, at }) => {
    return at >= begun.at - 1_000_000 && timeline.names.ofMachine(textOf(data, "holder")) === host;
  });
  const facts = [...release(timeline, version, begun), lock, down].filter((fact) => fact !== null);
  const returned = timeline.at(timeline.length - 1).hosts.find(({ name }) => name === host);
  const isBack = returned?.power === "up" || (returned?.since ?? 0) > down.at;
  const into = version === "" ? "an update" : `the update to ${version}`;
  return {
    who: [host],
    text: isBack ? `rebooted for ${into}` : `never came back from the reboot for ${into}`,
    facts,
  };
}

/** The operator's action that brought a release to the hosts, or the release itself. */
function release(timeline: Timeline, version: string, before: LoggedFact): LoggedFact[] {
  const published = lastFact(
    timeline,
    ["operator.action", "service.channel"],
    before.index,
    ({ data }) => version !== "" && textOf(data, "version") === version,
  );
  return published === null ? [] : [published];
}

/** The fault or the operator's action that cut the power of a host. */
export function originOf(timeline: Timeline, host: string, down: LoggedFact): LoggedFact | null {
  return lastFact(
    timeline,
    ["fault.begin", "operator.action"],
    down.index,
    ({ kind, data, at }) => {
      if (kind === "fault.begin") {
        const fault = fieldsOf(data.fault);
        return at === down.at && nodeNames(timeline.names, fault, "host").includes(host);
      }
      const action = textOf(data, "do");
      if (action === "replace-host") return textOf(data, "host") === host;
      return /^(?:power-off|terminate)$/.test(action) && textsOf(data, "hosts").includes(host);
    },
  );
}

/** The OS version that a host ran or tried to boot at a record. */
export function versionAt(timeline: Timeline, host: string, index: number): string {
  const last = lastFact(
    timeline,
    ["host.slot-chosen", "host.up", "update.status"],
    index,
    (fact) => {
      const isTried =
        fact.kind !== "update.status" || textOf(fact.data, "status") === "UPDATED_NEED_REBOOT";
      return fact.host === host && isTried;
    },
  );
  const version = textOf(last?.data ?? {}, "version");
  if (version !== "") return version;
  return timeline.at(index).hosts.find(({ name }) => name === host)?.version ?? "";
}
