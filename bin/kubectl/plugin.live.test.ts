import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { IS_FULL, sampled } from "../../core/kernel/testing/sample.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { item } from "../../property-tests/oracles/kubernetes/api.js";
import { prepare } from "../../property-tests/oracles/kubernetes/clusters.js";
import { KubernetesLab, runningStatus } from "../../property-tests/oracles/kubernetes/lab.js";
import { atRest } from "../../property-tests/oracles/kubernetes/rest.js";
import {
  NAMESPACE,
  objectsOf,
  type Workload,
} from "../../property-tests/oracles/kubernetes/workloads.js";
import { PROGRAM, ROOT, scratch } from "../testing/program.js";

const PLAIN = { kind: "Deployment", cpu: "250m", rule: "one on a node", security: "baseline" };
const WORKLOADS = [
  { ...PLAIN, replicas: 2, budget: { maxUnavailable: 1 } },
  { ...PLAIN, replicas: 1, budget: { minAvailable: 1 } },
] as Workload[];

const ownedBy = (kind: string, apiVersion: string, name = "gone"): object => ({
  ownerReferences: [{ apiVersion, kind, name, uid: "1", controller: true }],
});
const JOB = ownedBy("Job", "batch/v1");
const EMPTY_DIR = { volumes: [{ name: "scratch", emptyDir: {} }] };
const MAIN = { name: "main", image: "none" };
const HOOK_SECONDS = 3;

/** One pod for each branch of kubectl's filters, and for each way to wait. */
const PODS = {
  bare: {},
  daemon: { metadata: ownedBy("DaemonSet", "apps/v1", "k-agent") },
  orphan: { metadata: ownedBy("DaemonSet", "apps/v1") },
  foreign: { metadata: ownedBy("DaemonSet", "apps.kruise.io/v1alpha1") },
  mirror: { metadata: { annotations: { "kubernetes.io/config.mirror": "1" } }, spec: EMPTY_DIR },
  scratch: { metadata: JOB, spec: EMPTY_DIR },
  ended: { spec: EMPTY_DIR },
  "ended-daemon": { metadata: ownedBy("DaemonSet", "apps/v1") },
  guarded: { metadata: JOB },
  overdue: { metadata: { finalizers: ["lab.example/hold"] } },
  dead: { metadata: JOB },
  slow: {
    metadata: JOB,
    spec: {
      containers: [{ ...MAIN, lifecycle: { preStop: { sleep: { seconds: HOOK_SECONDS } } } }],
    },
  },
};
type PodName = keyof typeof PODS;

/** The pods of a node, the flags, the exit code, and the warning with which the plugin passes where kubectl fails. */
const DRAINS: readonly (readonly [readonly PodName[], string, number, string?])[] = [
  [["daemon"], "", 1, "assumes --ignore-daemonsets"],
  [["daemon"], "--ignore-daemonsets --force --ignore-daemonsets=false", 1],
  [
    ["daemon", "bare", "scratch", "orphan", "foreign"],
    "--ignore-daemonsets=true --force=1 --delete-emptydir-data",
    0,
  ],
  [["foreign"], "--ignore-daemonsets", 0],
  [["orphan"], "--ignore-daemonsets", 1],
  [["mirror", "ended", "ended-daemon"], "-n shop --chunk-size=1 -v=0 --dry-run=none", 0],
  [["bare"], "--force=false", 1],
  [["scratch"], "--force", 1],
  [["bare", "daemon"], "--pod-selector=is=other", 0],
  [["guarded"], "--timeout=1s", 1],
  [["guarded"], "--disable-eviction", 0],
  [["overdue"], "--skip-wait-for-delete-timeout=1", 0],
  [["overdue"], "--skip-wait-for-delete-timeout=600", 1],
  [["dead"], "--grace-period=0", 0],
  [["dead"], "--grace-period=1 --skip-wait-for-delete-timeout=1", 0],
  [["dead"], "--skip-wait-for-delete-timeout=1 --timeout=2s", 1],
  [["slow"], "--timeout=-1s", 1],
  [[], "-l=a!=b", 1, "both a node and --selector"],
];

/** Asks the real kubectl once for each listing, because starting it twenty times takes most of a prediction's time. */
const CACHING_KUBECTL = `#!/bin/sh
saved="$0-$2"
[ -e "$saved.code" ] || { PATH=\${PATH#*:} kubectl "$@" >"$saved.out" 2>"$saved.err"; echo $? >"$saved.code"; }
cat "$saved.out"
cat "$saved.err" >&2
read code <"$saved.code"
exit "$code"
`;

/** The first command in a page of the manual that begins so. */
function documented(page: string, start: string): string {
  const text = readFileSync(join(ROOT, "docs", page), "utf8").replaceAll("\\\n", "");
  return text.split("\n").find((line) => line.startsWith(start)) ?? "false";
}

describe.skipIf(whyNot("kubernetes") !== null)("kubectl orrery", { timeout: 180_000 }, () => {
  const { at, folder } = scratch();
  let lab: KubernetesLab;
  let viewer: string;

  function shell(line: string, config = lab.env.KUBECONFIG) {
    const PATH = [folder, dirname(process.execPath), lab.env.PATH].join(delimiter);
    const options = { cwd: folder, env: { ...lab.env, PATH, KUBECONFIG: config } };
    return new Promise<{ code: unknown; out: string; err: string }>((resolve) => {
      execFile("sh", ["-c", line], options, (error, out, err) =>
        resolve({ code: error?.code ?? 0, out, err }),
      );
    });
  }

  const succeed = async (line: string) => expect(await shell(line)).toMatchObject({ code: 0 });

  beforeAll(async () => {
    lab = await KubernetesLab.start({ hasPriorityClasses: true, hasRoles: true });
    await prepare(lab);
    lab.startOwners();
    const cluster = { cpus: ["2", "2", "2"], zones: 2, hasDaemon: true, workloads: WORKLOADS };
    const objects = objectsOf(cluster as Parameters<typeof objectsOf>[0], "k");
    for (const object of objects) await lab.api.create(object);
    await atRest(lab, objects);
    for (const name of ["orrery", "kubectl-orrery"])
      symlinkSync(join(dirname(PROGRAM[1]), `${name}.js`), at(name));
    await succeed(documented("reference/inventories.md", "kubectl create clusterrole orrery-plan"));
    for (const role of ["view", "orrery-plan"])
      await succeed(
        `kubectl create clusterrolebinding ${role} --clusterrole=${role} --user=viewer`,
      );
    const config = JSON.parse(readFileSync(lab.env.KUBECONFIG, "utf8"));
    config.users[0].user.as = "viewer";
    viewer = `${lab.env.KUBECONFIG}-viewer`;
    writeFileSync(viewer, JSON.stringify(config));
    const mayList = async () => (await shell("kubectl get pods -A", viewer)).code === 0;
    await lab.until("the role view", mayList, 200);
  }, 300_000);

  afterAll(() => lab?.stop());

  test("answers a user with the documented role as a dump does", async () => {
    expect((await shell("kubectl cordon k-n1", viewer)).err).toContain("forbidden");
    await succeed(documented("guides/kubernetes.md", "kubectl get no,"));
    await succeed(documented("guides/kubernetes.md", "kubectl get --raw"));
    const dumped = await shell("orrery plan drain cluster.json pdb.json --json");
    const asked = await shell("kubectl orrery drain -o json", viewer);
    const { drains, unchecked, workloads } = JSON.parse(
      asked.out.replace(/,\s*"--context=lab"/, ""),
    );
    expect(drains.map(({ verdict }: { verdict: string }) => verdict).sort()).toEqual([
      "blocked",
      "drains",
      "drains",
    ]);
    expect(JSON.parse(dumped.out)).toMatchObject({ drains, workloads });
    expect([asked.code, asked.err, unchecked]).toEqual([1, "", []]);
  });

  test("takes the arguments of kubectl drain, and its printed command ends the real drain", async () => {
    const { out } = await shell(`kubectl orrery drain --kubeconfig ${viewer}`, "missing");
    const [, node] = /^(\S+): blocked$/m.exec(out) ?? [];
    const [, command = "false"] = /^ +try +(kubectl scale .*)$/m.exec(out) ?? [];
    const words = `drain -l kubernetes.io/hostname=${node} --ignore-daemonsets --timeout=2m`;
    expect((await shell(`kubectl orrery ${words}`)).code).toBe(1);
    await succeed(command);
    await succeed(`kubectl ${words}`);
    await succeed(`kubectl orrery drain node/${node} --ignore-daemonsets`);
  });

  test("the guide's dump of a cluster without budgets gets a verdict, unless they are forbidden", async () => {
    const guide = (start: string): string => documented("guides/kubernetes.md", start);
    await succeed("kubectl uncordon -l kubernetes.io/hostname && kubectl delete pdb -A --all");
    await succeed(guide("kubectl get no,"));
    const alone = await shell("orrery plan drain cluster.json --ignore-daemonsets");
    expect([alone.code, alone.out]).toEqual([
      3,
      expect.stringContaining(guide("kubectl get --raw")),
    ]);
    const plan = `${guide("orrery plan drain cluster.json pdb")} --ignore-daemonsets`;
    await shell(guide("kubectl get --raw").replace("get", "get --as=nobody"));
    expect((await shell(plan)).code).toBeGreaterThan(1);
    await succeed(guide("kubectl get --raw"));
    await succeed(plan);
  });

  let made = 0;

  /** Adds a node whose taint keeps all other pods away. */
  async function nodeWith(names: readonly PodName[]): Promise<string> {
    const nodeName = `f-${++made}`;
    const conditions = [{ type: "Ready", status: names.includes("dead") ? "Unknown" : "True" }];
    const status = { allocatable: { cpu: "2", pods: "110" }, conditions };
    const taints = [{ key: "lab.example/own", effect: "NoSchedule" }];
    if (names.includes("dead") || names.includes("slow")) lab.deadNodes.add(nodeName);
    await lab.api.create(item("Node", { name: nodeName }, { spec: { taints }, status }));
    for (const each of names) {
      const { metadata, spec }: { metadata?: object; spec?: object } = PODS[each];
      const name = `${nodeName}-${each}`;
      const own = { name, namespace: NAMESPACE, labels: { is: name } };
      const pod = await lab.api.create(
        item("Pod", { ...own, ...metadata }, { spec: { nodeName, containers: [MAIN], ...spec } }),
      );
      if (lab.deadNodes.has(nodeName))
        await lab.api.patch(pod, { status: runningStatus(true) }, "/status");
      await lab.until(
        name,
        () => lab.pods.get(`${NAMESPACE}/${name}`)?.status?.phase === "Running",
      );
      if (each.startsWith("ended"))
        await lab.api.patch(pod, { status: { phase: "Succeeded" } }, "/status");
      if (each === "overdue") await lab.api.remove(pod).then(() => sleep(2_000));
      if (each === "guarded") {
        const limit = { minAvailable: 1, selector: { matchLabels: own.labels } };
        const budget = await lab.api.create(item("PodDisruptionBudget", own, { spec: limit }));
        await lab.until(
          "its budget",
          async () => (await lab.api.get(budget)).status?.currentHealthy === 1,
        );
      }
    }
    return nodeName;
  }

  describe("beside kubectl drain", () => {
    const predict = (words: string) => shell(`PATH="${at("cache")}:$PATH" kubectl-orrery ${words}`);
    let nodes: string[];
    let slow: string[];

    beforeAll(async () => {
      nodes = await Promise.all(DRAINS.map(([pods]) => nodeWith(pods)));
      slow = [await nodeWith(["slow"]), await nodeWith(["slow"])];
      mkdirSync(at("cache"));
      writeFileSync(at("cache/kubectl"), CACHING_KUBECTL, { mode: 0o755 });
      await predict("drain");
    });

    test.concurrent.each(
      sampled(
        DRAINS.map(([pods, flags, code, warning], i) => [pods, flags, code, warning, i] as const),
      ),
    )("the pods %j and the flags %j give exit %i", async (_, flags, code, warning, i) => {
      const words = `drain ${nodes[i]} ${flags}`;
      const predicted = await predict(words);
      const real = await shell(`kubectl ${words}`);
      expect([predicted.code, real.code], predicted.out + predicted.err + real.err).toEqual([
        warning === undefined ? code : 0,
        code,
      ]);
      if (warning !== undefined) expect(predicted.err).toContain(warning);
      // A crash also exits with 1.
      expect(predicted.out).toMatch(/simulated +kubectl drain/);
    });

    test.runIf(IS_FULL).concurrent("each node has its own --timeout", async () => {
      const drain = (seconds: number): string => `drain ${slow.join(" ")} --timeout=${seconds}s`;
      expect(await predict(drain(HOOK_SECONDS + 1))).toMatchObject({ code: 0 });
      expect((await predict(drain(2))).out).toContain("cannot be drained");
      // These pods never stop. With one limit for both nodes, no time would be left to evict the second.
      const { code, err } = await shell(`kubectl ${drain(2)}`);
      expect(code).toBe(1);
      for (const node of slow) expect(err).toContain(`error when waiting for pod "${node}-slow"`);
    });
  });

  test("connects as the flags say, and keeps the token out of its page", async () => {
    const node = await nodeWith(["bare"]);
    const { clusters, users } = JSON.parse(readFileSync(lab.env.KUBECONFIG, "utf8"));
    const { token } = users[0].user;
    const words = `drain ${node} --force -s ${clusters[0].cluster.server} --token ${token} --insecure-skip-tls-verify=true --request-timeout=1m -n shop`;
    expect(
      await shell(`kubectl orrery ${words} --verify --html page.html`, "missing"),
    ).toMatchObject({ code: 0, err: expect.stringContaining("--namespace has no effect") });
    expect(readFileSync(at("page.html"), "utf8")).not.toContain(token);
    for (const program of ["kubectl orrery", "kubectl"]) {
      expect((await shell(`${program} ${words} --as=nobody`)).err).toContain("forbidden");
      expect((await shell(`${program} ${words} --force=maybe`)).err).toContain('"maybe"');
    }
    expect((await shell(`kubectl ${words}`, "missing")).code).toBe(0);
    for (const plan of ["capacity", "rollout"])
      expect((await shell(`kubectl orrery ${plan} --token=wrong`)).err).toContain("logged in");
  });

  test("knows each flag in the help of kubectl drain", async () => {
    const { out } = await shell("kubectl drain --help; kubectl options");
    const flags = [...out.matchAll(/^ +(?:-., )?(--[\w-]+)=/gm)].map(
      ([, name]) =>
        `${name}=${{ "--dry-run": "none", "--kuberc": "/dev/null" }[name as string] ?? 0}`,
    );
    expect(flags).toContain("--as=0");
    // The parser names the first flag that it doesn't know, and nothing runs.
    expect((await shell(`KUBERC= kubectl orrery drain ${flags.join(" ")} --last`)).err).toContain(
      "unknown option '--last'",
    );
  });

  test("says what to do without a context", async () => {
    expect(await shell("kubectl orrery drain", "missing")).toMatchObject({
      code: 2,
      err: expect.stringContaining("current-context is not set. Pass --context"),
    });
  });
});
