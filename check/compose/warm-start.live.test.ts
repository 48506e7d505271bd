import { mkdirSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { SECOND } from "../../core/kernel/index.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { drawFaultPlan } from "../../sim/faults/index.js";
import { buildImage, layerOfMachine } from "../../sim/images/testing.js";
import { loadPlugins, Simulation } from "../../sim/index.js";
import { withRulesAndDate } from "../../sim/scenario/index.js";
import { cluster } from "../cluster/index.js";

const { at, file } = scratch();

const PROJECT = `
services:
  db:
    image: app
    restart: always
    command: sh /bound/start
    ports: ["6379:6379"]
    volumes: [data:/data, /anonymous, ./bound:/bound]
  job: { image: app, restart: on-failure, command: sh -c 'echo job', depends_on: [db] }
volumes: { data: }`;

const startWith = (atRestart: string): string => `
if [ -e /data/0 ]; then ${atRestart}; else
  echo first; i=0; while [ $i -lt 100 ]; do echo >/data/$i; i=$((i + 1)); done
  echo >/etc/mark; echo long >/anonymous/mark; chown 7 /bound; rm /bound/mark; ln /data/0 /data/mark
fi
exec redis-server --protected-mode no --hz 1 --dir /etc >/dev/null`;

/** What the containers print, and which files they lose. */
async function linesOf(seed: number, plan: readonly object[] = []): Promise<string[]> {
  const { scenario } = cluster({ faults: { plan } })
    .compose(file("compose.yaml", PROJECT), { images: { app: at("app.tar") } })
    .workload({ write: "SET {key} {value}", read: "GET {key}" });
  expect((await loadPlugins(scenario)).ok).toBe(true);
  const lines: string[] = [];
  new Simulation({
    scenario,
    seed,
    plan: drawFaultPlan(scenario, seed),
    observer: {
      record({ kind, data }) {
        if (kind === "program.printed") lines.push(Object(data).text);
        if (kind === "program.removed") lines.push(`lost ${Object(data).files}`);
      },
    },
  }).advance(14 * SECOND);
  return lines;
}

describe.skipIf(whyNot("databases"))("after a costly first start", () => {
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    const tools = layerOfMachine("dash", "redis-server", "chown", "rm", "ln", "stat", "sleep");
    await buildImage(at("app.tar"), { layers: [tools, { "/bin/sh": { link: "/usr/bin/dash" } }] });
    mkdirSync(at("bound"));
    file("bound/mark", "");
  });
  afterAll(() => void vi.unstubAllEnvs());

  test("most seeds begin with its disks, of which a new container keeps only volumes and binds", async () => {
    file(
      "bound/start",
      startWith("echo >>/data/0; echo /*/mark $(stat -c %u /bound; stat -c %s /data/mark)"),
    );
    const warm = "/anonymous/mark /data/mark /etc/mark 7 2";
    const fault = {
      kind: "recreate-container",
      host: "db",
      unit: "server.service",
      at: "11s",
      for: "2s",
    };
    // The third file is the dump that Redis writes when it stops.
    expect(await linesOf(1, [fault])).toEqual([warm, "lost 3", "/data/mark 7 3"]);
    expect(await linesOf(2)).toEqual([warm]);
    expect((await linesOf(5)).sort()).toEqual(["first", "job"]);
  });

  test("the story of a write outside of volumes names the removal", async () => {
    file("bound/start", startWith(":"));
    const fault = {
      kind: "recreate-container",
      host: "db",
      unit: "server.service",
      at: "11s",
      for: "1s",
    };
    const check = cluster({ faults: { plan: [fault] }, duration: "32s" })
      .compose(file("compose.yaml", PROJECT), { images: { app: at("app.tar") } })
      .workload({ write: "SET {key} {value}", read: "GET {key}" })
      .check({ seed: 1, faults: "all" });
    await expect(check).rejects.toThrow(/was lost\s+the container on db was removed/);
  });

  test("a change of a shared volume in that start still counts", async () => {
    file("bound/start", startWith(":"));
    const reader = `  reader: { image: app, restart: always, command: sh -c 'sleep 20; test -e /data/7', volumes: [data:/data] }\nvolumes:`;
    const check = cluster({ faults: "none" })
      .compose(file("compose.yaml", PROJECT.replace(/^volumes:/m, reader)), {
        images: { app: at("app.tar") },
      })
      .workload({ write: "SET {key} {value}", read: "GET {key}" });
    const scenario = withRulesAndDate(check.scenario);
    expect((await loadPlugins(scenario)).ok).toBe(true);
    const kinds: string[] = [];
    const observer = { record: ({ kind }: { kind: string }) => void kinds.push(kind) };
    const plan = drawFaultPlan(scenario, 1);
    const simulation = new Simulation({ scenario, seed: 1, plan, observer });
    simulation.advance(30 * SECOND);
    expect(kinds).toContain("program.prepared");
    expect(simulation.finish(false).violations[0]?.detail).toContain("reader looked for /data/7");
  });

  test("all seeds are cold if the disks are not enough for the service", async () => {
    file("bound/start", startWith("exit 1"));
    expect((await linesOf(1)).sort()).toEqual(["first", "job"]);
  });
});
