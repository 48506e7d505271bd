/**
 * Tries one kind of fault at some points of a host. A batch strikes them in turn in one run, and so pays for one boot and one audit.
 * Only its pass counts at once. Otherwise its points get runs of their own, because one fault is easier to understand. If each
 * passes alone, the batch is repeated as an ordinary run, because its faults may do harm only together.
 */
import { MINUTE, type Micros, SECOND } from "../../../core/kernel/index.js";
import type { Subject } from "../../../sim/runs/index.js";
import { type RunVerdict, sameFailure } from "../../../sim/runs/index.js";
import { type FaultPlan, readBatchPoint } from "../../../sim/scenario/index.js";
import { endingWhenKept, withAuditAt } from "../early-audit.js";
import { type SweptKind, type SweptPoint, syncsFile } from "./points.js";
import type { Target } from "./targets.js";

/** A point, with the name that a batch has for it if batches are possible. */
export interface Aimed {
  readonly point: SweptPoint;
  readonly inBatch: string | undefined;
}

export interface Group {
  readonly target: Target;
  readonly kind: SweptKind;
  /** In the order in which a process reaches them. For a later power loss, either all are syncs or none is. */
  readonly points: readonly Aimed[];
}

/** What one run has shown. */
export interface SweepStep {
  readonly kind: SweptKind;
  readonly plan: FaultPlan;
  readonly verdict: RunVerdict;
  /** The points on which it decides. None for a batch that has not passed, and for one that fails only as a whole. */
  readonly decided: readonly SweptPoint[];
  readonly outcome: "passed" | "failed" | "open";
  /** Whether a batch has gone wrong, and the next step must decide that even if the sweep has no time left. */
  readonly isPending?: boolean;
  /** Of a batch that has failed: when its client stops writing. */
  readonly auditAt?: Micros;
  /** Looks for fewer of its points that still fail. */
  readonly shrink?: (run: RunPlan) => Promise<SweepStep>;
}

interface Screened {
  readonly plan: FaultPlan;
  readonly verdict: RunVerdict;
  readonly struck: readonly Aimed[];
  /** Those of them that have not passed, the likeliest cause first. */
  readonly suspects: readonly Aimed[];
  /** Whether all writes were read back from servers that stay up. */
  readonly isClean: boolean;
  readonly endedAt: Micros;
}

export type RunPlan = (subject: Subject, plan: FaultPlan) => Promise<RunVerdict>;

/** A batch is ended by its client long before that. */
const BATCH_MAX: Micros = 30 * MINUTE;

/** Of more points than this, shrinking tries only halves, because each try takes seconds. */
const FEW = 6;

/** Batches need the built-in client to see each recovery, with as many writes as that takes. */
export function mayBatch(subject: Subject): boolean {
  return endingWhenKept(subject) !== subject && subject.scenario.workload?.maxWrites === undefined;
}

const hasTested = ({ tested, doubts }: RunVerdict): boolean =>
  doubts === undefined && tested?.faults[0]?.struck === 1 && tested.workload?.audited !== 0;

/** The runs of the groups of one host. Their scenarios are made once, because a thread keeps each that it has got. */
export class GroupRuns {
  readonly #single: Subject;
  readonly #batched: Subject;

  /** @param deadlineMs - the real time, in ms since 1970, after which a batch strikes no more */
  constructor(
    private readonly subject: Subject,
    all: readonly Aimed[],
    deadlineMs: number,
  ) {
    this.#single = endingWhenKept(subject);
    const scenario = withAuditAt(this.#single.scenario, BATCH_MAX);
    // A call across the end of a page is a usual one that comes by chance.
    const ages = all.map(({ point, inBatch }) =>
      point.isAcrossPages || inBatch === undefined ? 0 : readBatchPoint(inBatch).age,
    );
    const purpose = {
      kind: "batch" as const,
      latestAge: Math.max(0, ...ages),
      ...(Number.isFinite(deadlineMs) && { deadlineMs }),
    };
    const workload = scenario.workload && { ...scenario.workload, purpose };
    this.#batched = { ...subject, scenario: { ...scenario, workload } };
  }

  async *steps(group: Group, run: RunPlan): AsyncGenerator<SweepStep> {
    let left = group.points;
    while (left.length > 1) {
      const struck = yield* this.#batch({ ...group, points: left }, run);
      // Further batches would begin alike.
      if (struck.length === 0) break;
      left = left.filter((each) => !struck.includes(each));
    }
    for (const each of left) yield await this.#alone(group, each, run);
  }

  async #alone({ target, kind }: Group, { point }: Aimed, run: RunPlan): Promise<SweepStep> {
    const plan = target.planOf(kind, { point: point.number }, syncsFile(point.point));
    const verdict = await run(this.#single, plan);
    const outcome = verdict.failed ? "failed" : hasTested(verdict) ? "passed" : "open";
    return { kind, plan, verdict, decided: [point], outcome };
  }

  /** Makes the run of a batch that ends as soon as it can. It can only pass. */
  async #screen(group: Group, run: RunPlan): Promise<Screened> {
    const plan = planOfBatch(group, BATCH_MAX);
    const verdict = await run(this.#batched, plan);
    const { audit } = verdict;
    const batch = audit && "batch" in audit ? audit.batch : undefined;
    // A run that has ended early, as at a crash, has no result.
    const {
      isSteady = false,
      hasRecovered = false,
      suspect = -1,
      endedAt = verdict.at,
    } = batch ?? {};
    const struck = (verdict.strikes ?? []).flatMap((strike) =>
      group.points.filter(({ inBatch }) => inBatch === strike.inBatch),
    );
    const isClean = !verdict.failed && hasTested(verdict) && isSteady;
    const suspects = isClean
      ? struck.slice(hasRecovered ? struck.length : -1)
      : [...struck.slice(suspect), ...struck.slice(0, suspect)];
    return { plan, verdict, struck, suspects, isClean, endedAt };
  }

  /** Returns the points that need no further run. */
  async *#batch(group: Group, run: RunPlan): AsyncGenerator<SweepStep, readonly Aimed[]> {
    const screened = await this.#screen(group, run);
    const { plan, verdict, struck, suspects, isClean } = screened;
    const decided = struck.filter((each) => !suspects.includes(each)).map(({ point }) => point);
    // An audit that could not decide is no sign of a bug.
    const isAlarming =
      (verdict.audit?.outcome !== "unknown" || verdict.failed) && verdict.doubts === undefined;
    let isExplained = isClean && suspects.length === 0;
    const isPending = (): boolean => isAlarming && !isExplained;
    const outcome = isClean ? "passed" : "open";
    yield { kind: group.kind, plan, verdict, decided, outcome, isPending: isPending() };
    for (const each of suspects) {
      const step = await this.#alone(group, each, run);
      isExplained ||= step.outcome === "failed";
      yield { ...step, isPending: isPending() };
    }
    if (!isExplained) yield await this.#asWhole(group, screened, run);
    return struck;
  }

  /** An ordinary run, which a command can repeat. It gives the servers all their time to recover. */
  async #asWhole(group: Group, { struck, endedAt }: Screened, run: RunPlan): Promise<SweepStep> {
    const auditAt = Math.ceil(endedAt / SECOND) * SECOND;
    const plan = planOfBatch(group, auditAt);
    const scenario = withAuditAt(this.subject.scenario, auditAt);
    const verdict = await run({ ...this.subject, scenario }, plan);
    const outcome = verdict.failed ? "failed" : "open";
    const step = { kind: group.kind, plan, verdict, decided: [], outcome, auditAt } as const;
    return { ...step, shrink: (again) => this.#shrink({ ...group, points: struck }, step, again) };
  }

  /** Tries the later half of the points, then the earlier half, and then all without one, until none of these fails. */
  async #shrink(group: Group, failed: SweepStep, run: RunPlan): Promise<SweepStep> {
    const { points } = group;
    const half = Math.floor(points.length / 2);
    const withoutOne = points.length > 2 && points.length <= FEW ? points : [];
    const parts = [
      ...(half === 0 ? [] : [points.slice(half), points.slice(0, half)]),
      ...withoutOne.map((one) => points.filter((each) => each !== one)),
    ];
    for (const part of parts) {
      const smaller = { ...group, points: part };
      const screened = await this.#screen(smaller, run);
      if (screened.suspects.length === 0) continue;
      const step = await this.#asWhole(smaller, screened, run);
      if (sameFailure(step.verdict, failed.verdict)) return (await step.shrink?.(run)) ?? step;
    }
    return failed;
  }
}

function planOfBatch({ target, kind, points }: Group, until: Micros): FaultPlan {
  const names = points.flatMap(({ inBatch }) => inBatch ?? []);
  const aim = { points: names, times: names.length, duration: until - target.from };
  return target.planOf(
    kind,
    aim,
    points.every(({ point }) => syncsFile(point.point)),
  );
}
