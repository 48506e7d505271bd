import { execFileSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { bootedSlot, type Survey } from "../../core/operate/status/index.js";
import { ETCD_LINES, type EtcdLine, type LabHost, labDown, labUp } from "../lab/index.js";
import { whyNot } from "./needs.js";
import { Orrery, readLog, until } from "./program.js";
import { type Driver, paths, RolloutLab, settings } from "./rollout-lab.js";

const reason = whyNot("lab");

/** Without ORRERY_ROLLOUT_ALL=1, only k3s on etcd 3.4, the failing gate, the closed terminal and the release without sshd are run. */
const isAll = process.env.ORRERY_ROLLOUT_ALL === "1";

const POLICY = "soak: 0s\nreboot: { lock_expires: 2s, healthy: { unit: app.service } }\n";

const PAUSE_MAX_MS = 2_000;

/** Three new hosts, which end with the test. */
async function freshLab({ etcd = "3.4" as EtcdLine, k3s = false, policy = POLICY } = {}) {
  await labDown(settings);
  const lab = new RolloutLab(await labUp(settings, 3, console.log, { etcd, k3s }), { policy, k3s });
  const drivers: Driver[] = [];
  onTestFinished(async () => {
    for (const driver of drivers) await driver.end("SIGKILL");
    await labDown(settings);
    rmSync(lab.folder, { recursive: true, force: true });
  });
  const statuses = await lab.settled();
  expect(statuses.map((status) => status.etcd?.version?.slice(0, 3))).toEqual([etcd, etcd, etcd]);
  const withRole = (role: string): LabHost => {
    const host = lab.hosts.findLast((_, index) => statuses[index]?.etcd?.role === role);
    if (host === undefined) throw new Error(`the lab has no ${role}`);
    return host;
  };
  const apply = (...words: readonly string[]): Driver => {
    const log = lab.path(`log-${drivers.length}`);
    const driver = lab.rollout("--apply", "--out", log, "--rehearse-for", "1ms", ...words);
    drivers.push(driver);
    return driver;
  };
  return { lab, apply, leader: withRole("leader"), follower: withRole("follower") };
}

async function survey(): Promise<Survey> {
  const status = new Orrery(
    "status",
    "--json",
    "--hosts",
    paths.hostList,
    "--ssh-config",
    paths.sshConfig,
  );
  await status.exit();
  await until(5, `JSON, not: ${status.errorOutput}`, () => status.output.endsWith("\n}\n"));
  return JSON.parse(status.output);
}

/** Waits until the driver has waited for 5 s for a reason that `why` matches. */
async function awaitHeldBack(driver: Driver, why: RegExp): Promise<void> {
  const found = () => driver.all("rollout.waiting").find(({ detail }) => why.test(detail));
  await until(40, `a wait for ${why}`, () => found() !== undefined).catch((error: Error) => {
    throw new Error(`${error.message}\n${driver.output}${driver.errorOutput}`);
  });
  console.log(`${found()?.host} waits: ${found()?.detail}`);
  await sleep(5_000);
}

async function expectDone(driver: Driver, stopWriting: () => Promise<number>): Promise<void> {
  const ended = await driver.finish();
  const pause = await stopWriting();
  console.log(`longest pause in writes: ${Math.round(pause)} ms`);
  expect(ended).toMatchObject({ code: 0, outcome: "done" });
  expect(pause).toBeLessThan(PAUSE_MAX_MS);
}

const versionsOf = async (lab: RolloutLab) => (await lab.settled()).map(({ version }) => version);

describe.skipIf(reason !== null).each(ETCD_LINES)("on etcd %s, no member reboots", (etcd) => {
  test.runIf(isAll)("while one lags", async () => {
    const { lab, apply, leader, follower } = await freshLab({ etcd });
    const [boots, release] = [lab.countBoots(), lab.release("2")];
    const tc = (words: string) => execFileSync("tc", ["qdisc", ...words.split(" ")]);
    tc(`add dev vb-${follower.container} root tbf rate 4mbit burst 32k latency 50ms`);
    const client = lab.clientOf(leader);
    for (let key = 0; key < 700; key++)
      expect(await client.put(`k${key}`, 100_000, 10_000)).toBe(true);
    client.close();
    const stopWriting = lab.write();
    expect((await survey()).clusters).toMatchObject([{ troubled: [follower.name], margin: 0 }]);
    const driver = apply(...release);
    await awaitHeldBack(driver, /behind|read/);
    expect(boots()).toEqual([0, 0, 0]);
    tc(`del dev vb-${follower.container} root`);
    await expectDone(driver, stopWriting);
    expect(boots()).toEqual([1, 1, 1]);
  });

  test.runIf(isAll)("during an alarm", async () => {
    const { lab, apply, leader } = await freshLab({ etcd });
    const [boots, client] = [lab.countBoots(), lab.clientOf(leader)];
    expect(await client.alarm(true)).toBe(true);
    expect((await survey()).clusters).toMatchObject([{ alarms: ["NOSPACE"], margin: 0 }]);
    const driver = apply(...lab.release("2"));
    await awaitHeldBack(driver, /NOSPACE/);
    expect(boots()).toEqual([0, 0, 0]);
    expect(await client.alarm(false)).toBe(true);
    client.close();
    // The alarm itself has refused all writes until now.
    await expectDone(driver, lab.write());
    expect(boots()).toEqual([1, 1, 1]);
  });

  test.runIf(isAll || etcd === "3.4")("while a k3s-server is stopped", async () => {
    const { lab, apply, follower } = await freshLab({ etcd, k3s: true });
    const [boots, release] = [lab.countBoots(), lab.release("2")];
    const stopWriting = lab.write();
    await lab.run(follower.name, "systemctl stop k3s");
    const driver = apply(...release);
    await awaitHeldBack(driver, /etcd/);
    expect(boots()).toEqual([0, 0, 0]);
    await lab.run(follower.name, "systemctl start k3s");
    await expectDone(driver, stopWriting);
    expect(boots()).toEqual([1, 1, 1]);
  });
});

describe.skipIf(reason !== null)("orrery rollout", () => {
  test.runIf(isAll)(
    "halts before a second host if the canary's unit dies 40 s after its boot",
    async () => {
      const waves = "waves: [{ at: 0s, share: 1% }, { at: 60s, share: 100% }]\n";
      const { lab, apply } = await freshLab({ policy: POLICY.replace("soak: 0s\n", waves) });
      const driver = apply(...lab.release("2", "app-dies"));
      const ended = await driver.finish();
      console.log(`halted after ${ended.took / 1e6} s: ${ended.detail}`);
      expect(ended).toMatchObject({
        code: 1,
        outcome: "halted",
        detail: expect.stringContaining("app.service"),
      });
      expect(driver.all("rollout.updated")).toMatchObject([{ host: ended.host }]);
      expect(new Set(driver.all("rollout.step").map(({ host }) => host))).toEqual(
        new Set([ended.host]),
      );
    },
  );

  test("forgives a failed probe, but stops a release whose gate then fails for good", async () => {
    const gate =
      "if rm /run/fail-once; then exit 1; fi; test ! -e /run/fail-always; touch /run/passed";
    const policy = `waves: [{ at: 0s, share: 1% }, { at: 5m, share: 100% }]
reboot: { lock_expires: 2s, healthy: { command: "${gate}" } }
`;
    const { lab, apply } = await freshLab({ policy });
    const driver = apply(...lab.release("2"));
    await until(120, "a canary", () => driver.all("rollout.updated").length > 0);
    const host = driver.all("rollout.updated")[0]?.host ?? "";
    await lab.run(host, "touch /run/fail-once");
    await until(
      60,
      "a failed probe",
      async () => !(await lab.run(host, "ls /run")).includes("fail-once"),
    );
    await lab.run(host, "rm -f /run/passed");
    await until(60, "its repeat", async () => (await lab.run(host, "ls /run")).includes("passed"));
    await lab.run(host, "touch /run/fail-always");
    expect(await driver.finish()).toMatchObject({
      code: 1,
      cause: "failed-late",
      host,
      repeatedProbes: 1,
    });
    expect((await versionsOf(lab)).sort()).toEqual(["1", "1", "2"]);
  });

  test.runIf(isAll)("--back restores a cluster whose members have all died", async () => {
    const { lab, apply } = await freshLab();
    expect(await apply(...lab.release("2", "etcd-dies")).finish()).toMatchObject({ code: 0 });
    await until(150, "the end of all members", async () =>
      (await lab.onAll("systemctl is-active etcd")).every((state) => state === "failed\n"),
    );
    const began = performance.now();
    const stopWriting = lab.write();
    const back = apply("--back");
    expect(await back.finish()).toMatchObject({ code: 0, outcome: "done" });
    expect(await versionsOf(lab)).toEqual(["1", "1", "1"]);
    const [tookMs, pause] = [performance.now() - began, await stopWriting()];
    console.log(
      `first write after ${Math.round(pause)} ms, all back after ${Math.round(tookMs)} ms`,
    );
    // The first member can't be healthy alone, so nobody may wait for it.
    expect(back.all("rollout.waiting").filter(({ reason }) => reason === "done-host")).toEqual([]);
    expect((await survey()).hosts.map(({ state }) => state)).toEqual(["idle", "idle", "idle"]);
  });

  test.each(isAll ? (["no-ssh", "hang"] as const) : (["no-ssh"] as const))(
    "has a host return by itself from a release with the defect %s",
    async (defect) => {
      const policy =
        "soak: 0s\nreboot: { lock_expires: 2s, confirm_within: 6s, healthy: { within: 5s } }\n";
      const { lab, apply } = await freshLab({ policy });
      expect((await lab.status("h1"))?.hasGuard).toBe(true);
      const [boots, release] = [lab.countBoots(), lab.release("2", defect)];
      const stopWriting = lab.write();
      const ended = await apply(...release).finish();
      const pause = await stopWriting();
      console.log(
        `halted after ${ended.took / 1e6} s, longest pause ${Math.round(pause)} ms: ${ended.detail}`,
      );
      expect(ended).toMatchObject({
        code: 1,
        outcome: "halted",
        detail: expect.stringContaining("guard"),
      });
      // A boot that hangs has no D-Bus for RAUC, so the guard uses up the slot's two attempts.
      const reboots = defect === "hang" ? 3 : 2;
      expect(boots()).toEqual(lab.hosts.map(({ name }) => (name === ended.host ? reboots : 0)));
      const slot = { version: "1", isNext: true, state: "good" };
      expect((await lab.settled()).map(bootedSlot)).toMatchObject([slot, slot, slot]);
      expect(pause).toBeLessThan(PAUSE_MAX_MS);
    },
  );

  test("puts a host back in service if the terminal closes during its reboot", async () => {
    const policy = `soak: 0s
reboot:
  lock_expires: 2s
  healthy: { unit: app.service, for: 5s }
  before: echo out >>/disk/rauc/balancer
  after: echo in >>/disk/rauc/balancer
`;
    const { lab, apply } = await freshLab({ policy });
    const [boots, release, log] = [lab.countBoots(), lab.release("2"), lab.path("closed")];
    const terminal = lab.rolloutInTerminal(
      "--apply",
      "--out",
      log,
      "--rehearse-for",
      "1ms",
      ...release,
    );
    try {
      await until(90, "a reboot", () => boots().includes(1));
    } finally {
      terminal.kill("SIGKILL");
    }
    await until(90, "the end of the log", () => readFileSync(log, "utf8").includes('"type":"end"'));
    const ended = readLog(log).records.find(({ kind }) => kind === "rollout.ended");
    expect(ended?.data).toMatchObject({ cause: "interrupted", done: 1 });
    expect((await lab.onAll("cat /disk/rauc/balancer")).sort()).toEqual(["", "", "out\nin\n"]);
    expect((await versionsOf(lab)).sort()).toEqual(["1", "1", "2"]);
    expect(await apply(...release).finish()).toMatchObject({ code: 0, outcome: "done" });
    expect(boots()).toEqual([1, 1, 1]);
  });

  test.runIf(isAll)("--only changes one member, and looks at the others", async () => {
    const { lab, apply } = await freshLab();
    const release = lab.release("2");
    const stopWriting = lab.write();
    await expectDone(apply("--only", "h1", ...release), stopWriting);
    expect(await versionsOf(lab)).toEqual(["2", "1", "1"]);
    expect(await lab.run("h2", "ls -A /disk/rauc/orrery")).toBe("");
  });

  test.runIf(isAll)("that was interrupted in an installation is no failure to status", async () => {
    const { lab, apply } = await freshLab();
    const driver = apply(...lab.release("2", "slow"));
    await until(30, "an installation", () =>
      driver.all("rollout.step").some(({ step }) => step === "install"),
    );
    expect(await driver.end("SIGINT")).toBe(130);
    const states = (await survey()).hosts.map(({ state }) => state);
    expect(states.sort()).toEqual(["idle", "idle", "interrupted"]);
  });
});
