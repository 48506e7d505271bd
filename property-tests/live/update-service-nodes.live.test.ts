import { execFileSync } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test, vi } from "vitest";
import { send } from "../../adapters/protocols/web/testing/client.js";
import { zincatiId } from "../../adapters/update-service/nodes/cluster.js";
import {
  type StartedService,
  startUpdateService,
} from "../../adapters/update-service/testing/process.js";
import {
  checkIn,
  GROUP,
  packageOf,
  publish,
  scriptFor,
} from "../../adapters/update-service/testing/served.js";
import { IS_FULL, runs, sampled } from "../../core/kernel/testing/sample.js";
import { FCOS } from "../../core/operate/update-server/testing/questions.js";
import { isReady, item } from "../oracles/kubernetes/api.js";
import { KubernetesLab } from "../oracles/kubernetes/lab.js";
import { whyNot } from "./needs.js";
import { PostgresServer } from "./postgres-server.js";

/** Around a call of kubectl for this purpose, or in a phase. `ORRERY_RUNS=10` tries all. */
const MOMENTS = [
  "after cordon",
  "before uncordon",
  "before budgets",
  "before cordon",
  "during cordon",
  "before create",
  "after create",
  "when drained",
  "when granted",
  "after uncordon",
];

/** Stands before the real kubectl's proxy, and kills the service at the moment in the file `trap`. */
const TRAP = `#!${process.execPath}
const { readFileSync, writeFileSync } = require("node:fs");
const http = require("node:http");
const file = __dirname + "/trap";
const [verb, flag, ...rest] = process.argv.slice(2);
const [socket, socketPath] = ["", "2"].map((end) => flag.split("=")[1] + end);
const WORDS = { cordon: /"unschedulable":true/, uncordon: /"unschedulable":false/, budgets: /poddisruptionbudgets/, create: /eviction/ };
const server = http.createServer(async (request, response) => {
  const { method, url: path, headers } = request;
  const body = Buffer.concat(await request.toArray());
  const [when, word, pid] = readFileSync(file, "utf8").trim().split(" ");
  const isTrapped = WORDS[word]?.test(path + body);
  const kill = () => process.kill(Number(pid), "SIGKILL");
  if (isTrapped) writeFileSync(file, "");
  if (isTrapped && when !== "after") return kill();
  const pass = (reply) => reply.pipe(response.writeHead(reply.statusCode, reply.headers));
  http.request({ socketPath, method, path, headers }, isTrapped ? kill : pass).end(body);
});
process.env.PATH = process.env.PATH.replace(/^[^:]*:/, "");
require("node:child_process").spawn("kubectl", [verb, flag + "2", ...rest])
  .stdout.once("data", () => server.listen(socket, () => console.log("serving")));
`;

const [namespace, labels] = ["default", { app: "web" }];
const selector = { matchLabels: labels };
const BUDGET = item(
  "PodDisruptionBudget",
  { name: "web", namespace },
  { spec: { selector, minAvailable: 0 } },
);
const machineIdOf = (node: string): string => node.slice(-1).repeat(32);

let lab: KubernetesLab;
let service: StartedService;
let folder = "";
let token = "";
/** What the killed processes have printed. */
const killed: string[] = [];
const cordoned = new Set<string>();
/** For each cordon, how many nodes had one then. */
const cordons: number[] = [];

async function populate(): Promise<void> {
  const allocatable = { cpu: "2", memory: "4Gi", pods: "10" };
  const conditions = [{ type: "Ready", status: "True" }];
  for (const name of ["node-1", "node-2"]) {
    const nodeInfo = { machineID: machineIdOf(name), bootID: "first" };
    const status = { allocatable, capacity: allocatable, conditions, nodeInfo };
    await lab.api.create(item("Node", { name }, { status }));
  }
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: "main", image: "none" }] },
  };
  const spec = { replicas: 1, selector, template };
  await lab.api.create(item("Deployment", { name: "web", namespace }, { spec }));
  await lab.api.create(BUDGET);
  await lab.api.watch("Node", ({ metadata: { name }, spec }) => {
    if (spec?.unschedulable !== true) cordoned.delete(name);
    else if (!cordoned.has(name)) cordons.push(cordoned.add(name).size);
  });
}

const kubectl = (...words: string[]): string =>
  execFileSync("kubectl", words, { env: lab.env, encoding: "utf8" });

const MANIFESTS = join(import.meta.dirname, "../../deploy/kubernetes");

/** Gives the service what a pod with the shipped account has. */
function mountAccount(): void {
  kubectl("create", "namespace", "orrery");
  kubectl("apply", "--validate=false", "-f", join(MANIFESTS, "rbac.yaml"));
  writeFileSync(join(folder, "token"), kubectl("create", "token", "orrery", "-n", "orrery"));
  copyFileSync(join(dirname(lab.env.KUBECONFIG), "crt"), join(folder, "ca.crt"));
  writeFileSync(join(folder, "kubectl"), TRAP, { mode: 0o755 });
  writeFileSync(join(folder, "trap"), "");
  const server = new URL(kubectl("config", "view", "-o=jsonpath={.clusters[0].cluster.server}"));
  vi.stubEnv("KUBERNETES_SERVICE_HOST", server.hostname);
  vi.stubEnv("KUBERNETES_SERVICE_PORT", server.port);
  vi.stubEnv("PATH", folder + delimiter + lab.env.PATH);
  vi.stubEnv("KUBERC", "off");
  vi.stubEnv("TMPDIR", folder);
}

const launch = (data: string, ...flags: string[]): Promise<StartedService> =>
  startUpdateService([process.execPath, inject("program")], data, ...flags);

async function start(...flags: string[]): Promise<void> {
  service = await launch(join(folder, "data"), ...flags);
  token ||= service.token;
}

async function restart(...flags: string[]): Promise<void> {
  await service.stop();
  await start("--service-account", folder, ...flags);
}

/** Returns the body of the reply. It starts the service again if that was killed. */
function call(path: string, request: RequestInit): Promise<string> {
  const attempt = async (): Promise<string | false> => {
    if (service.child.signalCode === "SIGKILL") {
      killed.push(service.output());
      await start("--service-account", folder);
    }
    return fetch(service.url + path, request)
      .then((reply) => reply.text())
      .catch(() => false);
  };
  return lab.until(path, attempt, 100);
}

/** Returns "" if the request is granted. */
function ask(
  purpose: "pre-reboot" | "steady-state",
  node: string,
  group = "default",
): Promise<string> {
  const body = JSON.stringify({
    client_params: { id: zincatiId(machineIdOf(node)), group },
  });
  return call(`/v1/${purpose}`, {
    method: "POST",
    headers: { "fleet-lock-protocol": "true" },
    body,
  });
}

async function reaches(phase: string | undefined): Promise<void> {
  const headers = { authorization: `Bearer ${token}` };
  const holder = async () =>
    JSON.parse(await call("/api/reboot-groups/default", { headers })).holders[0];
  await lab.until(`phase ${phase}`, async () => (await holder())?.drain.phase === phase, 500);
}

const nodeWithPod = (): Promise<string> =>
  lab.until("the pod", () => [...lab.pods.values()].find(isReady)?.spec?.nodeName, 100);

/** Says what a kubelet would. */
async function report(name: string, ready: "True" | "False", bootID: string): Promise<void> {
  const status = { conditions: [{ type: "Ready", status: ready }], nodeInfo: { bootID } };
  await lab.api.patch(item("Node", { name }), { status }, "/status");
}

const prints = (text: string) => lab.until(text, () => service.output().includes(text), 100);

/** Without a canary and a soak time, so that only the node holds the release back. */
const HASTY = { policy_safe_mode: false, policy_max_updates_per_period: 10 };

/** How each client gets 2.0.0. `check` returns whether it is offered. */
const CLIENTS = {
  update_engine: {
    async publish() {
      const script = scriptFor(service.url, token);
      await script.edit(GROUP, HASTY);
      await publish(script, "2.0.0");
    },
    check: async (node: string, version: string) =>
      (await checkIn(service, machineIdOf(node), { version, bootId: version })).includes(
        "<manifest",
      ),
    async install(node: string) {
      const events = [{ type: 3, result: 1 }];
      await checkIn(service, machineIdOf(node), { events, bootId: "1.0.0", updateCheck: false });
    },
  },
  zincati: {
    async publish() {
      const { api, edit } = scriptFor(service.url, token);
      const app = `/api/apps/${FCOS.appId}`;
      await edit(`${app}/groups/${FCOS.group.id}`, HASTY);
      const { id } = await api(
        `POST ${app}/packages`,
        packageOf("2.0.0", { commit: "c".repeat(64) }),
      );
      await edit(`${app}/channels/${FCOS.group.channelId}`, { package_id: id });
    },
    async check(node: string, version: string) {
      const host = `node_uuid=${zincatiId(machineIdOf(node))}&os_version=${version}&os_checksum=x`;
      const { json } = await send(
        service.url,
        `GET /v1/graph?stream=stable&basearch=x86_64&${host}`,
      );
      return json.edges.length > 0;
    },
    async install(node: string) {
      await ask("pre-reboot", node);
      await reaches("drained");
      expect(await ask("pre-reboot", node)).toBe("");
    },
  },
};

/** Takes the node with the pod through a reboot, while the other one asks too. */
async function reboot(moment: string, kept: string[] = []): Promise<void> {
  const node = await nodeWithPod();
  const isAloneAway = async (when = ""): Promise<void> => {
    if (when === moment) await service.stop("SIGKILL");
    expect(await ask("pre-reboot", node === "node-1" ? "node-2" : "node-1")).toContain(
      "no free slot",
    );
  };
  expect(await ask("pre-reboot", node)).toContain(`its node ${node} is being drained`);
  await isAloneAway();
  await reaches("drained");
  await isAloneAway("when drained");
  expect(await ask("pre-reboot", node)).toBe("");
  const left = (await lab.api.list("Pod")).filter(({ spec }) => spec?.nodeName === node);
  expect(left.map(({ metadata }) => metadata.uid)).toEqual(kept);
  await isAloneAway("when granted");
  expect(await ask("steady-state", node)).toBe("");
  await isAloneAway();
  expect([...cordoned]).toEqual([node]);
  await report(node, "True", moment);
  await reaches(undefined);
  expect([[...cordoned], cordons.splice(0)]).toEqual([[], [1]]);
}

describe.skipIf(whyNot("kubernetes") !== null)("the service on a real control plane", () => {
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "orrery-nodes-"));
    lab = await KubernetesLab.start({ hasRoles: true });
    lab.startOwners();
    await populate();
    mountAccount();
    await start("--service-account", folder);
  });

  afterAll(async () => {
    await service?.stop();
    vi.unstubAllEnvs();
    await lab?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  test.each(MOMENTS.slice(0, runs(2)))(
    "with the shipped role, killed %s, it has one node away at most, and leaves no cordon",
    async (moment) => {
      writeFileSync(join(folder, "trap"), `${moment} ${service.child.pid}\n`);
      await reboot(moment);
      expect(killed).toHaveLength(1);
      // A missing right would show as a doubt of the forecast.
      expect(killed.pop() + service.output()).not.toMatch(/although|forbidden/);
    },
  );

  test("with --context, a budget that begins to block is named, and holds the cordon until it is mended", async () => {
    await service.stop();
    for (const [name, value] of Object.entries(lab.env)) vi.stubEnv(name, value);
    await start("--context", "lab");
    const node = await nodeWithPod();
    await lab.api.patch(BUDGET, { spec: { minAvailable: 1 } });
    const reason = "budget default/web never allows an eviction";
    expect(await ask("pre-reboot", node)).toContain(reason);
    expect(await ask("pre-reboot", "node-3")).toContain("no node of the cluster");
    await lab.until("the message", () => service.output().includes(reason));
    await reaches(undefined);
    expect(cordons).toEqual([]);
    await lab.api.patch(BUDGET, { spec: { minAvailable: 0 } });
    await reboot("never");
  });

  test("--skip-drain lets a host reboot that is no node, and --drain-policy lets a bare pod go", async () => {
    const spec = { nodeName: await nodeWithPod(), containers: [{ name: "main", image: "none" }] };
    await lab.api.create(item("Pod", { name: "bare", namespace }, { spec }));
    expect(await ask("pre-reboot", spec.nodeName)).toContain("needs reboot.drain.force");
    const policy = join(folder, "policy.yaml");
    writeFileSync(policy, "reboot: { drain: { force: true } }\n");
    await restart("--skip-drain", "plain", "--drain-policy", policy);
    await scriptFor(service.url, token).api("PUT /api/reboot-groups/plain", { slots: 1 });
    expect(await ask("pre-reboot", "node-3")).toContain("no node of the cluster");
    expect(await ask("pre-reboot", "node-3", "plain")).toBe("");
    await reboot("forced");
  });

  test.runIf(IS_FULL)(
    "the manifest's pod is admitted as restricted, and stays when its own node is drained",
    async () => {
      const nodeName = await nodeWithPod();
      kubectl("label", "namespace/orrery", "pod-security.kubernetes.io/enforce=restricted");
      kubectl("apply", "--warnings-as-errors", "-f", MANIFESTS);
      // The gate has been admitted too, and its pod must not be taken for that of the service.
      kubectl("scale", "deployment/orrery-gate", "-n=orrery", "--replicas=0");
      // Nothing here provisions a volume, for which the scheduler would wait.
      const deployment = item("Deployment", { name: "orrery", namespace: "orrery" });
      await lab.api.patch(deployment, { spec: { template: { spec: { nodeName } } } });
      const own = () =>
        [...lab.pods.values()].find(
          (pod) => /^orrery-(?!gate-)/.test(pod.metadata.name) && isReady(pod),
        );
      const { uid = "" } = (await lab.until("its pod", own, 100)).metadata;
      const args = kubectl("get", "deployment/orrery", "-n=orrery", "-o=jsonpath={..args[-1]}");
      const policy = join(folder, "shipped.yaml");
      writeFileSync(
        policy,
        kubectl("get", "configmap/orrery", "-n=orrery", "-o=jsonpath={.data.*}"),
      );
      await restart(args.replace("$(POD_UID)", uid), "--drain-policy", policy);
      await reboot("kept", [uid]);
      kubectl("scale", "deployment/orrery", "-n=orrery", "--replicas=0");
      await lab.until("the end of its pod", () => own() === undefined, 100);
    },
  );

  test.each(sampled(["update_engine", "zincati"] as const))(
    "with %s, a release that leaves its node NotReady halts after one node, until that is back",
    async (name) => {
      const client = CLIENTS[name];
      const other = await nodeWithPod();
      const node = other === "node-1" ? "node-2" : "node-1";
      await restart("--ready-timeout", "4s");
      await client.publish();
      await lab.until("the offer", () => client.check(node, "1.0.0"), 500);
      await client.install(node);
      await report(node, "False", name);
      await ask("steady-state", node);
      await client.check(node, "2.0.0");
      expect(await client.check(other, "1.0.0")).toBe(false);
      await prints(`halted, because the node ${node} is not ready after its update`);
      await restart("--ready-timeout", "4s");
      expect(await client.check(other, "1.0.0")).toBe(false);
      expect(cordons.splice(0)).toEqual(name === "zincati" ? [1] : []);
      await report(node, "True", name);
      await prints("resumed, because no updated node is missing");
      await reaches(undefined);
      expect([await client.check(other, "1.0.0"), [...cordoned]]).toEqual([true, []]);
    },
  );

  test.skipIf(!IS_FULL || whyNot("postgres") !== null)(
    "a standby that takes over in the middle of a drain leaves no cordon",
    async () => {
      // PostgreSQL may run as another user, who cannot enter the folder.
      vi.stubEnv("TMPDIR", dirname(folder));
      const database = await PostgresServer.create();
      vi.stubEnv("TMPDIR", folder);
      onTestFinished(() => database.remove());
      await service.stop();
      vi.stubEnv("PATH", folder + delimiter + lab.env.PATH);
      const first = await launch(database.url(), "--service-account", folder);
      [service, token] = [first, first.token];
      const standby = await launch(database.url(), "--service-account", folder);
      onTestFinished(async () => void (await standby.stop()));
      const node = await nodeWithPod();
      writeFileSync(join(folder, "trap"), `after cordon ${first.child.pid}\n`);
      await ask("pre-reboot", node);
      await lab.until("the kill", () => first.child.signalCode !== null && cordoned.has(node), 100);
      service = standby;
      await prints(`the node ${node} was drained`);
      expect([await ask("pre-reboot", node), await ask("steady-state", node)]).toEqual(["", ""]);
      await report(node, "True", "failover");
      await reaches(undefined);
      expect([[...cordoned], cordons]).toEqual([[], [1]]);
    },
  );
});
