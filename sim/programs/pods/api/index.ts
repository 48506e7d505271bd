/**
 * The real control plane of Kubernetes, for pods that dial its API. The API is then the only truth, and Orrery supplies what a cluster
 * has outside of its control plane. Read `api-pods.ts` first.
 */
export { ApiPods } from "./api-pods.js";
