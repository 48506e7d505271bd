/**
 * Reads objects of Kubernetes, as `kubectl get nodes,pods,pdb -A -o json` prints them, from any number of files.
 *
 *     const reader = new KubernetesReader(() => false);
 *     for (const document of documents) reader.add(document, "", problems);
 *     const rows = reader.finish(problems);
 */

export { lockOf, rolesIn } from "./access.js";
export { describeNodes } from "./hosts.js";
export { isKubernetes, KubernetesReader, LIVE_LISTING, NO_CONFIG_MAPS } from "./kubernetes.js";
export { withTablePods } from "./pods.js";
export { withScenarioCluster } from "./scenario.js";
export {
  AUTOSCALER_STATUS,
  compares,
  NODE_DRAIN_POLICY,
  readSelector,
  readToleration,
  submissionOf,
} from "./snapshot/index.js";
