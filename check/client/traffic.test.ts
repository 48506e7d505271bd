import { cpSync } from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { loadPlugins } from "../../sim/index.js";
import { simulateHosts } from "../../sim/runs/index.js";
import { cluster } from "../cluster/index.js";

const { at, file } = scratch();

/** How many turns of the client have reached `first` while it was paused for 4 s. The writes of a burst are one turn. */
async function turnsInPause(lines: string[], paused = ["first"]): Promise<number> {
  cpSync(new URL("testing/store.mjs", import.meta.url), at("store.mjs"));
  file("Procfile", lines.join("\n"));
  const plan = paused.map((host) => ({ at: "10s", for: "4s", kind: "pause", host }));
  const given = cluster({ etcd: false, duration: "50s", faults: { plan } })
    .procfile(at("Procfile"))
    .workload({ ports: [5000, 5100], write: "PUT /{key} {value}", read: "GET /{key}" });
  const { scenario } = given;
  await loadPlugins(scenario);
  const simulation = simulateHosts({ scenario, seed: 1 });
  const turns = new Set<number>();
  simulation.listen((_host, kind, data) => {
    const { server, sent } = data as { server: string; sent: number };
    if (kind === "program.confirmed" && server === "first" && sent > 10e6 && sent < 14e6)
      turns.add(sent);
  });
  simulation.advance(20e6);
  return turns.size;
}

const [ONE, TWO] = [["first: node store.mjs"], ["first: node store.mjs", "second: node store.mjs"]];

test("among several servers, the client goes on while a request waits", async () => {
  const turns = await turnsInPause(TWO);
  expect(turns).toBeGreaterThan(3);
  expect(turns).toBeLessThan(12);
});

test("it hurries while no write is confirmed, up to a limit", async () => {
  const turns = await turnsInPause(TWO, ["first", "second"]);
  expect(turns).toBeGreaterThanOrEqual(12);
  expect(turns).toBeLessThanOrEqual(16);
});

test("it waits for a single server", async () => {
  expect(await turnsInPause(ONE)).toBe(1);
});
