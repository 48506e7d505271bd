import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Note } from "../../core/operate/rollout/index.js";
import { MaskedCommands } from "../../sim/secrets/index.js";
import { FAKES, hostOf } from "./fake-hosts.js";

const FROM = { host: "h", driver: "d1" } as const;
const TAKE_LOCK = "mkdir -p $S/../run/systemd/inhibit/1";

async function claimed(
  programs: Readonly<Record<string, string>> = {},
  masked = new MaskedCommands(),
) {
  const folder = mkdtempSync(join(tmpdir(), "orrery-hooks-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { host, state } = hostOf(folder, {
    ...FAKES.commands,
    masked,
    programs: { ...FAKES.commands.programs, ...programs },
  });
  await host.perform({
    kind: "claim",
    host: "h",
    claim: { driver: "d1", beat: 1, expires: 1 },
    replaces: null,
  });
  await host.look();
  const run = (command: string) =>
    host.perform({
      kind: "hook",
      ...FROM,
      version: "2",
      when: "before",
      hook: { command, where: "host" },
    });
  return { host, state, run };
}

test("a hook on a host ends at its first line that fails", async () => {
  const { run } = await claimed({ lb: 'echo "no host $1" >&2; exit 1' });
  expect(await run('lb "$ORRERY_HOST"\necho next')).toMatchObject({
    result: "failed",
    error: "no host h",
  });
});

test("a hook and a patch run with their secret, and report without it", async () => {
  const masked = new MaskedCommands();
  const lb = '[ "$2" != s3cr3t ] || echo "$2 has expired"; exit 1';
  const { host, run } = await claimed({ lb }, masked);
  const command = masked.mask("lb --token s3cr3t");
  const failure = { result: "failed", error: "[secret] has expired" };
  expect(await run(command)).toMatchObject(failure);
  const step = { kind: "install", version: "", slot: "", command } as const;
  expect(
    await host.perform({ kind: "change", ...FROM, bootId: "b", step, before: null, after: null }),
  ).toMatchObject(failure);
});

test("a hook that hangs is killed, and frees the host's lock", { timeout: 60_000 }, async () => {
  const { run } = await claimed();
  expect(await run("sleep 40")).toMatchObject({
    result: "failed",
    error: "it did not end within 10 s",
  });
  expect(await run("true")).toMatchObject({ result: "ok" });
});

test("a step that hangs is killed, and frees the host's lock", { timeout: 60_000 }, async () => {
  const { host, run } = await claimed({ systemctl: "[ $1 != reboot ] || sleep 40" });
  const step = { kind: "reboot" } as const;
  expect(
    await host.perform({ kind: "change", ...FROM, bootId: "b", step, before: null, after: null }),
  ).toMatchObject({ result: "failed", error: "it did not end within 10 s" });
  expect(await run("true")).toMatchObject({ result: "ok" });
});

test.each([
  ["after the look", TAKE_LOCK, {}],
  ["as systemd is asked", "true", { systemctl: `[ $1 != reboot ] || { ${TAKE_LOCK}; exit 1; }` }],
])("an inhibitor lock that is taken %s leaves the host as it was", async (_, command, programs) => {
  const busctl = `echo 'a(ssssuu) 1 "shutdown" "backup" "nightly" "block" 0 9'`;
  const { host, state, run } = await claimed({ busctl, ...programs });
  await run(command);
  const note: Note = {
    phase: "rebooting",
    version: "2",
    from: "1",
    bootId: "b",
    driver: "d1",
    isMember: false,
    oldError: "",
    rolloutAt: 0,
    hostAt: 0,
    failure: null,
  };
  const reply = await host.perform({
    kind: "change",
    ...FROM,
    bootId: "b",
    step: { kind: "reboot" },
    before: note,
    after: note,
  });
  expect(reply).toMatchObject({ result: "stale" });
  expect([(await host.look()).note, (await state()).reboots]).toEqual([null, 0]);
});
