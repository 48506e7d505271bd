/**
 * etcd's discovery protocol: new members find each other through a shared token, such as
 * `https://discovery.etcd.io/TOKEN`. `discoveryClient` is the side of a member, `discoveryRegistry` the service.
 *
 * ```ts
 * const state = discoveryRegistry.create({ host: "https://discovery.etcd.io", seed: 1 });
 * const request = { op: "new", size: "3" } as const;
 * stepInPlace(discoveryRegistry, state, { kind: "registry-request", id: 1, request }, now); // replies with the URL of a token
 * ```
 */
export {
  type DiscoveryState,
  discoveryClient,
} from "./client.js";
export { discoveryRegistry, type RegistryEffect, type RegistryState } from "./registry.js";
export type {
  DiscoveredPeer,
  DiscoveryEffect,
  DiscoveryFact,
  DiscoveryReply,
  DiscoveryRequest,
  DiscoveryStimulus,
  RegistryConfig,
  RegistryFact,
  RegistryRequest,
  RegistryStimulus,
} from "./types.js";
