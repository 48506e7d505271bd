import { expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { type DotenvSpec, keepVariants, loadDotenvs, secretsOf } from "./files.js";
import { referenceTo } from "./secrets.js";

const { at, file } = scratch();
const scenarioOf = (dotenv: DotenvSpec[]) => ({ procfile: { hosts: [], folders: ["."], dotenv } });
const storedAs = (name: string) =>
  scenarioOf([{ module: at(name), prefix: "ENV_LOCAL", names: ["KEY"], hash: "0" }]);
const KEY = referenceTo("ENV_LOCAL", "KEY");

test("the secrets of each variant are masked, but no settings and no examples", () => {
  file(
    ".env.local",
    '\uFEFFexport KEY="hush-local"\r\nNODE_ENV=production\r\nURL=http://localhost:3000',
  );
  file(".env.production", "KEY=hush-other#note");
  file(".env.local.example", "KEY=change-me");
  const { mask } = secretsOf(scenarioOf(keepVariants([at(".")])));
  expect(mask("hush-local")).toBe(KEY);
  expect(mask("hush-other")).not.toContain("hush");
  const harmless = "production http://localhost:3000 change-me";
  expect(mask(harmless)).toBe(harmless);
});

test("a run repeats without a variant, unless a request refers to it", () => {
  const referring = { ...storedAs("absent"), workload: { headers: [`Key: ${KEY}`] } };
  expect(loadDotenvs(storedAs("absent")).ok).toBe(true);
  expect(loadDotenvs(referring).ok).toBe(false);
});

test("on a machine with other values, those are masked", () => {
  file("changed", "KEY=hush-changed");
  expect(loadDotenvs(storedAs("changed")).ok).toBe(true);
  expect(secretsOf(storedAs("changed")).mask("hush-changed")).toBe(KEY);
});
