/**
 * A discovery service for etcd members, with the protocol of discovery.etcd.io. The service itself is the machine
 * `discoveryRegistry` of `core/models/discovery`; this folder serves it over HTTP on a loopback port.
 *
 *     // `registry` is a `Registry`: a `LocalRegistry`, or that of a simulated cluster.
 *     const server = new DiscoveryServer(registry, { port: 8087, orAny: false });
 *     await server.open();
 *     console.log(`http://${server.address}/new?size=3`);
 *
 * `orrery discovery` and `orrery serve` show complete uses.
 *
 * Unlike the real service, it has no `/metrics` and redirects only its home page, and keys with a TTL expire only at the next
 * request.
 */

export { LocalRegistry, type Registry } from "./local.js";
export { DiscoveryServer } from "./server.js";
