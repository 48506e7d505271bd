import { expect, test } from "vitest";
import { healthOf } from "../../viz/report/health.js";
import { logOf, testedStory } from "./judge.js";

const INSTALL = "[Install]\nWantedBy=multi-user.target\n";
const REBOOT = "systemctl reboot";
const STAMP = "ConditionPathExists=!/var/done";
const WEB = {
  name: "web.service",
  enabled: true,
  contents: `[Service]\nExecStart=/bin/web\n${INSTALL}`,
};

function tune(condition: string, commands: readonly string[], enabled = true) {
  const lines = commands.map((command) => `ExecStart=/usr/bin/${command}\n`).join("");
  const contents = `[Unit]\n${condition}\n[Service]\nType=oneshot\n${lines}${INSTALL}`;
  return { name: "tune.service", enabled, contents };
}

function run(units: readonly object[], timeline: readonly object[] = []) {
  const storage = { files: [{ path: "/var/todo", contents: { inline: "x" } }] };
  const butane = JSON.stringify({
    variant: "fcos",
    version: "1.6.0",
    storage,
    systemd: { units: [...units, WEB] },
  });
  const hosts = ["a", "b"].map((name) => ({
    name,
    member: false,
    os: { version: "42.20250803.3.0" },
    butane,
  }));
  return logOf(JSON.stringify({ orrery: 1, name: "s", duration: "10m", hosts, timeline }), 1);
}

test.each([
  [STAMP, "touch /var/done"],
  [STAMP, "mkdir -p -m 700 /var/done"],
  [STAMP, "install -D -m 644 /dev/null /var/done"],
  [STAMP, "cp /var/todo /var/done"],
  [STAMP, "sh -c 'mkdir -p /var && touch /var/done'"],
  [STAMP, "sh -c 'tool; touch /var/done; reboot'"],
  ["ConditionPathExists=/var/todo", "rm -f /var/todo"],
  ["ConditionPathExists=/var/todo", "mv /var/todo /var/done"],
  ["", "sh -c 'if [ ! -f /var/done ]; then touch /var/done; reboot; fi'"],
])("a unit with %j that runs %s reboots once", (condition, command) => {
  const log = run([tune(condition, command.includes("reboot") ? [command] : [command, REBOOT])]);
  expect(log.latest.hosts.map(({ boots }) => boots)).toEqual([2, 2]);
});

test.each([
  ["unhealthy", "", ["tool", REBOOT]],
  ["unhealthy", "", ["sh -c 'sleep 100; reboot'"]],
  ["unhealthy", STAMP, ["touch /var/other", REBOOT]],
  ["unhealthy", "ConditionPathExists=!/run/done", ["tool", "touch /run/done", REBOOT]],
  ["unhealthy", "ConditionPathExists=!/tmp/done", ["touch /tmp/done", REBOOT]],
  ["unknown", STAMP, ["tool", REBOOT]],
  ["unknown", STAMP, ["sh -c 'echo x > /var/done; sleep 20; reboot'"]],
  ["unknown", "ConditionFirstBoot=yes", [REBOOT]],
  ["unknown", "", ["sh -c 'needs-reboot && reboot'"]],
])("a loop is %s with %j and %j", (state, condition, commands) => {
  const log = run([tune(condition, commands)]);
  expect(healthOf(log).state).toBe(state);
  expect(testedStory(log).sentence).toContain("tune.service");
});

const act = (at: string, verb: string) => ({
  at,
  do: "systemctl",
  hosts: ["a", "b"],
  verb,
  unit: "tune.service",
});

test("reboots by a timer or an operator are no loop", () => {
  const unit = tune("", [REBOOT], false);
  const timer = {
    name: "tune.timer",
    enabled: true,
    contents: `[Timer]\nOnBootSec=1m\n${INSTALL}`,
  };
  const starts = ["2m", "4m", "6m"].map((at) => act(at, "start"));
  for (const log of [run([unit, timer]), run([unit], starts)]) {
    expect(log.latest.hosts[0]?.boots).toBeGreaterThan(3);
    expect(JSON.stringify(healthOf(log))).not.toContain("loop");
  }
});
