import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { API_HOST, shownRequest } from "../../scenario/index.js";
import {
  Conversation,
  kindOfMessage,
  payloadOfFrame,
  type Statement,
} from "../statements/index.js";
import { interrupt, senderSurvives } from "./intercept.js";
import type { End } from "./tcp.js";

const REQUEST_LINE = /^([A-Z]+) (\S+) HTTP\/1\.[01]\r\n/;
const STATUS_LINE = /^HTTP\/1\.[01] ([2-5]\d\d|101)/;
const LINE_MAX = 4_096;
/** Longest path in a fact, in characters. */
const PATH_MAX = 100;
/** The fact of a later answer says how long it took. */
const LATE: Micros = SECOND / 2;

/** The shape of a statement of SQL may be pages long, and its start says what it does. */
const NAME_MAX = 48;

interface Asked {
  readonly method: string;
  readonly path: string;
  readonly sent: Micros;
}

interface Connection {
  isHttp: boolean;
  isWebSocket: boolean;
  /** What the client has asked, and the server has not begun to answer. Unused while the protocol of a database is decoded. */
  readonly asked: Asked[];
  /** Null once it is known that the connection is not one to a database. */
  database: Conversation | null;
}

/** By the client's end. */
const connections = new WeakMap<End<Buffer>, Connection>();

/** Only shapes are read here, and a fact masks them itself. */
const connectionOf = (client: End<Buffer>): Connection =>
  connections.getOrInsertComputed(client, () => ({
    isHttp: false,
    isWebSocket: false,
    asked: [],
    database: new Conversation((text) => text),
  }));

/**
 * Handles a write on a connection to a database, at which faults see its first statement that may write, or else its last.
 * Returns false for any other connection.
 */
function offerStatements(client: End<Buffer>, phase: "request" | "reply", bytes: Buffer): boolean {
  const connection = connectionOf(client);
  const { database } = connection;
  if (database === null) return false;
  const statements: Statement[] =
    phase === "request"
      ? database.sent(bytes)
      : database.replied(bytes).map((each) => each.statement);
  if (database.protocol === "http" || database.protocol === "unknown") connection.database = null;
  if (connection.database === null || database.protocol === undefined) return false;
  const statement = statements.find(({ mayWrite }) => mayWrite) ?? statements.at(-1);
  const name = statement?.shape.slice(0, NAME_MAX).trimEnd() ?? "data";
  if (senderSurvives(client, phase, name) && statement !== undefined)
    interrupt(client, phase, name, statement.mayWrite);
  return true;
}

const kindOf = ({ isHttp, isWebSocket }: Connection, bytes: Buffer): string =>
  isHttp ? "data" : kindOfMessage(isWebSocket ? payloadOfFrame(bytes) : bytes);

/** Finds the start of a request in what a client is about to send, for faults and facts. */
export function clientWrites(client: End<Buffer>, bytes: Buffer): void {
  const connection = connectionOf(client);
  const [, method, path = ""] = REQUEST_LINE.exec(bytes.toString("latin1", 0, LINE_MAX)) ?? [];
  if (method !== undefined) [connection.isHttp, connection.database] = [true, null];
  if (offerStatements(client, "request", bytes)) return;
  const asked = {
    method: method ?? kindOf(connection, bytes),
    path: path.slice(0, PATH_MAX),
    sent: client.owner.run.at,
  };
  if (!senderSurvives(client, "request", nameOf(asked))) return;
  if (connection.isHttp && method === undefined) return;
  if (connection.isHttp || connection.asked.length === 0) connection.asked.push(asked);
  if (connection.isHttp) client.onGiveUp = () => record(client, "program.abandoned", asked);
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
  if (offerStatements(client, "reply", bytes)) return;
  const connection = connectionOf(client);
  const [asked] = connection.asked;
  if (asked === undefined) {
    client.peer?.owner.survives("send", kindOf(connection, bytes));
    return;
  }
  if (!senderSurvives(client, "reply", nameOf(asked))) return;
  if (connection.isHttp) {
    const status = STATUS_LINE.exec(bytes.toString("latin1", 0, 12))?.[1];
    if (status === undefined) return;
    record(client, "program.request", { ...asked, status: Number(status) });
    // After an upgrade, as to WebSocket, the connection has no more request lines.
    if (status === "101") [connection.isHttp, connection.isWebSocket] = [false, true];
  }
  connection.asked.shift();
  offer(client, "reply", asked);
}

const nameOf = ({ method, path }: Asked): string => `${method} ${path}`.trimEnd();

function offer(client: End<Buffer>, phase: "request" | "reply", asked: Asked): void {
  const isWrite = !["GET", "HEAD", "OPTIONS"].includes(asked.method);
  interrupt(client, phase, nameOf(asked), isWrite);
}
