/**
 * Follows the node of each host that got a release, because Kubernetes misses a node long before the service misses a host.
 *
 *     spared <--> pending --> ready --> proven
 *                   ^ |        ^ |
 *                   | v        | v
 *                   away --> lost, and back when the node is ready
 *
 * listing.ts keeps what the API has said, watches.ts moves each watch, and verdicts.ts says what that means for a release.
 * A node also counts as not ready while residents.ts misses one of its pods. looks.ts chooses the nodes whose pods are listed.
 */

export { listingChanges, nodeOfHost, plainId } from "./listing.js";
export { dueResidents } from "./looks.js";
export {
  areNodesBack,
  haltingNodes,
  lostNodes,
  lostNodesText,
  nodeHold,
  nodeStanding,
} from "./verdicts.js";
export { beginWatch, followListing } from "./watches.js";
