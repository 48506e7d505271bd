/**
 * Reads single objects of Kubernetes, from a file or from the real API, into what kubelets and proxies need. `keys.ts` says of each kind
 * and key whether it is served, harmless, untested or refused.
 */
export { Images, imageIn, mayMeanContainer } from "./images.js";
export { Findings, Item, type Named } from "./item.js";
export { KINDS, withoutServedByApi, wordsIn } from "./keys.js";
export { type Family, familiesAmong, hasEnded } from "./owners.js";
export { withFixes } from "./pod-fixes.js";
export { addressOfService, type Service, serviceOf } from "./service.js";
export type { TextOfSecret } from "./settings.js";
export {
  DEFAULT_CLASS,
  isLocalClass,
  isLocalProvisioner,
  OWN_LOCAL_PROVISIONER,
  storageClassOf,
} from "./storage-classes.js";
export { type Neighbours, type Workload, workloadOf } from "./workloads.js";
