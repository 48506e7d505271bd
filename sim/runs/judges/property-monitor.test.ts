import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { HostState } from "../../../core/host/index.js";
import type { LogRecord } from "../../../core/kernel/index.js";
import { runs } from "../../../core/kernel/testing/sample.js";
import { viewUnit } from "../../../core/models/systemd/index.js";
import type { Now } from "../../../core/view/now.js";
import { cases } from "../../../property-tests/arbitraries/case.js";
import type { Simulation } from "../../simulation/index.js";
import { runHeader } from "../index.js";
import { property } from "../properties/property.js";
import { PropertyMonitor } from "./property-monitor.js";
import { WatchedRun } from "./watched-run.js";

/** What a property can see, as text. */
function seen({ seconds, leader, quorum, hosts, lockHolders, faults }: Now): string {
  const units = hosts.map((host) => ({ ...host, units: [...host.units] }));
  return JSON.stringify([seconds, leader(), quorum(), units, lockHolders, faults]);
}

/** The same from the states of the machines: who leads, and which hosts run which units. */
function stateOf(hosts: readonly HostState[], names: readonly string[]): unknown {
  const up = hosts.filter(({ power }) => power === "up");
  const leaders = up.flatMap(({ member, config }) => {
    const node = member?.run?.node;
    return node?.role === "leader" ? [{ name: config.name, term: node.term }] : [];
  });
  const [leader] = leaders.sort((left, right) => right.term - left.term);
  const running = names.map((name) =>
    up.flatMap(({ systemd, config }) =>
      viewUnit(systemd, name)?.activeState === "active" ? [config.name] : [],
    ),
  );
  return { leader: leader?.name ?? null, running };
}

test("properties see the same in a run, in its log and in the states of the machines", async () => {
  await fc.assert(
    fc.property(cases(), ({ scenario, seed, plan }) => {
      const names = ["etcd2.service", "fleet.service", ...scenario.units.map(({ name }) => name)];
      const live: string[] = [];
      const replayed: string[] = [];
      const records: LogRecord[] = [];
      const origin = { scenario, seed, plan };
      const watches = property("always", "as in the machines", (now) => {
        live.push(seen(now));
        const running = names.map((name) => now.running(name));
        const inMachines = JSON.stringify(stateOf((run.simulation as Simulation).hosts, names));
        // Comparing texts is faster, since there are thousands of times.
        if (JSON.stringify({ leader: now.leader(), running }) === inMachines) return true;
        throw new Error(`${now.leader()} leads, units run on ${running}; machines: ${inMachines}`);
      });
      const run = new WatchedRun(origin, [watches], { record: (record) => records.push(record) });
      run.advance(scenario.duration);
      const { broken } = run.monitor;
      expect(broken?.kind === "always" ? broken.detail : "").toBe("");
      const reads = property("always", "as in the run", (now) => {
        replayed.push(seen(now));
        return true;
      });
      const replay = new PropertyMonitor(runHeader(origin), [reads]);
      for (const record of records) replay.follow(record);
      expect(replayed).toEqual(live.slice(0, replayed.length));
      expect(replayed.length).toBeGreaterThan(live.length / 2);
    }),
    { numRuns: runs(3) },
  );
});
