import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { factFields } from "../../../core/view/index.js";
import { addCommands } from "../counts/add-tested.js";
import type { Tested, TestedCommands } from "../counts/tested.js";
import { type TestedTransactions, transactionsOfFact } from "../counts/transactions.js";
import type { Broken } from "../properties/broken.js";
import { auditOfFact } from "./audit-fact.js";
import { type AuditResult, limitIn, surveyIn, trialsIn } from "./audit-result.js";
import { ForeignSockets } from "./foreign-sockets.js";
import type { RunJudge } from "./run-judge.js";

export const SERVES_AGAIN = "the service takes writes again";
export const ANSWERS_AGAIN = "the service serves requests again";
export const WORKS_WITHOUT_FAULTS = "the service works without faults";

const VIOLATED: Partial<Record<AuditResult["outcome"], string>> = {
  lost: "no confirmed write is lost",
  unavailable: SERVES_AGAIN,
  unserved: ANSWERS_AGAIN,
  "left-behind": "each server recovers",
  stale: "each replica catches up",
  wrong: "each request ends as it does without faults",
  unfit: WORKS_WITHOUT_FAULTS,
  // The given requests do not work. A failure also ends the run at once, so that the check can begin again.
  discovered: WORKS_WITHOUT_FAULTS,
  "only-routes": WORKS_WITHOUT_FAULTS,
};

export const isOfAudit = ({ name }: Broken): boolean => Object.values(VIOLATED).includes(name);

/** Judges a run by the facts of the built-in client. */
export class Audits implements RunJudge {
  /** The records of the confirmed writes, by their requests. */
  readonly #confirmed = new Map<string | undefined, number>();
  readonly #sockets = new ForeignSockets();
  #commands: TestedCommands | undefined;
  #transactions: TestedTransactions | undefined;
  #audit: AuditResult | undefined;
  /** The record of the audit. Unlike the result, it has a sentence for each outcome. */
  #fact: LogRecord | undefined;

  constructor(private readonly onlyReads: boolean) {}

  record(record: LogRecord): void {
    const { kind, seq, data } = record;
    this.#sockets.record(record);
    if (kind === "program.confirmed") this.#confirmed.set(factFields(kind, data).request, seq);
    if (kind === "program.operated" && factFields(kind, data).command === "operate") {
      const { isOk, text } = factFields(kind, data);
      const error = isOk ? "" : text;
      this.#commands = addCommands(this.#commands, { calls: 1, succeeded: Number(isOk), error });
    }
    if (kind === "program.transacted")
      this.#transactions = transactionsOfFact(factFields(kind, data));
    if (kind === "program.audited") {
      this.#audit = auditOfFact(data);
      this.#fact = record;
    }
  }

  get isDone(): boolean {
    const audit = this.#audit;
    return audit !== undefined && (audit.outcome === "ready" || "isFinal" in audit);
  }

  get tested(): Partial<Tested> {
    if (this.onlyReads)
      return { workload: { onlyReads: true, confirmed: 0, audited: 0, silent: [] } };
    const audit = this.#audit;
    const audited = Number(audit?.outcome === "kept");
    const noLoss = audit?.outcome === "kept" || audit?.outcome === "unknown" ? audit : undefined;
    const { servers: silent = [], unconfirmed = 0, unclear } = noLoss ?? {};
    const limit = limitIn(audit);
    const confirmed = this.#confirmed.size - unconfirmed;
    const isFirstRun = audit?.outcome === "ready";
    const idle = (noLoss ?? surveyIn(audit)).idle?.map((server) => ({
      ...server,
      runs: isFirstRun ? 0 : 1,
      inFirstRun: isFirstRun,
    }));
    const doubts = { ...(idle && { idle }), ...(unclear && { unclear }), ...(limit && { limit }) };
    const commands = this.#commands && { commands: this.#commands };
    const transactions = this.#transactions && { transactions: this.#transactions };
    return { workload: { confirmed, audited, silent, ...doubts, ...commands, ...transactions } };
  }

  brokenAt(at: Micros, ends: boolean): Broken | null {
    const audit = this.#audit;
    if (audit === undefined || this.#fact === undefined) return null;
    const { outcome } = audit;
    const [trial] = trialsIn(audit)?.failures ?? [];
    const name =
      trial?.row === undefined ? VIOLATED[outcome] : "the upgrade works, and has a way back";
    const needsNoFault = VIOLATED[outcome] === WORKS_WITHOUT_FAULTS;
    if (name === undefined || !(ends || needsNoFault || trial)) return null;
    const cause = needsNoFault ? this.#sockets.problem : undefined;
    const { detail } = factFields("program.audited", this.#fact.data);
    const loss = audit.outcome === "lost" ? audit : undefined;
    return {
      kind: "eventually",
      name,
      detail: cause === undefined ? detail : `${cause}\n${detail}`,
      at,
      claims: [this.#confirmed.get(loss?.request) ?? [], this.#fact.seq].flat(),
      ...(trial && { trial }),
      ...(loss?.cause && { cause: loss.cause }),
    };
  }
}
