import { fork } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Reply, type Sent, send } from "../adapters/protocols/web/testing/client.js";
import { omahaXml } from "../adapters/update-service/testing/omaha-xml.js";
import {
  type StartedService,
  startUpdateService,
} from "../adapters/update-service/testing/process.js";
import { ELSEWHERE } from "../adapters/update-service/testing/served.js";
import { DAY } from "../core/kernel/index.js";
import type { OmahaEvent } from "../core/models/update/index.js";
import { FLATCAR, omaha } from "../core/operate/update-server/testing/questions.js";
import { figure, print } from "./report.js";

const HOSTS = 100_000;
const CLIENTS = 32;
export const [OLD, NEW] = ["4152.2.0", "4152.2.1"];

export const PROGRAM = [
  process.execPath,
  fileURLToPath(new URL("../dist/bin/orrery.js", import.meta.url)),
];

/** At this speed a round takes about as long as that of real hosts, so it has its share of ticks. */
const FLAGS = ["--speed", "100"];

async function ask(url: string, line: string, sent: Sent = {}): Promise<Reply> {
  const reply = await send(url, line, sent);
  if (reply.status !== 200) throw new Error(`${line}: status ${reply.status}, ${reply.text}`);
  return reply;
}

/** The XML that a host sends. */
export function requestOf(host: number, version = OLD, event?: OmahaEvent): string {
  const hash = createHash("sha256").update(String(host)).digest("hex");
  return omahaXml(
    omaha(hash.slice(0, 32), version, event, hash.slice(28)),
    `web-${host}.example.com`,
  );
}

function report(url: string, host: number, version = OLD, event?: OmahaEvent): Promise<Reply> {
  return ask(url, "POST /v1/update/", { body: requestOf(host, version, event) });
}

async function cpuSeconds(url: string): Promise<number> {
  return Number(
    /^process_cpu_seconds_total (\S+)/m.exec((await ask(url, "GET /metrics")).text)?.[1],
  );
}

/** Lets each host send one request. Returns the requests per CPU second of the server. */
async function round(url: string, version = OLD, event?: OmahaEvent): Promise<number> {
  const before = await cpuSeconds(url);
  let next = 0;
  const client = async (): Promise<void> => {
    while (next < HOSTS) await report(url, next++, version, event);
  };
  await Promise.all(Array.from({ length: CLIENTS }, client));
  return HOSTS / ((await cpuSeconds(url)) - before);
}

async function floorRate(): Promise<number> {
  const floor = fork(fileURLToPath(new URL("service-floor.mjs", import.meta.url)), {
    execArgv: [],
  });
  const [url] = await once(floor, "message");
  return round(url).finally(() => floor.kill());
}

async function timed<T>(label: string, work: () => Promise<T>): Promise<T> {
  const startMs = performance.now();
  const result = await work();
  print(label, `${((performance.now() - startMs) / 1_000).toFixed(2)} s`);
  return result;
}

/** Returns the longest time that a host's check takes while `work` runs, in ms. */
async function longestCheck(url: string, work: Promise<unknown>): Promise<number> {
  let [isDone, longestMs] = [false, 0];
  const done = work.finally(() => {
    isDone = true;
  });
  while (!isDone) {
    const startMs = performance.now();
    await report(url, 0);
    longestMs = Math.max(longestMs, performance.now() - startMs);
    await Promise.race([done, new Promise((resolve) => setTimeout(resolve, 10))]);
  }
  return Math.round(longestMs);
}

function peakMemory({ child }: StartedService): string {
  const path = `/proc/${child.pid}/status`;
  const kibibytes = existsSync(path)
    ? /VmHWM:\s*(\d+)/.exec(readFileSync(path, "utf8"))?.[1]
    : undefined;
  return kibibytes === undefined ? "unknown" : `${Math.round((Number(kibibytes) * 1024) / 1e6)} MB`;
}

function megabytesIn(folder: string): number {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return (
    names.reduce(
      (sum, name) => sum + (statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0),
      0,
    ) / 1e6
  );
}

async function rollOut({ url, token }: StartedService, data: string): Promise<void> {
  const floor = await floorRate();
  print("floor: requests per CPU second", figure(floor));
  const measure = async (label: string, version = OLD, event?: OmahaEvent): Promise<void> => {
    const before = megabytesIn(data);
    const rate = await round(url, version, event);
    const written = Math.round(megabytesIn(data) - before);
    print(
      label,
      `${figure(rate)}, ${(rate / floor).toFixed(2)} of the floor; ${written} MB on disk`,
    );
  };
  const post = (route: string, body: unknown): Promise<Reply> =>
    ask(url, `POST /ui/${route}`, { token, body });
  const waves = [
    { at: 0, share: 500_000 },
    { at: DAY, share: 1_000_000 },
  ];
  // On the fast clock, a round can outlast the update timeout, and the hosts with a grant would count as vanished.
  const rules = { maxUpdatesPerPeriod: 1_000, halt: { failures: 3 }, keepsPlaces: true };
  for (const change of [
    FLATCAR.policy({ ...rules, waves }),
    FLATCAR.release(OLD, ELSEWHERE),
    FLATCAR.release(NEW, ELSEWHERE),
    FLATCAR.publish(OLD),
  ]) {
    await post("change", change);
  }
  await measure("checks of new hosts");
  await measure("checks of hosts that are up to date");
  const question = { appId: FLATCAR.appId, groupId: FLATCAR.group.id, version: NEW };
  const forecast = timed("a forecast", () => post("forecast", question));
  print("the longest check meanwhile", `${await longestCheck(url, forecast)} ms`);
  await post("change", FLATCAR.publish(NEW));
  await measure("checks at the start of a rollout, with its forecast");
  await measure("checks of hosts that wait for a wave or a place");
  await post("change", FLATCAR.policy({ ...rules, maxUpdatesPerPeriod: HOSTS }));
  await measure("checks that are all granted, and synced");
  await measure("reports of installations, all synced", OLD, { type: 3, result: 1 });
  await measure("checks that complete an update, all synced", NEW, {
    type: 3,
    result: 2,
    previousVersion: OLD,
  });
}

async function openHosts(url: string, token: string): Promise<void> {
  await ask(url, "GET /ui/overview", { token });
  const { total } = (await ask(url, "GET /ui/hosts?standing=done", { token })).json;
  if (total !== HOSTS) throw new Error(`${total} of ${HOSTS} hosts have the release`);
}

/** The built `orrery update-service`, through a rollout to all its hosts and two restarts. */
export async function benchService(): Promise<void> {
  console.log(`update service, ${HOSTS.toLocaleString("en")} hosts`);
  const data = mkdtempSync(join(tmpdir(), "orrery-bench-"));
  let service = await startUpdateService(PROGRAM, data, ...FLAGS);
  const { token } = service;
  try {
    await rollOut(service, data);
    await openHosts(service.url, token);
    print("peak memory", peakMemory(service));
    for (const signal of ["SIGKILL", "SIGTERM"] as const) {
      await service.stop(signal);
      service = await timed(`start after ${signal}`, () =>
        startUpdateService(PROGRAM, data, ...FLAGS),
      );
    }
    await timed("the overview and the first list of hosts", () => openHosts(service.url, token));
  } finally {
    await service.stop("SIGKILL");
    rmSync(data, { recursive: true, force: true });
  }
}
