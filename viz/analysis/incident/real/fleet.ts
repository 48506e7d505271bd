import { UNREACHABLE } from "../../../../core/view/index.js";
import { lastFact } from "../../timeline/index.js";
import type { Rule } from "../rules/question.js";
import { lastOn } from "../rules/why-down.js";

/** A recording has lost sight of a unit. It neither shows that the unit ended, nor when. */
export const unseen: Rule = (timeline, question) => {
  const { host, name, index } = question;
  if (timeline.header.kind !== "recording" || host === "") return null;
  const state = lastFact(timeline, ["fleet.unit-state"], index, (fact) => {
    return fact.host === host && fact.fields.unit === name;
  });
  if (state?.fields.expired === true) {
    return {
      who: [host],
      text: "stopped renewing the unit's state in etcd, so it is down or cut off",
      facts: [state],
      missing: [
        `whether and when ${name} ended: its state expired up to fleet's TTL after ${host} fell silent. See the journal there`,
      ],
    };
  }
  const power = lastOn(timeline, host, index, "host.up", "host.down");
  if (power?.data.reason !== UNREACHABLE) return null;
  const down = question.explain("down");
  const running = `whether ${name} went on running on ${host}: it counts as down while out of sight`;
  return { ...down, missing: [running, ...(down.missing ?? [])] };
};
