import { textOf } from "../../core/view/index.js";
import type { LoggedFact } from "../timeline/index.js";
import type {} from "./explanation.js";
import type { Inquiry } from "./inquiry.js";

/** What each rule of the update service says, and what would change it. */
const RULES: Readonly<Record<string, readonly [why: string, next: string]>> = {
  "unknown-application": ["the update service doesn't know its application", ""],
  "unknown-group": [
    "the update service doesn't know its group",
    "Correct the group in its cloud-config, or add the group to the service.",
  ],
  "registration-failed": ["the update service could not register it", ""],
  "update-in-progress": ["the update service believes that it is still updating", ""],
  "no-package": ["its channel has no release", "Publish one."],
  "updates-disabled": [
    "updates are disabled for its group",
    "An operator has to enable them. Safe mode disables them when the first host fails.",
  ],
  "outside-office-hours": [
    "updates are offered in office hours only",
    "These are Monday to Friday, 9:00 to 17:00 in the group's time zone.",
  ],
  "max-updates-per-period": ["as many hosts as allowed have begun to update in this period", ""],
  "max-concurrent": ["as many hosts as allowed are updating", "One of them has to finish."],
  "max-timed-out": [
    "as many updates as allowed have timed out",
    "The hosts that hang have to finish or to be reset.",
  ],
  "failed-before": ["this version has failed on it before", "Publish a repaired version."],
  "rollout-halted": [
    "the rollout of this version was halted",
    "Publish a repaired version, or enable updates again.",
  ],
  "rollout-paused": ["the rollout is paused", "Resume the rollout."],
  "not-its-turn": ["its turn in the rollout has not come yet", ""],
};

/** What a reason of the update service means, and what would change it. */
export function denialRule(reason: string): readonly [why: string, next: string] {
  return (
    (Object.hasOwn(RULES, reason) && RULES[reason]) || [`the update service said ${reason}`, ""]
  );
}

/** The rule by which the update service denied an update, in words. */
export function denialOf(
  inquiry: Inquiry,
  { data }: LoggedFact,
): { readonly why: string; readonly next: string } {
  const reason = textOf(data, "reason");
  const [why, advice] = denialRule(reason);
  const { earliest } = data;
  if (typeof earliest !== "number") return { why, next: advice };
  return { why, next: `It may be allowed from ${inquiry.time(earliest)} on. ${advice}`.trimEnd() };
}
