import { copyFileSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { bootedSlot } from "../../core/operate/status/index.js";
import type { CaseName } from "../../sim/twin/rehearsal-run.js";
import { type LabDefect, labDown, labImage, labKill, labOn, labUp } from "../lab/index.js";
import { whyNot } from "./needs.js";
import { Orrery, rederiveFile, until } from "./program.js";
import { type Driver, paths, RolloutLab, settings } from "./rollout-lab.js";

const reason = whyNot("lab");

/** With ORRERY_ROLLOUT_ALL=1: more cases, 10 kills instead of 2, and real times against rehearsed ones. */
const isAll = process.env.ORRERY_ROLLOUT_ALL === "1";

let lab: RolloutLab;
let good: string[];

beforeAll(async () => {
  if (reason !== null) return;
  await labDown(settings);
  lab = new RolloutLab(await labUp(settings, 3, console.log, { etcd: true }));
  good = lab.release("2");
});

afterAll(async () => {
  if (reason !== null) return;
  await labDown(settings);
  rmSync(lab.folder, { recursive: true, force: true });
});

const QUICK = ["--rehearse-for", "1ms"];

const apply = (log: string, ...words: readonly string[]) =>
  lab.rollout("--apply", "--out", lab.path(log), ...words);

/** Rehearses with the durations of the first rollout, long enough to reach every case on a busy machine. */
const applyRehearsed = (log: string, release: readonly string[]) =>
  apply(log, ...release, "--durations", lab.path("first"), "--rehearse-for", isAll ? "15s" : "12s");

async function expectAsRehearsed(driver: Driver, name: CaseName) {
  const ended = await driver.finish();
  const rehearsed = driver.all("rehearsal")[0]?.cases.find((each) => each.name === name);
  const { low = 0, high = 0 } = rehearsed?.took ?? {};
  console.log(`${name}: ${ended.took / 1e6} s, rehearsed ${low / 1e6} to ${high / 1e6} s`);
  expect(rehearsed?.endings).toMatchObject([{ outcome: ended.outcome, cause: ended.cause }]);
  if (isAll) expect.soft(ended.took).toSatisfy((took: number) => took >= low && took <= high);
  return ended;
}

/** The files and folders of all hosts that `work` changes, except those of the login, the journal and etcd. */
async function changedBy(work: () => Promise<unknown>): Promise<string> {
  await lab.onAll("touch /run/before");
  await work();
  const own = "^/(run$|run/(systemd|user|utmp|sshd|motd)|(disk/)?var/(log|lib/etcd))";
  const find = `find / /run /var /disk /tmp -xdev -cnewer /run/before | grep -Ev '${own}'`;
  return (await lab.onAll(find)).join("");
}

describe.skipIf(reason !== null)("orrery rollout on three hosts with RAUC and etcd", () => {
  test("writes nothing without --apply, or if a host differs from a saved rehearsal", async () => {
    await lab.settled();
    const saved = lab.path("saved.json");
    const rehearse = async () =>
      expect(await lab.rollout(...good, ...QUICK, "--save", saved).exit()).toBe(0);
    expect(await changedBy(rehearse)).toBe("");
    await lab.run("h3", "rauc status mark-good other");
    const refused = { code: 2, cause: "differs", host: "h3" };
    const differ = async () =>
      expect(await apply("differs", ...good, "--rehearsed", saved).finish()).toMatchObject(refused);
    expect(await changedBy(differ)).toBe("");
    expect(await changedBy(() => lab.run("h3", "rauc status mark-bad other"))).toContain(
      "/disk/B.left",
    );
  });

  test("updates one host at a time, the leader last, as a user with sudo behind a jump host", async () => {
    const leader = (await lab.settled()).find(({ etcd }) => etcd?.role === "leader")?.name;
    // The jump host is a fourth one, because the others reboot.
    await labUp(settings, 4, console.log);
    writeFileSync(paths.hostList, "h1\nh2\nh3\n");
    const [boots, stopWriting] = [lab.countBoots(), lab.write()];
    const driver = apply("first", ...good, ...QUICK, "--ssh-user", "core", "--jump", "root@h4");
    expect(await driver.finish()).toMatchObject({ code: 0, outcome: "done", done: 3 });
    const pause = await stopWriting();
    console.log(`longest pause in writes: ${Math.round(pause)} ms`);
    expect(pause).toBeLessThan(1_000);
    await labKill(settings, "h4");
    const updated = driver.all("rollout.updated");
    const installs = driver.all("rollout.step").filter(({ step }) => step === "install");
    expect(
      installs.slice(1).map(({ time }, index) => time > (updated[index]?.time ?? "z")),
    ).toEqual([true, true]);
    expect([boots(), updated.at(-1)?.host]).toEqual([[1, 1, 1], leader]);
    expect((await lab.settled()).map(({ version }) => version)).toEqual(["2", "2", "2"]);
    expect(rederiveFile(lab.path("first")).ok).toBe(true);
    expect((await explained("first")).map(({ kind }) => kind)).not.toContain("leader");
    expect(statSync(lab.path("first")).mode & 0o777).toBe(0o600);
    const again = async () => expect((await apply("again", ...good).finish()).code).toBe(0);
    expect(await changedBy(again)).toBe("");
  });

  const FAILURES: readonly (readonly [CaseName, string, LabDefect, number, string])[] = [
    ["no-boot", "3", "panic", 3, "bad-release"],
    ["no-etcd", "4", "sick", 2, "bad-release"],
    ["damaged-image", "5", "damaged", 0, "update-signature-invalid"],
    ["power-cut", "6", "slow", 1, "unclean-reboot"],
  ];

  test.each(FAILURES.filter(([name]) => isAll || name !== "power-cut"))(
    "%s halts after one host, which runs its old slot",
    async (name, version, defect, reboots, cause) => {
      const before = await lab.settled();
      const [boots, release] = [lab.countBoots(), lab.release(version, defect)];
      const driver = applyRehearsed(name, release);
      if (name === "power-cut") await cutDuringInstall(driver);
      const ended = await expectAsRehearsed(driver, name);
      expect(ended).toMatchObject({ code: 1, outcome: "halted", done: 0 });
      expect(boots()).toEqual(lab.hosts.map((host) => (host.name === ended.host ? reboots : 0)));
      const slot = { version: "2", isNext: true, state: "good" };
      expect((await lab.settled()).map(bootedSlot)).toEqual(
        before.map((status) => ({ ...bootedSlot(status), ...slot })),
      );
      const [story] = await explained(name);
      console.log(story?.answer);
      expect(story?.rootCause).toMatchObject({ kind: cause, hosts: [ended.host] });
      if (!isAll) return;
      const again = async () => expect((await apply("again", ...release).finish()).code).toBe(1);
      expect(await changedBy(again)).toBe("");
    },
  );

  test("finishes without a second reboot after its driver was killed, with two drivers at once", async () => {
    await lab.settled();
    const [boots, release] = [lab.countBoots(), lab.release("7")];
    for (let kill = 0; kill < (isAll ? 10 : 2); kill++) {
      const driver = apply("killed", ...release, ...QUICK);
      // The sample goes straight to an installation and a reboot.
      const isDue = (step: string) => isAll || step === (kill === 0 ? "install" : "reboot");
      await until(30, "a step", () => driver.all("rollout.step").some(({ step }) => isDue(step)));
      await sleep((kill % 3) * 100);
      expect(await driver.end("SIGKILL")).toBeNull();
      console.log(
        `killed after: ${driver.all("rollout.step").map(({ host, step }) => `${host} ${step}`)}`,
      );
      expect(lab.hosts.map(({ name }) => attemptsLeft(name) > 0)).toEqual([true, true, true]);
    }
    const drivers = [apply("killed", ...release, ...QUICK), apply("second", ...release, ...QUICK)];
    const ends = await Promise.all(drivers.map((driver) => driver.finish()));
    console.log(`two drivers: ${ends.map(({ outcome, detail }) => `${outcome} ${detail}`)}`);
    expect(ends.map(({ outcome }) => outcome)).toContain("done");
    expect(boots()).toEqual([1, 1, 1]);
    const slots = (await lab.settled()).map(bootedSlot);
    expect(slots).toMatchObject(Array(3).fill({ version: "7", isNext: true, state: "good" }));
    expect(rederiveFile(lab.path("killed")).ok).toBe(true);
  });

  test.runIf(isAll)("a good release takes as long as it was rehearsed", async () => {
    await lab.settled();
    expect((await expectAsRehearsed(applyRehearsed("good", lab.release("8")), "good")).code).toBe(
      0,
    );
  });

  test.runIf(isAll)(
    "^C disarms a host that installs, and one of two new drivers goes on",
    async () => {
      const before = await lab.settled();
      const [boots, release] = [lab.countBoots(), lab.release("9")];
      const driver = apply("stopped", ...release, ...QUICK);
      await until(30, "a step", () =>
        driver.all("rollout.step").some(({ step }) => step === "install"),
      );
      expect(await driver.end("SIGINT")).toBe(130);
      expect((await lab.settled()).map(bootedSlot)).toMatchObject(
        before.map(bootedSlot).map((slot) => ({ ...slot })),
      );
      const drivers = [
        apply("stopped", ...release, ...QUICK),
        apply("second", ...release, ...QUICK),
      ];
      const ends = await Promise.all(drivers.map((each) => each.finish()));
      expect([ends.map(({ code }) => code).sort(), boots()]).toEqual([
        [0, 2],
        [1, 1, 1],
      ]);
    },
  );

  test("reboots only those hosts without slots that need it", async () => {
    const { slot } = labImage(settings, "10", "plain");
    for (const host of lab.hosts) {
      await labKill(settings, host.name);
      copyFileSync(slot, diskFile(host.name, "A.img"));
      writeFileSync(diskFile(host.name, "A.left"), "9\n");
      writeFileSync(diskFile(host.name, "primary"), "A\n");
      labOn(settings, host);
    }
    expect((await lab.settled()).map(({ system }) => system)).toEqual(Array(3).fill("packages"));
    const boots = lab.countBoots();
    await lab.run("h2", "touch /run/reboot-required");
    expect(await apply("plain", ...QUICK).finish()).toMatchObject({ code: 0, done: 3 });
    expect(boots()).toEqual([0, 1, 0]);
  });
});

const diskFile = (host: string, name: string) => join(paths.host(host), "disk", name);

/** How many boots the boot loader would still try. */
function attemptsLeft(host: string): number {
  return Math.max(
    ...["A", "B"].map((slot) => Number(readFileSync(diskFile(host, `${slot}.left`), "utf8"))),
  );
}

async function cutDuringInstall(driver: Driver): Promise<void> {
  const installing = () => driver.all("rollout.step").find(({ step }) => step === "install")?.host;
  await until(30, "an installation", () => installing() !== undefined);
  for (const host of lab.hosts.filter(({ name }) => name === installing())) {
    await lab.run(host.name, "until [ -e /run/lab-writing ]; do sleep .1; done");
    await labKill(settings, host.name);
    labOn(settings, host);
  }
}

async function explained(
  log: string,
): Promise<{ kind?: string; answer: string; rootCause?: unknown }[]> {
  const explain = new Orrery("explain", lab.path(log), "--json");
  await explain.exit();
  return JSON.parse(explain.output);
}
