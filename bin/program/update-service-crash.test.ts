import { rmSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { send } from "../../adapters/protocols/web/testing/client.js";
import { omahaXml } from "../../adapters/update-service/testing/omaha-xml.js";
import {
  type StartedService,
  startUpdateService,
} from "../../adapters/update-service/testing/process.js";
import { readServiceState } from "../../adapters/update-service/testing/read-state.js";
import { ELSEWHERE } from "../../adapters/update-service/testing/served.js";
import { createGenerator, DAY, nextBelow } from "../../core/kernel/index.js";
import { runs } from "../../core/kernel/testing/sample.js";
import type { Change } from "../../core/operate/update-server/index.js";
import { FLATCAR, fleetLock, omaha } from "../../core/operate/update-server/testing/questions.js";
import { PROGRAM, scratch, spawned } from "../testing/program.js";
import { whyNoSmallDisk } from "../testing/small-disk.js";

const { at } = scratch();
const { appId } = FLATCAR;
const SLOTS = 3;
const PATIENT = { timeout: 120_000 };

/** New hosts compete for places and reboot slots, while an operator raises the cap. It remembers what was answered. */
class Load {
  readonly granted = new Set<string>();
  readonly renamed = new Set<string>();
  readonly holders = new Set<string>();
  /** Hosts whose check got status 503. */
  readonly refused = new Set<string>();
  denied = 0;
  cap = 0;
  #hosts = 0;
  #url: string;
  readonly #token: string;

  constructor({ url, token }: StartedService) {
    this.#url = url;
    this.#token = token;
  }

  async prepare() {
    const group = { name: "default", slots: SLOTS, gates: [], etcd: [] };
    await this.#raiseCap();
    for (const change of [
      FLATCAR.release("2.0.0", ELSEWHERE),
      FLATCAR.publish("2.0.0"),
      { kind: "put-reboot-group", group } as const,
    ]) {
      expect(await this.change(change)).toBe(200);
    }
    return this;
  }

  async change(body: Change) {
    return (await send(this.#url, "POST /ui/change", { token: this.#token, body })).status;
  }

  async #raiseCap() {
    const cap = this.cap + 2;
    if (
      (await this.change(FLATCAR.policy({ maxUpdatesPerPeriod: cap, periodInterval: DAY }))) === 200
    )
      this.cap = cap;
  }

  async #check() {
    const host = `host-${this.#hosts++}`;
    const { status, text } = await send(this.#url, "POST /v1/update/", {
      body: omahaXml(omaha(host, "1.0.0")),
    });
    if (status === 503) this.refused.add(host);
    else if (text.includes("noupdate")) this.denied += 1;
    else {
      expect(text).toContain("<manifest");
      this.granted.add(host);
      if ((await this.change({ kind: "rename-host", appId, host, alias: "lucky" })) === 200)
        this.renamed.add(host);
    }
  }

  async #reboot(host: string) {
    const purpose = this.holders.delete(host) ? "steady-state" : "pre-reboot";
    const { path, body } = fleetLock(purpose, host).request;
    const { status } = await send(this.#url, `POST ${path}`, {
      body,
      headers: { "fleet-lock-protocol": "true" },
    });
    if (status === 200 && purpose === "pre-reboot") this.holders.add(host);
    expect(this.holders.size).toBeLessThanOrEqual(SLOTS);
    await sleep(20);
  }

  /** Runs until the service is gone. */
  async run({ url }: StartedService) {
    this.#url = url;
    const pairs = [..."abcdef"].flatMap((host) => [() => this.#check(), () => this.#reboot(host)]);
    const clients = [() => this.#raiseCap(), ...pairs].map(async (act) => {
      try {
        for (;;) await act();
      } catch (error) {
        if (!/^(ECONN|EPIPE)/.test(Object(error).code)) throw error;
      }
    });
    await Promise.all(clients);
  }

  async untilGranted(more: number) {
    const wanted = this.granted.size + more;
    await expect.poll(() => this.granted.size, PATIENT).toBeGreaterThanOrEqual(wanted);
  }

  expectStoredIn(data: string) {
    const state = readServiceState(data)?.state;
    const app = state?.service.applications.get(appId);
    const hosts = state?.apps.get(appId)?.hosts;
    const cap = app?.groups.get(FLATCAR.group.id)?.policy.maxUpdatesPerPeriod ?? 0;
    expect([...this.granted].filter((host) => !app?.instances.get(host)?.updateInProgress)).toEqual(
      [],
    );
    expect([...this.renamed].filter((host) => hosts?.get(host)?.alias !== "lucky")).toEqual([]);
    expect(
      [...this.holders].filter((host) => !state?.rebootGroups.get("default")?.holders.has(host)),
    ).toEqual([]);
    expect([...this.refused].filter((host) => hosts?.has(host))).toEqual([]);
    expect(cap).toBeGreaterThanOrEqual(this.cap);
    expect(
      [...(app?.instances.values() ?? [])].filter((each) => each.updateInProgress).length,
    ).toBeLessThanOrEqual(cap);
  }
}

const FLAGS = ["--max-rate", "0", "--snapshot-after", "400", "--keep", "1MB"];

test("after each kill -9 under load, every answered grant and change is there, within the policy", async () => {
  const data = at("killed");
  const generator = createGenerator(1, "kills");
  let load: Load | undefined;
  for (let kills = Math.max(2, runs(8)); kills > 0; kills--) {
    const service = await startUpdateService(PROGRAM, data, ...FLAGS);
    onTestFinished(async () => void (await service.stop("SIGKILL")));
    load ??= await new Load(service).prepare();
    const running = load.run(service);
    await load.untilGranted(4);
    await sleep(nextBelow(generator, 300));
    await service.stop("SIGKILL");
    await running;
    load.expectStoredIn(data);
  }
  expect(load?.denied).toBeGreaterThan(0);
  console.log(
    `${load?.granted.size} grants, ${load?.renamed.size} renamed hosts, ${load?.denied} denials`,
  );
});

test("a full disk refuses grants and changes, loses nothing, and needs no restart", async ({
  skip,
}) => {
  const disk = at("disk");
  const reason = whyNoSmallDisk(disk);
  if (process.env.ORRERY_WITNESS_REQUIRED !== "1") skip(reason !== null, reason ?? "");
  expect(reason).toBeNull();
  // The disk exists only in the namespace of this process.
  const script = 'mount -t tmpfs -o size=16m tmpfs "$0" && echo && exec sleep 900';
  const { child } = spawned("unshare", ["--mount", "sh", "-c", script, disk]);
  await new Promise((resolve) => child.stdout?.once("data", resolve));
  const [data, ballast] = [
    `/proc/${child.pid}/root${disk}/data`,
    `/proc/${child.pid}/root${disk}/ballast`,
  ];
  let service = await startUpdateService(PROGRAM, data, ...FLAGS);
  onTestFinished(async () => void (await service.stop("SIGKILL")));
  const load = await new Load(service).prepare();
  let running = load.run(service);
  for (const isKilled of [false, true]) {
    await load.untilGranted(10);
    const fill = async () => {
      expect(() => writeFileSync(ballast, Buffer.alloc(16 << 20), { flag: "a" })).toThrow(/ENOSPC/);
      return (await send(service.url, "GET /health")).text;
    };
    await expect.poll(fill, PATIENT).toContain("no space left");
    if (isKilled) {
      await service.stop("SIGKILL");
      await running;
      service = await startUpdateService(PROGRAM, data, ...FLAGS);
      running = load.run(service);
      await expect.poll(fill, PATIENT).toContain("no space left");
    }
    expect(await load.change(FLATCAR.release("3.0.0"))).toBe(503);
    load.expectStoredIn(data);
    rmSync(ballast);
  }
  await load.untilGranted(10);
  expect(await service.stop()).toBe(0);
  await running;
  load.expectStoredIn(data);
  expect(load.refused.size).toBeGreaterThan(0);
  expect(readServiceState(data)?.state.apps.get(appId)?.releases.has("3.0.0")).toBe(false);
});
