/**
 * Runs the pods of manifests in real containers. The control plane's model says which pod is on which node, and a kubelet
 * answers with the fact `kubelet.status`:
 *
 *     ControlPlane ──▶ Pods ──▶ PodWorker ──▶ core/models/kubelet, containers, probes
 *                        └────▶ Services (endpoints and names, as each node knows them)
 */
export { pods, podsOf } from "./part.js";
export type { Pods } from "./pods.js";
export { Sandbox } from "./sandbox.js";
