/**
 * Makes a scenario of Kubernetes manifests: a few nodes, the pods that controllers would create, and a rollout that drains each node.
 * `sim/manifests/keys.ts` says of each kind and key whether it is served, harmless, untested or refused.
 */
export { dumpCluster } from "./context.js";
export { keepManifests, keepStandardInput } from "./kept.js";
export { readManifests } from "./read.js";
export { scenarioOfManifests } from "./scenario.js";
export { readManifestVersions } from "./upgrade.js";
