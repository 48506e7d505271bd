import { DAY, type Micros } from "../../core/kernel/index.js";
import type { ControllerName } from "../../core/models/drain-controller/index.js";
import type { Snapshot } from "../../core/models/kubernetes/index.js";
import { storeCluster, writeDuration } from "../scenario/index.js";

interface Options {
  /** What the inventory was read from, for people. */
  readonly source: string;
  /** Name of the file beside the scenario that will hold the snapshot. */
  readonly file: string;
  readonly duration?: Micros | undefined;
  readonly controller?: ControllerName | undefined;
  /** What the inventory is known to lack. */
  readonly doubts: readonly string[];
}

/** Doubts that a scenario lists. */
const DOUBTS_MAX = 20;

/** JSON is YAML, and keeps any text a text. */
const quoted = (text: string): string => JSON.stringify(text.slice(0, 1_000));

/** Returns a scenario in which the nodes of a real Kubernetes cluster get an update, and the text of its snapshot. */
export function scenarioFromCluster(
  cluster: Snapshot,
  { controller = "kured", doubts, duration = DAY, file, source }: Options,
): { readonly scenario: string; readonly snapshot: string } {
  const stored = storeCluster(cluster);
  const unknown = new Set([
    ...doubts,
    ...cluster.pods.flatMap(({ name, spec }) =>
      (spec.next ?? spec).doubts.map((doubt) => `${name}: ${doubt}`),
    ),
    ...cluster.budgets.flatMap(({ doubt, name }) => (doubt === null ? [] : `${name}: ${doubt}`)),
  ]);
  const assumptions = [
    "The nodes run Flatcar. The versions stand for the present release and the next.",
    `The controller is ${controller} with its defaults, whatever the cluster has set.`,
    "etcd is not simulated, so the API always works.",
    ...(cluster.nodes.every(({ isReady }) => isReady)
      ? []
      : ["Nodes that are not Ready stay off."]),
    ...[...unknown].slice(0, DOUBTS_MAX).map((doubt) => `Not known: ${doubt}`),
    ...(unknown.size > DOUBTS_MAX
      ? [`${unknown.size - DOUBTS_MAX} more things are not known.`]
      : []),
  ];
  const hosts = cluster.nodes.map(({ isReady, labels, name }) => {
    const zone = labels["topology.kubernetes.io/zone"] ?? "";
    const zones = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/.test(zone)
      ? `, zones: ${quoted(zone)}`
      : "";
    const os = "os: { version: 1.0.0, family: flatcar }";
    return `  - { name: ${quoted(name)}${zones}, ${os}${isReady ? "" : ", present: false"} }`;
  });
  const lines = [
    "orrery: 1",
    "name: cluster",
    `about: ${quoted(`The nodes of ${source} get an update.`)}`,
    "assumptions:",
    ...assumptions.map((each) => `  - ${quoted(each)}`),
    `duration: ${writeDuration(duration)}`,
    "hosts:",
    ...hosts,
    "releases: [{ version: 1.0.0 }, { version: 2.0.0 }]",
    "update: { version: 2.0.0 }",
    "kubernetes:",
    `  snapshot: ${quoted(file)}`,
    `  controller: ${controller}`,
  ];
  return { scenario: `${lines.join("\n")}\n`, snapshot: `${JSON.stringify(stored)}\n` };
}
