/** Runs the real scripts of an update and of its way back, with each call of a program failing in turn. */

import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { sampled } from "../../core/kernel/testing/sample.js";
import type { HostEffect, Note, Step } from "../../core/operate/rollout/index.js";
import { bootedSlot } from "../../core/operate/status/index.js";
import { FAKES, type Fake, hostOf } from "./fake-hosts.js";

/** All systems share the scripts that call these, so one system tries them. `cat` also does the writes. */
const TOOLS = ["cat", "mv", "rm", "mkdir", "flock", "sed", "tail", "cksum"];

const STATE = "var/lib/orrery";
const BOOT_ID = "proc/sys/kernel/random/boot_id";
const CHANGING = ["s", "var", "etc", "proc"];

/**
 * Begins each program. It lists its call, and fails if the file `fault` names it. Calls are counted by program, because those of
 * a pipeline have no order. What a program calls in turn doesn't count.
 */
const failing = (name: string): string => `if [ -z "$INSIDE" ] && [ -e $S/../fault ]; then
  n=1; while read -r call _; do [ "$call" != ${name} ] || n=$((n + 1)); done <$S/../calls
  echo ${name} $n >>$S/../calls; read -r fault <$S/../fault
  [ "$fault" != "${name} $n" ] || { echo "${name}: Input/output error" >&2; exit 1; }
fi; export INSIDE=1`;

function faultyHost(fake: Fake) {
  const folder = mkdtempSync(join(tmpdir(), "orrery-faults-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { commands } = fake;
  const own = commands && {
    "os-install": commands.install,
    "os-back": commands.back,
    "os-version": commands.version,
  };
  const tools = commands ? TOOLS.map((name) => [name, `PATH=/usr/bin:/bin exec ${name} "$@"`]) : [];
  const programs = { ...fake.programs, ...own, ...Object.fromEntries(tools) };
  const { host, root, state } = hostOf(folder, {
    ...fake,
    programs,
    ...(commands && {
      commands: { install: "os-install", back: "os-back", version: "os-version" },
    }),
  });
  const read = (name: string): string =>
    existsSync(join(root, name)) ? readFileSync(join(root, name), "utf8").trim() : "";
  for (const name of [...Object.keys(programs), "systemctl", ...(commands ? ["sync"] : [])]) {
    writeFileSync(join(root, "bin", name), `#!/bin/sh\n${failing(name)}\n${read(`bin/${name}`)}\n`);
  }
  mkdirSync(join(root, "var"));
  const copy = (from: string, to: string): void => {
    for (const name of CHANGING) {
      rmSync(join(to, name), { recursive: true, force: true });
      cpSync(join(from, name), join(to, name), { recursive: true });
    }
  };
  const slots = Object.keys(fake.files).filter((name) => name.startsWith("s/"));
  const names = [
    ...slots,
    BOOT_ID,
    ...["claim", "note", "guard", "next"].map((name) => `${STATE}/${name}`),
  ];
  return {
    host,
    state,
    read,
    write: (name: string, text: string) => writeFileSync(join(root, name), text),
    files: () => Object.fromEntries(names.map((name) => [name, read(name)])),
    save: () => copy(root, join(folder, "saved")),
    restore: () => copy(join(folder, "saved"), root),
    async perform(effect: HostEffect, fault = "") {
      writeFileSync(join(root, "calls"), "");
      writeFileSync(join(root, "fault"), `${fault}\n`);
      const reply = await host.perform(effect);
      rmSync(join(root, "fault"));
      return reply?.kind === "changed" ? reply.result : undefined;
    },
  };
}

/** After any fault, claim and note are whole, "ok" is true, and a second attempt ends as if nothing had happened. */
async function failEachCall(
  faulty: ReturnType<typeof faultyHost>,
  effect: HostEffect,
): Promise<void> {
  const { read, write, files, perform, save, restore } = faulty;
  const [note, claim] = [`${STATE}/note`, `${STATE}/claim`];
  const old = files();
  save();
  expect(await perform(effect)).toBe("ok");
  const wanted = files();
  // The guard unit ignores its file in this phase, so a way back goes on if that cannot be removed.
  if (wanted[note]?.includes("rebooting-back")) delete wanted[`${STATE}/guard`];
  const between = effect.kind === "change" ? JSON.stringify(effect.before) : old[note];
  for (const fault of read("calls").split("\n").filter(Boolean)) {
    restore();
    const result = await perform(effect, fault);
    const label = `${effect.kind === "change" ? effect.step.kind : effect.kind} is ${result} if ${fault} fails`;
    expect.soft([old[note], between, wanted[note]], label).toContain(read(note));
    expect.soft([old[claim], wanted[claim]], label).toContain(read(claim));
    if (result !== "ok" && read(BOOT_ID) === old[BOOT_ID]) {
      // A script compares the note with that of the last look. Putting it back is much faster than a new look.
      if (read(note) !== old[note]) write(note, old[note] ?? "");
      await perform(effect);
    }
    expect.soft(files(), label).toMatchObject(wanted);
  }
  restore();
  await perform(effect);
}

test.each(sampled(Object.entries(FAKES)))(
  "%s is updated and returns, whichever call fails",
  { timeout: 300_000 },
  async (_, fake) => {
    const faulty = faultyHost(fake);
    const { host } = faulty;
    const look = async () => {
      const { reading } = await host.look();
      if (reading.status === null) throw new Error(reading.error);
      return { bootId: reading.status.bootId, slot: bootedSlot(reading.status)?.name ?? "" };
    };
    const { slot } = await look();
    const guard = { slot, within: 1 };
    const steps: readonly (readonly [Step, Note["phase"], Note["phase"]])[] = [
      [{ kind: "mark-good", slot }, "prepared", "prepared"],
      [
        { kind: "install", version: "2", slot: slot === "USR-A" ? "USR-B" : "", guard },
        "installing",
        "installed",
      ],
      [{ kind: "reboot", guard }, "rebooting", "rebooting"],
      [{ kind: "go-back", slot }, "returning", "returning"],
      [{ kind: "reboot" }, "rebooting-back", "rebooting-back"],
    ];
    const from = { host: "h", driver: "d" };
    await failEachCall(faulty, {
      kind: "claim",
      host: "h",
      claim: { driver: "d", beat: 1, expires: 1 },
      replaces: null,
    });
    for (const [step, first, last] of steps) {
      const { bootId } = await look();
      const isBack = first === "returning" || first === "rebooting-back";
      const before: Note = {
        phase: first,
        version: "2",
        from: slot,
        bootId,
        driver: "d",
        isMember: false,
        oldError: "",
        rolloutAt: 0,
        hostAt: 0,
        failure: isBack ? { cause: "taken-back", detail: "" } : null,
      };
      await failEachCall(faulty, {
        kind: "change",
        ...from,
        bootId,
        step,
        before,
        after: { ...before, phase: last },
      });
    }
    await failEachCall(faulty, { kind: "release", ...from });
    expect(await faulty.state()).toMatchObject({ version: "1", next: "1", reboots: 2 });
  },
);
