/**
 * What a kubelet does for one pod during one boot of its node: the order of its containers, their probes and hooks, restarts, and the
 * grace period. It follows `pkg/kubelet` of Kubernetes 1.34. The caller runs the containers, probes and hooks, and reports how they end.
 */
export { nextDue, stepPod } from "./pod.js";
export {
  type ActionName,
  createPod,
  type KubeletEffect,
  type KubeletEvent,
  type KubeletStimulus,
  type PodState,
  type PodStatus,
} from "./state.js";
