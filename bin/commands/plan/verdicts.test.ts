import { readFileSync } from "node:fs";
import { afterEach, describe, expect, test, vi } from "vitest";
import { type Judgement, VERDICT_WORDS } from "../../../core/kernel/index.js";
import { scratch } from "../../testing/program.js";
import { budget, type Item, list, nodes, plan, pods } from "./testing/cluster.js";

const { at, file } = scratch();

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

const ROLLOUT = "rollout -n 4 -w 1";
const HOSTNAME = "kubernetes.io/hostname";

/** Three nodes with four cores each. */
const hosts = (labels = {}): Item[] =>
  nodes(3).map((node, i) => ({
    ...node,
    metadata: { name: `n${i + 1}`, labels: { [HOSTNAME]: `n${i + 1}`, ...labels } },
  }));
const cores = (cpu: number): object => ({
  containers: [{ name: "main", resources: { requests: { cpu } } }],
});
const APART = {
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: HOSTNAME, labelSelector: { matchLabels: { app: "web" } } },
      ],
    },
  },
};
const pending = (spec: object): Item[] =>
  pods("late", [1], {}, { ...spec, nodeName: undefined }).map((pod) => ({
    ...pod,
    status: { phase: "Pending" },
  }));
const web = pods("web", [1, 2]);
const cluster = (...items: object[]) => ({ "cluster.json": list(...items) });
const TABLE = "name,cpu,memory,member\na,4,8Gi,yes\nb,4,8Gi,yes\nc,4,8Gi,yes\n";

/** Without these lists a gate stays shut. */
const WHOLE =
  "ValidatingWebhookConfiguration ReplicaSet Namespace ResourceQuota LimitRange PriorityClass"
    .split(" ")
    .map((kind) => ({ apiVersion: "v1", kind: `${kind}List`, items: [] }));

const INPUTS = {
  healthy: cluster(...WHOLE, ...hosts(), ...web, budget("web", { minAvailable: 1 })),
  harmful: cluster(...WHOLE, ...hosts(), ...web, budget("web", { minAvailable: 2 })),
  unreadable: cluster(
    ...WHOLE,
    ...hosts(),
    ...pods("web", [1, 2], { finalizers: ["example.com/hold"] }),
  ),
  "one on each node": cluster(...hosts(), ...pods("web", [1, 2, 3], {}, { ...APART, ...cores(3) })),
  full: cluster(...WHOLE, ...hosts(), ...pods("web", [1, 2, 3], {}, cores(3))),
  tied: cluster(
    ...WHOLE,
    ...hosts(),
    ...pods("db", [3], {}, { nodeSelector: { [HOSTNAME]: "n3" } }),
  ),
  "tied to a label that is gone": cluster(
    ...hosts(),
    ...pods("db", [1], {}, { nodeSelector: { disk: "ssd" } }),
  ),
  bare: cluster(...hosts(), ...pods("debug", [1], { ownerReferences: [] })),
  "oddly scheduled": cluster(...hosts(), ...pods("web", [1, 2], {}, { schedulerName: "other" })),
  pending: cluster(...hosts(), ...web, ...pending(cores(5))),
  "oddly pending": cluster(...hosts(), ...web, ...pending({ schedulerName: "other" })),
  "pending beside an autoscaler": cluster(
    ...hosts({ "karpenter.sh/nodepool": "default" }),
    { apiVersion: "karpenter.sh/v1", kind: "NodePool", metadata: { name: "default" }, spec: {} },
    ...pods("web", [1, 2, 3], {}, cores(3)),
    ...pending(cores(3)),
  ),
  "held by an operator": cluster(
    ...hosts(),
    ...web,
    budget(
      "web",
      { minAvailable: 2 },
      {
        ownerReferences: [
          { apiVersion: "example.com/v1", kind: "Store", name: "web", controller: true },
        ],
      },
    ),
  ),
  nothing: {},
  scenario: {
    "s.yaml": "orrery: 1\nname: s\nduration: 1m\nhosts: [{ name: h, os: { version: 1.0.0 } }]",
  },
  "node list": {
    "nodes.txt": "NAME   STATUS   ROLES    AGE   VERSION\nn1     Ready    <none>   1d    v1.34.0\n",
  },
  podless: cluster(...hosts()),
  members: { "hosts.csv": TABLE },
  table: { "hosts.csv": TABLE.replaceAll("yes", "no") },
};

describe.each([ROLLOUT, "capacity --down 1", "drain", "drain --gate"])("plan %s", (words) => {
  test.each([
    ["healthy", 0, "passed"],
    ["harmful", 1, "failed"],
    ["unreadable", 3, "unknown"],
  ] as const)("of %s input exits with %i, and all outputs say %s", async (input, code, verdict) => {
    const page = at(`${input}.html`);
    const printed = await plan(`${words} --html ${page}`, INPUTS[input]);
    const data = await plan(`${words} --json`, INPUTS[input]);
    const judgement: Judgement = JSON.parse(data.text);
    expect([printed.code, data.code, judgement.verdict]).toEqual([code, code, verdict]);

    const state = { passed: "held", failed: "broken", unknown: "open" }[verdict];
    const deciding = judgement.properties.filter((each) => each.state === state);
    const names = deciding.map(({ name }) => name);
    const head = `${VERDICT_WORDS[verdict]}${code === 0 ? "" : ` (${names.join(", ")})`}: `;
    const sentence = printed.text.replace(
      code === 0 ? /(?<=^\w+: )yes, [^:]+: / : /(?<=\): )no, /,
      "",
    );
    expect(sentence.startsWith(head + deciding[0]?.detail), printed.text).toBe(true);
    expect(readFileSync(page, "utf8")).toContain(`>${head}`);

    const accepting = await plan(`${words} --accept ${names}`, INPUTS[input]);
    expect(accepting).toEqual({ code: 0, text: expect.stringMatching(/^Passed/) });
  });
});

const policy = (name: string, text: string): string => `--policy ${file(`${name}.yaml`, text)}`;
const workload = (name: string, text: string): string => `--workload ${file(`${name}.csv`, text)}`;
const ALL_AT_ONCE = policy("rash", "reboot: { strategy: rolling, max_reboots: 3 }");
const NO_UPDATES = policy("none", "update: { max_updates_per_period: 0 }");
const FORCING = policy("forcing", "reboot: { drain: { force: true } }");
const FEW = workload("few", "name,replicas,cpu\nweb,3,3\n");
const MANY = workload("many", "name,replicas,cpu\nweb,4,3\n");
const UNREAD = workload("unread", "name,count_prod,cpu\nweb,20,3\n");
const manifest = (replicas: number): string => {
  const spec = { replicas, template: { spec: cores(3) } };
  const deployment = { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "new" }, spec };
  return `--fit ${file(`${replicas}.json`, JSON.stringify(deployment))}`;
};

test.each<[keyof typeof INPUTS, string, string]>([
  ["members", `${ROLLOUT} ${ALL_AT_ONCE}`, "Failed (quorum, in-service)"],
  ["members", `${ROLLOUT} ${ALL_AT_ONCE} --find max_reboots`, "Passed"],
  ["members", `${ROLLOUT} --policy rolling`, "Passed"],
  ["table", `${ROLLOUT} ${ALL_AT_ONCE}`, "Failed (in-service)"],
  ["table", `${ROLLOUT} --policy rolling`, "Passed"],
  ["table", `${ROLLOUT} --policy rolling --require quorum`, "Could not tell (quorum)"],
  ["table", `${ROLLOUT} --policy rolling --require done=1s`, "Failed (done)"],
  ["table", `${ROLLOUT} --to 2 ${NO_UPDATES}`, "Failed (all-hosts)"],
  ["held by an operator", ROLLOUT, "Could not tell (ends)"],
  ["full", ROLLOUT, "Passed"],
  ["tied", ROLLOUT, "Passed"],
  ["tied", `${ROLLOUT} --policy fluo`, "Passed"],
  ["tied to a label that is gone", ROLLOUT, "Failed (unplaced, stays-down)"],
  ["bare", `${ROLLOUT} ${FORCING}`, "Failed (stays-down)"],

  ["one on each node", "drain", "Passed"],
  ["full", "drain", "Failed (unplaced)"],
  ["full", "drain --gate", "Passed"],
  ["tied", "drain", "Failed (stays-down)"],
  ["tied", "drain --gate", "Passed"],
  ["tied", "drain --gate --require outages=0", "Failed (outages)"],
  ["bare", "drain", "Failed (ends)"],
  ["bare", "drain --force", "Failed (stays-down)"],
  ["oddly scheduled", "drain", "Could not tell (unplaced, stays-down)"],
  ["podless", "drain", "Could not tell (ends)"],

  ["one on each node", "capacity --lose host --down 1", "Passed"],
  ["one on each node", "capacity --lose host --require unplaced=0", "Failed (unplaced)"],
  ["full", "capacity --lose host", "Failed (unplaced)"],
  ["full", "capacity --lose host --require unplaced=1", "Passed"],
  ["full", "capacity --without n1", "Failed (unplaced)"],
  ["tied", "capacity --lose host", "Failed (stays-down)"],
  ["bare", "capacity --down 1", "Failed (update)"],
  ["pending", "capacity", "Failed (pending)"],
  ["pending beside an autoscaler", "capacity", "Passed"],
  ["oddly pending", "capacity", "Could not tell (pending)"],
  ["podless", "capacity --lose host", "Could not tell (stays-down, unplaced)"],
  ["healthy", `capacity ${manifest(3)}`, "Passed"],
  ["healthy", `capacity ${manifest(4)}`, "Failed (fit)"],
  ["members", "capacity --lose host", "Passed"],
  ["members", "capacity --down 2", "Failed (quorum)"],
  ["table", "capacity --fit cpu=5", "Passed"],
  ["table", "capacity --fit cpu=1 --lose zone", "Could not tell (fit)"],
  ["table", "capacity --lose host", "Could not tell (unplaced)"],
  ["table", `capacity ${FEW}`, "Passed"],
  ["table", `capacity ${MANY}`, "Failed (unplaced)"],
  ["table", `capacity ${UNREAD}`, "Could not tell (unplaced)"],
])("the input %j and plan %s give %s", async (input, words, head) => {
  const { text } = await plan(words, INPUTS[input]);
  expect(text.slice(0, text.indexOf(":")), text).toBe(head);
});

test("an accepted property is still shown, hides no other, and a wrong name is a note", async () => {
  const files = INPUTS["tied to a label that is gone"];
  const { code, text } = await plan(`${ROLLOUT} --accept unplaced --accept staysdown`, files);
  expect(text.split("\n").slice(0, 3)).toEqual([
    "Failed (stays-down): Deployment shop/db stays down after the rollout",
    "  accepted    unplaced: shop/db-0 has no place after the rollout",
    "  note        --accept staysdown matches no broken or open property",
  ]);
  expect(code).toBe(1);
});

test("a comparison fails with its worst policy, and names it", async () => {
  const { code, text } = await plan(`${ROLLOUT} --policy rolling ${ALL_AT_ONCE}`, INPUTS.members);
  expect(text).toMatch(/^Failed \(quorum, in-service\): with rash, etcd loses its quorum in 100 %/);
  expect(code).toBe(1);
});

test.each<[string, keyof typeof INPUTS, RegExp]>([
  [`${ROLLOUT} --pod-start 1m`, "table", /--pod-start.*drains no pods/],
  [`${ROLLOUT} --pod-stop 1m --policy fcos`, "healthy", /--pod-stop.*drains no pods/],
  [`${ROLLOUT} --download 1m`, "table", /--download.*only reboots/],
  [`${ROLLOUT} --to 2 --staged --install 1m`, "table", /--install.*only reboots/],
  [`${ROLLOUT} --repair 1h`, "table", /--repair.*without --failures/],
  [`${ROLLOUT} --namespace shop`, "table", /--namespace.*no objects of Kubernetes/],
  ["capacity --packing best-fit", "healthy", /--packing.*scheduler/],
  ["drain --context none --as csv", "nothing", /--as.*no file is read/],
  ["capacity --columns cpu=nosuch", "healthy", /--columns.*have no columns/],
  [`${ROLLOUT} --columns name=box`, "scenario", /--columns.*has no columns/],
  [`${ROLLOUT} --columns name=box`, "node list", /--columns.*are fixed/],
])("plan %s is refused for the input %j", async (words, input, reason) => {
  // No kubectl may be asked, even if the refusal is missing.
  vi.stubEnv("PATH", at("nowhere"));
  const error = vi.spyOn(console, "error").mockImplementation(() => {});
  vi.spyOn(process, "exit").mockImplementation((code) => {
    throw new Error(`exit ${code}`);
  });
  await expect(plan(words, INPUTS[input])).rejects.toThrow("exit 2");
  expect(error.mock.calls.join()).toMatch(reason);
});

test.each<[string, keyof typeof INPUTS]>([
  [`${ROLLOUT} --pod-start 1m --pod-stop 1s --policy fcos --policy rolling`, "healthy"],
  [`${ROLLOUT} --to 2 --download 1m --install 1m --failures 30d --repair 1h`, "table"],
  [`capacity --packing first-fit --columns cpu=cpu ${FEW}`, "table"],
  [
    `capacity --namespace shop --columns ignore=owner ${workload("one", "name,cpu,owner\nx,1,me\n")}`,
    "healthy",
  ],
])("%#: options that a plan uses are taken", async (words, input) => {
  expect((await plan(words, INPUTS[input])).code).toBe(0);
});
