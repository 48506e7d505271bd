import { expect, test } from "vitest";
import { MINUTE } from "../../core/kernel/index.js";
import { simulateHosts } from "../runs/index.js";
import { scenarioOf } from "../scenario/testing.js";

function simulate(timeline: string, defects = "") {
  const scenario = scenarioOf(`orrery: 1
name: back
duration: 1h
hosts: [{ name: h, os: { family: rauc, version: "1" }, boot: 2s..3s, install: 10s }]
releases: [{ version: "2", defects: [${defects}] }]
start: {}
timeline: [${timeline}]
`);
  const endings: unknown[] = [];
  const simulation = simulateHosts(
    { scenario, seed: 1 },
    {
      record({ kind, data }) {
        if (kind === "rollout.ended") endings.push(data);
      },
    },
  );
  simulation.advance(simulation.at + 20 * MINUTE);
  const { reading, note } = simulation.operator.drivers.hosts.look(0);
  return { version: reading.status?.version, note, ended: endings.at(-1) };
}

const UPDATE = '{ at: 0s, do: rollout, to: "2", guard: true }';
const BACK = "{ at: 5m, do: rollout, back: true }";

test("a way back without `to` leaves the last release, as --back does", () => {
  expect(simulate(`${UPDATE}, ${BACK}`)).toMatchObject({
    version: "1",
    ended: { outcome: "done", version: "2" },
  });
});

test("a way back is refused if no host has kept a release", () => {
  expect(simulate(BACK).ended).toMatchObject({ outcome: "refused", cause: "no-kept-slot" });
});

test("the guard returns a host that a killed driver has left armed", () => {
  const timeline = `${UPDATE}, { at: 5s, do: kill-rollout }, { at: 1m, do: reboot, hosts: h }`;
  const { version, note } = simulate(timeline, "{ kind: no-ssh }");
  expect([version, note?.failure?.detail]).toEqual(["1", expect.stringContaining("guard unit")]);
});
