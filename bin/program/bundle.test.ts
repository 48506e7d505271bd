import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, inject, test } from "vitest";

const dist = join(inject("built"), "dist");

test("the bundle has React's production build, which keeps no measurement of each frame", () => {
  const code = readdirSync(join(dist, "chunks"))
    .map((name) => readFileSync(join(dist, "chunks", name), "latin1"))
    .join();
  expect(new Set(code.match(/(?<=require_react\w*_)(?:production|development)\b/g))).toEqual(
    new Set(["production"]),
  );
});

test("each bundled package comes with its licence", () => {
  const licences = readFileSync(join(dist, "THIRD-PARTY-LICENSES.txt"), "utf8");
  for (const name of ["ink", "yoga-layout", "d3-array", "zod", "@grpc/grpc-js"])
    expect(licences).toContain(`== ${name} `);
});

test("orrery/core is also a plain module, for browsers and bundlers", async () => {
  const path = join(dist, "core/module.js");
  expect(readFileSync(path, "utf8")).not.toMatch(/from "node:/);
  const [plain, loaded] = [await import(path), await import(join(dist, "core/index.js"))];
  expect(Object.keys(plain).sort()).toEqual(Object.keys(loaded).sort());
});

test("an install fetches few packages, and runs no script of theirs", () => {
  const { packages } = JSON.parse(readFileSync("package-lock.json", "utf8"));
  const installed = Object.keys(packages).filter((path) => path !== "" && !packages[path].dev);
  expect(installed.length).toBeLessThan(30);
  expect(installed.filter((path) => packages[path].hasInstallScript)).toEqual([]);
});
