/**
 * Reaches a cluster's API server through the user's kubectl, which knows how to log in.
 *
 *     const kubectl = kubectlFor("prod");
 *     const nodes = await listed(kubectl, nodeSchema, { resource: "nodes" });
 *     kubectl.close();
 */
export { type Kubectl, KubectlFailure, listed } from "./api.js";
export { kubectlFor } from "./connection.js";
