import { execFile, execFileSync } from "node:child_process";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import {
  longhornNodes,
  user,
  volume,
} from "../../../adapters/inventory/kubernetes/testing/longhorn.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { KubernetesLab } from "../../../property-tests/oracles/kubernetes/lab.js";
import { PROGRAM, ROOT, scratch } from "../../testing/program.js";
import { complete, definition } from "./testing/real-objects.js";

const MANIFEST = join(ROOT, "deploy/kubernetes/gate.yaml");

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

  /** Runs the container's arguments with only what a pod has: its account, the server's address and a temporary folder. */
  function gate(): Promise<{ code: unknown; out: string }> {
    const job = parseAllDocuments(readFileSync(MANIFEST, "utf8")).at(-1)?.toJS();
    const { args } = job.spec.jobTemplate.spec.template.spec.containers[0];
    const server = new URL(kubectl("config view -o=jsonpath={.clusters[0].cluster.server}"));
    const env = {
      PATH: lab.env.PATH,
      TMPDIR: folder,
      KUBERNETES_SERVICE_HOST: server.hostname,
      KUBERNETES_SERVICE_PORT: server.port,
    };
    return new Promise((resolve) => {
      execFile(PROGRAM[0], [PROGRAM[1], ...args, folder], { env, cwd: folder }, (error, out, err) =>
        resolve({ code: error?.code ?? 0, out: out + err }),
      );
    });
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
      definition("tuppr.home-operations.com", "v1alpha1", "TalosUpgrade", "Cluster"),
    ]);
    kubectl("wait --for=condition=Established crd --all");
    kubectl(`apply -f ${MANIFEST}`);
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
    const isCounted = async () => kubectl("get pdb -A -o=jsonpath={..currentHealthy}") === "1 1 1";
    await lab.until("the status of the budgets", isCounted, 300);
    writeFileSync(at("token"), kubectl("create token orrery-gate -n orrery"));
    copyFileSync(join(dirname(lab.env.KUBECONFIG), "crt"), at("ca.crt"));
  }, 300_000);

  afterAll(() => lab?.stop());

  test("may only list", () => {
    const rules = JSON.parse(kubectl("get clusterrole orrery-gate -o=json")).rules as {
      verbs: string[];
    }[];
    expect(new Set(rules.flatMap(({ verbs }) => verbs))).toEqual(new Set(["list"]));
  });

  test("opens with a second replica, and shuts without it", async () => {
    const open = await gate();
    expect(open.out).toMatch(
      /^Passed: all 3 nodes can be drained.*with the flags of TalosUpgrade talos/s,
    );
    expect(open.code).toBe(0);
    kubectl("delete replicas.longhorn.io pvc-photos-r-1 -n longhorn-system");
    const shut = await gate();
    expect(shut.out).toContain("Volume shop/photos blocks n1");
    expect(shut.code).toBe(1);
  });

  test("shuts during a rebuild, and if it may not see one", async () => {
    apply(volume("photos", 2, [1, 2, [3, "building"]]).map(complete));
    expect(await gate()).toMatchObject({
      code: 1,
      out: expect.stringMatching(/^Failed \(spare\): n1, n2 must wait/),
    });
    const role = JSON.parse(kubectl("get clusterrole orrery-gate -o=json"));
    role.rules = role.rules.filter(
      ({ resources }: { resources: string[] }) => !resources.includes("replicas"),
    );
    apply([role]);
    expect(await gate()).toMatchObject({
      code: 3,
      out: expect.stringContaining("kubectl may not list replicas"),
    });
  });
});
