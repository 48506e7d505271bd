import { armedSlot, bootedSlot, type HostStatus } from "../status/index.js";
import { keptSlot } from "./back.js";
import type { RolloutConfig } from "./config.js";
import { rolloutDriver } from "./driver.js";
import type { HostLook, RolloutEnded, RolloutFact, RolloutStimulus } from "./events.js";
import { isOfRollout } from "./progress.js";
import { queueOf } from "./queue.js";
import {
  type DriverState,
  failureOf,
  type HostProgress,
  isObserved,
  isStoring,
  leftBecause,
  needsNoPatch,
  standingOf,
} from "./state.js";
import { keepBootable, spareSlot } from "./steps.js";
import type { Tracked } from "./tracked.js";

/** What a driver would do to a host if nothing fails. */
export interface HostPreview {
  readonly host: string;
  readonly standing: HostProgress;
  /** The steps in words, or why there are none. */
  readonly steps: string;
}

export interface Preview {
  /** In the order in which they would go, if nothing fails and the leader stays. */
  readonly hosts: readonly HostPreview[];
  /** Null unless the driver would end at once. */
  readonly ended: RolloutEnded | null;
}

const ORDER: readonly HostProgress[] = ["done", "failed", "unknown", "updating", "todo", "left"];

/** Names the release that a plain reboot starts, if the host has slots. */
function destinationOf(status: HostStatus): string {
  const armed = armedSlot(status);
  if (armed === undefined) return status.slots.length === 0 ? "" : ` into ${status.version} again`;
  return ` into ${armed.version ?? `the unknown release in ${armed.name.slice(0, 19)}`}`;
}

/** Shows the controller one look at each host, and carries out none of its effects. */
export function afterFirstLook(
  looks: readonly HostLook[],
  config: RolloutConfig,
): { readonly state: DriverState; readonly facts: readonly RolloutFact[] } {
  // The checklist of the command asks the gates.
  const state = rolloutDriver.create({ ...config, policy: { ...config.policy, gates: [] } });
  const facts: RolloutFact[] = [];
  const stimuli = looks.map((look): RolloutStimulus => ({ kind: "looked", ...look }));
  for (const stimulus of [{ kind: "start" } as const, ...stimuli]) {
    rolloutDriver.step(state, stimulus, 0, { facts, effects: [] });
  }
  return { state, facts };
}

/**
 * What the controller would do after one look at each host.
 *
 * @param drained - the hosts that are nodes of Kubernetes
 */
export function preview(
  looks: readonly HostLook[],
  config: RolloutConfig,
  drained: readonly string[] = [],
): Preview {
  const { state, facts } = afterFirstLook(looks, config);
  const stepsOf = (host: Tracked): string => {
    const { status, note } = host;
    const standing = standingOf(state, host);
    if (status === null) return `no answer: ${host.silence?.error}`;
    if (isObserved(state, host)) return "only looked at";
    if (standing === "left") return `left as it is: ${leftBecause(state, host)}`;
    if (standing === "done" && isStoring(host))
      return "check its health, start its soak time again";
    if (standing === "done" && needsNoPatch(state, host)) return "has no pending packages";
    if (standing === "done" && config.patch !== undefined)
      return "was patched earlier in this rollout";
    if (standing === "done") return "nothing to do";
    if (standing === "failed") return `failed before: ${failureOf(state, host)?.detail}`;
    if (standing === "updating") return `go on with the update of ${note?.driver} (${note?.phase})`;
    const reboot = drained.includes(host.name) ? "drain, reboot" : "reboot";
    if (config.back) {
      const kept = keptSlot(status, note);
      return `${reboot} into ${kept?.version ?? "the release"} in ${kept?.name.slice(0, 19)}`;
    }
    if (config.patch !== undefined && !(note?.owesReboot && isOfRollout(state, note)))
      return `${drained.includes(host.name) ? "drain, " : ""}patch, reboot if it needs to, check its health`;
    if (config.version === "") {
      const step = keepBootable(status);
      const mark = step.kind === "mark-good" ? `mark ${step.slot} good, ` : "";
      return `${mark}${reboot}${destinationOf(status)}, check its health`;
    }
    if (status.version === config.version) return "check its health again";
    const slot = spareSlot(status)?.name ?? "a new deployment";
    const kept = bootedSlot(status)?.name.slice(0, 19);
    return `keep ${kept}, install ${config.version} into ${slot}, ${reboot}, mark it good if healthy`;
  };
  const rank = (host: Tracked): number => ORDER.indexOf(standingOf(state, host));
  const queue = queueOf(state, 0).sort((left, right) => rank(left.host) - rank(right.host));
  const hasWaves = queue.some(({ turn }) => turn !== null && turn.wave > 0);
  return {
    hosts: queue.map(({ host, turn }) => {
      const wave = turn?.at === Infinity ? "in no wave" : `wave ${(turn?.wave ?? 0) + 1}`;
      const prefix = turn !== null && (hasWaves || turn.at === Infinity) ? `${wave}: ` : "";
      return { host: host.name, standing: standingOf(state, host), steps: prefix + stepsOf(host) };
    }),
    ended: facts.find((fact) => fact.kind === "rollout.ended") ?? null,
  };
}
