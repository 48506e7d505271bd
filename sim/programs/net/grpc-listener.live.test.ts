import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { beforeAll, describe, expect, test } from "vitest";
import { runCase } from "./testing/run.js";

describe("a client sees the same as with the real grpc-js on loopback", () => {
  let real: Readonly<Record<string, unknown>> = {};
  beforeAll(() => {
    const file = fileURLToPath(new URL("testing/grpc.mjs", import.meta.url));
    real = JSON.parse(execFileSync(process.execPath, [file], { encoding: "utf8" }));
  });

  test.each([
    ["calls", "in all kinds of calls, and at a graceful shutdown"],
    ["force", "at a forced shutdown"],
    ["aging", "while the server retires its connections"],
  ])("%s: %s", async (name) => {
    const run = await runCase("grpc.mjs", name, [], "25s");
    expect(run.said("saw")).toEqual(real[name]);
    expect(run.violations).toEqual([]);
    expect(run.said("again")).toEqual([expect.stringContaining("EADDRINUSE")]);
    expect(run.said("stopped")).toHaveLength(name === "calls" ? 1 : 0);
    // A server that has shut down no longer keeps its process alive.
    expect(run.of("program.ended")).toHaveLength(name === "aging" ? 1 : 2);
  });
});
