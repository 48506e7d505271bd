import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { afterAll, expect, test, vi } from "vitest";
import { DAY, MINUTE, stepInPlace } from "../../../core/kernel/index.js";
import { runs } from "../../../core/kernel/testing/sample.js";
import {
  firstChanges,
  hostCount,
  type Question,
  type ServerState,
  updateServer,
} from "../../../core/operate/update-server/index.js";
import { course } from "../../../core/operate/update-server/testing/course.js";
import { byAda, FLATCAR, omaha } from "../../../core/operate/update-server/testing/questions.js";
import { openLog } from "../../files/orlog/index.js";
import { readServiceState } from "../testing/read-state.js";
import { DataFolder } from "./folder.js";
import { copyData, FolderStorage, rederiverFor, StoredService } from "./index.js";
import { firstSnapshot } from "./recover.js";
import { encodeSnapshot, readSnapshot } from "./snapshot.js";
import { accept } from "./storage.js";

const root = mkdtempSync(join(tmpdir(), "orrery-store-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const newFolder = () => new DataFolder(mkdtempSync(join(root, "data-")));
const bytesOf = (state: ServerState) => Buffer.concat(encodeSnapshot({ state, seq: 0, at: 0 }));

function open({ path }: DataFolder, more = {}) {
  const onLost = (error: unknown) => expect.unreachable(String(error));
  return StoredService.open(new FolderStorage(path), {
    zones: () => null,
    keepBytes: 1e9,
    warn() {},
    onLost,
    ...more,
  });
}

/** Runs a service several times. Each time, one more host gets a grant. */
async function used(starts: number, more = {}) {
  const folder = newFolder();
  for (let start = 0; start < starts; start++) {
    const service = await open(folder, more);
    const changes = [
      ...firstChanges(),
      FLATCAR.policy(),
      FLATCAR.release("2.0.0"),
      FLATCAR.publish("2.0.0"),
    ];
    if (start === 0) await Promise.all(changes.map((change) => service.ask(byAda(change))));
    await service.ask(omaha(`host-${start}`, "1.0.0"));
    await service.close();
  }
  return folder;
}

const hostsIn = ({ path }: DataFolder) => hostCount(readServiceState(path)?.state as ServerState);

function expectVerified(folder: DataFolder) {
  for (const number of folder.numbers("log")) {
    const reader = accept(openLog(folder.file("log", number)));
    expect(rederiverFor(reader)?.pushAll(reader.records())).toMatchObject({ ok: true });
    reader.close();
  }
}

test("a service that is restored from a snapshot goes on like one that never stopped", async () => {
  const folder = newFolder();
  mkdirSync(join(folder.path, "snapshots"));
  const property = fc.property(course, fc.nat(), (steps, cut) => {
    const { state } = firstSnapshot(0);
    for (const [stimulus, now] of steps.slice(0, cut % steps.length))
      stepInPlace(updateServer, state, stimulus, now);
    writeFileSync(folder.file("snapshots", 1), gzipSync(bytesOf(state)));
    const restored = readSnapshot(folder, 1)?.state as ServerState;
    expect(restored.apps).toEqual(state.apps);
    for (const [stimulus, now] of steps.slice(cut % steps.length)) {
      const [left, right] = [restored, state].map((each) =>
        JSON.stringify(stepInPlace(updateServer, each, stimulus, now)),
      );
      expect(left).toBe(right);
    }
    expect(bytesOf(restored).toString()).toBe(bytesOf(state).toString());
  });
  await fc.assert(property, { numRuns: runs(200) });
});

test("a log that is cut anywhere is continued, and can still be verified", async () => {
  const whole = await used(1);
  rmSync(whole.file("snapshots", 2));
  const text = readFileSync(whole.file("log", 1), "latin1");
  const lineEnds = [...text.matchAll(/\n/g)].map(({ index }) => index + 1);
  for (const cut of [0, 30, ...lineEnds.slice(-8).flatMap((end) => [end - 9, end])]) {
    const folder = newFolder();
    cpSync(whole.path, folder.path, { recursive: true });
    truncateSync(folder.file("log", 1), cut);
    await (await open(folder)).close();
    expectVerified(folder);
    expect(hostsIn(folder)).toBe(/"server\.omaha".*\n/.test(text.slice(0, cut)) ? 1 : 0);
  }
});

test("old files are dropped, and the log still makes up for a damaged snapshot", async () => {
  const folder = await used(4, { keepBytes: 0 });
  expect([folder.numbers("log"), folder.numbers("snapshots")]).toEqual([[4], [4, 5]]);
  expectVerified(folder);
  truncateSync(folder.file("snapshots", 5), 100);
  expect(hostsIn(folder)).toBe(4);
  rmSync(folder.file("snapshots", 4));
  await expect(open(folder)).rejects.toThrow(/no intact snapshot/);
});

test("a damaged log, a newer snapshot and a folder in use are refused, and stay as they are", async () => {
  const folder = await used(1);
  writeFileSync(folder.file("snapshots", 2), gzipSync('{"format":3}\n'));
  await expect(open(folder)).rejects.toThrow(/E_LOG_VERSION/);
  rmSync(folder.file("snapshots", 2));
  const damaged = readFileSync(folder.file("log", 1), "latin1").replace("host-0", "host-1");
  writeFileSync(folder.file("log", 1), damaged);
  await expect(open(folder)).rejects.toThrow(/E_LOG_DAMAGED.*cut the file to \d+ bytes/s);
  expect(readFileSync(folder.file("log", 1), "latin1")).toBe(damaged);
  const other = newFolder();
  const service = await open(other);
  await expect(open(other)).rejects.toThrow(/another update service/);
  await service.close();
});

test("a step that throws is undone, with the grants that were not answered yet", async () => {
  const folder = await used(1);
  const service = await open(folder);
  const broken = { kind: "omaha" } as Question<"omaha">;
  const results = await Promise.allSettled([
    service.ask(omaha("late", "1.0.0")),
    service.ask(broken),
  ]);
  expect(results).toMatchObject([{ reason: { status: 503 } }, { status: "rejected" }]);
  expect([hostCount(service.state), hostsIn(folder)]).toEqual([1, 1]);
  await service.close();
});

/** Starts a service, and returns the status of its first rollout. Resumes that if it is paused. */
async function statusAtStart(folder: DataFolder, more = {}) {
  const service = await open(folder, more);
  const status = service.state.rollouts.get(1)?.status;
  await service.ask(byAda({ kind: "steer-rollout", rollout: 1, action: "resume" }));
  await service.close();
  return status;
}

function copyOf({ path }: DataFolder): DataFolder {
  const folder = newFolder();
  cpSync(path, folder.path, { recursive: true, preserveTimestamps: true });
  return folder;
}

test("a restored folder pauses its rollouts once, and a restart or a move pauses nothing", async () => {
  const folder = await used(1);
  const service = await open(folder);
  const whileRunning = copyOf(folder);
  await service.close();
  for (const backup of [whileRunning, copyOf(folder)]) {
    expect([await statusAtStart(backup), await statusAtStart(backup)]).toEqual([
      "paused",
      "running",
    ]);
    expectVerified(backup);
  }
  const moved = new DataFolder(`${folder.path}-moved`);
  renameSync(folder.path, moved.path);
  expect(await statusAtStart(moved)).toBe("running");
  expect(await statusAtStart(moved, { isRestored: true })).toBe("paused");
  expect(await statusAtStart(moved)).toBe("running");
});

test("a kill before the pause of a restored folder is stored doesn't lose the pause", async () => {
  const backup = copyOf(await used(1));
  await (await open(backup)).close();
  for (const number of [3, 4])
    for (const part of ["log", "snapshots"] as const)
      rmSync(backup.file(part, number), { force: true });
  truncateSync(backup.file("log", 2), readFileSync(backup.file("log", 2)).indexOf("\n") + 1);
  expect(await statusAtStart(backup)).toBe("paused");
});

test("a copy that fails halfway doesn't open, and can be made again", async () => {
  const [source, target] = [await used(2), newFolder()];
  const copy = async (to: FolderStorage) => {
    const from = new FolderStorage(source.path);
    await copyData(from, to, { isBackup: false, warn() {} }).finally(() =>
      Promise.all([from.close(), to.close()]),
    );
  };
  const failing = new FolderStorage(target.path);
  const put = failing.put.bind(failing);
  vi.spyOn(failing, "put").mockImplementationOnce(put).mockRejectedValue(new Error("killed"));
  await expect(copy(failing)).rejects.toThrow("killed");
  await expect(open(target)).rejects.toThrow(/unfinished copy/);
  await copy(new FolderStorage(target.path));
  expect([await statusAtStart(target), hostsIn(target)]).toEqual(["running", 2]);
  await expect(copy(new FolderStorage(target.path))).rejects.toThrow(/an empty target/);
});

test("a service that once ran a year ahead has the right time again, and its log verifies", async () => {
  const folder = await used(1);
  const ahead = vi.spyOn(Date, "now").mockReturnValue(Date.now() + (365 * DAY) / 1_000);
  await statusAtStart(folder).finally(() => ahead.mockRestore());
  for (const warnings of [1, 0]) {
    const warn = vi.fn();
    const service = await open(folder, { warn });
    const utc = service.state.service.config.epoch + service.now();
    await service.close();
    expect(Math.abs(utc - Date.now() * 1_000)).toBeLessThan(MINUTE);
    expect(warn).toHaveBeenCalledTimes(warnings);
  }
  expectVerified(folder);
  for (const number of folder.numbers("snapshots")) rmSync(folder.file("snapshots", number));
  expect(hostsIn(folder)).toBe(1);
});

// A user's folder looks like this after a kill. Never write it again: a change that breaks this test needs a migration.
test("a folder in format 1 opens whole", () => {
  const state = readServiceState(
    fileURLToPath(new URL("../testing/format-1", import.meta.url)),
  )?.state;
  const hosts = [...(state?.service.applications.values() ?? [])].flatMap(({ instances }) => [
    ...instances.values(),
  ]);
  expect(hosts.map(({ host, status }) => `${host} ${status}`)).toEqual([
    "a Complete",
    "b Error",
    "c null",
    "z Installed",
  ]);
  expect([...(state?.rollouts.values() ?? [])].map(({ status }) => status)).toEqual([
    "halted",
    "running",
  ]);
  expect(state?.rebootGroups.get("default")?.holders.has("z")).toBe(true);
  expect(state?.activity.at(-1)?.text).toBe("changed the group stable (limit, halt rules)");
});

// Release ebadbb2 wrote it: it granted a and b after its canary had failed, which this version would not, and was killed.
test("a log of a version with other rules opens with all that it had decided, again and again", async () => {
  const folder = newFolder();
  cpSync(fileURLToPath(new URL("../testing/other-rules", import.meta.url)), folder.path, {
    recursive: true,
  });
  for (let start = 0; start < 2; start++) {
    const service = await open(folder);
    const hosts = service.state.service.applications.get(FLATCAR.appId)?.instances.values() ?? [];
    expect([...hosts].map(({ host, status }) => `${host} ${status}`)).toEqual([
      "canary Error",
      "a UpdateGranted",
      "b UpdateGranted",
      "c OnHold",
      "d OnHold",
    ]);
    expect([...service.state.service.denied]).toEqual(["canary 2.0.0"]);
    expect(
      service.state.apps.get(FLATCAR.appId)?.groups.get(FLATCAR.group.id)?.spec.description,
    ).toBe("last");
    await service.close();
  }
});
