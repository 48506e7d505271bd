import { readdirSync, readFileSync } from "node:fs";
import { XMLParser } from "fast-xml-parser";
import { expect, test } from "vitest";
import { withoutCommands } from "../../check/report/index.js";
import { scratch } from "../testing/program.js";
import { orrery } from "../testing/reused.js";

const { at, file } = scratch();
const MARKUP = "<b>&amp;]]>";

const check = (options: string, ...more: string[]) =>
  orrery("check", "--options", file("orrery.yaml", options), ...more);
const suite = () =>
  new XMLParser({ ignoreAttributes: false, attributeNamePrefix: "", htmlEntities: true }).parse(
    readFileSync(at("out.xml"), "utf8"),
    true,
  ).testsuites.testsuite;

test("a failure is reported in JUnit, runs first in the next check, and passes after a fix", async () => {
  file(
    "ids.mjs",
    `let n = 0; setInterval(() => console.log("say id", "${MARKUP}" + (process.env.FIX === "1.10" ? Math.random() : n++)), 1000);`,
  );
  const options =
    "program: ids.mjs\ncopies: 1\nno_etcd: true\nproperties: [unique:id]\nseeds: 3\nworkers: 1\nfailures: old\njunit: out.xml\n";
  expect(await check(options)).toMatchObject({ code: 1, out: expect.stringContaining("kept as") });
  expect(suite().testcase.failure.message).toContain(`${MARKUP}0`);
  expect((await check(options, "--first-seed", "900")).out).toMatch(
    /--failure \S*seed-[123]-.* still fails.* 1 seed checked/s,
  );
  expect(readdirSync(at("old"))).toHaveLength(1);
  expect(await check(`${options}env: { FIX: 1.10, EMPTY: "", BARE }`, "-n", "2")).toMatchObject({
    code: 0,
    out: expect.stringMatching(/passes now.* 2 seeds checked/s),
  });
  expect(suite()).toMatchObject({ tests: "2", failures: "0", errors: "0", skipped: "0" });
  expect(await check(options, "--program", at("missing.mjs"))).toMatchObject({ code: 2 });
  expect(suite().testcase.error.message).toContain("has not finished");
  await check(options, "--properties", "unique:other");
  expect(suite()).toMatchObject({ failures: "0", errors: "1" });
});

test.each([
  ["", /yaml:1:1: .*no options/],
  ["seeds: 2\nprofile: x", /yaml:2:1: .*the key profile/],
  ["\nseeds: many", /yaml:2:1: .*seeds: many/],
  ["scenario: first-light", /Name scenarios on the command line/],
  ["json: 2", /true or false/],
  ['write: POST / {"a": 1}', /yaml:1:.*single quotes/],
])("the options %j are refused", async (options, message) => {
  expect(await check(options)).toMatchObject({ code: 2, err: expect.stringMatching(message) });
});

test("a server's output is no command for GitHub", () => {
  expect(withoutCommands("  ::error::a\nb ##[error] [::1]")).toBe(
    "  : :error::a\nb ## [error] [::1]",
  );
});
