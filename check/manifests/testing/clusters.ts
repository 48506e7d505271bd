import * as fc from "fast-check";
import { boundClaim, budget, deployment, live, node, service } from "./objects.js";

const ZONE = "topology.kubernetes.io/zone";
const HOSTNAME = "kubernetes.io/hostname";
const TAINT = { key: "reserved", effect: "NoSchedule" };

const nodeShape = fc.record({
  zone: fc.constantFrom("a", "b"),
  /** Beyond what its pods request. */
  spareCpu: fc.constantFrom(0, 1, 3),
  isTainted: fc.constantFrom(false, false, false, true),
  hasNeighbour: fc.boolean(),
});

const workloadShape = fc.record({
  volume: fc.constantFrom(undefined, undefined, HOSTNAME, ZONE),
  homes: fc.uniqueArray(fc.nat(3), { minLength: 1, maxLength: 4, size: "max" }),
  limit: fc.constantFrom(
    undefined,
    { maxUnavailable: 1 },
    { minAvailable: 1 },
    { minAvailable: 2 },
  ),
  isSpread: fc.boolean(),
  tolerates: fc.boolean(),
});

/** Dumps of four nodes, with the workloads `web` and `db`, and with neighbours in another namespace. Each pod requests one core. */
export const dumps = (container = {}): fc.Arbitrary<object[]> =>
  fc
    .tuple(
      fc.array(nodeShape, { minLength: 4, maxLength: 4 }),
      fc.tuple(workloadShape, workloadShape),
    )
    .map(([nodes, workloads]) => {
      const resources = { requests: { cpu: "1" } };
      const own = workloads.flatMap(({ volume, homes, limit, isSpread, tolerates }, i) => {
        const name = i === 0 ? "web" : "db";
        const rule = { topologyKey: HOSTNAME, labelSelector: { matchLabels: { app: name } } };
        const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [rule] };
        const pod = {
          ...(isSpread && { affinity: { podAntiAffinity } }),
          ...(tolerates && { tolerations: [{ key: TAINT.key, operator: "Exists" }] }),
        };
        const spec = volume && { volumeClaimTemplates: [{ metadata: { name: "data" } }] };
        const kind = volume ? "StatefulSet" : "Deployment";
        const claims = homes.flatMap((home, ordinal) => {
          const value = volume === ZONE ? `${nodes[home]?.zone}` : `n${home}`;
          return volume ? boundClaim(`data-${name}-${ordinal}`, volume, value) : [];
        });
        return [
          ...live(
            deployment({ ...container, resources }, pod, spec, name, kind),
            homes.map((home) => `n${home}`),
          ),
          ...claims,
          ...(limit ? [budget(name, limit)] : []),
        ];
      });
      const hosts = nodes.map(({ zone, spareCpu, isTainted, hasNeighbour }, i) => {
        const used =
          workloads.filter(({ homes }) => homes.includes(i)).length + Number(hasNeighbour);
        return node(`n${i}`, {
          zone,
          cpu: used + spareCpu,
          spec: isTainted ? { taints: [TAINT] } : {},
        });
      });
      const neighbours = live(
        deployment({ resources }, {}, {}, "neighbour"),
        nodes.flatMap(({ hasNeighbour }, i) => (hasNeighbour ? `n${i}` : [])),
        "other",
      );
      return [...hosts, ...own, ...neighbours, service()].map((each) => {
        const { kind, metadata } = Object(each);
        const isNamespaced = kind !== "Node" && kind !== "PersistentVolume";
        return isNamespaced ? { ...each, metadata: { namespace: "default", ...metadata } } : each;
      });
    });
