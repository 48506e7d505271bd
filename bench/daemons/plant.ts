/** Plants mistakes mechanically in the source of a protocol, one at a time, so that nobody chooses them with the search in mind. */
import { readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";

/** By the protocols of check.ts, the file of their servers. */
export const SOURCES: Readonly<Record<string, string>> = {
  "raft-3": "raft.mjs",
  viewstamped: "viewstamped.ts",
  "in-sync": "in-sync.ts",
};

const SEND_AT_ONCE =
  '((_state, out, to, message) => out.effects.push({ kind: "send", to, message }))(s, out,';

const replaced = (line: string, right: RegExp, wrong: string): string[] =>
  right.test(line) ? [line.replace(right, wrong)] : [];

/** Each returns the wrong versions of a line. */
const EDITS: Readonly<Record<string, (line: string) => string[]>> = {
  /** Drops one of the reasons for an early return. */
  guard(line) {
    const [, before, condition = "", after] = /^( +if \()(.*)(\) return;)$/.exec(line) ?? [];
    const reasons = before === undefined ? [] : condition.split(" || ");
    return reasons.map((_, i) => `${before}${reasons.with(i, "false").join(" || ")}${after}`);
  },
  sync: (line) => replaced(line, /\bpersist\(s, out\);/, "{}"),
  timer: (line) => replaced(line, /\b((io\.)?after|awaitLeader)\(.*\);/, "{}"),
  /** Lets a message leave before the stores that precede it are on the disk. */
  swap: (line) => replaced(line, /(?<!function )\b(send|sendSynced)\(s, out,/, SEND_AT_ONCE),
};

/** The wrong sources of a protocol, by names such as `onAppend/sync-1`: the function, the edit, and its number there. */
export function plantedSources(protocol: string): Map<string, string> {
  const lines = readFileSync(new URL(SOURCES[protocol] as string, import.meta.url), "utf8").split(
    "\n",
  );
  const sources = new Map<string, string>();
  let place: string | undefined;
  for (const [i, line] of lines.entries()) {
    place = /^(?:export )?(?:function|const) (\w+)/.exec(line)?.[1] ?? place;
    // The search was tuned on the mistakes that the protocols have by name.
    if (line.includes("mistake")) continue;
    for (const [kind, edit] of Object.entries(EDITS)) {
      const prefix = `${place}/${kind}-`;
      let count = [...sources.keys()].filter((name) => name.startsWith(prefix)).length;
      for (const wrong of edit(line))
        sources.set(`${prefix}${++count}`, lines.with(i, wrong).join("\n"));
    }
  }
  return sources;
}

/** Imports the servers of a protocol with a planted mistake. */
export async function importPlanted<Module>(protocol: string, name: string): Promise<Module> {
  const source = plantedSources(protocol).get(name);
  if (source === undefined) throw new Error(`no mistake ${name} can be planted in ${protocol}`);
  const code = stripTypeScriptTypes(source).replaceAll(
    /"(\.\/[\w-]+)\.js"/g,
    (_, path) => `"${new URL(`${path}.ts`, import.meta.url)}"`,
  );
  return import(`data:text/javascript,${encodeURIComponent(code)}`);
}
