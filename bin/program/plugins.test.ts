import { readFileSync, renameSync } from "node:fs";
import { expect, test } from "vitest";
import { orrery, scratch } from "../testing/program.js";

const { at, file } = scratch();
const example = (name: string) => readFileSync(`property-tests/examples/${name}`, "utf8");

test("a plugin works in threads and in verify, and its log can be read without it", async () => {
  const module = file("rebooter.mjs", example("rebooter.mjs"));
  const scenario = file(
    "s.yaml",
    `${example("rebooter.yaml").replace("2m", "30s")}expect: [{ invariant: rebooter-one-host, is: held }]\n`,
  );
  const log = at("run.orlog");
  expect(await orrery("check", scenario, "--seeds", "2", "--workers", "2")).toMatchObject({
    code: 0,
  });
  expect(await orrery("run", scenario, "-q", "--out", log)).toMatchObject({ code: 0 });
  const verified = await orrery("verify", log, "--json");
  expect([verified.code, JSON.parse(verified.out).verdict]).toEqual([0, "same"]);

  renameSync(module, at("moved.mjs"));
  file("rebooter.mjs", "throw new Error('another module was run');");
  const refused = await orrery("verify", log);
  expect(refused.code).toBe(2);
  expect(refused.err).toContain("rebooter.mjs with another content");
  expect(await orrery("verify", log, "--plugin", at("moved.mjs"))).toMatchObject({ code: 0 });
  expect((await orrery("replay", log)).out).toContain("took the rebooter's lock");
});

test("a scenario can expect its plugin's facts, and modules find a global Orrery", async () => {
  file("rebooter.mjs", `import "orrery/core";\n${example("rebooter.mjs")}`);
  const properties = file(
    "properties.mjs",
    'import { unique } from "orrery"; export const always = { found: (now) => now.hosts.length > 0 && unique !== undefined };',
  );
  const run = (kind: string) => {
    const text = `${example("rebooter.yaml")}expect: [{ facts: ${kind}, count: 1..1000, during: 0s.. }]\n`;
    return orrery("run", file("facts.yaml", text), "-q", "--properties", properties);
  };
  expect(await run("rebooter.locked")).toMatchObject({ code: 0, err: "" });
  expect(await run("rebooter.lokced")).toMatchObject({
    code: 2,
    err: expect.stringContaining("Did you mean rebooter.locked?"),
  });
});
