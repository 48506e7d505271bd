import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { API_HOST, shownRequest } from "../../scenario/index.js";
import { interrupt, senderSurvives } from "./intercept.js";
import type { End } from "./tcp.js";

const REQUEST_LINE = /^([A-Z]+) (\S+) HTTP\/1\.[01]\r\n/;
const STATUS_LINE = /^HTTP\/1\.[01] ([2-5]\d\d|101)/;
const LINE_MAX = 4_096;
/** Longest path in a fact, in characters. */
const PATH_MAX = 100;
/** The fact of a later answer says how long it took. */
const LATE: Micros = SECOND / 2;

/** What the client of a connection has asked, and the server has not begun to answer. */
interface Conversation {
  isHttp: boolean;
  readonly asked: { readonly method: string; readonly path: string; readonly sent: Micros }[];
}

/** By the client's end. */
const conversations = new WeakMap<End<Buffer>, Conversation>();

/** Finds the start of a request in what a client is about to send, for faults and facts. */
export function clientWrites(client: End<Buffer>, bytes: Buffer): void {
  const conversation = conversations.getOrInsert(client, { isHttp: false, asked: [] });
  const [, method, path = ""] = REQUEST_LINE.exec(bytes.toString("latin1", 0, LINE_MAX)) ?? [];
  conversation.isHttp ||= method !== undefined;
  const asked = {
    method: method ?? "data",
    path: path.slice(0, PATH_MAX),
    sent: client.owner.run.at,
  };
  if (!senderSurvives(client, "request", nameOf(asked))) return;
  if (method === undefined && (conversation.isHttp || conversation.asked.length > 0)) return;
  conversation.asked.push(asked);
  if (conversation.isHttp) client.onGiveUp = () => record(client, "program.abandoned", asked);
  offer(client, "request", asked);
}

function record(
  { owner: { run, host, unit }, remote }: End<Buffer>,
  kind: "program.abandoned" | "program.request",
  request: Asked & { readonly status?: number },
): void {
  const { simulation, at } = run;
  // The heartbeats of Orrery's own kubelets would look like a service that works.
  if (unit === "" && simulation.scenario.pods?.api && simulation.name(remote.node) === API_HOST)
    return;
  const waited = at - request.sent;
  const isTold = request.status === undefined || waited >= LATE;
  run.record(host, kind, {
    unit,
    server: simulation.name(remote.node),
    ...request,
    path: shownRequest(simulation.scenario, request.path),
    ...(isTold && { waited }),
  });
}

/** Finds the start of a reply in what a server is about to send. In other protocols than HTTP, any answer to data is one. */
export function serverWrites(client: End<Buffer>, bytes: Buffer): void {
  const conversation = conversations.get(client);
  const asked = conversation?.asked[0];
  if (conversation === undefined || asked === undefined) {
    client.peer?.owner.survives("send", "data");
    return;
  }
  if (!senderSurvives(client, "reply", nameOf(asked))) return;
  if (conversation.isHttp) {
    const status = STATUS_LINE.exec(bytes.toString("latin1", 0, 12))?.[1];
    if (status === undefined) return;
    record(client, "program.request", { ...asked, status: Number(status) });
    // After an upgrade, as to WebSocket, the connection has no more request lines.
    if (status === "101") conversation.isHttp = false;
  }
  conversation.asked.shift();
  offer(client, "reply", asked);
}

type Asked = Conversation["asked"][number];

const nameOf = ({ method, path }: Asked): string => `${method} ${path}`.trimEnd();

function offer(client: End<Buffer>, phase: "request" | "reply", asked: Asked): void {
  const isWrite = !["GET", "HEAD", "OPTIONS"].includes(asked.method);
  interrupt(client, phase, nameOf(asked), isWrite);
}
