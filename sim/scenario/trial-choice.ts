/** Which trials a run has. Options, scenarios, logs and reports name them in a text, and only this file takes that text apart. */
import type { Scenario } from "./scenario.js";

/** The texts that `--trial` accepts. */
export const TRIAL: RegExp =
  /^(?:all|start|(?:start:)?[1-9]\d{0,3}(?:-[1-9]\d{0,3})?|routes|deploy(?::killed|:same)?|[A-Z]+ \/.*)$/;
export const TRIAL_EXPECTED =
  "a trial as a report prints it, such as 7, 1-7, start:2 or 'POST /orders: race'";

/** The drills of an upgrade, the kills of its migration, and the control in which the first version replaces itself. */
export const DEPLOY = { drills: "deploy", kills: "deploy:killed", control: "deploy:same" } as const;

/** The kinds of findings in a route. */
const ROUTE_KINDS = ["race", "half-done", "wrong-effect"] as const;
export type RouteKind = (typeof ROUTE_KINDS)[number];

/** Numbers from 1. Both ends are included, and `last` is infinite if all are meant. */
export interface TrialRange {
  readonly first: number;
  readonly last: number;
}

export type TrialChoice =
  /** `all`, `7` or `1-7`: trials of the steps. */
  | { readonly kind: "steps"; readonly range: TrialRange }
  /** `start`, `start:2` or `start:2-3`: kills of the first start. */
  | { readonly kind: "start"; readonly range: TrialRange }
  /** `routes`, `POST /orders` or `POST /orders: race`: trials of recorded requests. An absent field restricts nothing. */
  | { readonly kind: "routes"; readonly route?: string; readonly finding?: RouteKind }
  /** A value of {@link DEPLOY}. */
  | { readonly kind: "upgrade"; readonly part: keyof typeof DEPLOY };

/** @param text - matches {@link TRIAL}, or is absent if the run has no trials */
export function parseTrial(text: string): TrialChoice;
export function parseTrial(text: string | undefined): TrialChoice | undefined;
export function parseTrial(text: string | undefined): TrialChoice | undefined {
  if (text === undefined) return undefined;
  if (text === DEPLOY.drills) return { kind: "upgrade", part: "drills" };
  if (text === DEPLOY.kills) return { kind: "upgrade", part: "kills" };
  if (text === DEPLOY.control) return { kind: "upgrade", part: "control" };
  if (text === "routes") return { kind: "routes" };
  if (/^[A-Z]/.test(text)) {
    const finding = ROUTE_KINDS.find((each) => text.endsWith(`: ${each}`));
    if (finding === undefined) return { kind: "routes", route: text };
    return { kind: "routes", route: text.slice(0, -`: ${finding}`.length), finding };
  }
  const [first, last = first] = text.match(/\d+/g)?.map(Number) ?? [];
  const range = { first: first ?? 1, last: last ?? Infinity };
  return { kind: text.startsWith("start") ? "start" : "steps", range };
}

/** Undefined unless the runs of a scenario are runs of trials. */
export const trialOf = ({ workload }: Pick<Scenario, "workload">): TrialChoice | undefined =>
  parseTrial(workload?.trial);

export const hasAllSteps = (trial: TrialChoice | undefined): boolean =>
  trial?.kind === "steps" && trial.range.last === Infinity;

export const hasAllRoutes = (trial: TrialChoice | undefined): boolean =>
  trial?.kind === "routes" && trial.route === undefined;

/** Whether it has all trials of the steps, or all routes. */
export const isWholeTrial = (trial: TrialChoice | undefined): boolean =>
  hasAllSteps(trial) || hasAllRoutes(trial);

/** Whether a route has this name. `POST /` also names `POST /?action=book`, as it did in 0.7.0. */
export const isOfRoute = (route: string, name: string): boolean =>
  route === name || route.startsWith(`${name}?`);
