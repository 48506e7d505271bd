import * as fc from "fast-check";
import { expect, test } from "vitest";
import { HOUR, MINUTE, SECOND } from "../../../kernel/index.js";
import { bootOutcome, isEligible, nextBoot, SLOT_ORDER } from "../index.js";
import { Cluster, type Host, manifestOf, SETTINGS } from "./testing/cluster.js";
import type { UpdaterCommand } from "./updater-state.js";

function running({ running: slot, disk }: Host): string | null {
  return slot === null ? null : disk[slot].version;
}

function expectBootable({ disk }: Host): void {
  expect(bootOutcome(disk, nextBoot(disk)).boot).toBe("up");
  for (const name of SLOT_ORDER) {
    if (isEligible(disk[name])) expect(disk[name]).toMatchObject({ complete: true });
  }
}

test("a host finds an update, installs it, reboots when it may, and keeps the old slot as a fallback", () => {
  const cluster = new Cluster();
  const host = cluster.addHost("a");
  cluster.run(10 * MINUTE);
  expect(host.versionsBooted).toEqual(["1.0.0", "1.1.0"]);
  expect(host.disk["USR-B"]).toMatchObject({ version: "1.1.0", priority: 2, successful: true });
  expect(host.disk["USR-A"]).toMatchObject({ version: "1.0.0", priority: 1, successful: true });
});

test("a host waits for its wave, and reports once when that is", () => {
  const cluster = new Cluster();
  const [update] = manifestOf("1.1.0").updates;
  if (update === undefined) throw new Error("no update");
  const waves = [
    { seed: 0, at: { seconds: 3_600, nanos: 0 } },
    { seed: 2047, at: { seconds: 10_800, nanos: 0 } },
  ];
  const migrations = [{ from: "1.0.0", to: "1.1.0", run: [] }];
  cluster.manifest = { updates: [{ ...update, waves }], migrations };
  const host = cluster.addHost("a", { settings: { ...SETTINGS, seed: 2047 } });
  cluster.run(2.9 * HOUR);
  expect(running(host)).toBe("1.0.0");
  expect(host.facts.filter(({ kind }) => kind === "bottlerocket.decision")).toEqual([
    {
      kind: "bottlerocket.decision",
      rule: "wave",
      version: "1.0.0",
      earliest: expect.closeTo(3 * HOUR, -4),
    },
  ]);
  cluster.run(3.2 * HOUR);
  expect(running(host)).toBe("1.1.0");
});

test("a version that doesn't boot is tried once, then the old one runs", () => {
  const cluster = new Cluster();
  cluster.broken.add("1.1.0");
  const host = cluster.addHost("a");
  cluster.run(4 * MINUTE);
  expect(host.versionsBooted).toEqual(["1.0.0", "1.1.0", "1.0.0"]);
  expect(running(host)).toBe("1.0.0");
});

// Catches a slot that keeps its flags while it is written, and one that is selected too early.
test("a power cut at any effect leaves a slot that boots, and the update succeeds afterwards", async () => {
  const cuts = fc.array(fc.nat(30), { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(cuts, fc.boolean(), (pauses, second) => {
      const cluster = new Cluster();
      const host = cluster.addHost("a");
      if (second) {
        cluster.run(HOUR);
        cluster.manifest = manifestOf("1.0.0", "1.1.0", "1.2.0");
      }
      const left = [...pauses];
      let since = 0;
      cluster.beforeEffect = () => {
        const cut = left[0];
        if (cut === undefined || since++ < cut) return;
        left.shift();
        since = 0;
        cluster.powerOff(host);
        expectBootable(host);
        cluster.powerOn(host);
      };
      cluster.run(3 * HOUR);
      expectBootable(host);
      expect(running(host)).toBe(second ? "1.2.0" : "1.1.0");
    }),
  );
});

test("the update API refuses what its phase doesn't allow", () => {
  const cluster = new Cluster();
  const host = cluster.addHost("a", { automatic: false });
  cluster.run(MINUTE);
  const failures = () => host.facts.filter(({ kind }) => kind === "bottlerocket.failed");
  cluster.tell(host, { kind: "command", id: 1, command: "activate" });
  cluster.tell(host, { kind: "command", id: 2, command: "reboot" });
  expect(failures()).toMatchObject([{ error: "not-allowed" }, { error: "not-allowed" }]);
  cluster.tell(host, { kind: "command", id: 3, command: "prepare" });
  cluster.tell(host, { kind: "command", id: 4, command: "activate" });
  expect(failures().at(-1)).toMatchObject({ error: "busy" });
  cluster.run(cluster.now + 80 * SECOND);
  expect(host.state.phase).toBe("staged");
  expect(nextBoot(host.disk)?.slot).toBe("USR-A");
  cluster.tell(host, { kind: "command", id: 5, command: "activate" });
  expect(nextBoot(host.disk)?.slot).toBe("USR-B");
  cluster.tell(host, { kind: "command", id: 6, command: "deactivate" });
  expect(nextBoot(host.disk)?.slot).toBe("USR-A");
});

test("an update without a way for the settings is not installed", () => {
  const cluster = new Cluster();
  cluster.manifest = { ...manifestOf("1.1.0"), migrations: [] };
  const host = cluster.addHost("a");
  cluster.run(10 * MINUTE);
  expect(host.disk["USR-B"].version).toBeNull();
  expect(host.facts).toContainEqual({
    kind: "bottlerocket.failed",
    command: "prepare",
    error: "no-migration",
  });
});

/** A host that has found an update, and installs it only on command. */
function withUpdate() {
  const cluster = new Cluster();
  const host = cluster.addHost("a", { automatic: false, checkInterval: HOUR });
  cluster.run(MINUTE);
  const wait = (time: number) => cluster.run(cluster.now + time);
  return {
    cluster,
    host,
    wait,
    command(command: UpdaterCommand): void {
      cluster.tell(host, { kind: "command", id: 1, command });
      wait(SECOND);
    },
    awaited: () => host.state.task?.awaiting ?? 0,
    errors: () =>
      host.facts.flatMap((fact) => (fact.kind === "bottlerocket.failed" ? fact.error : [])),
  };
}

test("a broken transfer continues where it broke off, and fails at the fourth time", () => {
  const { cluster, host, wait, command, awaited, errors } = withUpdate();
  const offsets: number[] = [];
  cluster.beforeEffect = (_, effect) => {
    if (effect.kind === "download") offsets.push(effect.offsetBytes);
  };
  command("prepare");
  for (let tries = 0; tries < 4; tries++) {
    wait(15 * SECOND);
    expect(errors()).toEqual([]);
    cluster.tell(host, { kind: "download-failed", id: awaited() });
  }
  expect(offsets).toEqual([0, 1_000, 1_000, 1_000]);
  expect([errors(), host.state.status]).toEqual([["download-failed"], "UPDATE_AVAILABLE"]);
});

test.each([
  ["download-failed", 30, { kind: "download-done", verdict: "hash-mismatch" }],
  ["write-failed", 65, { kind: "slot-written", verdict: "bad-root-hash" }],
] as const)("a damaged image ends with %s, and cannot be activated", (error, seconds, result) => {
  const { cluster, host, wait, command, awaited, errors } = withUpdate();
  command("prepare");
  wait(seconds * SECOND);
  cluster.tell(host, { ...result, id: awaited() });
  command("activate");
  expect(errors()).toEqual([error, "not-allowed"]);
  expect(isEligible(host.disk["USR-B"])).toBe(false);
});

test("a withdrawn update counts as written, but there is no image to activate", () => {
  const { cluster, host, command, errors } = withUpdate();
  cluster.manifest = manifestOf("1.0.0");
  command("prepare");
  expect(host.state.phase).toBe("staged");
  command("activate");
  expect(errors()).toEqual(["no-image"]);
});

test("refresh fails without a manifest, and prepare without an update", () => {
  const { cluster, command, errors } = withUpdate();
  cluster.manifest = null;
  command("refresh");
  cluster.manifest = manifestOf("1.0.0");
  command("refresh");
  command("prepare");
  expect(errors()).toEqual(["no-manifest", "not-allowed"]);
});
