/** Says what the trials of a route do not cover. `ok` is only for a route whose effects were compared and judged. */
import { isWriteRequest, unseenSqlite } from "../trials/index.js";
import { fieldsOf, isPassword } from "../visit/index.js";
import type { Bench } from "./bench.js";
import { differsAtAll } from "./changes.js";
import { isConfirmed, isSafe } from "./plan.js";
import type { Step } from "./record.js";
import { OF_SQLITE, whyNotUndone } from "./usual.js";

/** A read may keep such rows without being a write for its user. */
const OF_VISITORS = /session|cache/i;

/** What a request has written, and what is not compared. It follows "but" or "because". */
export function hiddenIn({ restless, stores }: Bench, { before, after, points }: Step): string[] {
  const writes = points
    .filter(isWriteRequest)
    .map(({ statement }) => `${statement.shape} ${statement.text}`);
  const names = restless.hiddenBetween(before, after, stores.hasFiles ? null : writes);
  return names.map(
    (name) => `its change of ${name} is not compared, since that also happens without any request`,
  );
}

/** Says so if a request could not be delayed in SQLite. It follows "but". */
export const racesLeftOut = ({ stores }: Bench, { points }: Step): string[] =>
  stores.hasFiles ? unseenSqlite(points, OF_SQLITE) : [];

/** Why a confirmed request without any compared change is not known to be harmless. Undefined for a search, or a login that moves a time. */
export function doubtAboutRowless(bench: Bench, step: Step): string | undefined {
  const { stores } = bench;
  if (!isConfirmed(step)) return undefined;
  const doubt = hiddenIn(bench, step)[0] ?? whyNotUndone(step.points, stores);
  if (doubt !== undefined || differsAtAll(step.before, step.after)) return doubt;
  const write = step.points.find(
    (point) =>
      isWriteRequest(point) &&
      stores.hosts.has(point.peer) &&
      !stores.caches.has(point.peer) &&
      /^(?:INSERT|UPDATE|DELETE|REPLACE|MERGE|CALL|WITH)\b/i.test(point.statement.shape),
  );
  return write && `it changed no row that can be read, although it sent "${write.statement.text}"`;
}

/** Whether a request only logs in: it has a password, makes a session, and elsewhere only updates rows, such as the time of the last login. */
export const onlyLogsIn = (step: Step): boolean =>
  fieldsOf(step).some(isPassword) &&
  step.changes.some(({ table }) => OF_VISITORS.test(table.name)) &&
  step.changes.every(
    ({ table, added, removed }) => OF_VISITORS.test(table.name) || added.length === removed.length,
  );

/** By route, why each read that stores something is not tested. */
export function storingReads({ stores }: Bench, all: readonly Step[]): Map<string, string> {
  const storing = all.flatMap((step) => {
    // A worker may have changed rows at the same moment.
    const mayWrite = stores.hasFiles || step.points.some(isWriteRequest);
    const names = (isSafe(step) && step.reply !== null && mayWrite ? step.changes : [])
      .filter(({ table }) => !table.isOfKeys && !OF_VISITORS.test(table.name))
      .map(({ table }) => table.name);
    const why = `it is a read, although it changes ${names.join(" and ")}`;
    return names.length === 0 ? [] : [[step.route, why] as const];
  });
  return new Map(storing);
}
