/** The image has this machine's Redis and shell. */

import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { stringify } from "yaml";
import { scratch } from "../../../bin/testing/program.js";
import { shellIn } from "../../../bin/testing/shell.js";
import { IS_FULL } from "../../../core/kernel/testing/sample.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { buildImage, layerOfMachine } from "../../images/testing.js";

const { folder, at, file } = scratch();

const object = (kind: string, name: string, rest: object) => ({
  apiVersion: /Service|ConfigMap|Secret/.test(kind)
    ? "v1"
    : kind === "Job"
      ? "batch/v1"
      : "apps/v1",
  kind,
  metadata: { name },
  ...rest,
});
const workload = (kind: string, name: string, pod: object, spec = {}) =>
  object(kind, name, {
    spec: { template: { metadata: { labels: { app: name } }, spec: pod }, ...spec },
  });
const shell = (name: string, script: string, more = {}) => ({
  name,
  image: "box",
  command: ["sh", "-ec", script],
  ...more,
});
const service = (name: string, spec = {}) =>
  object("Service", name, { spec: { selector: { app: "db" }, ports: [{ port: 6379 }], ...spec } });

const REDIS = "redis-server --dir /data --protected-mode no --hz 1";
const STORE = "--write 'SET {key} {value}' --read 'GET {key}'";
const mounted = { volumeMounts: [{ name: "data", mountPath: "/data" }] };
const probed = { readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 2 } };
const claims = { serviceName: "members", volumeClaimTemplates: [{ metadata: { name: "data" } }] };

function orrery(command: string, objects: readonly object[], flags: string) {
  file("app.yaml", objects.map((each) => stringify(each)).join("---\n"));
  return shellIn(
    folder,
    `orrery ${command} --manifests - --image box=box.tar ${flags} <app.yaml 2>&1`,
  );
}

describe.skipIf(whyNot("databases"))("pods", () => {
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    const own = { "/etc/nsswitch.conf": "hosts: files dns\n", "/data": {} };
    await buildImage(at("box.tar"), {
      layers: [
        layerOfMachine("redis-server", "redis-cli", "sh", "sleep", "cat", "id", "stat", "sync"),
        own,
      ],
      name: "box",
    });
  });
  afterAll(() => void vi.unstubAllEnvs());

  test("a claim follows its pod, a Job finds it by name, and the log has no Secret and verifies", async () => {
    const env = [
      { name: "POD", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } },
      { name: "GREETING", value: "hello $(POD)" },
    ];
    const settings = {
      name: "settings",
      projected: { sources: [{ secret: { name: "login" } }, { configMap: { name: "mode" } }] },
    };
    const prepare = shell(
      "prepare",
      'echo "$GREETING" $(id -G) $(cat /etc/app/*) $DB_SERVICE_PORT; (echo >/x) || echo >/data/x >/dev/null >/dev/termination-log',
      {
        env,
        securityContext: { readOnlyRootFilesystem: true },
        volumeMounts: [...mounted.volumeMounts, { name: "settings", mountPath: "/etc/app" }],
      },
    );
    const pod = {
      securityContext: { runAsUser: 1001, fsGroup: 2002 },
      volumes: [settings],
      initContainers: [prepare],
      containers: [shell("redis", `exec ${REDIS} --appendonly yes`, { ...mounted, ...probed })],
    };
    const job = {
      restartPolicy: "Never",
      containers: [shell("ping", "until redis-cli -h db-0.members ping; do sleep 1; done")],
    };
    const objects = [
      workload("StatefulSet", "db", pod, claims),
      workload("Job", "ping", job),
      service("db"),
      service("members", { clusterIP: "None" }),
      object("Secret", "login", { stringData: { password: "correct-horse" } }),
      object("ConfigMap", "mode", { data: { mode: "fast\n" } }),
    ];
    const { code, out } = await orrery("run -q", objects, `${STORE} --out pods.orlog`);
    expect([code, out]).toEqual([
      0,
      expect.stringMatching(/^Passed: no write was lost.*db has only one replica/s),
    ]);
    const log = readFileSync(at("pods.orlog"), "utf8");
    expect(log).toMatch(/hello db-0 0 2002 fast \$\{KUBERNETES_default.login.password\} 6379/);
    expect([
      /Read-only file system/.test(log),
      /PONG/.test(log),
      /correct-horse/.test(log),
    ]).toEqual([true, true, false]);
    expect((await shellIn(folder, "orrery verify pods.orlog")).code).toBe(0);
  });

  test("a private file in an emptyDir stays private when its node boots again", async () => {
    const script = `[ -e /data/key ] || (umask 77; echo >/data/key; sync); echo mode $(stat -c %a /data/key); exec ${REDIS}`;
    const pod = {
      securityContext: { runAsUser: 1001, fsGroup: 2002 },
      volumes: [{ name: "data", emptyDir: {} }],
      containers: [shell("redis", script, { ...mounted, ...probed })],
    };
    const plan = [1, 2, 3].map((i) => `{at: 10s, for: 2s, kind: crash, host: node-${i}}`);
    const flags = `--read PING --fault-plan '[${plan}]' --audit-at 16s --out modes.orlog`;
    await orrery("run -q", [workload("Deployment", "db", pod), service("db")], flags);
    const modes = readFileSync(at("modes.orlog"), "utf8").match(/(?<="text":"mode )\d+/g);
    expect(modes).toEqual(["600", "600"]);
  });

  test.each([
    ["Memory", ["new", "new"]],
    ["", ["new", "old"]],
  ])("an emptyDir of the medium '%s' is %s at two boots", async (medium, ages) => {
    const script = `[ -e /data/mark ] && echo age old || echo age new; echo >/data/mark; sync; exec ${REDIS}`;
    const pod = {
      volumes: [{ name: "data", emptyDir: { medium } }],
      containers: [shell("redis", script, { ...mounted, ...probed })],
    };
    const plan = [1, 2, 3].map((i) => `{at: 10s, for: 2s, kind: crash, host: node-${i}}`);
    const flags = `--read PING --fault-plan '[${plan}]' --audit-at 16s --out ages${medium}.orlog`;
    await orrery("run -q", [workload("Deployment", "db", pod), service("db")], flags);
    expect(readFileSync(at(`ages${medium}.orlog`), "utf8").match(/(?<="text":"age )\w+/g)).toEqual(
      ages,
    );
  });

  test("a write in an emptyDir is lost, and the report names the volume", async () => {
    const pod = {
      volumes: [{ name: "data", emptyDir: {} }],
      containers: [shell("redis", `exec ${REDIS} --appendonly yes`, { ...mounted, ...probed })],
    };
    const { code, out } = await orrery(
      "run -q",
      [workload("Deployment", "db", pod), service("db")],
      STORE,
    );
    expect([code, out]).toEqual([
      1,
      expect.stringMatching(/was lost\ndb kept it in the emptyDir data \(stdin-\w+.yaml:\d+\)/),
    ]);
  });

  test("an outage by a probe that asks another Service is traced to the eviction there", async () => {
    const db = { containers: [shell("redis", `sleep 20; exec ${REDIS}`, probed)] };
    const readinessProbe = {
      exec: { command: ["redis-cli", "-h", "db", "ping"] },
      periodSeconds: 2,
    };
    const lifecycle = { preStop: { sleep: { seconds: 10 } } };
    const web = {
      containers: [shell("redis", `exec ${REDIS} --port 80`, { readinessProbe, lifecycle })],
    };
    const objects = [
      workload("Deployment", "db", db),
      workload("Deployment", "web", web, { replicas: 3 }),
      service("db"),
      service("web", { selector: { app: "web" }, ports: [{ port: 80 }] }),
    ];
    const { code, out } = await orrery(
      "run -q",
      objects,
      "--read PING --ports 80 --require failures=0",
    );
    expect([code, out.replace(/\s+/g, " ")]).toEqual([
      1,
      expect.stringMatching(
        /web had no ready pod, and the readiness probe of web .* after the eviction of db-\S+ from node-\d, the Service db had/,
      ),
    ]);
  });

  test.runIf(IS_FULL)("a hook that fails is a part of the cause", async () => {
    const lifecycle = { preStop: { exec: { command: ["snooze", "5"] } } };
    const pod = { containers: [shell("redis", `exec ${REDIS}`, { ...probed, lifecycle })] };
    const objects = [workload("Deployment", "db", pod, { replicas: 3 }), service("db")];
    // With the default times a run can be lucky, and send no request to the stopped pod.
    file("slow.yaml", "reboot: { max_reboots: 1, drain: {} }\ntimes: { endpoints: 3s..4s }\n");
    const flags = "--read PING --require failures=0 --rollout slow.yaml";
    const { code, out } = await orrery("run -q", objects, flags);
    expect([code, out]).toEqual([
      1,
      expect.stringMatching(
        /^Failed \(.*\): draining .* still an endpoint, and the preStop hook of db .* no executable snooze/,
      ),
    ]);
  });

  test.runIf(IS_FULL)(
    "pods come back after faults, and their containers are restarted",
    async () => {
      const pod = { containers: [shell("redis", `exec ${REDIS}`, probed)] };
      const plan =
        "[{ at: 24s, kind: kill-container, host: node-1, for: 1s }, { at: 28s, kind: crash, host: node-2, for: 2s }]";
      const objects = [workload("DaemonSet", "db", pod), service("db")];
      const { code, out } = await orrery("run -q", objects, `--read PING --fault-plan '${plan}'`);
      expect([code, out]).toEqual([
        0,
        expect.stringContaining("because a fault killed redis of db"),
      ]);
      expect(out).toContain("db is still an endpoint while its node is down");
    },
  );

  test.runIf(IS_FULL)(
    "kured does not wait for moved pods, and halts at a budget that allows nothing",
    async () => {
      const pod = { containers: [shell("redis", `sleep 150; exec ${REDIS}`, probed)] };
      const objects = [workload("Deployment", "db", pod, { replicas: 2 }), service("db")];
      file("kured.yaml", "reboot: { controller: kured }\n");
      const flags = "--read PING --require failures=0 --rollout kured.yaml";
      const open = await orrery("run -q", objects, `${flags} --out kured.orlog`);
      expect([open.code, open.out]).toEqual([
        1,
        expect.stringMatching(
          /^Failed \(.*\): draining node-.* db has no disruption budget.*kured polled every 10.0 s/s,
        ),
      ]);
      expect((await shellIn(folder, "orrery verify kured.orlog")).code).toBe(0);
      const spec = { minAvailable: 2, selector: { matchLabels: { app: "db" } } };
      const budget = { ...object("PodDisruptionBudget", "db", { spec }), apiVersion: "policy/v1" };
      const { code, out } = await orrery("run -q", [...objects, budget], flags);
      expect([code, out]).toEqual([
        1,
        expect.stringMatching(/^Failed \(.*\): the rollout halted .* stays, because/),
      ]);
    },
  );

  test.runIf(IS_FULL)(
    "a store that syncs late passes its rollouts, and loses writes in the drills",
    async () => {
      const lazy = `exec ${REDIS} --save '3600 1'`;
      const pod = { containers: [shell("redis", lazy, { ...mounted, ...probed })] };
      const objects = [workload("StatefulSet", "db", pod, claims), service("db")];
      const { code, out } = await orrery("check --seeds 2 --workers 1", objects, STORE);
      expect([code, out]).toEqual([
        1,
        expect.stringMatching(
          /^FAIL +a node loses power +a confirmed write was lost.*2 rollouts updated/ms,
        ),
      ]);
      const [, words = ""] = /^reproduce:\n.*? (run .*)/m.exec(out) ?? [];
      expect((await shellIn(folder, `orrery ${words} -q`)).out).toMatch(
        /^Failed \(.*\): the write .* was lost/,
      );
    },
  );

  test.runIf(IS_FULL)(
    "a pod that polls without a pause comes before those that wait for it",
    async () => {
      const db = {
        containers: [shell("redis", "until cat /none 2>/dev/null; do :; done", probed)],
      };
      const web = {
        initContainers: [shell("wait", "until redis-cli -h db ping; do sleep 5; done")],
        containers: [shell("main", "sleep 1000")],
      };
      const objects = [
        workload("Deployment", "web", web),
        workload("StatefulSet", "db", db, { ...claims, replicas: 2 }),
        service("db"),
      ];
      const { out } = await orrery("run -q", objects, "--read PING");
      expect(out).toMatch(
        /db-0 is not ready, because it starts "cat \/none" again and again.*db-1 waits for db-0.*web-0a is not ready.*so it waits for db/s,
      );
    },
  );

  test.each([
    [
      "echo FATAL: no licence; echo bye; exit 1",
      /db exited with status 1 after "FATAL: no licence"/,
    ],
    [
      "echo >/data/x",
      /Even without faults, db-0 is not ready, because db exited with status 2 after ".*Permission denied"/,
    ],
  ])("a pod that cannot run is no failure of the drain: %s", async (script, expected) => {
    const pod = {
      securityContext: { runAsUser: 1001 },
      containers: [shell("main", script, mounted)],
    };
    const { code, out } = await orrery(
      "run -q",
      [workload("StatefulSet", "db", pod, claims), service("db")],
      "--read PING",
    );
    expect([code, out]).toEqual([3, expect.stringMatching(expected)]);
  });
});
