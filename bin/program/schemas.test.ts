import { readFileSync } from "node:fs";
import { Ajv2020 } from "ajv/dist/2020.js";
import { beforeAll, expect, test } from "vitest";
import { FAILS, HOLDS, orrery, scratch, smallScenario } from "../testing/program.js";

const { at, file } = scratch();
const FILES: Readonly<Record<string, string>> = {
  PASSES: file("passes.yaml", smallScenario(HOLDS, "16s")),
  FAILS: file("fails.yaml", smallScenario(FAILS, "21s")),
  LOG: at("run.orlog"),
};
const wordsOf = (line: string): string[] => line.split(" ").map((word) => FILES[word] ?? word);

beforeAll(async () => {
  expect(await orrery(...wordsOf("run PASSES -q --out LOG"))).toMatchObject({ code: 0 });
});

/** The shipped schemas allow further fields, because a later release may add some. Here each field must be described. */
function closed(key: string, value: unknown): unknown {
  const isObject = key !== "properties" && Array.isArray(Object(value).required);
  return isObject ? { ...Object(value), additionalProperties: false } : value;
}

function mistakesIn(output: unknown, name: string): string[] {
  const text = readFileSync(new URL(`../../schemas/${name}.schema.json`, import.meta.url), "utf8");
  const validate = new Ajv2020({ allErrors: true }).compile(JSON.parse(text, closed));
  validate(output);
  return (validate.errors ?? []).map(
    ({ instancePath, message, params }) => `${instancePath} ${message} ${JSON.stringify(params)}`,
  );
}

test.each([
  ["check", "check PASSES --seeds 1 --workers 1"],
  ["check", "check FAILS --seeds 1 --workers 1"],
  ["run", "run FAILS"],
  ["plan-rollout", "plan rollout sample:hosts --to 2.0.0 --seeds 5"],
  ["plan-rollout", "plan rollout sample:cluster --seeds 5"],
  ["plan-capacity", "plan capacity sample:cluster --fit cpu=1 --lose host --down 1"],
  ["plan-capacity", "plan capacity sample:cluster --find nodes"],
  ["plan-capacity", "plan capacity sample:cluster --growth 30%/quarter --horizon 1y"],
  ["plan-drain", "plan drain sample:cluster"],
  ["status", "status --hosts sample:hosts"],
  ["explain", "explain sample:outage"],
  ["explain", "explain LOG host/n-1"],
  ["explain", "explain LOG unit/etcd2.service"],
])("the schema %s describes the output of %s", async (name, line) => {
  const { out } = await orrery(...wordsOf(line), "--json");
  expect(mistakesIn(JSON.parse(out), name)).toEqual([]);
});

test("a missing field, a wrong type and an unknown field are mistakes", () => {
  expect(mistakesIn({ pods: "4", more: 1 }, "plan-drain").join()).toMatch(
    /required property 'verdict'.*"more".*\/pods must be number/,
  );
});
