import { expect, test } from "vitest";
import { explainUnit } from "../../../core/models/fleet/index.js";
import { NO_FAULTS, parseScenario } from "../../../sim/index.js";
import { FleetClient } from "../../protocols/fleet/index.js";
import { causesOf } from "./causes.js";
import { pictureThroughApi } from "./explain.js";
import { simulatedTransport } from "./simulated.js";

const HOST = `
hosts:
  - name: h1
    member: true
    os: { version: 1000.0.0 }
    cloud_config: |
      #cloud-config
      coreos:
        units:
          - { name: etcd2.service, command: start }
          - { name: fleet.service, command: start }
`;

/** The causes for a.service two minutes after it was started with these lines in [Unit]. */
async function causes(lines: string): Promise<readonly string[]> {
  const unit = JSON.stringify(`[Unit]\n${lines}\n[Service]\nExecStart=/usr/bin/a\n`);
  const text = `orrery: 1\nname: causes\nduration: 3m\nunits:\n  a.service: ${unit}\ntimeline:\n  - { at: 1m, do: fleet-start, units: a.service }\n${HOST}`;
  const scenario = parseScenario(text, { file: "causes.yaml" });
  if (!scenario.ok) throw new Error(JSON.stringify(scenario.diagnostics));
  const at = 120_000_000;
  const options = { scenario: scenario.value, seed: 1, plan: NO_FAULTS, at, host: null };
  const client = new FleetClient(await simulatedTransport(options));
  const picture = await pictureThroughApi(client, "a.service");
  const found = await causesOf(client, explainUnit(picture, "a.service"));
  return found.map((reason) => reason.text);
}

test("a unit that requires a missing one says its name", async () => {
  expect(await causes("Requires=b.service")).toEqual([
    "Failed to start a.service: Unit b.service not found.",
    "it requires b.service, which was not found",
  ]);
});

test("a unit whose condition does not hold was skipped", async () => {
  expect(await causes("ConditionPathExists=/nowhere")).toEqual([
    "a.service was skipped because of an unmet condition check.",
  ]);
});

test("a unit that systemd refuses names the setting", async () => {
  expect(await causes("\n[Service]\nExecStartPre=/usr/bin/a %k")).toEqual([
    "Failed to start a.service: Unit a.service has a bad unit file setting.",
    "its file has ExecStartPre=/usr/bin/a %k; expected a specifier that exists, or %% for a percent sign",
  ]);
});

test("a unit that runs needs no causes", async () => {
  expect(await causes("Wants=b.service")).toEqual([]);
});
