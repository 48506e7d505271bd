import type { ZoneTable } from "../../../models/update/index.js";
import type { Change, Refusal } from "../change.js";
import type { Activity } from "../state.js";
import { type AppScope, appScope, type Step } from "../step.js";

export interface ChangeStep extends Step {
  readonly author: string;
  readonly zone: ZoneTable | undefined;
}

/** What the activity says of a change; null if nothing. */
export type Told = Pick<Activity, "text" | "groupId" | "channelId" | "version" | "host"> | null;

/** A row makes a change. It may `refuse` it, but only before it has touched the state. */
export type Rows<Kinds extends Change["kind"]> = {
  readonly [Kind in Kinds]: (step: ChangeStep, change: Extract<Change, { kind: Kind }>) => Told;
};

/** Ends a row. It never leaves the machine. */
export class Refused extends Error {
  constructor(
    readonly problem: Refusal["problem"],
    message: string,
  ) {
    super(message);
  }
}

export function refuse(problem: Refusal["problem"], message: string): never {
  throw new Refused(problem, message);
}

export function expectValid(
  isValid: boolean,
  field: string,
  found: unknown,
  expected: string,
): void {
  if (!isValid)
    refuse("invalid", `${field}: found ${JSON.stringify(found)}; expected ${expected}.`);
}

export function missing(what: string, id: string | number): never {
  return refuse("not-found", `There is no ${what} ${JSON.stringify(id)}.`);
}

export function findApp({ state }: Step, appId: string): AppScope {
  return appScope(state, appId) ?? missing("application", appId);
}

/** Checks that there is room for an object. Returns the verb for the activity. */
export function admit(
  known: ReadonlyMap<string, unknown>,
  id: string,
  what: string,
  max: number,
): "added" | "changed" {
  if (known.has(id)) return "changed";
  expectValid(id !== "", "id", id, "a text that is not empty");
  if (known.size >= max)
    refuse("conflict", `There are ${max} ${what}, which is the limit. Delete one first.`);
  return "added";
}

/** Returns the specs of all objects but one. */
export function others<Spec>(
  known: ReadonlyMap<string, { readonly spec: Spec }>,
  id: string,
): Spec[] {
  return [...known].flatMap(([key, { spec }]) => (key === id ? [] : [spec]));
}
