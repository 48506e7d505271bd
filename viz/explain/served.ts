import {
  haltRuleText,
  listNames,
  type RolloutPhase,
  type ServedHost,
  type ServedRollout,
  updateErrorText,
} from "../../core/view/index.js";
import {
  clockOf,
  factAt,
  phaseAt,
  type ServiceHistory,
  servedStanding,
  type Timeline,
} from "../timeline/index.js";
import { denialRule } from "./denial.js";
import { type Explanation, inOrder } from "./explanation.js";

/** The last records of a host that an answer shows. */
const MOMENTS_MAX = 12;

const PROGRESS: Readonly<Record<string, string>> = {
  UpdateGranted: "was granted",
  Downloading: "has begun to download",
  Downloaded: "has downloaded",
  Installed: "has installed",
};

const STOPS: ReadonlyMap<string, string> = new Map([
  ["paused", "Resume the rollout."],
  ["halted", "Publish a repaired version, or resume the rollout."],
  ["aborted", "Publish a release."],
]);

/** Denials that cannot outlast the start or the resumption of a rollout. */
const LIFTED = /^(rollout-|updates-disabled|update-in-progress)/;

type Words = readonly [state: string, cause?: string, next?: string];

/** `ada paused the rollout of 2.0.0`. */
function stopText({ version }: ServedRollout, { status, author, reason }: RolloutPhase): string {
  const who = status === "halted" ? haltRuleText(reason) : author || "an operator";
  return `${who} ${status} the rollout of ${version}`;
}

/** Says what a host of an update service does after a record, why, and what would change it. */
export function servedWords(history: ServiceHistory, host: ServedHost, index: number): Words {
  const { version, status, grant, failure, denial, refusal, slot } = host;
  if (host.isGone) return ["was forgotten by the service"];
  const rollout = history.rolloutOf(host.groupKey, index);
  const standing = servedStanding(host, rollout);
  if (refusal !== null) return ["may not reboot", refusal.reason];
  if (slot !== null) return [`holds a slot of the reboot group ${slot.group}`];
  if (standing === "updating")
    return [
      `${PROGRESS[status]} ${grant?.version ?? "a release"}, and has reported no progress since`,
    ];
  const runs = `runs ${version || "an unknown version"}`;
  if (standing === "done") return [runs];
  if (standing === "failed" && failure !== null) {
    const next = denial === null ? "" : denialRule(denial.reason)[1];
    return [
      `still ${runs}`,
      `${failure.version} failed on it: ${updateErrorText(failure.code)}`,
      next,
    ];
  }
  const phase = rollout && phaseAt(rollout, index);
  if (rollout === undefined || phase === undefined)
    return denial === null ? [runs] : [runs, ...denialRule(denial.reason)];
  const advice = STOPS.get(phase.status);
  if (advice !== undefined) return [`still ${runs}`, stopText(rollout, phase), advice];
  const isOld =
    denial !== null &&
    /^(no-package|failed-before)$/.test(denial.reason) &&
    denial.index < (rollout.start?.index ?? -1);
  if (denial === null || isOld || LIFTED.test(denial.reason))
    return [
      `still ${runs}`,
      `the log shows no check by it since ${rollout.version} became available`,
    ];
  return [`still ${runs}`, ...denialRule(denial.reason)];
}

/** The hosts whose slots keep a host from its reboot. One that was forgotten keeps its slot. */
export function slotHolders(
  history: ServiceHistory,
  { refusal }: ServedHost,
  index: number,
): ServedHost[] {
  const group = /^the reboot group (\S+) has no free slot/.exec(refusal?.reason ?? "")?.[1];
  if (group === undefined) return [];
  return [...history.histories.keys()]
    .flatMap((id) => history.host(id, index) ?? [])
    .filter(({ slot }) => slot?.group === group);
}

/** Explains a host of an update service, with its history and the hosts that it waits for. Null if it is not known yet. */
export function explainServed(
  timeline: Timeline,
  history: ServiceHistory,
  id: string,
  index: number,
): Explanation | null {
  const host = history.host(id, index);
  if (host === undefined) return null;
  const [state, why = "", advice = ""] = servedWords(history, host, index);
  const rollout = history.rolloutOf(host.groupKey, index);
  const denial = why === denialRule(host.denial?.reason ?? "")[0] ? host.denial : null;
  const others = /^max-(concurrent|timed-out)$/.test(denial?.reason ?? "")
    ? history
        .hosts(index, host.groupKey)
        .filter((other) => servedStanding(other, rollout) === "updating")
    : slotHolders(history, host, index);
  const earliest = denial?.earliest ?? -Infinity;
  const when =
    earliest > timeline.store.at(index)
      ? `It may be allowed from ${clockOf(timeline.header).format(earliest)} on.`
      : "";
  const own = (history.histories.get(id) ?? []).filter((each) => each.index <= index);
  const phases = rollout?.phases.filter((each) => each.index <= index) ?? [];
  const shown = [...own.slice(-MOMENTS_MAX), ...phases.slice(-3), ...others.slice(0, 3)];
  return {
    host: host.name,
    state,
    cause: others.length === 0 ? why : `${why} (${listNames(others.map(({ name }) => name))})`,
    next: `${when} ${advice}`.trim(),
    isStuck: why !== "",
    moments: inOrder(shown.map((each) => (each.index < 0 ? null : factAt(timeline, each.index)))),
  };
}
