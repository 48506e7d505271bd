import { type LogRecord, type Micros, SECOND } from "../../../core/kernel/index.js";
import type { RolloutEnded } from "../../../core/operate/rollout/index.js";
import { factFields, formatDuration, listNames } from "../../../core/view/index.js";
import { AFTERMATH, dependenciesOf, hasCopies, type Scenario } from "../../scenario/index.js";
import type { Tested, TestedRollouts } from "../counts/tested.js";
import type { Broken } from "../properties/broken.js";
import { FailedRequests } from "./failed-requests.js";
import { failureCauses } from "./failure-causes.js";
import type { RunJudge } from "./run-judge.js";

export const ROLLOUT_IS_DONE = "the rollout updates all hosts";
export const GATES_PASS = "the gates pass before the rollout";

/** Copies are there to keep a service up, so by default it may be wholly down only for as long as a failover takes. */
const OUTAGE_OF_COPIES: Micros = 5 * SECOND;

/** `when e1 rebooted` */
export const whenRebooted = (hosts: readonly string[]): string =>
  hosts.length === 0 ? "before any host rebooted" : `when ${listNames(hosts)} rebooted`;

type Gap = readonly [from: LogRecord, to: LogRecord];

const lengthOf = (gap: Gap | null): Micros => (gap === null ? 0 : gap[1].at - gap[0].at);

/** Judges a rehearsed rollout by how it ends, and by what the built-in client has seen of it. */
export class Rollouts implements RunJudge {
  #hasStarted = false;
  #hadFault = false;
  #ended: LogRecord | null = null;
  #lastWrite: LogRecord | null = null;
  /** The last word on a gate that had never passed. */
  #closedGate: LogRecord | null = null;
  #latest: LogRecord | null = null;
  /** Whether the client has found the service down at its end. */
  #endsDown = false;
  /** The longest time between two confirmed writes. */
  #closedGap: Gap | null = null;
  readonly #requests: FailedRequests | null;
  readonly #reboots: { readonly begun: LogRecord; upAt: Micros }[] = [];
  #stop: TestedRollouts["stop"] = null;
  readonly #killed: TestedRollouts["killed"][number][] = [];

  constructor(
    private readonly scenario: Scenario,
    private readonly seed: number,
    /** A loss is worse than an outage. A halt goes before both, because the unwell host may only seem to have lost its writes. */
    private readonly audits: RunJudge | null,
  ) {
    this.#requests = scenario.workload ? new FailedRequests(seed, failureCauses()) : null;
  }

  record(record: LogRecord): void {
    const { kind, host, at } = record;
    this.#latest = record;
    this.#requests?.record(record);
    if (kind === "program.audited")
      this.#endsDown = ["unavailable", "unserved"].includes(factFields(kind, record.data).outcome);
    if (kind === "gate.never-passed") this.#closedGate = record;
    if (kind === "rollout.started") {
      this.#hasStarted = true;
      // The client has hardly written while a slow gate was awaited, and that is no outage.
      if (this.#closedGate !== null && this.#lastWrite !== null) this.#lastWrite = record;
    }
    if (kind === "fault.begin") this.#hadFault = true;
    if (kind === "rollout.ended") this.#ended = record;
    if (kind === "host.rebooting") this.#reboots.push({ begun: record, upAt: Infinity });
    if (kind === "program.confirmed") this.#confirmed(record);
    if (kind !== "host.up" && kind !== "program.ended") return;
    const reboot = this.#reboots.find(({ begun, upAt }) => begun.host === host && upAt > at);
    if (reboot === undefined) return;
    if (kind === "host.up") reboot.upAt = at;
    else this.#stopped(record, at - reboot.begun.at);
  }

  #confirmed(write: LogRecord): void {
    const last = this.#lastWrite;
    this.#lastWrite = write;
    if (this.#hasStarted && last !== null && write.at - last.at > lengthOf(this.#closedGap))
      this.#closedGap = [last, write];
  }

  /** The client stops after a success in the aftermath of the rollout. Without one, the time since the last success is an outage too. */
  get #gap(): Gap | null {
    const [last, latest] = [this.#lastWrite, this.#latest];
    if (!this.#hasStarted || last === null || latest === null) return this.#closedGap;
    const hasReturned = last.at >= (this.#ended?.at ?? Infinity) + AFTERMATH && !this.#endsDown;
    const open: Gap = [last, latest];
    return !hasReturned && lengthOf(open) > lengthOf(this.#closedGap) ? open : this.#closedGap;
  }

  #stopped({ host, data }: LogRecord, time: Micros): void {
    const stop = { time, hosts: [host], seed: this.seed };
    if (time > (this.#stop?.time ?? -1)) this.#stop = stop;
    if (factFields("program.ended", data).reason === "killed") this.#killed.push(stop);
  }

  /** Those that were under way during the gap, or else the last one before it. */
  get #rebootsOfGap(): LogRecord[] {
    const gap = this.#gap;
    if (gap === null) return [];
    const [from, to] = gap;
    const earlier = this.#reboots.filter(({ begun }) => begun.at < to.at);
    const during = earlier.filter(({ upAt }) => upAt > from.at);
    return (during.length > 0 ? during : earlier.slice(-1)).map(({ begun }) => begun);
  }

  get #outage(): TestedRollouts["outage"] {
    const gap = this.#gap;
    if (gap === null) return null;
    const hosts = [...new Set(this.#rebootsOfGap.map(({ host }) => host))];
    return {
      time: lengthOf(gap),
      hosts,
      seed: this.seed,
      ...(gap !== this.#closedGap && { isOpen: true }),
    };
  }

  /** Only the driver records it. */
  get #ending(): RolloutEnded | undefined {
    return this.#ended?.data as RolloutEnded | undefined;
  }

  get tested(): Partial<Tested> {
    // A drill of pods has no rollout.
    if (this.scenario.pods && this.scenario.workload?.auditAt !== undefined) return {};
    const outage = this.#outage;
    const done = Number(this.#ending?.outcome === "done");
    const halted = Number(this.#ending !== undefined) - done;
    return {
      rollouts: {
        done,
        halted,
        outage,
        leastOutage: outage,
        stop: this.#stop,
        killed: this.#killed,
        ...(this.#requests && { requests: this.#requests.tested }),
      },
    };
  }

  /** A fault may rightly take longer to heal, and the reboot of a database takes all copies with it. */
  get #usualOutageMax(): Micros {
    const dependencies = dependenciesOf(this.scenario);
    const isExcused =
      this.#hadFault || this.#rebootsOfGap.some(({ host }) => dependencies.includes(host));
    return !isExcused && hasCopies(this.scenario) ? OUTAGE_OF_COPIES : Infinity;
  }

  brokenAt(at: Micros, ends: boolean): Broken | null {
    if (!ends) return null;
    const [ending, outage] = [this.#ending, this.#outage];
    const { outageMax: given, failuresMax = Infinity } = this.scenario.rehearsal ?? {};
    const outageMax = given ?? this.#usualOutageMax;
    const broken = (
      name: string,
      detail: string,
      shown: readonly (LogRecord | null)[],
    ): Broken => ({
      kind: "eventually",
      name,
      detail,
      at,
      claims: shown.flatMap((each) => each?.seq ?? []),
    });
    const gate = this.#closedGate;
    if (gate !== null && factFields("gate.never-passed", gate.data).isFinal)
      return { ...broken(GATES_PASS, closedGateText(gate), []), needsNoFault: true };
    // After a fault, a halt is what the driver is for.
    if (ending !== undefined && ending.outcome !== "done" && !this.#hadFault) {
      const { outcome, host, done, hosts, detail } = ending;
      const how =
        outcome === "refused" ? "did not begin" : `halted after ${done} of ${hosts} hosts`;
      return broken(ROLLOUT_IS_DONE, `the rollout ${how} (${host && `${host}: `}${detail})`, [
        this.#ended,
      ]);
    }
    if (this.audits?.brokenAt(at, ends)) return null;
    const failures = this.#requests?.brokenAt(at, failuresMax) ?? null;
    if (outage === null || outage.time <= outageMax) return failures;
    // The user's own limit goes before the default one, and its sentence names the cause.
    if (given === undefined && failures !== null) return failures;
    const what = this.scenario.workload?.onlyReads ? "requests" : "writes";
    const limit = formatDuration(outageMax);
    const excess =
      given === undefined
        ? `although the service has several copies. If more than ${limit} is meant, pass --require outage=${Math.ceil(outage.time / SECOND)}s`
        : `longer than the allowed ${limit}`;
    const detail = `${what} failed for ${outage.isOpen ? "at least " : ""}${formatDuration(outage.time)}, ${excess}`;
    return broken(`${what} fail for at most ${limit}`, detail, [
      ...this.#rebootsOfGap,
      ...(this.#gap ?? []),
    ]);
  }
}

function closedGateText({ host, at, data }: LogRecord): string {
  return [
    `Even before the rollout, a gate of ${host} did not pass once in ${formatDuration(at)}.`,
    factFields("gate.never-passed", data).problem,
    "Correct reboot.healthy in the policy. If the gate is not for all hosts, give it under reboot.groups.",
  ].join("\n");
}

/** Collects the gates and hooks that could not be simulated. */
export class UntestedGates implements RunJudge {
  readonly #found = new Set<string>();

  record({ kind, data }: LogRecord): void {
    const untested = kind === "gate.answered" ? factFields(kind, data).untested : "";
    if (untested !== "") this.#found.add(untested);
  }

  get tested(): Partial<Tested> {
    return this.#found.size === 0 ? {} : { untestedGates: [...this.#found] };
  }

  brokenAt(): null {
    return null;
  }
}
