import { type ChildProcess, execFile, execFileSync, spawn } from "node:child_process";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import {
  longhornNodes,
  user,
  volume,
} from "../../../adapters/inventory/kubernetes/testing/longhorn.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import type { Item } from "../../../property-tests/oracles/kubernetes/api.js";
import { KubernetesLab, runningStatus } from "../../../property-tests/oracles/kubernetes/lab.js";
import { PROGRAM, ROOT, scratch } from "../../testing/program.js";
import { complete, definition } from "./testing/real-objects.js";

const MANIFEST = join(ROOT, "deploy/kubernetes/gate.yaml");
const CONTAINER = parseAllDocuments(readFileSync(MANIFEST, "utf8")).at(-1)?.toJS().spec.template
  .spec.containers[0];

/** Within this time of any failure, the gate must be shut. */
const SHUTS_WITHIN_MS = 20_000;

/** Policies that refuse a dry run on an object for which a health check of the guide fails. */
function guidePolicies(): object[] {
  const guide = readFileSync(join(ROOT, "docs/guides/kubernetes.md"), "utf8");
  const checks: { kind: string; expr: string }[] = parse(
    /```yaml\n(spec:.*?)```/s.exec(guide)?.[1] as string,
  ).spec.healthChecks;
  return checks.flatMap(({ expr, kind }) => {
    const name = `${kind.toLowerCase()}s`;
    const head = { apiVersion: "admissionregistration.k8s.io/v1", metadata: { name } };
    const rule = {
      apiGroups: ["*"],
      apiVersions: ["v1"],
      operations: ["UPDATE"],
      resources: [name],
    };
    const spec = {
      matchConstraints: { resourceRules: [rule] },
      matchConditions: [{ name: "asked", expression: "request.dryRun" }],
      validations: [{ expression: expr }],
    };
    return [
      { ...head, kind: "ValidatingAdmissionPolicy", spec },
      {
        ...head,
        kind: "ValidatingAdmissionPolicyBinding",
        spec: { policyName: name, validationActions: ["Deny"] },
      },
    ];
  });
}

describe.skipIf(whyNot("kubernetes") !== null)("the gate in a pod", { timeout: 180_000 }, () => {
  const { at, folder } = scratch();
  let lab: KubernetesLab;

  const kubectl = (words: string, ...items: object[]): string =>
    execFileSync("kubectl", words.split(" "), {
      env: lab.env,
      encoding: "utf8",
      input: JSON.stringify({ apiVersion: "v1", kind: "List", items }),
      stdio: "pipe",
    });
  const apply = (items: readonly object[]): string =>
    kubectl("apply --validate=false -f -", ...items);

  const ownPod = () =>
    [...lab.pods.values()].find(({ metadata }) => metadata.namespace === "orrery");
  const inFolder = (words: readonly string[]): string[] =>
    words.map((word) => word.replaceAll("/dev/shm", folder));
  const probe = ({ exec }: { exec: { command: string[] } }): Promise<boolean> =>
    promisify(execFile)("sh", inFolder(exec.command.slice(1))).then(
      () => true,
      () => false,
    );
  let stop: (() => Promise<void>) | undefined;
  let log = "";

  /** The server evaluates the guide's expressions in a dry run, with the library that tuppr uses. */
  async function isOpen(): Promise<boolean> {
    const paths = [
      "/apis/apps/v1/namespaces/orrery/deployments/orrery-gate",
      `/api/v1/namespaces/orrery/pods/${ownPod()?.metadata.name}`,
    ];
    const replies = await Promise.all(
      paths.map((path) => lab.api.send("PATCH", `${path}?dryRun=All`, {})),
    );
    return replies.every(({ code }) => code === 200);
  }

  async function msUntilShut(): Promise<number> {
    const startMs = performance.now();
    await lab.until("a shut gate", async () => !(await isOpen()), 100);
    return performance.now() - startMs;
  }

  /**
   * Runs the container with only what a pod has, and reports its probe as a kubelet does, until the gate is open.
   * A real kubelet would also report the end of the process at once.
   */
  async function openGate(): Promise<ChildProcess> {
    const server = new URL(kubectl("config view -o=jsonpath={.clusters[0].cluster.server}"));
    const env = {
      PATH: lab.env.PATH,
      TMPDIR: folder,
      KUBERNETES_SERVICE_HOST: server.hostname,
      KUBERNETES_SERVICE_PORT: server.port,
    };
    const report = (isReady: boolean) =>
      lab.api.patch(ownPod() as Item, { status: runningStatus(isReady) }, "/status");
    await report(false);
    await msUntilShut();
    const gate = spawn(PROGRAM[0], [PROGRAM[1], ...inFolder(CONTAINER.args), folder], { env });
    log = "";
    for (const output of [gate.stdout, gate.stderr])
      output.on("data", (text) => {
        log += text;
      });
    let isProbing = true;
    const probing = (async () => {
      while (isProbing) {
        await report(await probe(CONTAINER.readinessProbe));
        await sleep(CONTAINER.readinessProbe.periodSeconds * 1_000);
      }
    })();
    stop = async () => {
      isProbing = false;
      gate.kill("SIGKILL");
      await probing;
    };
    await lab
      .until("an open gate", async () => log.includes(" open. ") && (await isOpen()), 100)
      .catch((cause) => {
        throw new Error(log, { cause });
      });
    return gate;
  }

  function forbid(resource: string): void {
    const role = JSON.parse(kubectl("get clusterrole orrery-gate -o=json"));
    role.rules = role.rules.filter(
      ({ resources }: { resources: string[] }) => !resources.includes(resource),
    );
    apply([role]);
  }

  beforeAll(async () => {
    lab = await KubernetesLab.start({ hasRoles: true });
    lab.hasKubelets = true;
    apply([
      ...["orrery", "shop", "longhorn-system"].map((name) => ({
        apiVersion: "v1",
        kind: "Namespace",
        metadata: { name },
      })),
      ...["Replica", "Volume", "Setting"].map((kind) =>
        definition("longhorn.io", "v1beta2", kind, "Namespaced"),
      ),
      definition("ceph.rook.io", "v1", "CephCluster", "Namespaced"),
      definition("tuppr.home-operations.com", "v1alpha1", "TalosUpgrade", "Cluster"),
    ]);
    kubectl("wait --for=condition=Established crd --all");
    const upgrade = {
      apiVersion: "tuppr.home-operations.com/v1alpha1",
      kind: "TalosUpgrade",
      metadata: { name: "talos" },
    };
    apply(
      [...longhornNodes(3), ...user("photos", 2), ...volume("photos", 2, [1, 2]), upgrade].map(
        complete,
      ),
    );
    kubectl(`apply -f ${MANIFEST}`);
    const isCounted = async () => kubectl("get pdb -A -o=jsonpath={..currentHealthy}") === "1 1 1";
    await lab.until("the status of the budgets", isCounted, 300);
    for (const node of await lab.api.list("Node"))
      await lab.api.patch(node, { status: { allocatable: { pods: "110" } } }, "/status");
    apply(guidePolicies());
    lab.startOwners();
    await lab.until("the pod of the gate", async () => ownPod()?.status?.phase === "Running", 300);
    writeFileSync(at("token"), kubectl("create token orrery-gate -n orrery"));
    copyFileSync(join(dirname(lab.env.KUBECONFIG), "crt"), at("ca.crt"));
  }, 300_000);

  afterEach(async () => {
    await stop?.();
    kubectl(`apply -f ${MANIFEST}`);
  });

  afterAll(() => lab?.stop());

  test("may only list", () => {
    const rules = JSON.parse(kubectl("get clusterrole orrery-gate -o=json")).rules as {
      verbs: string[];
    }[];
    expect(new Set(rules.flatMap(({ verbs }) => verbs))).toEqual(new Set(["list"]));
  });

  test("stays open for longer than one answer counts, and logs that once", async () => {
    await openGate();
    for (let second = 0; second < 20; second++) {
      await sleep(1_000);
      expect(await isOpen()).toBe(true);
    }
    expect(log).toMatch(/open. Passed: all 3 nodes can be drained.*flags of TalosUpgrade talos/s);
    expect(log.match(/Passed/g)).toHaveLength(1);
    expect(await probe(CONTAINER.livenessProbe)).toBe(true);
  });

  test.for<[string, (gate: ChildProcess) => unknown, string]>([
    ["is killed", (gate) => gate.kill("SIGKILL"), ""],
    ["hangs", (gate) => gate.kill("SIGSTOP"), ""],
    [
      "loses all rights",
      () => kubectl("delete clusterrolebinding orrery-gate"),
      "nodes is forbidden",
    ],
    ["may not see Longhorn", () => forbid("replicas"), "may not list replicas"],
    ["may not see Ceph", () => forbid("cephclusters"), "may not list cephclusters"],
  ])("shuts in time if it %s", async ([, fail, reason], { annotate }) => {
    fail(await openGate());
    const tookMs = await msUntilShut();
    await annotate(`shut after ${Math.round(tookMs)} ms`);
    expect(tookMs).toBeLessThan(SHUTS_WITHIN_MS);
    expect(log).toContain(reason);
  });

  test("shuts during a rebuild, and opens after it", async () => {
    await openGate();
    apply(volume("photos", 2, [1, 2, [3, "building"]]).map(complete));
    expect(await msUntilShut()).toBeLessThan(SHUTS_WITHIN_MS);
    expect(log).toContain("shut. Failed (spare): n1, n2 must wait");
    apply(volume("photos", 2, [1, 2, 3]).map(complete));
    await lab.until("an open gate", isOpen, 100);
  });
});
