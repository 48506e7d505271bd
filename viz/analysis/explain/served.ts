import type { Micros } from "../../../core/kernel/index.js";
import {
  isLiftedBy,
  limitOf,
  loggedDenial,
  loggedRefusal,
  type Wait,
  waitAdvice,
  waitCause,
} from "../../../core/rules/waits/index.js";
import {
  haltRuleText,
  listNames,
  type RolloutPhase,
  type ServedHost,
  type ServedRollout,
  updateErrorText,
} from "../../../core/view/index.js";
import {
  clockOf,
  factAt,
  phaseAt,
  type ServiceHistory,
  servedStanding,
  type Timeline,
} from "../timeline/index.js";
import { type Explanation, inOrder, worded } from "./explanation.js";

/** The last records of a host that an answer shows. */
const MOMENTS_MAX = 12;

const PROGRESS: Readonly<Record<string, string>> = {
  UpdateGranted: "was granted",
  Downloading: "has begun to download",
  Downloaded: "has downloaded",
  Installed: "has installed",
};

/** What a host of an update service does, and why. */
interface Doing {
  readonly state: string;
  readonly wait?: Wait | undefined;
  /** A clause that says why its last update failed. It comes before the wait as the cause. */
  readonly failure?: string;
}

/** The wait of a host that the rollout of its group has not reached, after a record. */
function rolloutWait({ denial }: ServedHost, rollout: ServedRollout, phase: RolloutPhase): Wait {
  const { version, start } = rollout;
  const { status, author, reason } = phase;
  if (status === "paused" || status === "halted" || status === "aborted") {
    const who = status === "halted" ? haltRuleText(reason) : author || "an operator";
    return { rule: "stopped", who, status, version };
  }
  if (denial === null) return { rule: "no-check", version };
  const wait = loggedDenial(denial.reason, denial.earliest);
  const isOld = isLiftedBy(wait, "start") && denial.index < (start?.index ?? -1);
  return isOld || isLiftedBy(wait, "running") ? { rule: "no-check", version } : wait;
}

function doingOf(history: ServiceHistory, host: ServedHost, index: number): Doing {
  const { version, status, grant, failure, denial, refusal, slot } = host;
  if (host.isGone) return { state: "was forgotten by the service" };
  const rollout = history.rolloutOf(host.groupKey, index);
  const standing = servedStanding(host, rollout);
  if (refusal !== null) return { state: "may not reboot", wait: loggedRefusal(refusal.reason) };
  if (slot !== null) return { state: `holds a slot of the reboot group ${slot.group}` };
  if (standing === "updating") {
    const release = grant?.version ?? "a release";
    return { state: `${PROGRESS[status]} ${release}, and has reported no progress since` };
  }
  const runs = `runs ${version || "an unknown version"}`;
  if (standing === "done") return { state: runs };
  if (standing === "failed" && failure !== null) {
    return {
      state: `still ${runs}`,
      wait: denial === null ? undefined : loggedDenial(denial.reason),
      failure: `${failure.version} failed on it: ${updateErrorText(failure.code)}`,
    };
  }
  const phase = rollout && phaseAt(rollout, index);
  if (rollout !== undefined && phase !== undefined)
    return { state: `still ${runs}`, wait: rolloutWait(host, rollout, phase) };
  return {
    state: runs,
    wait: denial === null ? undefined : loggedDenial(denial.reason, denial.earliest),
  };
}

const causeOf = ({ failure, wait }: Doing): string => failure ?? (wait ? waitCause(wait) : "");

/** Says what a host of an update service does after a record, and why if there is something to explain. */
export function servedWords(
  history: ServiceHistory,
  host: ServedHost,
  index: number,
): readonly [state: string, cause?: string] {
  const doing = doingOf(history, host, index);
  const cause = causeOf(doing);
  return cause === "" ? [doing.state] : [doing.state, cause];
}

/** The hosts whose slots keep a host from its reboot. One that was forgotten keeps its slot. */
export function slotHolders(
  history: ServiceHistory,
  { refusal }: ServedHost,
  index: number,
): ServedHost[] {
  const wait = refusal && loggedRefusal(refusal.reason);
  if (wait?.rule !== "no-free-slot") return [];
  return [...history.histories.keys()]
    .flatMap((id) => history.host(id, index) ?? [])
    .filter(({ slot }) => slot?.group === wait.group);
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
  const doing = doingOf(history, host, index);
  const { state, wait, failure } = doing;
  const why = causeOf(doing);
  const rollout = history.rolloutOf(host.groupKey, index);
  const others =
    wait && failure === undefined && limitOf(wait) === "places"
      ? history
          .hosts(index, host.groupKey)
          .filter((other) => servedStanding(other, rollout) === "updating")
      : slotHolders(history, host, index);
  const until = wait?.until != null && wait.until > timeline.store.at(index) ? wait.until : null;
  const time = (at: Micros): string => clockOf(timeline.header).format(at);
  const own = (history.histories.get(id) ?? []).filter((each) => each.index <= index);
  const phases = rollout?.phases.filter((each) => each.index <= index) ?? [];
  const shown = [...own.slice(-MOMENTS_MAX), ...phases.slice(-3), ...others.slice(0, 3)];
  return {
    host: host.name,
    ...worded(
      state,
      others.length === 0 ? why : `${why} (${listNames(others.map(({ name }) => name))})`,
    ),
    next: wait ? waitAdvice({ ...wait, until }, time) : "",
    isStuck: why !== "",
    moments: inOrder(shown.map((each) => (each.index < 0 ? null : factAt(timeline, each.index)))),
  };
}
