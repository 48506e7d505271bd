import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { CAMPAIGNS } from "./campaigns.js";

const at = (path: string) => new URL(`../../${path}`, import.meta.url);

/** These change how a test runs, and it also runs without them. */
const KNOBS = /_(RUNS|CASES|KILLS|REQUESTS|LAB_HOSTS|SCREENSHOTS|BUGS|NAME|PYTHONS|REWRITE)$/;

test("CI or the soak sets each variable that a test waits for", () => {
  const variables = ["core", "sim", "adapters", "viz", "check", "property-tests", "bin"].flatMap(
    (top) =>
      readdirSync(at(top), { recursive: true, encoding: "utf8" })
        .filter((file) => /\.test\.tsx?$/.test(file))
        .map((file) => readFileSync(at(`${top}/${file}`), "utf8"))
        .flatMap((text) => text.match(/(?<=process\.env\.|program\(")ORRERY_\w+/g) ?? []),
  );
  expect(variables).toContain("ORRERY_ROLLOUT_ALL");
  const setters = readFileSync(at(".ci/run"), "utf8") + JSON.stringify(CAMPAIGNS);
  expect(variables.filter((name) => !KNOBS.test(name) && !setters.includes(`${name}=`))).toEqual(
    [],
  );
});
