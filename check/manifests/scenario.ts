import { DAY, type Parsed } from "../../core/kernel/index.js";
import {
  API_HOST,
  failedIn,
  parseScenario,
  plainHost,
  REHEARSED_RELEASE,
  readClient,
  type Scenario,
  StartSecrets,
  storeCluster,
  withClient,
  withRollout,
} from "../../sim/scenario/index.js";
import type { Settings } from "../cluster/index.js";
import { chooseController, inPlaceOf } from "./controller.js";
import type { Manifests } from "./read.js";

/** One node at a time, as most controllers do by default. */
const POLICY = "reboot: { max_reboots: 1, drain: { delete_emptydir_data: true } }\n";

/** The times of the pods that run no program. They are short, because each simulated second costs. */
const OTHER_PODS = { pod_start: "1s..3s", pod_stop: "1s..2s" } as const;

/** A rehearsal of manifests. */
export interface DrainOptions {
  readonly name: string;
  /** Default: drain and reboot one node at a time. */
  readonly policy?: string | undefined;
  /** The keys of `workload` in a scenario file. */
  readonly workload: Settings & { readonly client?: string };
  /** The limits of `--require`. */
  readonly outage?: string | undefined;
  readonly failures?: number | undefined;
  readonly faults: Settings | "default" | "none";
}

/** The rollout begins soon after all pods are ready, and takes a minute or more. */
function faultsOn(hosts: readonly string[]): Settings {
  return {
    budget: {
      from: "10s",
      until: "70s",
      keep: "nothing",
      swarm: true,
      optional: true,
      partition: { count: "1..2", for: "1s..20s", one_way: "20%" },
      link: { count: "1..2", for: "1s..20s", loss: "0%..50%", delay: "0..800ms" },
      crash: { count: "1..2", for: "1s..10s", hosts },
      pause: { count: 1, for: "500ms..15s", hosts },
      "reset-connections": { count: 1, for: "1ms..3s", hosts },
      "kill-container": { count: "1..3", for: "1s", hosts },
    },
  };
}

export function scenarioOfManifests(
  { nodes, spares, snapshot, pods, programs, controllers }: Manifests,
  options: DrainOptions,
): Parsed<Scenario> {
  const { name, policy, faults, workload } = options;
  const client = readClient(workload.client);
  if (!client.ok) return client;
  const hasOtherPods = snapshot.pods.length > pods.workloads.flatMap((each) => each.pods).length;
  const chosen = chooseController(policy, controllers, snapshot.nodes);
  if (!chosen.ok) return chosen;
  const controller = chosen.value;
  const updated = (controller?.nodes ?? nodes).filter((node) => !spares.includes(node));
  if (updated.length === 0)
    return failedIn(
      policy ?? name,
      `no node that ${controller?.settings.name} reboots`,
      "a controller that reboots the nodes of the pods",
      "Give --rollout a policy, such as: reboot: { controller: rolling }",
    );
  const hosts = pods.api ? [...nodes, API_HOST] : nodes;
  const servers = {
    orrery: 1,
    name: "manifests",
    duration: "10m",
    without_etcd: true,
    network: { transport: "tcp" },
    hosts: hosts.map((host, i) => ({ name: host, ...plainHost(i, []) })),
    releases: [{ version: REHEARSED_RELEASE, size: "1MB" }],
    kubernetes: { nodes, ...(hasOtherPods && OTHER_PODS) },
    ...(faults !== "none" && { faults: faults === "default" ? faultsOn(nodes) : faults }),
  };
  const ports = [...new Set(pods.servers.map(({ port }) => port))];
  const raw = withClient(
    servers,
    { ...workload, ports },
    { position: hosts.length, secrets: { pods } },
  );
  const parsed = parseScenario(JSON.stringify(raw), {
    file: name,
    client: client.value,
    isRehearsal: true,
  });
  if (!parsed.ok) return parsed;
  const { kubernetes } = parsed.value;
  const rehearsed = withRollout(
    {
      ...parsed.value,
      name,
      programs,
      pods: {
        // The objects of the real API keep their own texts.
        ...(pods.api ? pods : new StartSecrets().within(pods)),
        untested: [...pods.untested, ...(controller?.untested ?? [])],
        ...(pods.api &&
          controller && { api: { ...pods.api, controller: controller.settings.name } }),
      },
      kubernetes: kubernetes && {
        ...kubernetes,
        cluster: storeCluster(snapshot),
        // The rehearsal itself reports a drain that hangs.
        ...(controller && !pods.api && { settings: controller.settings, stuckAfter: DAY }),
      },
    },
    {
      file: policy ?? name,
      text: policy === undefined || controller !== null ? POLICY : undefined,
      times: controller?.times,
      units: new Map(updated.map((node) => [node, "kubelet.service"])),
      outage: options.outage,
      failures: options.failures,
    },
  );
  if (!rehearsed.ok || controller === null || rehearsed.value.rehearsal === undefined)
    return rehearsed;
  const { rehearsal } = rehearsed.value;
  if (pods.api)
    return {
      ...chosen,
      value: { ...rehearsed.value, rehearsal: inPlaceOf(controller, rehearsal) },
    };
  const shortened = [...rehearsal.shortened, ...controller.shortened];
  return { ...chosen, value: { ...rehearsed.value, rehearsal: { ...rehearsal, shortened } } };
}
