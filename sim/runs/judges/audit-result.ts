/** What the built-in client has found in one run. Each purpose of a run has its own outcomes. */
import type { Micros } from "../../../core/kernel/index.js";
import type { FoundRequests } from "../../scenario/index.js";
import type { PodFix } from "../counts/tested.js";
import type { Aftermath, OutageCause } from "../properties/aftermath.js";
import type { TrialsResult } from "../properties/trial-results.js";

/** Any run can end as `unfit`, and any run with pods and faults as `unready`. `audit-fact.ts` has the form that logs store. */
export type AuditResult = PodRemarks &
  (Ready | Unfit | Discovered | OnlyRoutes | AuditAfterFaults | TrialsAudit);

/** What the pods add to any result. */
export interface PodRemarks {
  /** A pod has looked up a headless Service. */
  readonly usesHeadless?: true;
  /** Only in a first run: the node of the pod that got the last request. */
  readonly lastNode?: string;
}

/** What a first run, which has no faults, has learned about servers that work. */
export interface Survey extends Pick<PodRemarks, "lastNode"> {
  /** The hosts that have confirmed a write. */
  readonly serving?: readonly string[];
  /** The hosts in `serving` have only served a read. */
  readonly onlyReads?: true;
  /** When the first write was confirmed. */
  readonly readyAt?: Micros;
  /** The servers that replicate. Absent if none does. */
  readonly peers?: readonly string[];
  /** The dependencies to which no server has connected. Absent if there is none. */
  readonly unused?: readonly string[];
  /** Absent if all servers took part. */
  readonly idle?: readonly IdleServer[];
  readonly room?: Room;
}

/** Later runs must make fewer writes than this run has, and why. */
export interface Room {
  readonly maxWrites: number;
  readonly reason: string;
}

/** The servers work without faults. */
interface Ready extends Survey {
  readonly outcome: "ready";
}

/** The servers do not work, even without faults. */
export interface Unfit {
  readonly outcome: "unfit";
  readonly detail: string;
  /** Whether any server has replied. */
  readonly hasReplied?: boolean;
  /** The ports that servers have dialled in vain. */
  readonly vainPorts?: readonly number[];
  /** A database's refusal of an account. */
  readonly refusal?: string;
  /** What the user must give next. */
  readonly lacks?: Lack;
}

/** A search has found a write and a read. The check begins again with them. */
interface Discovered {
  readonly outcome: "discovered";
  readonly requests: FoundRequests;
}

/** A search has found no write, but the routes of this server can be tried. */
interface OnlyRoutes {
  readonly outcome: "only-routes";
  readonly server: { readonly host: string; readonly port: number };
}

/** The end of a seed, a drill, a batch or a rollout. */
export type AuditAfterFaults = WritesAudit | ReadsAudit | Unready;

interface AfterFaults {
  readonly detail: string;
  /** Present in a drill. */
  readonly aftermath?: Aftermath;
}

/** Some pods are not ready after the faults. */
interface Unready extends AfterFaults {
  readonly outcome: "unready";
  /** The changes of the manifests that may help. */
  readonly fixes: readonly PodFix[];
}

/** Whether the service has returned, for a client that only reads. */
interface ReadsAudit extends AfterFaults {
  readonly outcome: "served" | "unserved";
}

/** The fate of the confirmed writes. */
export type WritesAudit = NoLoss | Lost | Unavailable | LeftBehind | Stale;

interface OfWrites extends AfterFaults {
  /** The hosts to blame; without a failure, the hosts that did not reply. */
  readonly servers: readonly string[];
  /** The run need not go on. Only a batch, or a workload with `endsWhenKept`, gives this. */
  readonly isFinal?: true;
  /** Present if the purpose of the run is a batch. */
  readonly batch?: BatchResult;
}

/** `kept` if all confirmed writes were read back, and `unknown` if the client could not tell. */
export interface NoLoss extends OfWrites {
  readonly outcome: "kept" | "unknown";
  /** Absent if all servers took part. */
  readonly idle?: readonly IdleServer[];
  /** How many absent writes had a successful status, but not the reply of a success. */
  readonly unconfirmed?: number;
  /** One of the `unconfirmed` writes whose reply reports no failure either. */
  readonly unclear?: string;
  /** The limit that kept the client from reading all writes, with advice. */
  readonly limit?: string;
  readonly room?: Room;
}

interface Lost extends OfWrites {
  readonly outcome: "lost";
  /** The write that is lost. */
  readonly request: string;
  /** The reply that shows the loss. */
  readonly evidence: string;
  /** With pods: why the write was lost. */
  readonly cause?: string;
}

/** The service takes no writes after the faults. */
export interface Unavailable extends OfWrites, NodeLines {
  readonly outcome: "unavailable";
  /** The last reply of the last server that is blamed, in quotes. */
  readonly lastReply?: string;
  /** Present if the connections between the servers show the cause. */
  readonly outage?: OutageCause;
}

/** The service is back, but one of its servers gives no reply, or no longer uses its dependency. */
interface LeftBehind extends OfWrites {
  readonly outcome: "left-behind";
}

/** A replica has never caught up. */
interface Stale extends OfWrites {
  readonly outcome: "stale";
  /** The reply that shows old data. */
  readonly evidence: string;
}

/** The end of a run of trials: of steps, of routes, or of an upgrade. */
type TrialsAudit = TrialsJudged | TrialsWithoutVerdict;

interface TrialsJudged extends NodeLines {
  readonly outcome: "right" | "wrong";
  readonly detail: string;
  readonly trials: TrialsResult;
}

interface TrialsWithoutVerdict extends NodeLines {
  readonly outcome: "no-verdict";
  /** What has stopped the trials, with advice. */
  readonly limit: string;
  /** The trials up to then. */
  readonly trials: TrialsResult;
}

interface NodeLines {
  /** Only with an outage or a failed trial: a server runs a real Node, whose lines a run with `findsNodeLines` can name. */
  readonly lacksNodeLines?: true;
}

/** The one thing without which a first run cannot go on. `login` is the name of an account, `account` its creation, `basic` its header for HTTP Basic, and `requests` a visit that fits the application. */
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
  | "requests"
  | "requests-and-account";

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

/** Whether the service has kept all writes, or serves a client that only reads. */
export const hasComeThrough = (audit: AuditResult | undefined): boolean =>
  audit?.outcome === "kept" || audit?.outcome === "served";

/** Empty unless a first run has found that the servers work. */
export const surveyIn = (audit: AuditResult | undefined): Survey =>
  audit?.outcome === "ready" ? audit : {};

export const unfitIn = (audit: AuditResult | undefined): Unfit | undefined =>
  audit?.outcome === "unfit" ? audit : undefined;

export const outageIn = (audit: AuditResult | undefined): OutageCause | undefined =>
  audit?.outcome === "unavailable" ? audit.outage : undefined;

// Several outcomes have each of the following fields.

export const aftermathIn = (audit: AuditResult | undefined): Aftermath =>
  (audit && "aftermath" in audit ? audit.aftermath : undefined) ?? {};

export const trialsIn = (audit: AuditResult | undefined): TrialsResult | undefined =>
  audit && "trials" in audit ? audit.trials : undefined;

export const limitIn = (audit: AuditResult | undefined): string | undefined =>
  audit && "limit" in audit ? audit.limit : undefined;

export const roomIn = (audit: AuditResult | undefined): Room | undefined =>
  audit && "room" in audit ? audit.room : undefined;

export const lacksNodeLines = (audit: AuditResult | undefined): boolean =>
  audit !== undefined && "lacksNodeLines" in audit;
