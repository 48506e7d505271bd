/** Counts the requests that failed in a rehearsed rollout, by the step of the rollout that was under way. */
import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { groupBy } from "../../../core/text/words/index.js";
import {
  counted,
  factFields,
  listNames,
  type TypedFact,
  typedFact,
} from "../../../core/view/index.js";
import type { FailureGroup, PodFix, TestedRequests } from "../counts/tested.js";
import type { Broken } from "../properties/broken.js";

/** The data of the fact `program.unserved`. */
export interface Unserved {
  readonly request: string;
  /** The host that was asked. */
  readonly server: string;
  readonly sent: Micros;
  /** The beginning of the reply or of the error, in quotes. */
  readonly got: string;
  /** Present if the client gave up waiting, so that the fact is seconds later than the harm. */
  readonly isTimeout?: true;
  /** With pods: what proxies and kubelets have seen of its cause, and the change that may help. */
  readonly cause?: string;
  readonly fix?: PodFix;
}

export interface FailedRequest extends Unserved {
  /** When it went wrong: the time of the reply, or `sent` if there was none. */
  readonly at: Micros;
  readonly seq: number;
}

/** Explains failed requests by other facts of their run. It has seen all facts before it is asked. */
export interface FailureCause {
  record(record: LogRecord): void;
  /** A clause that follows "because", or null. Requests with the same step and the same clause form one group. */
  causeOf(failure: FailedRequest): string | null;
}

/** The update of one host, from the first action that can harm its service until the driver has judged it. */
interface Step {
  readonly begun: LogRecord;
  reboot?: LogRecord;
  endedAt: Micros;
}

/** `draining node-2 failed 5 requests, because …` */
export function groupSentence({ step, hosts, failed, cause, got, gotBy }: FailureGroup): string {
  const requests = counted(failed, "request");
  const what =
    step === null
      ? `${requests} failed before the rollout stopped anything`
      : `${step} ${listNames(hosts)} failed ${requests}`;
  if (cause !== null) return `${what}, because ${cause}`;
  return `${what}, ${gotBy === failed ? "which" : `of which ${gotBy}`} got ${got}`;
}

/** A reply without its ids and addresses. Its first word stays, because that is the status. */
const wordingOf = (reply: string): string => reply.replace(/(?<=\s)\S*\d\S*/g, "#");

export class FailedRequests {
  readonly #steps: Step[] = [];
  readonly #failures: FailedRequest[] = [];
  /** The client numbers the requests that count. One that a server has failed may still be confirmed by the next. */
  readonly #turns = new Set<number>();

  /** @param causes - the first that explains a request is taken */
  constructor(
    private readonly seed: number,
    private readonly causes: readonly FailureCause[],
  ) {}

  record(record: LogRecord): void {
    const { kind, host, at, seq, data } = record;
    for (const cause of this.causes) cause.record(record);
    if (kind === "program.confirmed" || kind === "program.unserved") {
      const { turn } = factFields(kind, data);
      if (turn !== null) this.#turns.add(turn);
    }
    if (kind === "program.unserved") {
      // Only the client records this kind.
      const unserved = data as Unserved;
      this.#failures.push({ ...unserved, at: unserved.isTimeout ? unserved.sent : at, seq });
    }
    if (!/^(?:rollout\.|kubernetes\.|host\.rebooting)/.test(kind)) return;
    const open = this.#steps.find(({ begun, endedAt }) => begun.host === host && endedAt > at);
    if (open === undefined && beginsStep(typedFact(record)))
      this.#steps.push({ begun: record, endedAt: Infinity });
    if (open !== undefined && kind === "host.rebooting") open.reboot ??= record;
    if (open !== undefined && endsStep(typedFact(record))) open.endedAt = at;
  }

  /** Those that were under way at a time, or else the last one before it. */
  #stepsAt(at: Micros): Step[] {
    const earlier = this.#steps.filter(({ begun }) => begun.at <= at);
    const during = earlier.filter(({ endedAt }) => endedAt > at);
    return during.length > 0 ? during : earlier.slice(-1);
  }

  #causeOf(failure: FailedRequest): string | null {
    if (failure.cause !== undefined) return failure.cause;
    for (const each of this.causes) {
      const cause = each.causeOf(failure);
      if (cause !== null) return cause;
    }
    return null;
  }

  /** The largest comes first. Each has the records that show it. */
  #groups(): { readonly group: FailureGroup; readonly claims: readonly number[] }[] {
    const placed = this.#failures.map((failure) => {
      const steps = this.#stepsAt(failure.at);
      const hosts = steps.map(({ begun }) => begun.host);
      return { failure, steps, hosts, cause: this.#causeOf(failure) };
    });
    return largestFirst(placed, ({ hosts, cause }) => JSON.stringify([hosts, cause])).map((all) => {
      const [alike = all] = largestFirst(all, ({ failure }) => wordingOf(failure.got));
      const [{ failure, steps, hosts, cause }] = alike;
      return {
        group: {
          step: nameOf(steps),
          hosts,
          failed: all.length,
          cause,
          got: failure.got,
          gotBy: alike.length,
        },
        claims: [...steps.map((step) => shownRecordOf(step).seq), failure.seq],
      };
    });
  }

  get tested(): TestedRequests {
    const counts = { sent: this.#turns.size, failed: this.#failures.length };
    const groups = this.#groups().map(({ group }) => group);
    return { ...counts, worst: { seed: this.seed, ...counts, groups } };
  }

  /** Null unless more requests have failed than allowed. */
  brokenAt(at: Micros, failuresMax: number): Broken | null {
    const failed = this.#failures.length;
    if (failed <= failuresMax) return null;
    const [largest] = this.#groups();
    if (largest === undefined) throw new Error("failed requests are in no group");
    const total = largest.group.failed === failed ? "" : `; ${failed} failed in the whole rollout`;
    return {
      kind: "eventually",
      name: nameOfLimit(failuresMax),
      detail: `${groupSentence(largest.group)}${total}`,
      at,
      claims: largest.claims,
    };
  }
}

/** Groups the items that have the same key. */
function largestFirst<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => string,
): [Item, ...Item[]][] {
  return [...groupBy(items, keyOf).values()].sort((a, b) => b.length - a.length);
}

function nameOfLimit(failuresMax: number): string {
  if (failuresMax === 0) return "no request fails";
  return failuresMax === 1 ? "at most 1 request fails" : `at most ${failuresMax} requests fail`;
}

/** The driver cordons a node before it runs the hook `before`, and both precede the reboot. A cluster's controller has facts of its own. */
function beginsStep({ kind, fields }: TypedFact): boolean {
  if (kind === "kubernetes.cordoned" || kind === "kubernetes.reboot-ordered") return true;
  if (kind === "rollout.node") return fields.step === "cordoned";
  if (kind === "rollout.hook") return fields.when === "before";
  return kind === "rollout.step" && fields.step === "reboot";
}

function endsStep({ kind, fields }: TypedFact): boolean {
  if (kind === "kubernetes.uncordoned" || kind === "kubernetes.lock-released") return true;
  if (kind === "rollout.node") return fields.step === "timed-out";
  return kind === "rollout.updated" || kind === "rollout.failed" || kind === "rollout.returned";
}

const isDrain = ({ begun }: Step): boolean =>
  begun.kind === "rollout.node" || begun.kind === "kubernetes.cordoned";

/** The record from which a report tells the step. */
const shownRecordOf = (step: Step): LogRecord =>
  isDrain(step) ? step.begun : (step.reboot ?? step.begun);

function nameOf([first]: readonly Step[]): FailureGroup["step"] {
  if (first === undefined) return null;
  return isDrain(first) ? "draining" : "rebooting";
}
