/** One Service. */
import type { PodService } from "../scenario/index.js";
import { portOrName } from "./containers.js";
import type { Item } from "./item.js";
import { KEYS } from "./keys.js";

/** The lower addresses are those of the API and of DNS. */
const FIRST_ADDRESS = 20;

export interface Service {
  readonly object: Item;
  readonly spec: PodService;
  /** Whether it has a load balancer or a port on the nodes. */
  readonly isExposed: boolean;
}

export function addressOfService(number: number): string {
  const place = FIRST_ADDRESS + number;
  return `10.96.${place >> 7}.${place & 127}`;
}

/** @param number - among the Services */
export function serviceOf(object: Item, namespace: string, number: number): Service {
  const name = object.checked(KEYS.object).get("metadata", "name").name();
  const spec = object.get("spec").checked(KEYS.service);
  const type = spec.get("type").oneOf(["ClusterIP", "NodePort", "LoadBalancer", "ExternalName"]);
  const selector = spec.get("selector").textMap();
  if (spec.get("externalTrafficPolicy").value === "Local")
    spec.get("externalTrafficPolicy").untested("externalTrafficPolicy");
  const ports = spec
    .get("ports")
    .list()
    .map((item) => {
      const [title, port] = [
        item.checked(KEYS.servicePort).get("name").text(""),
        item.get("port").integer(undefined, 65_535),
      ];
      const protocol = item.get("protocol").oneOf(["TCP", "UDP", "SCTP"]);
      return {
        ...(title && { name: title }),
        protocol,
        port,
        target: portOrName(item.get("targetPort"), port),
      };
    });
  return {
    object,
    isExposed: type === "NodePort" || type === "LoadBalancer",
    spec: {
      name,
      namespace,
      ...(spec.get("clusterIP").value !== "None" && { address: addressOfService(number) }),
      selector,
      ports,
      ...(spec.get("publishNotReadyAddresses").flag() && { publishesNotReady: true }),
      ...(spec.get("sessionAffinity").value === "ClientIP" && { hasAffinity: true }),
      ...(spec.get("internalTrafficPolicy").value === "Local" && { isLocal: true }),
    },
  };
}
