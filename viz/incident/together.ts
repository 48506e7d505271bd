import { isForUpdate, numberOf, textOf } from "../../core/view/index.js";
import { isRebootOfDaemon, lastFact, type Timeline } from "../timeline/index.js";
import { clause, type Reason } from "./reason.js";

const SECOND = 1_000_000;

/** Says why hosts could reboot for an update at the same time; null unless several have. */
export function whyTogether(
  timeline: Timeline,
  hosts: readonly string[],
  index: number,
): Reason | null {
  const reboots = hosts
    .flatMap((host) => {
      const begun = lastFact(timeline, ["host.rebooting"], index, (fact) => fact.host === host);
      if (begun === null || isRebootOfDaemon(timeline, begun)) return [];
      return isForUpdate(textOf(begun.data, "reason")) ? [begun] : [];
    })
    .sort((a, b) => a.index - b.index);
  const [first] = reboots;
  if (first === undefined || reboots.length < 2) return null;
  const locks = reboots.map((begun) =>
    lastFact(timeline, ["lock.semaphore"], begun.index, ({ host, at }) => {
      return host === begun.host && begun.at - at < 5 * SECOND;
    }),
  );
  if (locks.every((lock) => lock === null)) {
    return clause("no lock kept them from rebooting at the same time");
  }
  const max = Math.max(...locks.map((lock) => numberOf(lock?.data ?? {}, "max")));
  if (max > 1) {
    const set = lastFact(timeline, ["operator.action"], index, ({ data }) => {
      return textOf(data, "do") === "set-max";
    });
    return clause(`the reboot lock lets ${max} hosts reboot at the same time`, set);
  }
  const released = lastFact(timeline, ["lock.released", "operator.action"], index, (fact) => {
    const { kind, data } = fact;
    const isUnlock = kind === "lock.released" || textOf(data, "do") === "unlock";
    const holder = textOf(data, "holder") || textOf(data, "host");
    return isUnlock && timeline.names.ofMachine(holder) === first.host;
  });
  if (released === null || released.index < first.index) {
    return clause("each of them keeps a reboot lock of its own");
  }
  const isEarly = released.kind === "operator.action";
  return isEarly
    ? {
        lead: "the reboot lock of",
        who: [first.host],
        text: "was released before it was back",
        facts: [released],
      }
    : {
        who: [first.host],
        text: "released the reboot lock before its etcd worked again",
        facts: [released],
      };
}
