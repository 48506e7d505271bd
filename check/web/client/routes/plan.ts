/** Chooses the recorded requests that are tried, their rivals, and the reads that judge them. */

import { hasStatus, leadsToPage } from "../../../client/index.js";
import { confirms } from "../trials/index.js";
import type { Step } from "./record.js";

/** All requests of a route whose method may change something. */
export interface Route {
  readonly name: string;
  /** One request for each set of tables that the route changes, the largest set first. */
  readonly steps: readonly Step[];
  /** Without steps: one that was refused or has stayed open, unless another was confirmed. */
  readonly refused?: Step | undefined;
  /** How many further sets of tables its requests change. */
  readonly leftOut: number;
}

const STEPS_OF_ROUTE_MAX = 6;
const VIEWS_MAX = 10;

export const isSafe = ({ method }: Step): boolean => /^(?:GET|HEAD|OPTIONS)$/.test(method);
export const isConfirmed = ({ reply }: Step): boolean =>
  reply !== null && confirms(reply, undefined);
const tablesOf = ({ changes }: Step): string[] =>
  changes.map(({ key, added, removed }) => `${key} ${added.length > 0} ${removed.length > 0}`);

/** A login is confirmed, although it may lead to a page that has such a name. */
const hasStored = (step: Step): boolean =>
  step.changes.length > 0 &&
  (isConfirmed(step) || (step.reply !== null && leadsToPage(step.reply)));

export function routesOf(all: readonly Step[]): Route[] {
  const unsafe = all.filter((step) => !isSafe(step) || step.reply === null);
  return [...new Set(unsafe.map(({ route }) => route))].map((name) => {
    const own = unsafe.filter(({ route }) => route === name);
    const writes = own.filter(hasStored).sort((a, b) => +a.isOutdated - +b.isOutdated);
    const kinds = writes
      .filter(
        (step, i) => writes.findIndex((each) => `${tablesOf(each)}` === `${tablesOf(step)}`) === i,
      )
      .sort((a, b) => b.changes.length - a.changes.length);
    const steps = kinds.slice(0, STEPS_OF_ROUTE_MAX);
    const refused = own.some(isConfirmed) ? undefined : own.at(-1);
    return { name, steps, refused, leftOut: kinds.length - steps.length };
  });
}

const usesTablesOf = ({ changes }: Step, { points }: Step): boolean =>
  points.some(({ statement }) =>
    changes.some(({ table }) => statement.shape.toLowerCase().includes(table.name.toLowerCase())),
  );

/** The next request that may write, if it could get in the way of this one. It may have been refused. */
export function rivalOf(step: Step, all: readonly Step[]): Step | undefined {
  const next = all.slice(step.index + 1).find((each) => !isSafe(each));
  if (next === undefined || next.reply === null) return undefined;
  const isSame =
    next.method === step.method && next.url === step.url && next.body.equals(step.body);
  const sharesTable = next.changes.some(({ key }) => step.changes.some((each) => each.key === key));
  return !isSame && (sharesTable || usesTablesOf(step, next)) ? next : undefined;
}

/** The reads that may show what a step has done: those that query its tables first, and among them the next ones. */
export function viewsOf(step: Step, all: readonly Step[], seesStatements: boolean): Step[] {
  return readsFor(step, all, seesStatements).slice(0, VIEWS_MAX);
}

/** Whether a route that may show what a step has done is not among its views. */
export function lacksViews(step: Step, all: readonly Step[], seesStatements: boolean): boolean {
  const reads = readsFor(step, all, seesStatements);
  const sent = new Set(reads.slice(0, VIEWS_MAX).map(({ route }) => route));
  return reads.some(
    (each) => !sent.has(each.route) && (!seesStatements || usesTablesOf(step, each)),
  );
}

function readsFor(step: Step, all: readonly Step[], seesStatements: boolean): Step[] {
  const isRead = (each: Step): boolean =>
    each.method === "GET" ||
    (!isSafe(each) &&
      each.changes.length === 0 &&
      each.points.every(({ statement }) => !statement.mayWrite));
  const distance = ({ index }: Step): number =>
    index > step.index ? index - step.index : 3 * (step.index - index);
  const reads = all
    .filter((each) => isRead(each) && each.reply !== null && hasStatus(each.reply, 200, 404))
    .filter(({ points }) => points.length > 0 || !seesStatements)
    .sort((a, b) => +usesTablesOf(step, b) - +usesTablesOf(step, a) || distance(a) - distance(b));
  // Each route gets its turn before a second request of any.
  const isFirst = (each: Step, key: (one: Step) => string): boolean =>
    reads.find((other) => key(other) === key(each)) === each;
  const distinct = reads.filter((each) => isFirst(each, ({ url, body }) => `${url} ${body}`));
  const rank = (each: Step): number =>
    Number(!usesTablesOf(step, each)) * 2 + Number(!isFirst(each, ({ route }) => route));
  return distinct.sort((a, b) => rank(a) - rank(b));
}
