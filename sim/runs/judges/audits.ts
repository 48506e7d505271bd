import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { fieldsOf, textOf } from "../../../core/view/index.js";
import type { FoundRequests } from "../../scenario/index.js";
import { addCommands, type PodFix, type Tested, type TestedCommands } from "../counts/tested.js";
import type { Aftermath, OutageCause } from "../properties/aftermath.js";
import type { Broken } from "../properties/broken.js";
import type { TrialsResult } from "../properties/trial-results.js";
import { ForeignSockets } from "./foreign-sockets.js";
import type { RunJudge } from "./run-judge.js";

/** What the built-in client has found: the data of the fact `program.audited`. */
export interface AuditResult {
  /** `ready` and `unfit` are those of the first run, which has no faults, and `unready` is that of pods that never start. `right` and `wrong` are those of trials, and `served` and `unserved` those of a client that only reads. */
  readonly outcome:
    | "kept"
    | "unknown"
    | "lost"
    | "unavailable"
    | "stale"
    | "ready"
    | "unfit"
    | "unready"
    | "served"
    | "unserved"
    | "right"
    | "wrong";
  readonly detail: string;
  /** The reply that shows a loss, or old data. */
  readonly evidence?: string;
  /** With pods: why the write was lost, and the changes of the manifests that may help a pod that is not ready. */
  readonly cause?: string;
  readonly fixes?: readonly PodFix[];
  /** With pods: whether one has looked up a headless Service, and in a first run the node of the pod that got the last request. */
  readonly usesHeadless?: true;
  readonly lastNode?: string;
  /** The hosts to blame; without a failure, those that did not reply. */
  readonly servers: readonly string[];
  /** With `unavailable`: the last reply of the last server that is blamed, in quotes. */
  readonly lastReply?: string;
  /** The write that is lost. */
  readonly request?: string;
  /** How many absent writes had a successful status, but not the reply of a success. */
  readonly unconfirmed?: number;
  /** One of those whose reply reports no failure either. */
  readonly unclear?: string;
  /** The limit that kept the client from reading all writes, with advice. */
  readonly limit?: string;
  /** The run need not go on. Only a workload with `endsWhenKept` gives this. */
  readonly isFinal?: true;
  /** Of a run whose purpose is a batch. */
  readonly batch?: BatchResult;
  /** Absent if all servers took part. */
  readonly idle?: readonly IdleServer[];
  /** Of a first run: the hosts that have confirmed a write, and when the first one has. */
  readonly serving?: readonly string[];
  readonly readyAt?: Micros;
  /** Of a first run: the servers that replicate. Absent if none does. */
  readonly peers?: readonly string[];
  /** Those hosts have only served a read. */
  readonly onlyReads?: true;
  /** Of an unfit first run: whether any server has replied, the ports that were dialled in vain, and a database's refusal of an account. */
  readonly hasReplied?: boolean;
  readonly vainPorts?: readonly number[];
  readonly refusal?: string;
  /** Of an unfit first run: what the user must give next, and the path of the best guess of a write. */
  readonly lacks?: Lack;
  readonly guessedPath?: string;
  readonly found?: FoundRequests;
  readonly trials?: TrialsResult;
  /** Present if a search for requests has found no write, but the routes of this server can be tried. */
  readonly routesAt?: { readonly host: string; readonly port: number };
  /** Runs must make fewer writes than this one has, and why. */
  readonly room?: { readonly maxWrites: number; readonly reason: string };
  /** Of a first run: the dependencies to which no server has connected. Absent if there is none. */
  readonly unused?: readonly string[];
  readonly aftermath?: Aftermath;
  /** With `unavailable`, if the connections between the servers show it. */
  readonly outage?: OutageCause;
  /** Of an outage or a failed trial: a server runs a real Node, whose lines a run with `findsNodeLines` can name. */
  readonly lacksNodeLines?: true;
}

/** The one thing without which a first run cannot go on. `login` is the name of an account, `account` its creation, and `basic` its header for HTTP Basic. */
export type Lack =
  | "command"
  | "service"
  | "variable"
  | "tables"
  | "client"
  | "login"
  | "account"
  | "basic"
  | "setup"
  | "requests";

/** How a batch of the sweep has gone. */
interface BatchResult {
  /** Whether the service worked again after the last strike. It did after all others. */
  readonly hasRecovered: boolean;
  /** Whether each server had a process that stayed up, at the end of the audit. */
  readonly isSteady: boolean;
  /** The position of the strike that is most likely to blame for a failure; -1 for the last. */
  readonly suspect: number;
  /** When the client stopped writing. */
  readonly endedAt: Micros;
}

/** A server that showed no new write, and exchanged no data with those that did. */
export interface IdleServer {
  readonly host: string;
  /** Its latest reply, or why it was not asked. */
  readonly evidence: string;
}

export const SERVES_AGAIN = "the service takes writes again";
export const ANSWERS_AGAIN = "the service serves requests again";
export const WORKS_WITHOUT_FAULTS = "the service works without faults";

const VIOLATED: Partial<Record<AuditResult["outcome"], string>> = {
  lost: "no confirmed write is lost",
  unavailable: SERVES_AGAIN,
  unserved: ANSWERS_AGAIN,
  stale: "each replica catches up",
  wrong: "each request ends as it does without faults",
  unfit: WORKS_WITHOUT_FAULTS,
};

export const isOfAudit = ({ name }: Broken): boolean => Object.values(VIOLATED).includes(name);

/** Judges a run by the facts of the built-in client. */
export class Audits implements RunJudge {
  /** The records of the confirmed writes, by their requests. */
  readonly #confirmed = new Map<unknown, number>();
  readonly #sockets = new ForeignSockets();
  #commands: TestedCommands | undefined;
  #audit: (AuditResult & { readonly seq: number }) | null = null;

  constructor(private readonly onlyReads: boolean) {}

  record(record: LogRecord): void {
    const { kind, seq, data } = record;
    this.#sockets.record(record);
    if (kind === "program.confirmed") this.#confirmed.set(fieldsOf(data).request, seq);
    if (kind === "program.operated" && fieldsOf(data).command === "operate") {
      const isOk = fieldsOf(data).isOk === true;
      const error = isOk ? "" : textOf(fieldsOf(data), "text");
      this.#commands = addCommands(this.#commands, { calls: 1, succeeded: Number(isOk), error });
    }
    // Only the client records this kind.
    if (kind === "program.audited") this.#audit = { ...(data as AuditResult), seq };
  }

  get isDone(): boolean {
    return this.#audit?.outcome === "ready" || this.#audit?.isFinal === true;
  }

  get tested(): Partial<Tested> {
    if (this.onlyReads)
      return { workload: { onlyReads: true, confirmed: 0, audited: 0, silent: [] } };
    const audited = Number(this.#audit?.outcome === "kept");
    const hasFailed = this.#audit !== null && this.#audit.outcome in VIOLATED;
    const silent = hasFailed ? [] : (this.#audit?.servers ?? []);
    const { unconfirmed = 0, unclear, limit } = this.#audit ?? {};
    const confirmed = this.#confirmed.size - unconfirmed;
    const isFirstRun = this.#audit?.outcome === "ready";
    const idle = this.#audit?.idle?.map((server) => ({
      ...server,
      runs: isFirstRun ? 0 : 1,
      inFirstRun: isFirstRun,
    }));
    const doubts = { ...(idle && { idle }), ...(unclear && { unclear }), ...(limit && { limit }) };
    const commands = this.#commands && { commands: this.#commands };
    return { workload: { confirmed, audited, silent, ...doubts, ...commands } };
  }

  brokenAt(at: Micros, ends: boolean): Broken | null {
    if (this.#audit === null) return null;
    const { outcome, detail, request, seq, trials } = this.#audit;
    const [trial] = trials?.failures ?? [];
    const name =
      trial?.row === undefined ? VIOLATED[outcome] : "the upgrade works, and has a way back";
    if (name === undefined || !(ends || outcome === "unfit" || trial)) return null;
    const cause = outcome === "unfit" ? this.#sockets.problem : undefined;
    return {
      kind: "eventually",
      name,
      detail: cause === undefined ? detail : `${cause}\n${detail}`,
      at,
      claims: [this.#confirmed.get(request) ?? [], seq].flat(),
      ...(trial && { trial }),
      ...(this.#audit.cause && { cause: this.#audit.cause }),
    };
  }
}
