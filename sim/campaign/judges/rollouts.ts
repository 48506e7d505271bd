import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import type { RolloutEnded } from "../../../core/operate/rollout/index.js";
import { fieldsOf, formatDuration, listNames, textOf } from "../../../core/view/index.js";
import type { RehearsalSpec } from "../../scenario/index.js";
import type { Tested, TestedRollouts } from "../counts/tested.js";
import type { Broken } from "../properties/broken.js";
import type { RunJudge } from "./run-judge.js";

export const ROLLOUT_IS_DONE = "the rollout updates all hosts";

/** `when e1 rebooted` */
export const whenRebooted = (hosts: readonly string[]): string =>
  hosts.length === 0 ? "before any host rebooted" : `when ${listNames(hosts)} rebooted`;

/** Judges a rehearsed rollout by how it ends, and by what the built-in client has seen of it. */
export class Rollouts implements RunJudge {
  #hasStarted = false;
  #hadFault = false;
  #ended: LogRecord | null = null;
  #lastWrite: LogRecord | null = null;
  /** The longest time between two confirmed writes. */
  #gap: readonly [from: LogRecord, to: LogRecord] | null = null;
  readonly #reboots: { readonly begun: LogRecord; upAt: Micros }[] = [];
  #stop: TestedRollouts["stop"] = null;
  readonly #killed: TestedRollouts["killed"][number][] = [];

  constructor(
    private readonly spec: RehearsalSpec,
    private readonly seed: number,
    /** A loss is worse than an outage. A halt goes before both, because the unwell host may only seem to have lost its writes. */
    private readonly audits: RunJudge | null,
  ) {}

  record(record: LogRecord): void {
    const { kind, host, at } = record;
    if (kind === "rollout.started") this.#hasStarted = true;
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
    if (this.#hasStarted && last !== null && write.at - last.at > (this.#outage?.time ?? 0))
      this.#gap = [last, write];
  }

  #stopped({ host, data }: LogRecord, time: Micros): void {
    const stop = { time, hosts: [host], seed: this.seed };
    if (time > (this.#stop?.time ?? -1)) this.#stop = stop;
    if (textOf(fieldsOf(data), "reason") === "killed") this.#killed.push(stop);
  }

  /** Those that were under way during the gap, or else the last one before it. */
  get #rebootsOfGap(): LogRecord[] {
    if (this.#gap === null) return [];
    const [from, to] = this.#gap;
    const earlier = this.#reboots.filter(({ begun }) => begun.at < to.at);
    const during = earlier.filter(({ upAt }) => upAt > from.at);
    return (during.length > 0 ? during : earlier.slice(-1)).map(({ begun }) => begun);
  }

  get #outage(): TestedRollouts["outage"] {
    if (this.#gap === null) return null;
    const hosts = [...new Set(this.#rebootsOfGap.map(({ host }) => host))];
    return { time: this.#gap[1].at - this.#gap[0].at, hosts, seed: this.seed };
  }

  /** Only the driver records it. */
  get #ending(): RolloutEnded | undefined {
    return this.#ended?.data as RolloutEnded | undefined;
  }

  get tested(): Partial<Tested> {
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
      },
    };
  }

  brokenAt(at: Micros, ends: boolean): Broken | null {
    if (!ends) return null;
    const [ending, outage] = [this.#ending, this.#outage];
    const { outageMax = Infinity } = this.spec;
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
    // After a fault, a halt is what the driver is for.
    if (ending !== undefined && ending.outcome !== "done" && !this.#hadFault) {
      const { outcome, host, done, hosts, detail } = ending;
      const how =
        outcome === "refused" ? "did not begin" : `halted after ${done} of ${hosts} hosts`;
      return broken(ROLLOUT_IS_DONE, `the rollout ${how} (${host && `${host}: `}${detail})`, [
        this.#ended,
      ]);
    }
    if (outage === null || outage.time <= outageMax || this.audits?.brokenAt(at, ends)) return null;
    const limit = formatDuration(outageMax);
    const detail = `writes failed for ${formatDuration(outage.time)}, longer than the allowed ${limit}`;
    return broken(`writes fail for at most ${limit}`, detail, [
      ...this.#rebootsOfGap,
      ...(this.#gap ?? []),
    ]);
  }
}

/** Collects the gates and hooks that could not be simulated. */
export class UntestedGates implements RunJudge {
  readonly #found = new Set<string>();

  record({ kind, data }: LogRecord): void {
    const untested = kind === "gate.answered" ? textOf(fieldsOf(data), "untested") : "";
    if (untested !== "") this.#found.add(untested);
  }

  get tested(): Partial<Tested> {
    return this.#found.size === 0 ? {} : { untestedGates: [...this.#found] };
  }

  brokenAt(): null {
    return null;
  }
}
