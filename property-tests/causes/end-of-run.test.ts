import { expect, test } from "vitest";
import { remainsOf } from "../../adapters/explain/what-if/index.js";
import { problemsIn } from "../../viz/analysis/incident/index.js";
import { logOf, testedStory } from "./judge.js";

const os = { version: "1.0.0" };
const act = (at: string, action: string) => ({ at, do: action, hosts: "box" });

function run(coreos: object, scenario: object) {
  const cloud_config = `#cloud-config\ncoreos: ${JSON.stringify(coreos)}\n`;
  const hosts = [{ name: "box", os, boot: "10s", cloud_config }];
  return logOf(JSON.stringify({ orrery: 1, name: "s", duration: "10m", hosts, ...scenario }), 1);
}

const setUp = (at: string) => ({ ...act(at, "systemctl"), verb: "start", unit: "setup.service" });
const REBOOT = [act("3m", "reboot")];
const POWER_CYCLE = [act("3m", "power-off"), act("4m", "power-on")];

function runContainer(words: string, actions: readonly object[]) {
  const content = `[Service]\nType=oneshot\nExecStart=/usr/bin/docker run -d ${words}\n`;
  const units = [
    { name: "docker.service", command: "start" },
    { name: "setup.service", content },
  ];
  const images = {
    "db:1": { layers: ["1MB"], exits: "never" },
    "job:1": { layers: ["1MB"], exits: { after: "5m", code: 0 } },
  };
  return run({ units }, { containers: { images }, timeline: [setUp("1m"), ...actions] });
}

test.each([
  ["reboot", REBOOT],
  ["power cycle", POWER_CYCLE],
])("a container that is gone since a %s is named", (_, actions) => {
  const { sentence, next } = testedStory(runContainer("--name cache db:1", actions));
  expect(sentence).toMatch(/^the container cache was down on box .*operator.*nothing started/);
  expect(next).toContain("--restart=always");
});

test.each([
  ["docker restarts it", "--restart=always --name cache db:1", REBOOT],
  ["it has another name", "db:1", [...REBOOT, setUp("5m")]],
  ["it was a job", "job:1", REBOOT],
  ["its host has just booted", "db:1", [act("9m30s", "reboot")]],
])("a container is not missing if %s", (_, words, actions) => {
  expect(problemsIn(runContainer(words, actions))).toEqual([]);
});

test("only a host that is still off is to be switched on", () => {
  expect(testedStory(run({}, { timeline: POWER_CYCLE })).next).not.toContain("switch");
  expect(testedStory(run({}, { timeline: [act("3m", "power-off")] })).next).toContain(
    "switch box on",
  );
});

test("a fallback keeps its cause, and a run that never updates does not prevent it", () => {
  const update = (...actions: readonly object[]) =>
    run(
      { update: { "reboot-strategy": "off" } },
      {
        releases: [os, { version: "2.0.0", size: "1MB" }],
        update: { version: "2.0.0", first_check: "3h..4h" },
        timeline: [act("1m", "attempt-update"), ...actions],
      },
    );
  const { sentence, problem } = testedStory(update(act("4m", "reboot"), act("4m25s", "reboot")));
  expect(sentence).toContain("went back");
  expect(sentence.match(/rebooted/g)).toHaveLength(1);
  expect(problem && remainsOf(update(), problem)).toHaveLength(1);
});
