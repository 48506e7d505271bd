/** The pods are a shell with the real kubectl, which finds the API as any program of client-go does. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../../../bin/testing/program.js";
import { shellIn } from "../../../../bin/testing/shell.js";
import {
  deployment,
  object,
  service,
  textOf,
} from "../../../../check/manifests/testing/objects.js";
import { IS_FULL } from "../../../../core/kernel/testing/sample.js";
import { whyNot } from "../../../../property-tests/live/needs.js";
import { buildImage, layerOfMachine } from "../../../images/testing.js";
import { apiPath } from "../../../scenario/api-programs.js";

const { folder, at, file } = scratch();
const RBAC = "rbac.authorization.k8s.io/v1";

/** The pod runs this script before its server. Its Service has only the pods with the label `role=primary`. */
function manifestsOf(script: string, verbs: readonly string[], role = "primary"): string {
  const command = [
    "sh",
    "-ec",
    `${script}; exec redis-server --port 80 --protected-mode no --hz 1`,
  ];
  const rules = [{ apiGroups: ["", "apps"], resources: ["pods", "pods/log"], verbs }];
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: "web" };
  const subjects = [{ kind: "ServiceAccount", name: "default" }];
  const selector = { matchLabels: { app: "web" } };
  const objects = [
    deployment(
      { command, readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 2 } },
      {},
      { selector },
    ),
    service("web", { selector: { app: "web", role } }),
    object("Role", "web", { rules }, RBAC),
    object("RoleBinding", "web", { roleRef, subjects }, RBAC),
  ];
  return textOf(objects);
}

function run(script: string, verbs: readonly string[], flags = "") {
  file("app.yaml", manifestsOf(script, verbs));
  return shellIn(
    folder,
    `orrery run -q --manifests app.yaml --image app:1=box.tar --read PING ${flags} 2>&1`,
  );
}

const POD = "/api/v1/namespaces/default/pods/$HOSTNAME";
const LABEL = "kubectl label pod $HOSTNAME role=primary";

describe.skipIf(whyNot("kubernetes") ?? whyNot("databases"))("the real API", () => {
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    vi.stubEnv("PATH", apiPath());
    const layer = layerOfMachine("redis-server", "sh", "kubectl");
    const kubectl = Object.keys(layer).find((path) => path.endsWith("/kubectl")) ?? "";
    const settings = { Env: [`PATH=/usr/bin:${join(kubectl, "..")}`, "HOME=/tmp"] };
    await buildImage(at("box.tar"), { layers: [layer, { "/tmp": {} }], settings });
  });
  afterAll(() => void vi.unstubAllEnvs());

  test("it starts once a pod dials it, a label leads the Service to that pod, and the log verifies", async () => {
    const { code, out } = await run(
      `kubectl get pod $HOSTNAME -o go-template="on {{.spec.nodeName}}"; echo; ${LABEL}`,
      ["get", "patch"],
      "--out api.orlog",
    );
    expect([code, out]).toEqual([
      0,
      expect.stringMatching(/^web connects to the API .* starting again/),
    ]);
    const log = readFileSync(at("api.orlog"), "utf8");
    expect(log).toMatch(/"api.label".*"pod":"web-\w+-\w{5}"/);
    expect(log).toMatch(/"text":"on node-\d"/);
    expect((await shellIn(folder, "orrery verify api.orlog")).code).toBe(0);
  });

  test.runIf(IS_FULL)("a request that no role allows is named as the cause", async () => {
    const { code, out } = await run(LABEL, ["get"], "--api");
    const cause =
      /^Could not tell \(runs\): Even without faults, web-\S+ is not ready, because the API forbade web to patch pods\/web-/;
    expect([code, out]).toEqual([3, expect.stringMatching(cause)]);
  });

  test.runIf(IS_FULL)("a request that only a real kubelet serves leaves no verdict", async () => {
    const { code, out } = await run(`kubectl get --raw ${POD}/log`, ["get"], "--api");
    const limit =
      /^Could not tell \(\w+\): web asked the API to get pods\/web-\S+\/log .* do not serve log/;
    expect([code, out]).toEqual([3, expect.stringMatching(limit)]);
  });

  test.runIf(IS_FULL)(
    "a partition cuts a kubelet off until it ends, and the run ignores the PATH",
    async () => {
      const plan =
        "[{at: 12s, for: 60s, kind: partition, between: [[node-1, node-2], [node-3, kube-api, client]]}]";
      const flags = (log: string) =>
        `--api --date 2027-01-05 --fault-plan '${plan}' --audit-at 80s --out ${log}`;
      const first = await run(LABEL, ["get", "patch"], flags("first.orlog"));
      vi.stubEnv("PATH", `${process.env.PATH}:/no/such/folder`);
      const second = await run(LABEL, ["get", "patch"], flags("second.orlog"));
      const [one, other] = [first, second].map(({ out }) => /log hash +(\w+)/.exec(out)?.[1]);
      expect([first.code, one?.length, other]).toEqual([0, 16, one]);
      const news = readFileSync(at("first.orlog"), "utf8").matchAll(
        /"host":"(node-.)".*"kubernetes\.node-([\w-]+)"/g,
      );
      expect([...news].map(([, node, state]) => `${node} ${state}`).sort()).toEqual([
        "node-1 not-ready",
        "node-1 ready",
        "node-2 not-ready",
        "node-2 ready",
      ]);
    },
  );

  test.runIf(IS_FULL)(
    "an upgrade that changes a Service fails requests until a new pod has its label",
    async () => {
      const verbs = ["get", "patch"];
      file("next.yaml", manifestsOf(LABEL.replace("primary", "main"), verbs, "main"));
      const { code, out } = await run(LABEL, verbs, "--upgrade-to next.yaml --require failures=0");
      const cause = /the Service web had no ready pod with the label role=main/;
      expect([code, out]).toEqual([1, expect.stringMatching(cause)]);
    },
  );
});
