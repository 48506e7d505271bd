import type { Traffic } from "../../../../sim/scenario/index.js";
import type { End } from "./tcp.js";

/** Lets the active faults reset or silence a connection at a moment of a request. @param client - the client's end */
export function intercept<Message>(
  client: End<Message>,
  phase: Traffic["phase"],
  method: string,
  isWrite: boolean,
): void {
  const { run, node, host, unit } = client.owner;
  const { simulation } = run;
  const server = client.remote.node;
  const how = simulation.connections.decide({ phase, method, isWrite, client: node, server });
  if (how === "pass") return;
  const about = { unit, peer: simulation.name(server), phase, method };
  run.record(host, "program.interrupted", how === "reset" ? about : { ...about, silence: how });
  client.interrupt(how);
}
