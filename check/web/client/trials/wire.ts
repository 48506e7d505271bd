/** Follows the statements between servers, those in SQLite, and the servers' file calls, and tells those of a request from those of polls. */
import type { Micros } from "../../../../core/kernel/index.js";
import type { End } from "../../../../sim/programs/net/index.js";
import {
  followAsyncSites,
  type Hold,
  type Process,
  type Site,
  type SqliteCall,
  siteBehindCall,
} from "../../../../sim/programs/runtime/index.js";
import {
  Conversation,
  type Statement,
  sqliteStatement,
} from "../../../../sim/programs/statements/index.js";
import { dependenciesOf, isFileCall, secretsOf } from "../../../../sim/scenario/index.js";
import type { Client } from "../../../client/index.js";

/** A moment at which a trial can strike. */
export interface Point {
  /** Equal in each execution of a step. */
  readonly name: string;
  /** A `transaction` is the first statement of one in SQLite that may write. Any other statement there is `sqlite`. */
  readonly kind: "request" | "reply" | "transaction" | "sqlite" | "file call";
  /** Of a reply, its request. A file call has its call and its file, as in `unlink app.db-journal`. */
  readonly statement: Statement;
  /** How many statements with this shape the execution has had. */
  readonly visit: number;
  readonly caller: Process;
  /** The host that executes the statement. */
  readonly peer: string;
  readonly isHttp: boolean;
  /** Whether the peer would undo it if the connection ended now. */
  readonly isUncommitted: boolean;
  readonly at: Micros;
  /** Present if the wire was asked for the sites of its shape. */
  readonly site?: Site | undefined;
  /** The end that is about to send a request or a reply. */
  readonly end?: End<unknown>;
  /** What a race holds in SQLite: the thread of a `transaction`, and else the helpers of an event loop, if it has any. */
  readonly threads?: Hold | undefined;
}

/** A statement that a peer has executed. */
export interface Executed {
  readonly caller: Process;
  readonly peer: string;
  /** Differs among the caller's connections to the peer. */
  readonly connection: number | string;
  readonly statement: Statement;
  readonly answer: string;
}

interface Connection {
  readonly number: number;
  readonly conversation: Conversation;
  /** When it last had a statement that surely belongs to a request. */
  ownAt: Micros;
  isInTransaction: boolean;
}

/** A COMMIT looks like that of a poll. It belongs to the request if it follows one of the request's statements so soon. */
const SAME_WORK: Micros = 20_000;
const EXPIRY = /\r\n(?:P?EX|P?XAT|EXAT|P?SETEX|P?EXPIRE(?:AT)?)\r\n|["']P?EXPIRE["']/i;
/** SQLite takes these for reads, unless they lock at once. */
const BEGINS = /^(?:BEGIN|SAVEPOINT)\b/;
const SQLITE = "SQLite";
const LOG_FILE = /\.(?:log|out|pid|pyc)\b/;
/** MySQL commits before and after each of these. */
const DEFINITION = /^(?:CREATE|ALTER|DROP|RENAME|TRUNCATE)\b/i;

export class Wire {
  /** While this is true, what servers do is noted as what they do without any request. */
  isIdle = false;
  /** Tells whether bytes have a word of the present execution. */
  hasOwnWord: (text: string) => boolean = () => false;
  /** For a file call, true kills the caller before it. */
  onPoint: ((point: Point) => boolean | undefined) | null = null;
  onExecuted: ((executed: Executed) => void) | null = null;
  /** Of all statements so far, also those of polls. */
  statementCount = 0;
  /** Whether a request has stored something with a time to live, or has used a protocol that might do so. */
  mayExpire = false;
  /** The files that give no points because of their names, although a server syncs them as it would its data. */
  readonly syncedLogs: Set<string> = new Set();
  #isTraced: ((statement: Statement) => boolean) | null = null;
  readonly #idle = new Set<string>();
  readonly #visits = new Map<string, number>();
  readonly #connections = new WeakMap<object, Connection>();
  readonly #connectionCounts = new Map<string, number>();
  readonly #sites = new WeakMap<Statement, Site>();
  /** When each caller last had a statement in SQLite that surely belongs to a request. A pool spreads those over its connections. */
  readonly #sqliteOwnAt = new WeakMap<Process, Micros>();
  readonly #dependencies: readonly string[];

  constructor(private readonly client: Client) {
    const { run } = client.process;
    this.#dependencies = dependenciesOf(run.simulation.scenario);
    client.network.onSend = (end, bytes) => this.#send(end, bytes);
    run.killsAtCall = (process, call, subject, site) => this.#call(process, call, subject, site);
  }

  /** From now on the statements in SQLite are points too. Only races need them. */
  followSqlite(): void {
    this.client.process.run.onSqliteStatement = (caller, call) => this.#sqlite(caller, call);
  }

  /** Chooses the statements that get their sites. Reading stacks is too slow for all. */
  trace(isTraced: ((statement: Statement) => boolean) | null): void {
    this.#isTraced = isTraced;
    followAsyncSites(isTraced !== null);
  }

  /** The next statements are the first of an execution. */
  restartCount(): void {
    this.#visits.clear();
  }

  /** The statements of dependencies, as between a database and its replica, are not the user's. */
  #isUsers({ unit, host }: Process): boolean {
    return unit !== "" && !this.#dependencies.includes(host);
  }

  #connectionOf(end: End<unknown>): Connection {
    const known = this.#connections.get(end);
    if (known !== undefined) return known;
    const { host, run } = end.owner;
    const pair = `${host} ${end.remote.node}`;
    const number = (this.#connectionCounts.get(pair) ?? 0) + 1;
    this.#connectionCounts.set(pair, number);
    const conversation = new Conversation(secretsOf(run.simulation.scenario).mask);
    const connection = { number, conversation, ownAt: -Infinity, isInTransaction: false };
    this.#connections.set(end, connection);
    return connection;
  }

  #send(end: End<unknown>, bytes: Buffer): void {
    const asking = end.isClient ? end : end.peer;
    if (asking === null || !this.#isUsers(asking.owner)) return;
    // No network lies between the processes of one host, unless they are in pods.
    if (end.local.node === end.remote.node && asking.owner.pod === undefined) return;
    const connection = this.#connectionOf(asking);
    const { conversation } = connection;
    const answers = end.isClient ? [] : conversation.replied(bytes);
    const all = end.isClient ? conversation.sent(bytes) : answers.map(({ statement }) => statement);
    if (all.length === 0) return;
    const [caller, at] = [asking.owner, this.client.now];
    if (end.isClient) this.statementCount += all.length;
    const isNew = all.filter(({ shape }) => !this.#isPoll(`${caller.host} ${shape}`)).length > 0;
    if (isNew || this.hasOwnWord(bytes.toString("latin1", 0, 1 << 16))) connection.ownAt = at;
    const wasInTransaction = connection.isInTransaction;
    for (const { statement } of answers) followTransaction(connection, statement);
    if (at - connection.ownAt > SAME_WORK) return;
    this.mayExpire ||=
      end.isClient &&
      !this.isIdle &&
      (conversation.protocol === "redis"
        ? EXPIRY.test(bytes.toString("latin1"))
        : conversation.protocol === "unknown");
    const peer = caller.run.simulation.name(asking.remote.node);
    for (const { statement, text: answer } of answers)
      this.onExecuted?.({ caller, peer, connection: connection.number, statement, answer });
    // Statements that travel together are one point, which has the name of the most telling one.
    const statement = all.find(({ mayWrite }) => mayWrite) ?? all.at(-1);
    if (statement === undefined) return;
    if (end.isClient && this.#isTraced?.(statement))
      this.#sites.set(statement, siteBehindCall(caller));
    this.#offer({
      kind: end.isClient ? "request" : "reply",
      statement,
      caller,
      peer,
      isHttp: conversation.protocol === "http",
      isUncommitted: wasInTransaction && connection.isInTransaction,
      site: this.#sites.get(statement),
      end,
    });
  }

  #sqlite(caller: Process, call: SqliteCall): void {
    if (!this.#isUsers(caller)) return;
    const { mask } = secretsOf(caller.run.simulation.scenario);
    const statement = sqliteStatement(call.sql, call.mayWrite, mask);
    if (statement === undefined) return;
    this.statementCount++;
    const at = this.client.now;
    if (!this.#isPoll(`${caller.host} ${statement.shape}`)) this.#sqliteOwnAt.set(caller, at);
    if (at - (this.#sqliteOwnAt.get(caller) ?? -Infinity) > SAME_WORK) return;
    const executed = { caller, peer: SQLITE, connection: call.connection, statement, answer: "" };
    const isStart = !call.isInTransaction && (call.mayWrite || BEGINS.test(statement.shape));
    let isHeld = false;
    const hold = (): void => {
      isHeld = true;
      call.thread.hold();
    };
    const release = (): void => {
      this.onExecuted?.(executed);
      call.thread.release();
    };
    this.#offer({
      kind: isStart ? "transaction" : "sqlite",
      statement,
      caller,
      peer: SQLITE,
      isHttp: false,
      isUncommitted: call.isInTransaction,
      site: this.#isTraced?.(statement) ? caller.siteOfCall() : undefined,
      threads: isStart ? { hold, release } : call.helpers,
    });
    if (!isHeld) this.onExecuted?.(executed);
  }

  #isPoll(name: string): boolean {
    if (this.isIdle) this.#idle.add(name);
    return this.#idle.has(name);
  }

  #call(caller: Process, call: string, subject: string, site: () => Site): boolean {
    if (!isFileCall(call) || !this.#isUsers(caller)) return false;
    if (LOG_FILE.test(subject)) {
      if (/^f(?:data)?sync/.test(call)) this.syncedLogs.add(subject);
      return false;
    }
    const text = `${call} ${subject}`;
    const shape = text.replace(/[a-z\d]+/gi, (word) => (/\d/.test(word) ? "#" : word));
    if (this.#isPoll(`${caller.host} ${shape}`) || this.onPoint === null) return false;
    const statement = { text, shape, mayWrite: true };
    return this.#offer({
      kind: "file call",
      statement,
      caller,
      peer: caller.host,
      isHttp: false,
      isUncommitted: false,
      site: this.#isTraced?.(statement) ? site() : undefined,
    });
  }

  /** The name has no host, because any replica may get the work. */
  #offer(point: Omit<Point, "name" | "visit" | "at">): boolean {
    const shape = `${point.kind} ${point.statement.shape}`;
    const visit = (this.#visits.get(shape) ?? 0) + 1;
    this.#visits.set(shape, visit);
    return (
      this.onPoint?.({ ...point, name: `${shape} ${visit}`, visit, at: this.client.now }) === true
    );
  }
}

function followTransaction(connection: Connection, { text }: Statement): void {
  const commitsByItself = connection.conversation.protocol === "mysql" && DEFINITION.test(text);
  if (/^(?:BEGIN|START TRANSACTION|MULTI)\b/i.test(text)) connection.isInTransaction = true;
  if (commitsByItself || /(?:^|; )(?:COMMIT|END|EXEC|DISCARD|ROLLBACK(?! TO))\b/i.test(text))
    connection.isInTransaction = false;
}
