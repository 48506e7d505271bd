import type { z } from "zod";
import { markdownTable } from "../../core/text/words/index.js";
import { scenarioJsonSchema } from "../../sim/scenario/schema/json-schema.js";

type Schema = z.core.JSONSchema.JSONSchema;
type Key = readonly [name: string, schema: Schema];

/** The pages of docs/reference that have tables of a scenario's keys. */
export const KEY_PAGES: readonly string[] = [
  "scenarios.md",
  "faults.md",
  "updates.md",
  "kubernetes.md",
];

/** `<!-- npm run docs:cli writes keys hosts os disk -->` asks for the keys of `hosts`, with those within its `os` and `disk`. */
const BLOCK =
  /^(<!-- npm run docs:cli writes (keys|kinds|faults|budget) (.+) -->)\n[\s\S]*?^<!-- end -->$/gm;

/** Where the manual says more about a key or a kind, by its path. */
const LINKS: Readonly<Record<string, string>> = {
  "etcd.version": "../internals/conformance.md#versions-of-etcd",
  "fleet.enable_grpc": "../../core/models/fleet/README.md#grpc",
  hosts: "#hosts-and-releases",
  releases: "#releases",
  update: "updates.md#groups-and-policies",
  reboot: "updates.md#reboots",
  butane: "butane.md",
  network: "#network",
  processes: "#processes",
  containers: "#containers",
  start: "#start",
  timeline: "#timeline",
  operators: "#timeline",
  faults: "faults.md#plans",
  safeguards: "#safeguards-and-variants",
  counterfactual: "#safeguards-and-variants",
  variants: "#safeguards-and-variants",
  bugs: "known-bugs.md#deliberate-bugs",
  clients: "#clients",
  plugins: "daemons.md#a-plugin-in-a-scenario",
  programs: "programs.md#what-a-program-is",
  procfile: "servers.md#the-procfile",
  workload: "servers.md#the-client",
  without_etcd: "programs.md#without-etcd",
  file_system: "file-systems.md",
  localhost: "programs.md#network",
  quiet_time: "#long-runs",
  accept: "check.md#accept",
  real_addons: "native.md#addons-of-node",
  sometimes: "../guides/scenarios.md#situations",
  expect: "#expectations",
  kubernetes: "kubernetes.md#in-scenarios",
  "network.transport": "faults.md#network",
  "hosts.os.family": "updates.md#other-os-families",
  "hosts.cloud_config": "hosts.md",
  "hosts.butane": "butane.md",
  "hosts.sources": "butane.md",
  "hosts.reboot": "updates.md#reboots",
  "hosts.package_updates": "updates.md#updates-without-a-reboot",
  "hosts.boot_setup": "updates.md#updates-without-a-reboot",
  "faults.budget.optional": "../troubleshooting.md#the-runs-tested-too-little",

  "timeline.rollout": "../../core/models/update/README.md#rollouts-by-a-driver",
  "timeline.disturb-rollout": "../../core/models/update/README.md#rollouts-by-a-driver",
  "timeline.set-policy": "updates.md#groups-and-policies",
};

const root = scenarioJsonSchema() as Schema & { readonly definitions: Record<string, Schema> };

/** A schema and all that it stands for: its alternatives, its definition, and the items of a list or a map. */
function formsOf(schema: Schema): Schema[] {
  const { $ref, items, additionalProperties, anyOf = [], oneOf = [], allOf = [] } = schema;
  const defined = root.definitions[$ref?.split("/").at(-1) ?? ""];
  const inner = [defined, items, additionalProperties, anyOf, oneOf, allOf].flat();
  return [schema, ...inner.flatMap((each) => (typeof each === "object" ? formsOf(each) : []))];
}

function keysOf(schema: Schema): Key[] {
  return formsOf(schema)
    .flatMap(({ properties = {} }) => Object.entries(properties))
    .filter((key): key is [string, Schema] => typeof key[1] === "object");
}

/** The part of a schema at a path such as `hosts.os`. The path `.` is the whole. */
function at(schema: Schema, path: string): Schema {
  return path
    .split(".")
    .filter(Boolean)
    .reduce((outer, name) => {
      const inner = new Map(keysOf(outer)).get(name);
      if (inner === undefined) throw new Error(`the schema of scenarios has no key ${path}`);
      return inner;
    }, schema);
}

const code = (value: unknown): string =>
  `\`${typeof value === "string" ? value : JSON.stringify(value)}\``;

/** Descriptions are plain text for editors, in which a glob must not become emphasis. */
const escaped = (text = ""): string => text.replace(/[|*<]/g, "\\$&");

function linked(path: string, name: string): string {
  const link = LINKS[path === "." ? name : `${path}.${name}`];
  return link === undefined ? code(name) : `[${code(name)}](${link})`;
}

/** Longer lists have a page of their own. */
const MOST_VALUES = 12;

function cellsOf(schema: Schema): [content: string, byDefault: string] {
  const [content = "", inWords] = escaped(schema.description).split(". Default: ");
  const values = [...new Set(formsOf(schema).flatMap((form) => form.enum ?? []))];
  const addsValues =
    values.length <= MOST_VALUES && values.some((value) => !content.includes(String(value)));
  return [
    addsValues ? `${content}. Values: ${values.map(code).join(", ")}` : content,
    inWords ?? (schema.default === undefined ? "" : code(schema.default)),
  ];
}

function keyTable(path: string, keys: readonly Key[]): string {
  return markdownTable(
    ["key", "content", "default"],
    keys.map(([name, schema]) => [linked(path, name), ...cellsOf(schema)]),
  );
}

/** The keys of a schema, each followed by its own keys if it is among the `opened` ones. */
function nestedKeys(schema: Schema, opened: readonly string[], prefix = ""): Key[] {
  return keysOf(schema).flatMap(([name, inner]): Key[] => [
    [prefix + name, inner],
    ...(opened.includes(name) ? nestedKeys(inner, opened, `${prefix}${name}.`) : []),
  ]);
}

/** One alternative of a list whose entries differ by a key such as `kind` or `do`. */
interface Kind {
  readonly names: readonly string[];
  readonly about: string;
  readonly keys: readonly Key[];
}

function kindsOf(path: string, tag: string): Kind[] {
  return formsOf(at(root, path))
    .filter(({ properties }) => properties !== undefined)
    .map((form) => {
      const { const: name, enum: names = [name], description } = at(form, tag);
      const keys = keysOf(form).filter(([key]) => key !== tag);
      return { names: names.map(String), about: escaped(description), keys };
    });
}

function described([name, schema]: Key): string {
  const [content, byDefault] = cellsOf(schema);
  return `${code(name)}: ${content}${byDefault && `. Default: ${byDefault}`}`;
}

/** Splits off the keys that three or more kinds have with the same meaning, so that each is explained once. */
function shareKeys(kinds: readonly Kind[]): { shared: Key[]; cellOf: (kind: Kind) => string } {
  const all = kinds.flatMap(({ keys }) => keys);
  const counts = new Map<string, number>();
  for (const text of all.map(described)) counts.set(text, (counts.get(text) ?? 0) + 1);
  const uses = (key: Key): number => counts.get(described(key)) ?? 0;
  const shared = all
    .filter((key) => uses(key) >= 3)
    .sort((a, b) => uses(b) - uses(a))
    .filter(([name], index, sorted) => sorted.findIndex(([other]) => other === name) === index);
  const isShared = (key: Key): boolean =>
    shared.some((other) => described(other) === described(key));
  const cellOf = ({ keys }: Kind): string => {
    const named = keys.filter((key) => isShared(key) && uses(key) < kinds.length);
    const own = keys.filter((key) => !isShared(key)).map(described);
    return [named.map(([name]) => code(name)).join(", "), ...own].filter(Boolean).join("<br>");
  };
  return { shared, cellOf };
}

/** Joins the rows that differ only in their first cell. */
function joinAlike(rows: readonly (readonly string[])[]): string[][] {
  const names = new Map<string, string[]>();
  for (const [name = "", ...cells] of rows) {
    const rest = JSON.stringify(cells);
    names.set(rest, [...(names.get(rest) ?? []), name]);
  }
  return [...names].map(([rest, alike]) => [alike.join(", "), ...JSON.parse(rest)]);
}

function kindTables(
  path: string,
  tag: string,
  kinds: readonly Kind[],
  hasEffects: boolean,
): string {
  const { shared, cellOf } = shareKeys(kinds);
  const rows = kinds.map((kind) => [
    kind.names.map((name) => linked(path, name)).join(", "),
    ...(hasEffects ? [kind.about] : []),
    `${path}.${kind.names[0]}` in LINKS ? "see there" : cellOf(kind),
  ]);
  const head = [code(tag), ...(hasEffects ? ["effect"] : []), "further keys"];
  return `${keyTable(path, shared)}\n\n${markdownTable(head, joinAlike(rows))}`;
}

/** The keys of a planned fault that a budget has under other names. Those without one are drawn. */
const IN_BUDGET: Readonly<Record<string, readonly string[]>> = {
  id: [],
  at: [],
  host: ["hosts"],
  between: ["hosts"],
  isolate: [],
  unit: ["units"],
  port: ["ports"],
};

/** The page derives the keys of a budget's kinds from those of a plan. @throws Error if a kind has other keys */
function assertKeysAsInPlan([kind, schema]: Key): void {
  const planned = kindsOf("faults.plan", "kind").find(({ names }) => names.includes(kind));
  const derived = planned?.keys.flatMap(([name]) => IN_BUDGET[name] ?? [name]) ?? [];
  const expected = ["count", ...derived].sort().join(", ");
  const found = keysOf(schema)
    .map(([name]) => name)
    .sort()
    .join(", ");
  if (found !== expected) {
    throw new Error(`a budget's ${kind} has the keys ${found}, but faults.md implies ${expected}`);
  }
}

/** A budget has its limits and the kinds of faults side by side. Only the limits need a table. */
function budgetTable(path: string): string {
  const keys = keysOf(at(root, path));
  const limits = keys.filter(([, schema]) => schema.properties === undefined);
  keys.filter((key) => !limits.includes(key)).forEach(assertKeysAsInPlan);
  return keyTable(path, limits);
}

function tablesFor(form: string, [path = ".", ...words]: readonly string[]): string {
  if (form === "keys") return keyTable(path, nestedKeys(at(root, path), words));
  if (form === "budget") return budgetTable(path);
  const [tag = "kind"] = words;
  // The effects of faults need more words than an editor's hint has, so their page explains them.
  return kindTables(path, tag, kindsOf(path, tag), form !== "faults");
}

/** Returns a page with current tables between its marks. @throws Error if a mark names an unknown key */
export function withKeyTables(page: string): string {
  return page.replace(BLOCK, (_, mark: string, form: string, words: string) =>
    [mark, tablesFor(form, words.split(" ")), "<!-- end -->"].join("\n\n"),
  );
}
