import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { type LabDefect, labDown, labKill, labUp, vmImage } from "../lab/index.js";
import { paths, RolloutLab, settings } from "./rollout-lab.js";

/** `npm run soak -- --only vm` sets it, in a network namespace of its own. The tests take too long for CI. */
const isWanted = process.env.ORRERY_VM === "1";

/** It answers each line with a random word and a count that only its memory holds. Its id must be free after a boot. */
const START_COUNTER = `mkdir /var/lib/counter; cd /var/lib/counter; mkfifo in out
echo 20000 >/proc/sys/kernel/ns_last_pid
setsid sh -c 'echo $$ >pid; read word </proc/sys/kernel/random/uuid; n=0
  while read line; do n=$((n + 1)); echo "$$ $word $n"; done' <>in 1<>out 2>/dev/null &`;

const ASK_COUNTER = "cd /var/lib/counter; echo >in; head -n 1 out";

/** The recipe as the manual prints it. */
const CRIU_HOOKS = parse(
  /with criu\..*?```yaml\n(.*?)```/s.exec(
    readFileSync(new URL("../../core/operate/rollout/README.md", import.meta.url), "utf8"),
  )?.[1] ?? "",
).reboot;

let lab: RolloutLab;
let newestVersion = 1;
let rollouts = 0;
let consoleOffset = 0;

const powerOn = () => labUp(settings, 1, console.log, { vm: true });
const onHost = async (script: string) => (await lab.run("h1", script)).trim();
const runningVersion = () => onHost('. /etc/os-release; echo "$VERSION_ID"');

/** What the serial console has shown during this test. */
const consoleText = () =>
  readFileSync(join(paths.host("h1"), "console.log"), "latin1").slice(consoleOffset);
const bootCount = () => consoleText().split("GRUB reads").length - 1;

async function cutPower(): Promise<void> {
  expect(await labKill(settings, "h1")).toBe(true);
  await powerOn();
}

function nextRelease(defect: LabDefect = "none"): { version: string; flags: string[] } {
  const version = String(++newestVersion);
  return {
    version,
    flags: ["--to", version, "--image", vmImage(settings, version, defect).bundle],
  };
}

/** Runs a rollout to its end. `rules` are further keys of the policy's `reboot`. */
async function roll(flags: readonly string[], rules: Readonly<Record<string, string>> = {}) {
  const reboot = { healthy: { unit: "app.service" }, lock_expires: "5m", ...rules };
  writeFileSync(lab.path("policy.yaml"), JSON.stringify({ soak: "0s", reboot }));
  const log = lab.path(`${++rollouts}.orlog`);
  const limits = ["--rehearse-for", "1ms", "--timeout", "60s"];
  const ended = await lab.rollout("--apply", "--out", log, ...limits, ...flags).finish();
  console.log(`${ended.outcome} after ${Math.round(ended.took / 1e6)} s ${ended.detail}`);
  return ended;
}

/** Asks RAUC itself, because Orrery's reader is under test. */
async function nextSlot(): Promise<"booted" | "other" | "none"> {
  const rauc = JSON.parse(await onHost("rauc status --output-format=json"));
  if (!rauc.boot_primary) return "none";
  return rauc.boot_primary === `rootfs.${"AB".indexOf(rauc.booted)}` ? "booted" : "other";
}

async function expectToStayOn(version: string): Promise<void> {
  expect(await runningVersion()).toBe(version);
  expect(await nextSlot()).toBe("booted");
}

// Boots are costly, so each test takes the host as the one before has left it.
describe.runIf(isWanted)("orrery rollout on a real kernel, GRUB and RAUC", () => {
  beforeAll(async () => {
    await labDown(settings);
    lab = new RolloutLab(await powerOn());
    return () => rmSync(lab.folder, { recursive: true, force: true });
  });

  afterAll(() => labDown(settings));

  beforeEach(({ onTestFailed }) => {
    consoleOffset += consoleText().length;
    onTestFailed(() => console.log(consoleText()));
  });

  test("carries a process across an update with criu", async () => {
    await onHost(START_COUNTER);
    const first = await onHost(ASK_COUNTER);
    expect(first).toMatch(/^\d+ \S+ 1$/);
    const { version, flags } = nextRelease();
    expect(await roll(flags, CRIU_HOOKS)).toMatchObject({ code: 0, done: 1 });
    expect([await runningVersion(), bootCount()]).toEqual([version, 1]);
    expect(await onHost(ASK_COUNTER)).toBe(first.replace(/1$/, "2"));
  });

  // GRUB does not read the journal of ext4, so it misses a mark that was not synced.
  test('boots the new release after a power cut right after "Done"', async () => {
    const { version, flags } = nextRelease();
    expect(await roll(flags)).toMatchObject({ code: 0, done: 1 });
    await cutPower();
    expect([await runningVersion(), bootCount()]).toEqual([version, 2]);
  });

  test("keeps the release in a plain reboot, although GRUB would fall back", async () => {
    // It needs an unmarked boot and an older release in the other slot, which the test above leaves if it runs.
    if ((await nextSlot()) !== "other") {
      await roll(nextRelease().flags);
      await cutPower();
    }
    expect(await nextSlot()).toBe("other");
    const [version, boots] = [await runningVersion(), bootCount()];
    expect([(await roll([])).code, bootCount()]).toEqual([0, boots]);
    await onHost("touch /run/reboot-required");
    expect(await roll([])).toMatchObject({ code: 0, done: 1 });
    expect(bootCount()).toBe(boots + 1);
    await expectToStayOn(version);
  });

  test("halts on the old release if the new kernel panics", async () => {
    const version = await runningVersion();
    const ended = await roll(nextRelease("panic").flags);
    expect(ended).toMatchObject({ code: 1, outcome: "halted", cause: "fell-back" });
    expect(consoleText()).toContain("Kernel panic");
    expect(bootCount()).toBe(2);
    await expectToStayOn(version);
  });

  test("lets the guard take back a release without sshd", async () => {
    const version = await runningVersion();
    const ended = await roll(nextRelease("no-ssh").flags, { confirm_within: "20s" });
    expect(ended).toMatchObject({ code: 1, outcome: "halted" });
    expect(ended.detail).toContain("guard");
    expect(bootCount()).toBe(2);
    await expectToStayOn(version);
  });
});
