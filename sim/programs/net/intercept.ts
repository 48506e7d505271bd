import type { Traffic } from "../../scenario/index.js";
import { shownRequest } from "../../scenario/index.js";
import type { End } from "./tcp.js";

/** Lets the active faults strike the sender or the connection at a moment of a request. @param client - the client's end */
export function intercept<Message>(
  client: End<Message>,
  phase: Traffic["phase"],
  method: string,
  isWrite: boolean,
): void {
  if (phase === "watching" || senderSurvives(client, phase, method))
    interrupt(client, phase, method, isWrite);
}

/** Lets a fault end the process that is about to send. `End.send` then drops what it sends. */
export function senderSurvives<Message>(
  client: End<Message>,
  phase: "request" | "reply",
  method: string,
): boolean {
  const subject = method.replace(/\?.*/, "");
  if (phase === "request") return client.owner.survives("send", subject);
  return client.peer?.owner.survives("reply to", subject) ?? true;
}

/** Lets the active faults reset or silence a connection. */
export function interrupt<Message>(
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
  const about = {
    unit,
    peer: simulation.name(server),
    phase,
    method: shownRequest(simulation.scenario, method),
  };
  run.record(host, "program.interrupted", how === "reset" ? about : { ...about, silence: how });
  client.interrupt(how);
}
