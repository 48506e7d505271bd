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
  expect(await orrery("verify", log)).toMatchObject({ code: 0 });

  renameSync(module, at("moved.mjs"));
  file("rebooter.mjs", "throw new Error('another module was run');");
  const refused = await orrery("verify", log);
  expect(refused.code).toBe(2);
  expect(refused.err).toContain("rebooter.mjs with another content");
  expect(await orrery("verify", log, "--plugin", at("moved.mjs"))).toMatchObject({ code: 0 });
  expect((await orrery("replay", log)).out).toContain("took the rebooter's lock");
});
