import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const root = fileURLToPath(new URL("..", import.meta.url));
const tracked = spawnSync("git", ["ls-files", "-z"], { cwd: root, encoding: "utf8" }).stdout ?? "";

// A program that runs in the checkout may leave its own files there. An archive of the sources has no index to ask.
test.skipIf(tracked === "")("the repository has only these top folders", () => {
  const folders = tracked.split("\0").filter((path) => path.includes("/"));
  expect([...new Set(folders.map((path) => path.split("/")[0]))]).toEqual([
    ".ci",
    ".github",
    "adapters",
    "bench",
    "bin",
    "check",
    "core",
    "deploy",
    "docs",
    "guard",
    "property-tests",
    "samples",
    "scenarios",
    "schemas",
    "sim",
    "viz",
  ]);
});
