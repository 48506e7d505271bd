import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { inProcess } from "../../testing/in-process.js";
import { scratch } from "../../testing/program.js";

const { at, file } = scratch();
const shipped = (name: string) =>
  readFileSync(new URL(`../../../guard/${name}`, import.meta.url), "utf8");

test.each([
  ["flatcar", "1.1.0"],
  ["fcos", "1.5.0"],
])("the guard's config boots, and its unit starts, on %s", async (variant, version) => {
  for (const name of ["orrery-guard", "orrery-guard.service"]) file(name, shipped(name));
  const head = `variant: ${variant}\nversion: ${version}`;
  const config = file("guard.bu", shipped("guard.bu").replace(/^variant: .*\n.*/m, head));
  expect(await inProcess("lint", config)).toMatchObject({ code: 0, out: "" });
  const hosts = "[{ name: box, member: false, os: { version: 4230.2.0 }, butane_file: guard.bu }]";
  const scenario = file("s.yaml", `orrery: 1\nname: any\nduration: 1m\nhosts: ${hosts}\n`);
  const { out, err } = await inProcess("run", scenario, "--out", at("a.orlog"), "--overwrite");
  expect(out + err).toMatch(/^cluster +HEALTHY$/m);
  expect((await inProcess("log", at("a.orlog"))).out).toMatch(/orrery-guard.service.* active/);
});
