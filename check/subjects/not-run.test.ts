import { mkdirSync } from "node:fs";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import type { Parsed } from "../../core/kernel/index.js";
import { buildImage } from "../../sim/images/testing.js";
import { rolesOf, type Scenario, withRulesAndDate } from "../../sim/scenario/index.js";
import { scenarioOfConfig } from "../butane/index.js";
import { type Cluster, cluster } from "../cluster/index.js";
import { scenarioOfManifests } from "../manifests/index.js";
import { readManifests } from "../manifests/read.js";
import { drillsOf } from "../programs/drills/drills.js";
import { targetsOf } from "../programs/sweep/targets.js";
import { REQUESTS } from "../programs/testing/servers.js";
import { reasonsOf } from "./not-run.js";

const { at, file } = scratch();
const policy = file("policy.yaml", "reboot: { max_reboots: 1 }");
const image = at("app.tar");

beforeAll(async () => {
  vi.stubEnv("XDG_CACHE_HOME", at("cache"));
  await buildImage(image, { name: "app", layers: [{ "/a": "" }], settings: { Cmd: ["/a"] } });
});
afterAll(() => void vi.unstubAllEnvs());

function read<Value>(parsed: Parsed<Value>): Value {
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  return parsed.value;
}

const runs = (words: string, more = "Restart=always") =>
  `ExecStart=/usr/bin/docker run ${words}\n${more}`;

function config(services: Record<string, string>, options = {}): Scenario {
  const units = Object.entries(services).map(([name, lines]) => ({
    name: `${name}.service`,
    enabled: true,
    contents: `[Service]\n${lines}\n[Install]\nWantedBy=multi-user.target\n`,
  }));
  const path = file(
    "node.ign",
    JSON.stringify({ ignition: { version: "3.3.0" }, systemd: { units } }),
  );
  const images = Object.fromEntries(Object.keys(services).map((name) => [name, image]));
  const given = { images, workload: REQUESTS, faults: "default", ...options } as const;
  return withRulesAndDate(read(scenarioOfConfig(path, given)));
}

const drillsIn = (scenario: Scenario) => drillsOf(scenario, { serving: ["node-1", "node-2"] });
const sweptIn = (scenario: Scenario) =>
  targetsOf(scenario).flatMap(({ planOf }) => planOf("kill-at-call", { point: 1 }).faults);

test.each(["server", "db", "store"])("a store in %s.service is drilled and swept", (name) => {
  const scenario = config({ [name]: runs("-p 8000:6379 redis") });
  expect(drillsIn(scenario)).toMatchObject([{ name: "node-1 loses power" }]);
  expect(sweptIn(scenario)).toMatchObject([{ host: 0, unit: `${name}.service*` }]);
});

test("a database beside an application is killed once and not swept, and a job is left alone", () => {
  const scenario = config({
    web: runs("-p 8000:80 app"),
    queue: runs("redis"),
    migrate: runs("tool", "Type=oneshot"),
  });
  const kinds = Object.fromEntries(rolesOf(scenario).map(({ name, kind }) => [name, kind]));
  expect(kinds).toEqual({ web: "application", queue: "dependency", migrate: "job" });
  expect(drillsIn(scenario)).toMatchObject([
    { name: "queue is killed", plan: { faults: [{ unit: "queue.service", duration: 1_000 }] } },
    { name: "node-1 loses power" },
  ]);
  expect(sweptIn(scenario)).toMatchObject([{ unit: "web.service*" }]);
});

test("a unit that would stay down after a kill is not swept, and the reason names it", () => {
  expect(reasonsOf(config({ web: runs("app", "") }), {})).toMatchObject({
    drills: null,
    "the sweep": expect.stringContaining("web.service has no Restart="),
  });
});

const PODS = `{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
---
{ apiVersion: apps/v1, kind: Deployment, metadata: { name: web },
  spec: { template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: web, image: app }] } } } }`;

test("each phase runs for each input, or has a reason", () => {
  const steps = { ...REQUESTS, steps: [REQUESTS.write], views: [REQUESTS.read] };
  const [program, next] = [file("web.mjs", ""), at("next")];
  mkdirSync(next);
  file("next/web.mjs", ";");
  file("next/Procfile", "web: node web.mjs");
  const procfile = file("Procfile", "web: node web.mjs");
  const compose = file("compose.yaml", "services: { web: { image: app, restart: always } }");
  const images = { app: image };
  const servers = (add: (empty: Cluster) => Cluster) =>
    add(cluster({ etcd: false })).workload(steps);
  const ofProcfile = servers((empty) => empty.procfile(procfile));
  const ofCompose = servers((empty) => empty.compose(compose, { images }));
  const manifests = read(readManifests([file("app.yaml", PODS)], { images }));
  const inputs = {
    "a Procfile": ofProcfile.scenario,
    "a Procfile with `--upgrade-to`": servers((empty) =>
      empty.procfile(procfile, { upgradeTo: next }),
    ).scenario,
    "a Procfile with `--rollout`": ofProcfile.rollout(policy).scenario,
    "a Compose file": ofCompose.scenario,
    "a Compose file with `--rollout`": ofCompose.rollout(policy).scenario,
    "a Butane config": config({ web: runs("app") }),
    "a Butane config with `--rollout`": config({ web: runs("app") }, { policy }),
    manifests: read(
      scenarioOfManifests(manifests, { name: "app", workload: REQUESTS, faults: "none" }),
    ),
    "`--program`": servers((empty) => empty.program("web.service", program)).scenario,
  };
  const rows = Object.entries(inputs).map(([input, scenario]) => {
    const reasons = reasonsOf(withRulesAndDate(scenario), { sweeps: true }, { peers: ["a", "b"] });
    return [input, Object.fromEntries(Object.entries(reasons).filter(([, why]) => why !== null))];
  });
  expect(Object.fromEntries(rows)).toMatchInlineSnapshot(`
    {
      "\`--program\`": {
        "drills": "they need a Procfile, a Compose file or a Butane config",
      },
      "a Butane config": {
        "trials": "this kind of input takes no --step",
      },
      "a Butane config with \`--rollout\`": {
        "drills": "the check has a rollout",
        "the moving outage": "the check has a rollout",
        "the sweep": "the check has a rollout",
        "trials": "this kind of input takes no --step",
      },
      "a Compose file": {},
      "a Compose file with \`--rollout\`": {
        "drills": "the check has a rollout",
        "the moving outage": "the check has a rollout",
        "the sweep": "the check has a rollout",
      },
      "a Procfile": {},
      "a Procfile with \`--rollout\`": {
        "drills": "the check has a rollout",
        "the moving outage": "the check has a rollout",
        "the sweep": "the check has a rollout",
      },
      "a Procfile with \`--upgrade-to\`": {
        "the moving outage": "the check has an upgrade",
      },
      "manifests": {
        "the moving outage": "pods are only tested in drains and drills",
        "the sweep": "pods are only tested in drains and drills",
        "trials": "this kind of input takes no --step",
      },
    }
  `);
});
