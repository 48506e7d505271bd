import { expect, test, vi } from "vitest";
import { withFitterEngine } from "./engines.js";
import type { Tally } from "./tally.js";

// Loading would look for the programs, and for the native engine. The setup of the tests has imported the real module.
vi.hoisted(() => vi.resetModules());
vi.mock("../../simulation/index.js", () => ({ loadPlugins: async () => ({ ok: true }) }));

const STRAYED = "index.js went on after it had waited for something that is not simulated";

async function engineAfter(detail: string, addons: string[]) {
  const scenario = { programs: [{ module: "index.js" }], procfile: { hosts: ["web"] } };
  const tally = {
    subject: { scenario },
    doubts: null,
    tested: { programs: [{ name: "index.js", addons }] },
    firstFailed: { first: { detail } },
  };
  return (await withFitterEngine(tally as unknown as Tally))?.programs?.[0];
}

test("a server whose addon calls back from a real thread moves to the native engine", async () => {
  expect(await engineAfter(STRAYED, ["bcrypt.node"])).toMatchObject({
    engine: "native-node",
    reason: "its addon bcrypt.node works in real threads",
  });
});

test("it stays if it has no addon, or has failed in another way", async () => {
  expect(await engineAfter(STRAYED, [])).toBeUndefined();
  expect(await engineAfter("a confirmed write was lost", ["bcrypt.node"])).toBeUndefined();
});
