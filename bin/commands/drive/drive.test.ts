import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as turn } from "node:timers/promises";
import { NEVER } from "rxjs";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { openLog } from "../../../adapters/files/orlog/index.js";
import {
  type LiveClock,
  LiveWorld,
  packRoutine,
  Recorder,
  type RunningMachine,
} from "../../../adapters/live/index.js";
import { rederive } from "../../../adapters/live/testing/rederive.js";
import { EtcdShadow, SystemdShadow, withChanges } from "../../../adapters/twin/fleet/index.js";
import { DriveOutcome } from "../../../adapters/twin/fleet/outcome.js";
import { FleetPerformer } from "../../../adapters/twin/fleet/perform.js";
import type { SystemdPort } from "../../../adapters/twin/fleet/ports.js";
import { isRoutine } from "../../../adapters/twin/fleet/routine.js";
import { SECOND } from "../../../core/kernel/index.js";
import {
  createUnitFile,
  FLEET_DEFAULTS,
  type FleetProfile,
  type FleetStimulus,
  fleetd,
  parseUnit,
  schedule,
  writeJob,
  writeTargetState,
} from "../../../core/models/fleet/index.js";
import { openSegments } from "../../flags/recording.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-drive-test-"));
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => vi.useRealTimers());

const ORIGIN = { program: "orrery drive", started: "2026-01-01T00:00:00.000Z" };
const MACHINE = "a".repeat(32);
const TEXT = "[Service]\nExecStart=/bin/sleep 1000\n";

function emptyHost(): SystemdPort {
  return new SystemdShadow({
    changes: NEVER,
    request: async ({ call }) =>
      call === "read-units"
        ? { ok: true, call: "files", files: [] }
        : { ok: true, call: "units", units: [] },
  });
}

/** Runs a fleetd with one unit for some minutes of a clock of its own. Returns the changes of the host. */
async function runFleet(
  recorder: Recorder,
  minutes: number,
  profile: FleetProfile,
  host = emptyHost(),
): Promise<string[]> {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"], now: 0 });
  const clock: LiveClock = {
    now: () => Date.now() * 1000,
    after(delay, call) {
      const timer = setTimeout(call, delay / 1000);
      return () => clearTimeout(timer);
    },
  };
  const etcd = new EtcdShadow(null, clock.now);
  const parsed = parseUnit(TEXT);
  const hash = parsed.ok ? parsed.unit.hash : "";
  const { keyPrefix } = FLEET_DEFAULTS;
  for (const request of [
    createUnitFile(keyPrefix, hash, TEXT),
    writeJob(keyPrefix, "web.service", hash),
    writeTargetState(keyPrefix, "web.service", "launched"),
    schedule(keyPrefix, "web.service", MACHINE),
  ])
    etcd.call(request, SECOND, () => {});
  const changes: string[] = [];
  const performer = new FleetPerformer(
    etcd,
    withChanges(host, ({ call }) => changes.push(call)),
    () => {},
  );
  const world = new LiveWorld(recorder, clock, (error) => expect.fail(String(error)));
  const config = { ...FLEET_DEFAULTS, machineId: MACHINE, profile };
  const seat: RunningMachine<FleetStimulus> = world.run("h1", fleetd, config, (effect, cause) => {
    performer.perform(effect, (stimulus) => seat.deliver(stimulus, cause));
  });
  seat.deliver({ kind: "start" }, null);
  for (let second = 0; second < minutes * 60; second++) {
    for (let i = 0; i < 20; i++) await turn();
    vi.advanceTimersByTime(1000);
  }
  world.stop();
  performer.close();
  recorder.end();
  return changes;
}

function verified(path: string) {
  const opened = openLog(path);
  if (!opened.ok) throw new Error(`cannot open ${path}`);
  const records = [...opened.value.records()];
  opened.value.close();
  return { ...rederive(records), kinds: records.map(({ kind }) => kind) };
}

test("packing makes the log of an idle cluster ten times smaller, and verify finds every record", async () => {
  const [plain, packed] = [join(folder, "plain"), join(folder, "packed")];
  const open = (path: string) => openSegments(path, ORIGIN, { bytes: 1e9, files: 2 }).sink;
  await runFleet(new Recorder(open(plain)), 5, "faithful");
  await runFleet(new Recorder(packRoutine(open(packed), isRoutine)), 5, "faithful");
  expect(statSync(packed).size * 10).toBeLessThan(statSync(plain).size);
  expect({ ...verified(packed), kinds: [] }).toEqual({ ...verified(plain), ok: true, kinds: [] });
});

test.each(["faithful", "fixed"] as const)(
  "each file of a rotated log is private, verifies alone and knows the units (%s)",
  async (profile) => {
    const own = mkdtempSync(join(folder, "rotated-"));
    const segments = openSegments(join(own, "log"), ORIGIN, { bytes: 30_000, files: 3 });
    await runFleet(new Recorder(segments.sink, 0, 0, segments), 2, profile);
    expect(readdirSync(own).sort()).toEqual(["log", "log.1", "log.2"]);
    for (const name of readdirSync(own)) {
      expect(statSync(join(own, name)).mode & 0o777).toBe(0o600);
      const result = verified(join(own, name));
      expect(result).toMatchObject({ ok: true });
      expect(result.kinds).toContain("fleet.unit-state");
    }
    expect(verified(join(own, "log.1")).effects).toBeGreaterThan(20);
  },
);

test("rotation never replaces a file that is not one of its own", () => {
  writeFileSync(join(folder, "mine.1"), "notes\n");
  expect(() => openSegments(join(folder, "mine"), ORIGIN, { bytes: 1, files: 2 })).toThrow(
    "mine.1",
  );
});

test("a new fleetd changes nothing on a host that already runs its units", async () => {
  const host = emptyHost();
  const nowhere = () => new Recorder({ write: () => {}, flush: () => {}, close: () => {} });
  expect(await runFleet(nowhere(), 0.2, "faithful", host)).toEqual([
    "write-unit",
    "daemon-reload",
    "start",
  ]);
  expect(await runFleet(nowhere(), 0.2, "faithful", host)).toEqual([]);
});

test("the exit code tells of hosts never reached, and of tasks that failed and did not succeed later", () => {
  const outcome = new DriveOutcome(["h1"]);
  expect(outcome.code()).toBe(2);
  outcome.note("h1", { kind: "link.up", machine: "m", rebooted: false });
  outcome.note("h1", { kind: "fleet.registered", machine: "m" });
  const task = { task: "LoadUnit", unit: "a.service" } as const;
  outcome.note("h1", { kind: "fleet.task-failed", ...task, error: "IOError" });
  expect([outcome.code(), outcome.problems()]).toEqual([1, ["failed: h1: LoadUnit a.service"]]);
  outcome.note("h1", { kind: "fleet.task", ...task, reason: "" });
  expect(outcome.code()).toBe(0);
});
