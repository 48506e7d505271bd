/**
 * Makes the `Snapshot` of `core/models/kubernetes` from objects of Kubernetes, one object at a time.
 *
 *     const reader = new SnapshotReader();
 *     reader.add("pod", object);
 *     const snapshot = reader.finish();
 */

export { CHANGED_KINDS, type Change } from "./changes.js";
export { UnreadFields } from "./fields.js";
export { NODE_DRAIN_POLICY } from "./operators/longhorn.js";
export { compares, readToleration } from "./pod-spec.js";
export { AUTOSCALER_STATUS } from "./pools.js";
export { SnapshotReader } from "./reader.js";
export { submissionOf } from "./submission.js";
export { readSelector } from "./values.js";
