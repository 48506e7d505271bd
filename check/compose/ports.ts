import type { ServiceSpec } from "../../sim/scenario/index.js";
import { type Service, servicesBehind } from "./services.js";

/** Replicas take the ports of a published range in turn. Where Docker would draw a port, the inner one is used. */
function portsOfReplica({ keys }: Service, replica: number): ServiceSpec["ports"] {
  return (keys.ports ?? [])
    .filter(({ protocol = "tcp" }) => protocol.toLowerCase() === "tcp")
    .flatMap(({ target, published = target }) => {
      const length = target.last - target.first + 1;
      return Array.from({ length }, (_, i) => ({
        published: Math.min(published.first + (length === 1 ? replica : i), published.last),
        target: target.first + i,
      }));
    });
}

/** The TCP ports of each replica. */
export const portsOf = (service: Service): ServiceSpec["ports"][] =>
  Array.from({ length: service.replicas }, (_, replica) => portsOfReplica(service, replica));

export const publishedPortsOf = (services: readonly Service[]): number[] => [
  ...new Set(services.flatMap((service) => portsOf(service).flat()).map((each) => each.published)),
];

/** A database often has a published port too, but the requests are for the service in front of it. */
export function frontPortsOf(services: readonly Service[]): number[] {
  const open = services.filter((service) => portsOf(service).flat().length > 0);
  // The members of a cluster often wait for the first one.
  const hidden = open.flatMap((front) =>
    servicesBehind(front, services).filter(
      (other) => other.container.image !== front.container.image,
    ),
  );
  return publishedPortsOf(open.filter((service) => !hidden.includes(service)));
}
