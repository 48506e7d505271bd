/** What an operator does with many hosts at once. */

import type { Change } from "../operate/update-server/index.js";
import type { HostIds, HostRow, Instant } from "./overview.js";

/** The most hosts in one change. */
export const CHANGED_HOSTS_MAX = 10_000;

/** The most characters of ids in one change. With three bytes for each, a request stays below 1 MiB. */
const ID_CHARACTERS_MAX = 330_000;

export function idsOf(hosts: Iterable<Pick<HostRow, "appId" | "id">>): HostIds {
  const apps = new Map<string, string[]>();
  for (const { appId, id } of hosts) {
    const known = apps.get(appId);
    if (known === undefined) apps.set(appId, [id]);
    else known.push(id);
  }
  return [...apps].map(([appId, ids]) => ({ appId, hosts: ids }));
}

export const countOf = (ids: HostIds): number =>
  ids.reduce((sum, { hosts }) => sum + hosts.length, 0);

/** Returns the changes that retry or forget hosts, each small enough for one request. */
export function hostChanges(kind: "retry-hosts" | "forget-hosts", ids: HostIds): Change[] {
  return ids.flatMap(({ appId, hosts }) => {
    const longest = hosts.reduce((max, id) => Math.max(max, JSON.stringify(id).length), 1);
    const size = Math.min(CHANGED_HOSTS_MAX, Math.floor(ID_CHARACTERS_MAX / longest));
    return Array.from({ length: Math.ceil(hosts.length / size) }, (_, i) => ({
      kind,
      appId,
      hosts: hosts.slice(i * size, (i + 1) * size),
    }));
  });
}

/** A host as the API and the export have it. @param timeText - writes a time as in RFC 3339 */
export function hostFields(row: HostRow, timeText: (at: Instant) => string) {
  return {
    name: row.name,
    id: row.id,
    application_id: row.appId,
    group_id: row.groupId,
    group_name: row.group,
    ip: row.address,
    platform: row.platform,
    version: row.version,
    first_version: row.firstVersion,
    shared_id: row.isShared,
    reboot_refusal: row.refusal,
    standing: row.standing,
    heard_ts: row.heardAt === null ? null : timeText(row.heardAt),
    text: row.sentence,
    until_ts: row.until === null ? null : timeText(row.until),
  };
}

const COLUMNS: readonly (keyof ReturnType<typeof hostFields>)[] = [
  "name",
  "id",
  "standing",
  "text",
  "version",
  "first_version",
  "platform",
  "group_name",
  "ip",
  "heard_ts",
  "until_ts",
  "shared_id",
  "group_id",
  "application_id",
];

/**
 * Where a spreadsheet would begin a formula, even in quotes. In many countries it also splits a line at semicolons. East Asian
 * versions accept the wide forms of the signs.
 */
const FORMULA = /(?<=^|[;\t\r\n])(?=[\s"]*[=+\-@＝＋－＠])/g;

const cellOf = (value: string | boolean | null): string =>
  `"${String(value ?? "")
    .replace(FORMULA, "'")
    .replaceAll('"', '""')}"`;

/** Writes hosts as RFC 4180 describes, line by line. An apostrophe keeps a text from being a formula. */
export function* csvLines(
  rows: Iterable<HostRow>,
  timeText: (at: Instant) => string,
): Iterable<string> {
  yield `${COLUMNS.join(",")}\r\n`;
  for (const row of rows) {
    const fields = hostFields(row, timeText);
    yield `${COLUMNS.map((column) => cellOf(fields[column])).join(",")}\r\n`;
  }
}
