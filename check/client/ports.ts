import type { Client } from "./client.js";
import type { Exchange } from "./exchange.js";

/** Says why a first run cannot reach the client's ports; null if it can. @param replies - the latest of each server */
export function problemOfPorts(client: Client, replies: readonly Exchange[]): string | null {
  const { servers, network, workload, process } = client;
  const { allowUntested = [], procfile } = process.run.simulation.scenario;
  const closed = workload.ports.filter((port) => servers.every((each) => each.port !== port));
  if (closed.length > 0 && (servers.length === 0 || !allowUntested.includes("ports")))
    return `no server listens on port ${closed.join(" or ")}${network.openedPorts.length === 0 ? ", and none has opened another TCP port; see whether it hangs at its start" : "; check the ports"}`;
  if (replies.every(({ outcome }) => outcome === "closed") && procfile?.services)
    return "each connection was refused; in a container, listen on 0.0.0.0 and not on 127.0.0.1";
  if (replies.every(({ outcome }) => outcome === "closed") && client.pods)
    return "each connection was refused; check the targetPort of the Service, and that the server listens on 0.0.0.0";
  return null;
}
