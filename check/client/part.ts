import { type LogRecord, type Micros, SECOND } from "../../core/kernel/index.js";
import type { Part } from "../../sim/programs/runtime/index.js";
import {
  type AuditResult,
  factOfAudit,
  outageIn,
  trialsIn,
  type WritesAudit,
} from "../../sim/runs/index.js";
import { isBatch, startTimeOf } from "../../sim/scenario/index.js";
import { AftermathWatch } from "./aftermath.js";
import { Audit } from "./audit.js";
import { BatchDriver } from "./batch.js";
import { Client } from "./client.js";
import { FirstRun } from "./first-run.js";
import { reportsFailure } from "./forms.js";
import { withLeftBehind } from "./left-behind.js";
import { Lives } from "./lives.js";
import { ClientModule } from "./module.js";
import { firstReads } from "./only-reads.js";
import { Operator } from "./operator.js";
import { whyReadIsPaged } from "./paged-read.js";
import { awaitPods } from "./pods.js";
import { describeError } from "./protocols.js";
import { Replicas } from "./replicas.js";
import { RolloutClient } from "./rollout.js";
import { writeUntil } from "./traffic.js";
import { Transactions } from "./transactions.js";

/** From the last fault to the audit, so that hosts have booted. */
const RECOVERY: Micros = 5 * SECOND;
/** With less time after the last fault, a service that has not recovered proves nothing. */
const CALM_MIN: Micros = 15 * SECOND;
/** The client writes for so long after a service has recovered from a failover. */
const AFTER_RECOVERY: Micros = 4 * SECOND;
/** After a slow start, the client writes so long before the first fault. */
const LEAD: Micros = 8 * SECOND;

/** What the client does in place of writing and auditing. */
export interface Work {
  /** Whether it starts the pods itself, and takes the place of a rollout. */
  readonly deploys?: true;
  run(): Promise<AuditResult>;
  fact?(record: LogRecord): void;
}

/** @param otherWork - called once in each run; undefined if the client does its usual work */
export const clientWith = (otherWork: (own: Client, lives: Lives) => Work | undefined): Part => ({
  begin(run) {
    const { workload, rehearsal } = run.simulation.scenario;
    if (workload === undefined) return {};
    const node = run.simulation.nodeNamed(workload.host);
    const { client: spec } = workload;
    const guest =
      spec &&
      run.guest(node, spec.module, (error) =>
        own.blameModule(
          `failed outside of its calls (${describeError(error)}); handle that, as with .on("error", …)`,
        ),
      );
    const own: Client = new Client(guest ?? run.daemon(node), workload);
    const lives = new Lives(own);
    const other = otherWork(own, lives);
    const ofOperator = workload.onlyOperates ? new ClientModule(own) : null;
    const module = own.access instanceof ClientModule ? own.access : ofOperator;
    const operator = module && new Operator(own, module);
    const rollout =
      rehearsal && workload.purpose?.kind !== "first-run"
        ? new RolloutClient(own, lives)
        : undefined;
    const [batch] = run.simulation.plan.faults
      .filter(isBatch)
      .map((fault) => new BatchDriver(own, fault));
    own.process.enter(async () => {
      const problem = module && (await module.load());
      if (problem) return own.blameModule(problem);
      const unready = own.pods && !other?.deploys ? await awaitPods(own, own.pods) : null;
      const work = other?.deploys ? other : (rollout ?? other);
      const result = unready ?? (await (work?.run() ?? workOf(own, lives, operator, batch)));
      own.record("program.audited", {
        ...factOfAudit(result),
        ...lackOfLines(own, result),
        ...own.pods?.remarks,
      });
    });
    return {
      fact(record) {
        own.excuses.record(record);
        lives.fact(record);
        operator?.fact(record);
        batch?.fact(record);
        rollout?.fact(record);
        other?.fact?.(record);
      },
    };
  },
});

function lackOfLines({ process: { run } }: Client, result: AuditResult): { lacksNodeLines?: true } {
  const wantsLine = outageIn(result) !== undefined || Boolean(trialsIn(result)?.failures.length);
  const hasNode = [...run.processes].some(({ hasRealNode }) => hasRealNode);
  return wantsLine && hasNode ? { lacksNodeLines: true } : {};
}

function workOf(
  own: Client,
  lives: Lives,
  operator: Operator | null,
  batch?: BatchDriver,
): Promise<AuditResult> {
  const { purpose, onlyReads } = own.workload;
  if (purpose?.kind !== "first-run") return writeAndAudit(own, lives, operator, batch);
  return onlyReads ? firstReads(own, lives) : new FirstRun(own, lives).run();
}

async function writeAndAudit(
  own: Client,
  lives: Lives,
  operator: Operator | null,
  batch?: BatchDriver,
): Promise<WritesAudit> {
  const { scenario, plan } = own.process.run.simulation;
  const { duration, faults } = scenario;
  const start = startTimeOf(scenario);
  const usual =
    own.workload.auditAt ??
    (faults.kind === "budget" ? faults.budget.until : Math.floor((start + duration) / 2));
  const calmFrom = Math.max(usual, ...plan.faults.map((fault) => fault.at + fault.duration));
  const firstFault = Math.min(usual, ...plan.faults.map(({ at }) => at));
  const watches = plan.faults.length > 0 && !own.pods;
  const watch = watches ? new AftermathWatch(own, lives) : null;
  const listening = own.sleep(firstFault).then(() => own.servers.length);
  if (start > 0) await own.sleep(Math.min(start, firstFault - LEAD));
  const replicas = new Replicas(own);
  void replicas.watch(calmFrom);
  const isShort = own.workload.auditAt !== undefined;
  const paged = isShort && own.access.hasReplies ? whyReadIsPaged(own, firstFault) : null;
  const usualEnd = Math.min(calmFrom, duration - CALM_MIN);
  if (operator?.isActive) void operator.work(usualEnd);
  // A service has minutes to recover from a failover, but one that has recovered need not be asked for so long.
  const recoveredBy = (): Micros => {
    const resumedAt = isShort && watch?.hasFailover ? watch.resumedAt : undefined;
    return resumedAt === undefined ? Infinity : resumedAt + AFTER_RECOVERY;
  };
  const writesEnd = (): Micros => Math.min(usualEnd, recoveredBy());
  const transactions =
    own.workload.transactions && own.access instanceof ClientModule
      ? new Transactions(own, own.access.sessions)
      : null;
  const transacting = transactions?.sendUntil(writesEnd);
  const writes = await (batch?.writeUntil(usualEnd) ??
    writeUntil(own, writesEnd, { onReply: watch?.noteWrite }));
  // A batch may stop writing early, and its calm begins then.
  if (operator?.isActive)
    await operator.finish(Math.min(own.now, calmFrom) + (duration - calmFrom) - CALM_MIN);
  if (batch !== undefined && own.workload.purpose?.kind === "batch")
    return batch.audit(new Audit(own, writes, await listening, lives), duration - calmFrom);
  if (duration - calmFrom < CALM_MIN)
    return { outcome: "unknown", detail: "the faults ended too late for an audit", servers: [] };
  const lastEnd = Math.max(0, ...plan.faults.map((fault) => fault.at + fault.duration));
  const resumed = writes.find(({ at }) => at >= lastEnd)?.at;
  const probed =
    isShort && resumed === undefined ? nextConfirmed(own, calmFrom + RECOVERY) : resumed;
  await own.sleep(Math.min(calmFrom, recoveredBy()) + RECOVERY - own.now);
  const servers = await listening;
  const newAudit = (): Audit => new Audit(own, writes, servers, lives);
  const audit = newAudit();
  void transacting?.then(() => transactions?.audit(duration - SECOND));
  const mustGoOn = (): boolean =>
    (isShort && watch?.awaitsServer === true) || transactions?.isAudited === false;
  const audited = await audit.run(duration - SECOND, mustGoOn);
  transactions?.record();
  const outage = audited.outcome === "unavailable" ? watch?.cause : undefined;
  const found = unlessExcused(
    { ...audited, ...(outage && { outage }) },
    lives.stuckDependency ?? own.replay?.obstacle,
    await paged,
  );
  const caughtUp =
    found.outcome === "kept" || found.outcome === "unknown"
      ? await replicas.awaitLaggards(audit.laggards, found, (end) => newAudit().run(end))
      : found;
  const result = withLeftBehind(caughtUp, scenario, isShort ? watch?.result.stopped : undefined);
  if (!isShort) return result;
  const resumedAt = [await probed, audit.resumedAt]
    .filter((at) => at !== undefined)
    .sort((a, b) => a - b)[0];
  const aftermath = { ...(resumedAt && { resumedAt }), ...lives.aftermath, ...watch?.result };
  return { ...result, aftermath };
}

/** Keeps writing until the audit begins, only to see when the service is back. */
async function nextConfirmed(own: Client, until: Micros): Promise<Micros | undefined> {
  for (; own.now < until; await own.sleep(SECOND / 2)) {
    for (const server of own.servers) {
      const write = await own.write(server);
      if (write.outcome === "ok" && !reportsFailure(write)) return write.at;
    }
  }
  return undefined;
}

/** Leaves a run undecided if its failure is not that of the user's servers, or not that of a fault. */
function unlessExcused(
  result: WritesAudit,
  obstacle: string | undefined,
  paged: string | null,
): WritesAudit {
  const excuses: Partial<Record<WritesAudit["outcome"], string | null | undefined>> = {
    unavailable: obstacle,
    unknown: obstacle,
    lost: paged,
  };
  const limit = excuses[result.outcome];
  return limit ? { outcome: "unknown", detail: limit, limit, servers: [] } : result;
}
