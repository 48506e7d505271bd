import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, describe, expect, test } from "vitest";
import { SECOND } from "../../core/kernel/index.js";
import { type Note, type Step, spareSlot } from "../../core/operate/rollout/index.js";
import { bootedSlot } from "../../core/operate/status/index.js";
import { FAKES, type Fake, hostOf } from "./fake-hosts.js";

const GUARD = fileURLToPath(new URL("../../guard/orrery-guard", import.meta.url));

const folder = mkdtempSync(join(tmpdir(), "orrery-guard-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const MOUNTS = "/dev/vda1 / ext4 rw 0 0\n/dev/vda4 /data ext4 rw 0 0\n";

/** A host that was rebooted into 2. `before` runs between the installation and the reboot. */
async function rebooted(
  fake: Fake,
  stateDir: string | null = null,
  before = "",
  by: "driver" | "another" = "driver",
) {
  const own = mkdtempSync(join(folder, "test-"));
  const all = { "proc/mounts": MOUNTS, "proc/cmdline": "", ...fake.files };
  const { host, state } = hostOf(own, { ...fake, files: all }, "h", stateDir);
  const root = join(own, readdirSync(own)[0] ?? "");
  const env = { PATH: `${root}/bin:/usr/bin:/bin`, S: `${root}/s`, ORRERY_ROOT: root };
  const sh = (script: string) => spawnSync("sh", ["-c", script], { env, cwd: root }).status;
  const look = async () => {
    const { reading, note } = await host.look();
    if (reading.status === null) throw new Error(reading.error);
    return { status: reading.status, note };
  };
  const { status } = await look();
  const from = bootedSlot(status)?.name ?? "";
  const times = { rolloutAt: 0, hostAt: 0, isMember: false, oldError: "", failure: null };
  const note: Note = {
    phase: "rebooting",
    version: "2",
    from,
    bootId: status.bootId,
    driver: "d",
    ...times,
  };
  const change = (step: Step, bootId: string, after: Note) =>
    host.perform({ kind: "change", host: "h", driver: "d", bootId, step, before: after, after });
  const claim = { driver: "d", beat: 1, expires: SECOND };
  await host.perform({ kind: "claim", host: "h", claim, replaces: null });
  const guard = { slot: from, within: 0 };
  await change(
    { kind: "install", version: "2", slot: spareSlot(status)?.name ?? "", guard },
    status.bootId,
    {
      ...note,
      phase: "installed",
    },
  );
  await look();
  sh(before);
  if (by === "another") sh("systemctl reboot");
  else
    expect(await change({ kind: "reboot", guard }, status.bootId, note)).toMatchObject({
      result: "ok",
    });
  const { bootId } = (await look()).status;
  return {
    state,
    look,
    sh,
    guard: () => sh(`sh ${GUARD}`),
    confirm: () => change({ kind: "note" }, bootId, { ...note, phase: "confirmed", bootId }),
  };
}

describe.each(Object.entries(FAKES))("the guard on %s", (_, fake) => {
  test("takes a host back that somebody else has rebooted after the installation", async () => {
    const host = await rebooted(fake, null, "", "another");
    expect(await host.state()).toMatchObject({ version: "2", reboots: 1 });
    host.guard();
    expect(await host.state()).toMatchObject({ version: "1", next: "1", reboots: 2 });
  });

  test("takes a host back although no new file can be written", async () => {
    const host = await rebooted(fake);
    host.sh("cd var/lib/orrery; mkdir note.new next.new");
    host.guard();
    expect(await host.state()).toMatchObject({ version: "1", next: "1", reboots: 2 });
    expect((await host.look()).note?.phase).toBe("rebooting-back");
  });

  test("takes a host back once, and no driver can confirm its boot then", async () => {
    const host = await rebooted(fake, "/data/my state");
    expect(await host.state()).toMatchObject({ version: "2", reboots: 1 });
    expect([host.guard(), host.guard()]).toEqual([0, 0]);
    expect(await host.confirm()).toMatchObject({ result: "stale" });
    expect(await host.state()).toMatchObject({ version: "1", next: "1", reboots: 2 });
    expect((await host.look()).note).toMatchObject({
      phase: "rebooting-back",
      failure: { detail: expect.stringContaining("guard") },
    });
  });
});

const { flatcar } = FAKES;

test("the guard leaves a confirmed boot alone", async () => {
  const host = await rebooted(flatcar);
  expect(await host.confirm()).toMatchObject({ result: "ok" });
  host.guard();
  expect(await host.state()).toMatchObject({ version: "2", reboots: 1 });
});

test("the guard changes no file if the boot is confirmed while it waits", async () => {
  const host = await rebooted(flatcar);
  const confirm = "sed -i s/rebooting/confirmed/ var/lib/orrery/note";
  const aged = "find run var -type f -exec touch -d @0 {} +";
  host.sh(`printf '#!/bin/sh\\n%s\\n' '${confirm}; ${aged}' >bin/sleep; chmod +x bin/sleep`);
  expect(host.guard()).toBe(0);
  expect(host.sh("find run var -type f -newermt @1 | grep .")).toBe(1);
});

test("the guard does nothing if the boot loader has fallen back", async () => {
  const host = await rebooted(flatcar, null, "echo 0 0 0 2 >s/B");
  host.guard();
  expect(await host.state()).toMatchObject({ version: "1", reboots: 1 });
  expect((await host.look()).note?.phase).toBe("rebooting");
});

test("the guard waits for a driver's change, and sees its result", async () => {
  const host = await rebooted(flatcar);
  const confirm = "sleep 1; sed -i s/rebooting/confirmed/ var/lib/orrery/note";
  host.sh(`exec 8>run/orrery/change.lock; flock 8; (${confirm}) & exec 8>&-; sh ${GUARD}`);
  expect(await host.state()).toMatchObject({ version: "2", reboots: 1 });
});

test("the guard reboots three times if it cannot go back, and then stops", async () => {
  const host = await rebooted(flatcar);
  host.sh("cgpt repair USR-B; cgpt add -S1 USR-B; sed -i '2i [ $1 = show ] || exit 1' bin/cgpt");
  expect([1, 2, 3, 4].map(host.guard)).toEqual([0, 0, 0, 1]);
  expect(await host.state()).toMatchObject({ version: "2", reboots: 4 });
  expect((await host.look()).note?.phase).toBe("returning");
});
