/**
 * flanneld: leases a subnet of the overlay network for its host in etcd, and writes docker's options.
 *
 * ```ts
 * const state = flanneld.create({ publicIp: "10.0.0.11", prefix: "/coreos.com/network", renewMargin: HOUR, watchesLease: true, previous: "", seed: 1 });
 * stepInPlace(flanneld, state, { kind: "start" }, now); // effect: an etcd call for the configuration
 * ```
 */
export {
  DOCKER_OPTIONS_FILE,
  type FlannelConfig,
  type FlannelEffect,
  type FlannelFact,
  type FlannelState,
  type FlannelStimulus,
  flanneld,
  SUBNET_FILE,
} from "./flanneld.js";
