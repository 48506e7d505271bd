/**
 * Makes a scenario of Kubernetes manifests: a few nodes, the pods that controllers would create, and a rollout that drains each node.
 * `sim/manifests/keys.ts` says of each kind and key whether it is served, harmless, untested or refused.
 *
 * A file may have 16 MB, or 256 MB if it is the output of `kubectl get`. Helm's tests, and its hooks other than those of an
 * installation, are left out. The client uses the Service to which an Ingress or an HTTPRoute leads its request, and the check
 * cannot tell if the read and the write go to different Services. A cluster must let the check list nodes, pods, workloads,
 * Services, budgets, volumes and the namespace's ConfigMaps.
 */
export { dumpCluster } from "./context.js";
export { keepManifests, keepStandardInput } from "./kept.js";
export { scenarioOfManifests } from "./scenario.js";
export { readManifestVersions } from "./upgrade.js";
