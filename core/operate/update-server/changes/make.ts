import type { Change, ChangeResult } from "../change.js";
import type { Exchanges } from "../messages.js";
import { noteMissingHosts } from "../missing.js";
import { syncRollouts } from "../rollouts.js";
import { seatHosts } from "../seats.js";
import { addActivity, appScope, appScopes, rolloutScopes, type Step } from "../step.js";
import { obeyStops } from "../stops.js";
import { CHANNELS } from "./channels.js";
import { GROUPS } from "./groups.js";
import { OPERATIONS } from "./operations.js";
import { RELEASES } from "./releases.js";
import { type ChangeStep, Refused, type Rows, type Told } from "./row.js";

const ROWS: Rows<Change["kind"]> = { ...GROUPS, ...RELEASES, ...CHANNELS, ...OPERATIONS };

/** Makes all of a change, or nothing of it. */
export function makeChange(
  step: Step,
  { change, author, zone }: Exchanges["change"]["question"],
): ChangeResult {
  const row = ROWS[change.kind] as (step: ChangeStep, change: Change) => Told;
  let told: Told;
  try {
    told = row({ ...step, author, zone }, change);
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    return { ok: false, problem: error.problem, message: error.message };
  }
  const scope = "appId" in change ? appScope(step.state, change.appId) : undefined;
  if (told !== null) {
    step.facts.push({
      kind: "server.changed",
      change: change.kind,
      author,
      text: told.text,
      ...("appId" in change && { appId: change.appId }),
      ...("groupId" in change && { groupId: change.groupId }),
      ...("host" in change && { host: change.host }),
    });
    addActivity(step, {
      kind: change.kind,
      author,
      ...(scope && { appId: scope.app.id }),
      ...told,
    });
  }
  if (scope !== undefined) {
    syncRollouts(step, scope, author);
    obeyStops(step, scope, author);
  }
  for (const inApp of appScopes(step.state)) {
    seatHosts(step, inApp);
    // A resume, or a forgotten host, frees places at once.
    if (rolloutScopes(step.state, inApp).some(({ rollout }) => rollout.missing))
      noteMissingHosts(step, inApp);
  }
  return { ok: true };
}
