import { existsSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { cluster } from "./index.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-"));
afterAll(() => rmSync(folder, { recursive: true }));

const UNIT = "[Service]\nExecStart=/bin/web";
const web = cluster().unit("web.service", UNIT).at("10s", "start web.service");

/** The message of the error with which a check fails. */
async function messageOf(check: Promise<unknown>): Promise<string> {
  const error: unknown = await check.then(
    () => null,
    (reason: unknown) => reason,
  );
  return error instanceof Error ? error.message : "it passed";
}

test("a cluster runs what its timeline starts, and its properties hold", async () => {
  const check = web
    .always("one copy", (now) => now.running("web.service").length <= 1)
    .sometimes("it runs", (now) => now.running("web.service").length === 1)
    .check({ seeds: 3 });
  expect(await messageOf(check)).toBe("it passed");
});

test("a unit of a dead host is down for as long as under drive, which gives a host 30 s", async () => {
  const check = (within: string) =>
    cluster({ faults: "none", duration: "90s" })
      .unit("web.service", UNIT)
      .at("5s", "start web.service")
      .at("20s", "power-off host-2")
      .always("it runs", (now) => now.running("web.service").length > 0, { within })
      .check({ seeds: 3 });
  expect(await messageOf(check("12s"))).toMatch(/^"it runs" was false/);
  expect(await messageOf(check("1m"))).toBe("it passed");
});

test("a service that systemd has restarted still moves when its host dies", () =>
  cluster({
    faults: {
      plan: [{ at: "10s", for: "1ms", kind: "kill-process", host: "host-2", unit: "web.service" }],
    },
  })
    .unit("web.service", `${UNIT}\nRestart=always\nRestartSec=3`)
    .at("5s", "start web.service")
    .at("20s", "power-off host-2")
    .eventually("it runs", (now) => now.running("web.service").length === 1)
    .check({ seeds: 2 }));

test("a default kill does not use up the start limit of a unit that restarts at once", () =>
  cluster()
    .unit("web.service", `${UNIT}\nRestart=always`)
    .at("5s", "start web.service")
    .check({ seeds: 12 }));

test("a pass removes the log of an earlier run of the tests, and leaves that of another test", async () => {
  const options = { seeds: 1, out: join(folder, "earlier") };
  const [calm, log] = [cluster({ faults: "none" }), join(options.out, "failure.orlog")];
  await expect(calm.always("never", () => false).check(options)).rejects.toThrow(log);
  await calm.check(options);
  expect(existsSync(log)).toBe(true);
  utimesSync(log, 0, 0);
  await calm.check(options);
  expect(existsSync(log)).toBe(false);
});

test("the default faults last long enough for fleet to give a host up, and the run until its units are back", async () => {
  const tested = await cluster()
    .unit("web.service", `${UNIT}\nRestart=always\nRestartSec=3`)
    .at("5s", "start web.service")
    .eventually("it runs once", (now) => now.running("web.service").length === 1)
    .check({ seeds: 20, tested: true });
  expect(tested.agentExpiries).toBeGreaterThanOrEqual(4);
});

test("a violated property is told with its time, the necessary faults, what happened, and how to repeat it", async () => {
  const powered = web.always("host-1 has power", (now) => now.seconds < 5 || now.host("host-1").up);
  const message = await messageOf(powered.check());
  expect(message).toMatch(/^"host-1 has power" was false at 0:0\d:\d\d\.\d{3} \(seed \d+\)/);
  expect(message).toMatch(
    /Faults \(1 of the seed's \d+ is needed\):\n {2}\S+ {2}host-1 lost power, for/,
  );
  expect(message).toContain("What happened before:");
  const [, seed, faults] = /check\(\{ seed: (\d+), faults: "(.*)" \}\)/.exec(message) ?? [];
  const again = await messageOf(powered.check({ seed: Number(seed), faults: String(faults) }));
  expect(again.split("\n")[0]).toBe(message.split("\n")[0]);
});

test("an exception may last as long as `within` says", async () => {
  const one = cluster({ faults: "none", duration: "30s" })
    .unit("web.service", UNIT)
    .at("10s", "start web.service")
    .at("15s", "stop web.service")
    .at("29s", "start web.service");
  const runs = (within: string) =>
    one
      .always("web runs", (now) => now.running("web.service").length > 0, { within })
      .check({ seeds: 1 });
  expect(await messageOf(runs("5s"))).toContain('"web runs" was false at 0:00:05.000');
  expect(await messageOf(runs("12s"))).toContain('"web runs" was false at 0:00:2');
  expect(await messageOf(runs("20s"))).toBe("it passed");
});

test("what must be true eventually is judged at the end", async () => {
  const stopped = cluster({ faults: "none", duration: "20s" })
    .unit("web.service", UNIT)
    .at("10s", "start web.service")
    .at("15s", "stop web.service")
    .eventually("web runs", (now) => now.running("web.service").length > 0);
  expect(await messageOf(stopped.check({ seeds: 1 }))).toContain(
    '"web runs" was false at the end of the run, and still 5 min 0 s later',
  );
});

test("keys of etcd are seen, and a change of them is noticed at once", async () => {
  const check = cluster({ faults: "none", duration: "15s" })
    .at("8s", "set /colour blue")
    .always("never red", ({ keys }) => keys.get("/colour") !== "red")
    .sometimes("blue within 100 ms", ({ keys, seconds }) => seconds < 8.1 && keys.has("/colour"))
    .check({ seeds: 1 });
  expect(await messageOf(check)).toBe("it passed");
});

test("a property that tested nothing fails", async () => {
  const none = { seeds: 1 };
  const copies = (unit: string) => web.always("one copy", (now) => now.running(unit).length <= 1);
  expect(await messageOf(copies("wbe.service").check(none))).toContain("had a unit wbe.service");
  const idle = cluster().unit("web.service", UNIT);
  const unstarted = idle.never("two copies", (now) => now.running("web.service").length > 1);
  expect(await messageOf(unstarted.check(none))).toContain('start it, as with .at("10s"');
  const sixth = web.sometimes("a sixth host", (now) => now.hosts.length > 5);
  expect(await messageOf(sixth.check(none))).toContain('"a sixth host" was never true');
  const short = cluster({ duration: "500ms", faults: "none" }).always("fine", () => true);
  expect(await messageOf(short.check(none))).toContain("nothing started");
});

test("a mistake in a test is not taken for a violation", async () => {
  const forgets = web.always("one copy", (() => undefined) as unknown as () => boolean);
  expect(await messageOf(forgets.check())).toContain("returned undefined");
  expect(await messageOf(web.check({ bug: "etcd-1437" as "etcd-14370" }))).toContain(
    "did you mean etcd-14370?",
  );
  expect(await messageOf(web.at("12s", "start wbe.service").check())).toMatch(
    /^at\("12s", "start wbe.service"\): found an unknown unit/,
  );
  expect(() => web.at("12s", "strat web.service")).toThrow("Did you mean start?");
  expect(() => web.at("12s", "reboot")).toThrow("write: reboot HOST…");
});

test("a scenario file is a cluster too, and a failure names the command that repeats it", async () => {
  const path = join(folder, "saved.yaml");
  writeFileSync(path, web.toString());
  const saved = cluster(path).never("web runs", (now) => now.running("web.service").length > 0);
  const message = await messageOf(saved.check());
  expect(message).toContain(`orrery run ${path} --seed 1 --faults none`);
  const added = cluster({ scenario: path, duration: "4m" }).at("11s", "set /a b");
  expect(added.scenario.timeline.map(({ action }) => action.kind)).toEqual([
    "fleet-start",
    "etcd-set",
  ]);
  expect(() => cluster("missing.yaml").scenario).toThrow("there is no scenario file missing.yaml");
});
