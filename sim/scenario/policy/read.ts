import type { Diagnostic, Parsed } from "../../../core/kernel/index.js";
import { type Path, SourceDocument } from "../yaml/document.js";
import { reportIssues } from "../yaml/issues.js";
import { checkText } from "../yaml/text.js";
import { type Clause, clausesOf, type Engine, KEY_ROWS, type Reading } from "./keys.js";
import { type Pace, policySchema, type WrittenPolicy } from "./schema.js";

/** A policy file whose keys and values fit the schema. */
export interface PolicyDocument {
  readonly source: SourceDocument;
  readonly written: WrittenPolicy;
  /** As the file has them, without defaults. */
  readonly values: unknown;
}

/** A key of a file that an engine doesn't obey. */
export interface Objection {
  readonly key: string;
  readonly path: Path;
  readonly clause: Clause;
}

/** A failed `render > policy.yaml` leaves such a file. */
function emptyWarning(file: string): Diagnostic {
  return {
    code: "E_SCENARIO_VALUE",
    severity: "warning",
    position: { file, line: 1, column: 1 },
    found: "an empty policy",
    expected: "rules such as waves and health gates",
    advice: "Only the defaults apply. If you mean that, write {} into the file.",
  };
}

/**
 * Reads the keys of a policy file. `resolve` gives them their meaning for a plan or for a driver.
 *
 * @param file - "" if the user has named none
 */
export function readPolicy<Policy>(
  text: string,
  file: string,
  resolve: (document: PolicyDocument, warnings: Diagnostic[]) => Policy,
): Parsed<Policy> {
  const checked = checkText(text, file);
  if (!checked.ok) return checked;
  // In YAML a lone CR ends a line, but the library lets a comment run on over it.
  const source = new SourceDocument(text.replace(/\r(?!\n)/g, "\n"), file);
  const content = source.values();
  const values = content ?? {};
  if (source.problems.length > 0) return { ok: false, diagnostics: source.problems };
  const parsed = policySchema.safeParse(values);
  if (!parsed.success) {
    reportIssues(source, values, parsed.error.issues);
    return { ok: false, diagnostics: source.problems };
  }
  const { warnings } = source;
  if (content == null && file !== "") warnings.push(emptyWarning(file));
  const value = resolve({ source, written: parsed.data, values }, warnings);
  if (source.problems.length > 0) return { ok: false, diagnostics: source.problems };
  return { ok: true, value, warnings };
}

/** The keys of `update`, which may also be at the top. Those of a group take precedence over both. */
export function paceOf(written: WrittenPolicy, group?: string): Pace {
  const { groups, ...common } = written.update;
  return { ...written, ...common, ...(group === undefined ? {} : groups[group]) };
}

function valueAt({ values }: PolicyDocument, path: Path): unknown {
  return path.reduce(
    (map, key) => (map instanceof Object ? Reflect.get(map, key) : undefined),
    values,
  );
}

/** Whether the file has a value there. An empty map is none. */
function has(document: PolicyDocument, path: Path): boolean {
  const value = valueAt(document, path);
  return value !== undefined && JSON.stringify(value) !== "{}";
}

/** The paths of the keys that the file sets in one map. */
export function keysAt(document: PolicyDocument, parent: Path): Path[] {
  return Object.keys(valueAt(document, parent) ?? {})
    .map((key) => [...parent, key])
    .filter((path) => has(document, path));
}

/** Where the value of a key comes from. */
export function pathOf(document: PolicyDocument, key: string, group?: string): Path {
  const path = key.split(".");
  const within = [...(group === undefined ? [] : [["update", "groups", group]]), ["update"]];
  return within.map((parent) => [...parent, ...path]).find((each) => has(document, each)) ?? path;
}

/** Looks up each key of a file in the table of keys. */
export function objectionsOf(
  document: PolicyDocument,
  engine: Engine,
  setting: Pick<Reading, "strategy" | "drains" | "isStaged">,
): Objection[] {
  const { written } = document;
  const scopes = [undefined, ...Object.keys(written.update.groups)];
  return KEY_ROWS.flatMap((row): Objection[] => {
    const { key } = row;
    // A group may obey a key at the top that has no effect on the other hosts, so each place is judged once, for all.
    const places = new Map<string, { readonly path: Path; readonly clause: Clause | undefined }>();
    for (const group of scopes) {
      const path = pathOf(document, key, group);
      if (!has(document, path)) continue;
      const reading = { ...written, ...setting, pace: paceOf(written, group) };
      const clause = clausesOf(row, engine).find(({ when }) => when?.[1](reading) ?? true);
      const id = JSON.stringify(path);
      if (clause === undefined || !places.has(id)) places.set(id, { path, clause });
    }
    const found = [...places.values()].flatMap(({ path, clause }) =>
      clause ? { key, path, clause } : [],
    );
    if (!has(document, [key]) || !has(document, ["update", key])) return found;
    return [
      ...found,
      { key, path: [key], clause: { verdict: "ignored", text: `update.${key} takes precedence` } },
    ];
  });
}

const OBEYING: Readonly<Record<Engine, string>> = {
  rollout: "a rule that orrery rollout can obey",
  predicted: "a rule that orrery rollout can obey",
  plan: "a rule that a plan of this strategy can obey",
};

/** Reports the keys that an engine refuses, and returns those that it ignores. */
export function enforce(
  { source }: PolicyDocument,
  engine: Engine,
  objections: readonly Objection[],
): Objection[] {
  for (const { path, clause } of objections) {
    if (clause.verdict !== "refused") continue;
    source.report(path, "E_SCENARIO_VALUE", path.join("."), OBEYING[engine], clause.text, "key");
  }
  return objections.filter(({ clause }) => clause.verdict === "ignored");
}
