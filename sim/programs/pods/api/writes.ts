/** What kubelets and the controllers of endpoints would write into the API. Each function returns the body of a request. */
import type { Node } from "../../../../core/models/kubernetes/index.js";
import type { PodService } from "../../../scenario/index.js";
import { type Endpoint, portOf, type Sandbox } from "../sandbox.js";

const readiness = (isReady: boolean): object[] => [
  { type: "Ready", status: isReady ? "True" : "False" },
];

export function nodeObject({ name, labels, isCordoned, isReady }: Node, address: string): object {
  const addresses = [
    { type: "InternalIP", address },
    { type: "Hostname", address: name },
  ];
  return {
    metadata: { name, labels },
    spec: { unschedulable: isCordoned },
    status: { conditions: readiness(isReady), addresses },
  };
}

export function podObject(
  { name, labels, workload, hostname }: Sandbox,
  spec: object,
  nodeName: string,
): object {
  const { annotations, subdomain } = workload;
  return {
    metadata: { name, labels, annotations },
    spec: { ...spec, nodeName, ...(subdomain && { hostname, subdomain }) },
  };
}

export function podStatus(
  { sandbox: { address, workload }, isServing }: Endpoint,
  hostIP: string,
): object {
  const containerStatuses = workload.containers
    .filter(({ role }) => role === "main")
    .map(({ name }) => ({
      name,
      image: "",
      imageID: "",
      restartCount: 0,
      ready: isServing,
      state: { running: {} },
    }));
  const addresses = {
    podIP: address,
    podIPs: [{ ip: address }],
    hostIP,
    hostIPs: [{ ip: hostIP }],
  };
  return {
    status: { phase: "Running", conditions: readiness(isServing), containerStatuses, ...addresses },
  };
}

/** The Endpoints and the EndpointSlice of a Service with a selector. All its pods are taken to have the ports of the first. */
export function endpointObjects(
  service: PodService,
  pods: readonly Endpoint[],
  nodeNameOf: (sandbox: Sandbox) => string,
): { readonly endpoints: object; readonly slice: object } {
  const { name, namespace, publishesNotReady = false } = service;
  const [first] = pods;
  const ports = service.ports.flatMap(({ name: title = "", protocol, target }) => {
    const port = first && portOf(first.sandbox, target);
    return port ? { name: title, protocol, port } : [];
  });
  const isReady = ({ isServing, isTerminating }: Endpoint): boolean =>
    publishesNotReady || (isServing && !isTerminating);
  const about = ({ sandbox }: Endpoint): object => ({
    nodeName: nodeNameOf(sandbox),
    targetRef: { kind: "Pod", namespace, name: sandbox.name },
    ...(sandbox.workload.subdomain === name && { hostname: sandbox.hostname }),
  });
  const addressesOf = (some: readonly Endpoint[]): object[] =>
    some.map((each) => ({ ip: each.sandbox.address, ...about(each) }));
  const addresses = addressesOf(pods.filter(isReady));
  const notReadyAddresses = addressesOf(
    pods.filter((each) => !isReady(each) && !each.isTerminating),
  );
  const isEmpty = addresses.length + notReadyAddresses.length === 0;
  return {
    endpoints: {
      metadata: { name },
      subsets: isEmpty ? [] : [{ addresses, notReadyAddresses, ports }],
    },
    slice: {
      metadata: { name, labels: { "kubernetes.io/service-name": name } },
      addressType: "IPv4",
      ports,
      endpoints: pods.map((each) => ({
        addresses: [each.sandbox.address],
        conditions: {
          ready: isReady(each),
          serving: each.isServing,
          terminating: each.isTerminating,
        },
        ...about(each),
      })),
    },
  };
}
