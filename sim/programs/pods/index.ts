/**
 * Runs the pods of manifests in real containers. The control plane's model says which pod is on which node, and a kubelet
 * answers with the fact `kubelet.status`. If the real API runs, its own scheduler and controllers take the place of the model:
 *
 *     ControlPlane ──▶ ModelPods ─┬─▶ PodWorker ──▶ core/models/kubelet, containers, probes
 *     the real API ──▶ ApiPods ───┴─▶ Services (endpoints and names, as each node knows them)
 */
export { ApiPods } from "./api/index.js";
export { ModelPods } from "./model-pods.js";
export { pods, podsOf } from "./part.js";
export type { Pods } from "./pods.js";
export { Sandbox } from "./sandbox.js";
