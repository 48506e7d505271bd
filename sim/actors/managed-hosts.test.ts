import { expect, test } from "vitest";
import { SECOND } from "../../core/kernel/index.js";
import type { Step } from "../../core/operate/rollout/index.js";
import { simulateHosts } from "../runs/index.js";
import { scenarioOf } from "../scenario/testing.js";

/** One host with RAUC, and a driver without any care. */
function lab(defects = "") {
  const scenario = scenarioOf(`orrery: 1
name: rauc
duration: 1h
hosts: [{ name: h, os: { family: rauc, version: "1", attempts: 2 }, boot: 2s..3s, install: 10s }]
releases: [{ version: "2", defects: [${defects}] }, { version: "3" }]
start: {}
`);
  const simulation = simulateHosts({ scenario, seed: 1 });
  const { hosts } = simulation.operator.drivers;
  const claim = { driver: "me", beat: 1, expires: SECOND };
  hosts.claim(0, { kind: "claim", host: "h", claim, replaces: null });
  const replies: string[] = [];
  const status = () => hosts.look(0).reading.status;
  const wait = (seconds: number) => simulation.advance(simulation.at + seconds * SECOND);
  return {
    replies,
    status,
    violated: () => simulation.invariants.violations.map(({ invariant }) => invariant),
    slots: () =>
      status()?.slots.map((s) => `${s.version} ${s.state}${s.isBooted ? " booted" : ""}`),
    step(step: Step, seconds = 20, { driver = "me", bootId = status()?.bootId ?? "" } = {}) {
      const change = {
        kind: "change",
        host: "h",
        driver,
        bootId,
        step,
        before: null,
        after: null,
      } as const;
      hosts.change(0, change, { version: "2" }, (result) => replies.push(result));
      wait(seconds);
    },
    cutPower() {
      simulation.powerOff(0, 0, false);
      simulation.powerOn(0);
      wait(20);
    },
  };
}

const install = (version: string): Step => ({ kind: "install", version, slot: "" });
const REBOOT: Step = { kind: "reboot" };

test("a release that panics uses its attempts, and the old slot boots", () => {
  const host = lab("{ kind: panic-on-boot, after: 1s }");
  host.step(install("2"));
  expect(host.slots()).toEqual(["1 good booted", "2 trying"]);
  host.step(REBOOT);
  expect(host.slots()).toEqual(["1 good booted", "2 bad"]);
});

test("after a power cut in an installation the target is bad", () => {
  const host = lab();
  host.step(install("2"), 5);
  host.cutPower();
  expect(host.slots()).toEqual(["1 good booted", "null bad"]);
  expect(host.replies).toEqual(["unknown"]);
});

test.each([
  ["damaged-image", "1 good"],
  ["install-fails", "null bad"],
])("after the defect %s the other slot is %s", (kind, other) => {
  const host = lab(`{ kind: ${kind} }`);
  for (const step of [install("3"), REBOOT, { kind: "mark-good", slot: "rootfs.1" } as const])
    host.step(step);
  host.step(install("2"));
  expect(host.slots()).toEqual([other, "3 good booted"]);
  expect(host.replies.at(-1)).toBe("failed");
});

test("boots that nobody marks good use up the only slot", () => {
  const host = lab();
  for (let boot = 0; boot < 3; boot++) host.cutPower();
  expect(host.status()).toBeNull();
  expect(host.violated()).toEqual(["update-bootable-slot"]);
});

test("a change needs the claim and the present boot", () => {
  const host = lab();
  host.step(REBOOT, 0, { driver: "other" });
  host.step(REBOOT, 0, { bootId: "earlier" });
  expect(host.replies).toEqual(["fenced", "stale"]);
});

test("a second reboot is found, and so is an installation over the last good slot", () => {
  const host = lab();
  host.step(install("2"));
  host.step(REBOOT);
  expect(host.violated()).toEqual([]);
  host.step(install("3"));
  expect(host.violated()).toEqual(["driver-good-slot"]);
  const again = lab();
  for (const step of [install("2"), REBOOT, REBOOT]) again.step(step);
  expect(again.violated()).toEqual(["driver-one-reboot"]);
});
