import type { Micros } from "../../../kernel/index.js";
import { viewGroup } from "./counts.js";
import { denialKey } from "./events.js";
import { nextPackage, targetOf, wavesSince } from "./floors.js";
import type { RequestContext } from "./instances.js";
import { type PolicyVerdict, rolloutPolicy } from "./policy.js";
import type { Application, Group, Instance, Package, ServiceState } from "./state.js";
import { paceOf, turnOf } from "./turn.js";

/** The versions that a host would be granted on its way to the target. */
interface Wanted {
  readonly versions: readonly string[];
  readonly target: Package;
  readonly isHalted: boolean;
}

/** Puts the case of one host to its group's policy. */
export function verdictOf(
  state: ServiceState,
  { app, group, now }: Pick<RequestContext, "app" | "group" | "now">,
  host: string,
  { versions, target, isHalted }: Wanted,
): PolicyVerdict {
  const { config, denied } = state;
  const { policy } = group;
  const fixed = config.profile === "fixed";
  return rolloutPolicy(
    {
      config,
      policy,
      hasFailed:
        (fixed || policy.remembersFailures === true) &&
        versions.some((version) => denied.has(denialKey(host, version))),
      isHalted,
      isPaused: group.steering?.isPaused === true,
      turnAt: turnAt(turnOf(paceOf(group), host, target.version), wavesSince(app, group, now)),
      // With `fixed`, a host that asks again takes its own place.
      group: viewGroup(state, app, group, fixed ? host : null, now),
    },
    now,
  );
}

/** Returns what the policy would say if a host that needs an update checked now. Only the group's derived counts change. */
export function peekVerdict(
  state: ServiceState,
  app: Application,
  group: Group,
  instance: Instance,
  now: Micros,
): PolicyVerdict {
  const target = targetOf(app, group);
  if (target === null) return { allowed: false, rule: "no-package", earliest: null };
  const { version } = nextPackage(state.config.profile, app, group, target, instance.version);
  const isHalted = group.policy.halt !== undefined && group.trials.get(version)?.halted != null;
  return verdictOf(state, { app, group, now }, instance.host, {
    versions: [version],
    target,
    isHalted,
  });
}

function turnAt(turn: Micros | null, since: Micros): Micros | null {
  return turn === null ? null : since + turn;
}
