import { Command } from "commander";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { cluster } from "../../check/cluster/index.js";
import { wordsOfChoices } from "../../sim/scenario/index.js";
import { addOptions, pick, wordsOf } from "./option-table.js";
import { addSubjectOptions, ROWS, readOptions, wordsOfPrograms } from "./options.js";
import { CHANGES, scenarioOptions, VARIANTS } from "./scenario-options.js";
import { EXEC, RESULT, SEARCH } from "./search-options.js";
import { CHOICES, CLIENT, JUDGES, OF_PROGRAM, SOURCES } from "./subject-options.js";

const OTHERS = { ...JUDGES, exec: EXEC, ...SEARCH, ...RESULT, ...VARIANTS, ...CHANGES };

function read(words: readonly string[]) {
  const command = addSubjectOptions(new Command().exitOverride(), { exec: EXEC });
  scenarioOptions(addOptions(command, { ...SEARCH, ...RESULT }));
  return readOptions(command.parse(words, { from: "user" }));
}

const some = <T>(item: fc.Arbitrary<T>) => fc.array(item, { minLength: 1, maxLength: 3 });
// Texts that look like options, or that a list would split, are the ones that get lost.
const text = fc.oneof(
  fc.string({ unit: "binary" }),
  fc.constantFrom("--program", "-n", "--", "a,b", "a=b"),
);
const name = fc.stringMatching(/^-?[a-z][\w=-]*$/);
const port = fc.integer({ min: 1, max: 65_535 });
const request = fc.stringMatching(/^(GET|PUT) \/[!-~]*( [!-~]+)?$/);
const days = fc.integer({ min: 10_000, max: 40_000 }).map((day) => day * 86_400e6);

const VALUES: Record<string, fc.Arbitrary<unknown>> = {
  procfile: name,
  env: some(text).map((values) => values.map((value, i) => `A${i}=${value}`)),
  copies: fc.integer({ min: 1, max: 50 }),
  serves: some(port),
  images: some(name.map((file) => `db=${file}`)),
  databases: some(fc.constantFrom("redis", "postgres://a@b/c")),
  publish: some(port.map((number) => `web:${number}`)),
  prepare: name,
  maxWrites: port,
  ports: some(port),
  ...Object.fromEntries(["write", "read", "delete", "update"].map((key) => [key, request])),
  client: name.map((file) => `${file}.mjs`),
  setup: some(request),
  steps: some(request),
  views: some(request),
  ignore: some(name),
  accept: some(fc.oneof(name, fc.constant("a request was confirmed, but lost"))),
  tests: name,
  openapi: name,
  trial: fc.constantFrom("7", "1-7", "start:2", "POST /a/{id}: race"),
  headers: some(fc.string().map((value) => `a:${value}`)),
  ...Object.fromEntries(["safeguard", "bug"].map((key) => [key, some(name)])),
  limits: fc.constantFrom({ outage: "5s" }, { failures: 0 }, { outage: "1m30s", failures: 7 }),
  rules: fc.constantFrom(2, 3, 4, 5),
  date: days,
  spinAt: some(fc.nat().map((address) => `a@0x${address.toString(16)}`)),
  etcdVersion: fc.constantFrom("3.4", "3.6.16"),
  seeds: port,
  workers: fc.integer({ min: 1, max: 256 }),
  for: port.map((seconds) => seconds * 1e6),
};

/** A new row needs no line here, unless it takes only some texts. */
function valuesOf(table: object) {
  const model = Object.entries(table).map(([key, row]) => {
    const plain = row.choices ? fc.constantFrom(...row.choices) : row.repeats ? some(text) : text;
    return [key, VALUES[key] ?? (row.flags.includes("<") ? plain : fc.constant(row.read("")))];
  });
  return fc.record(Object.fromEntries(model), { requiredKeys: [], noNullPrototype: true });
}

const anyOptions = fc
  .tuple(
    valuesOf({ ...ROWS, ...OTHERS }),
    fc.array(fc.tuple(text, valuesOf(OF_PROGRAM)), { maxLength: 3 }),
  )
  .map(([{ programs: _, ...options }, programs]: [Record<string, unknown>, [string, object][]]) => {
    const without = (values: object, keys: string[]) =>
      Object.fromEntries(Object.entries(values).filter(([key]) => !keys.includes(key)));
    // What belongs to a program is the source's only if there is one, and an upgrade then always is.
    const hasSource = Object.keys(pick(SOURCES, options)).length > 0;
    const own = programs.map(([file, values]) => ({
      file,
      ...without(values, hasSource ? ["upgradeTo", "rollback"] : []),
    }));
    const absent = [
      hasSource ? [] : Object.keys(OF_PROGRAM),
      options.variant === undefined ? [] : "counterfactual",
    ];
    return { ...without(options, absent.flat()), ...(own.length > 0 && { programs: own }) };
  });

test("any options, written as words and read again, are the same value", async () => {
  await fc.assert(
    fc.property(anyOptions, (options: object) => {
      const choices = pick(CHOICES, options);
      const words = [
        ...wordsOfPrograms(options),
        ...wordsOf(OTHERS, options),
        ...wordsOfChoices(choices),
      ];
      expect(read(words)).toEqual(options);
    }),
    { numRuns: 500 },
  );
});

test("options before the first program are its own, unless there is a Procfile", () => {
  const words = "--env A=1 --program a.js --env B=2 --upgrade-to next".split(" ");
  expect(read(words)).toEqual({
    programs: [{ file: "a.js", env: ["A=1", "B=2"], upgradeTo: "next" }],
  });
  expect(read([...words, "--procfile", "P"])).toEqual({
    procfile: "P",
    env: ["A=1"],
    upgradeTo: "next",
    programs: [{ file: "a.js", env: ["B=2"] }],
  });
});

test("each option of the client reaches the scenario under its own name", () => {
  const options = read([
    ...[
      "--ports",
      "80,81",
      "--write",
      "PUT /{key} {value}",
      "--read",
      "GET /{key}",
      "--reads",
      "one",
    ],
    ...[
      "--delete",
      "DELETE /{key}",
      "--update",
      "PUT /{key} {value}",
      "--setup",
      "GET /",
      "--header",
      "a:b",
    ],
  ]);
  const { scenario } = cluster()
    .procfile("samples/server/Procfile")
    .workload(Object(pick(CLIENT, options)));
  expect(scenario.workload).toMatchObject(options);
});
