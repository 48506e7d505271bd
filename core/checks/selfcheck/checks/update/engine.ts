import type { HostState } from "../../../../host/index.js";
import { HOUR, type Micros, type NodeIndex, SECOND } from "../../../../kernel/index.js";
import type { SlotName, UpdateFact, UpdateStatus } from "../../../../models/update/index.js";
import type { Findings } from "../check.js";
import type { Appointment, Timetable } from "../timetable.js";

type Invariant =
  | "update-marked-good"
  | "update-status-order"
  | "update-goes-on"
  | "update-check-time"
  | "update-error-code";
type Situation = "update-failed" | "update-installed";

type CheckResult = Extract<UpdateFact, { kind: "update.checked" }>["result"];

/** The status that follows each one if nothing fails. A check has several results. */
const NEXT: Readonly<Partial<Record<UpdateStatus, UpdateStatus>>> = {
  IDLE: "CHECKING_FOR_UPDATE",
  UPDATE_AVAILABLE: "DOWNLOADING",
  DOWNLOADING: "FINALIZING",
  FINALIZING: "UPDATED_NEED_REBOOT",
  UPDATED_NEED_REBOOT: "IDLE",
  REPORTING_ERROR_EVENT: "IDLE",
};

/** The status that follows a failure. */
const FAILING: Readonly<Partial<Record<UpdateStatus, UpdateStatus>>> = {
  UPDATE_AVAILABLE: "REPORTING_ERROR_EVENT",
  DOWNLOADING: "REPORTING_ERROR_EVENT",
  FINALIZING: "REPORTING_ERROR_EVENT",
};

/** The status that each reply to a check leads to. */
const AFTER_CHECK: Readonly<Record<CheckResult, UpdateStatus>> = {
  update: "UPDATE_AVAILABLE",
  noupdate: "IDLE",
  deferred: "REPORTING_ERROR_EVENT",
  invalid: "REPORTING_ERROR_EVENT",
  "http-error": "REPORTING_ERROR_EVENT",
  "no-answer": "REPORTING_ERROR_EVENT",
};

/** update_engine marks a slot good 45 s after its start. */
const GOOD_AFTER: Micros = 45 * SECOND;

/** Longest time that a download or any other step of an update takes, with all its repetitions. */
const LONGEST_STEP: Micros = 2 * HOUR;

/** A request without a reply ends after 30 s. */
const LONGEST_REQUEST: Micros = 30 * SECOND;

/** update_engine continues a broken download after 20 s. It is observed about every second. */
const RESUMED_AFTER: Micros = 22 * SECOND;

/** A broken download is resumed 20 times, after 20 s each. */
const SHORTEST_GIVING_UP: Micros = 20 * 20 * SECOND;

/** update_engine's exit codes for a reply that it cannot use, and for a download that broke off too often. */
const INVALID_REPLY = 34;
const POSTINST_ERROR = 5;
const VERIFICATION_ERROR = 15;
const TRANSFER_ERROR = 9;
const DEFERRED = 40;
const HTTP_ERROR = 2000;

/** What update_engine of one host does. */
export class Engine {
  readonly #node: NodeIndex;
  readonly #host: HostState;
  readonly #timetable: Timetable;
  readonly #findings: Pick<Findings<Invariant, Situation>, "violate" | "reach">;
  /** Null while update_engine does not run. */
  #status: UpdateStatus | null = null;
  /** The last status, also after update_engine was stopped. Null after a boot. */
  #lastStatus: UpdateStatus | null = null;
  #startedAt: Micros = 0;
  /** Since when its status is the same. */
  #since: Micros = 0;
  /** Since when the download is broken; null if it is not. */
  #brokenSince: Micros | null = null;
  #resumes = 0;
  /** When the update was found that is being installed. */
  #foundAt: Micros = 0;
  #running: SlotName | null = null;
  #isGood = false;
  /** When a slot was marked good before its time. A check for updates must begin at that moment. */
  #earlyAt: Micros | null = null;
  #next: Appointment | null = null;
  /** When an operator last asked for a check. */
  #askedAt: Micros = Number.NEGATIVE_INFINITY;
  #result: CheckResult | null = null;
  #version = "";
  /** What changes the slots next. */
  #change: "begin" | "install" | "good" | null = null;

  constructor(
    node: NodeIndex,
    host: HostState,
    timetable: Timetable,
    findings: Pick<Findings<Invariant, Situation>, "violate" | "reach">,
  ) {
    this.#node = node;
    this.#host = host;
    this.#timetable = timetable;
    this.#findings = findings;
  }

  /** The running slot; null while the host is down. */
  get running(): SlotName | null {
    return this.#running;
  }

  /** The version that is being installed. */
  get version(): string {
    return this.#version;
  }

  get isWriting(): boolean {
    return this.#status === "DOWNLOADING" || this.#status === "FINALIZING";
  }

  /** Returns what the next look at the slots has to show, and forgets it. */
  takeChange(): "begin" | "install" | "good" | null {
    const change = this.#change;
    this.#change = null;
    return change;
  }

  /** An operator asks all hosts to check now. */
  asked(at: Micros): void {
    this.#askedAt = at;
  }

  booted(running: SlotName): void {
    this.#running = running;
    this.#lastStatus = null;
  }

  /** Checks that a broken download is continued. Call it about every second. */
  watchDownload(at: Micros): void {
    const { stage, resumes } = this.#host.update;
    // An attempt can begin and fail between two calls.
    if (resumes !== this.#resumes) this.#brokenSince = null;
    this.#resumes = resumes;
    if (this.#status === null || stage !== "download-pause") this.#brokenSince = null;
    else this.#brokenSince ??= at;
    const since = this.#brokenSince ?? at;
    if (at - since <= RESUMED_AFTER + this.#timetable.late(this.#node, since, at)) return;
    this.#violate("update-goes-on", "a broken download is not continued");
  }

  /** update_engine stops, or the run ends. Nothing may be overdue. */
  stopped(at: Micros): void {
    this.#checkEarly();
    if (this.#status !== null) this.#checkProgress(at);
    this.#status = null;
    this.#change = null;
  }

  markedGood(slot: SlotName, at: Micros): void {
    const slack = this.#timetable.early(this.#node, this.#startedAt, at);
    if (slot !== this.#running) this.#violate("update-marked-good", `${slot} does not run`);
    if (this.#isGood) this.#violate("update-marked-good", `${slot} was marked good twice`);
    if (at - this.#startedAt < GOOD_AFTER - slack) this.#earlyAt = at;
    if (this.#isMarkOverdue(at))
      this.#violate("update-marked-good", `${slot} was marked good too late`);
    this.#isGood = true;
    this.#change = "good";
  }

  checked(result: CheckResult): void {
    this.#result = result;
  }

  /** @param step - what has failed on the host, if anything */
  failed(code: number, at: Micros, step?: string): void {
    if (this.#result === "update") this.#findings.reach("update-failed");
    const expected =
      step === undefined
        ? this.#expectedCode(code)
        : step === "write"
          ? VERIFICATION_ERROR
          : POSTINST_ERROR;
    if (code !== expected) {
      this.#violate("update-error-code", `reports ${code}, not ${expected}`);
    }
    const slack = this.#timetable.early(this.#node, this.#foundAt, at);
    if (code === TRANSFER_ERROR && at - this.#foundAt < SHORTEST_GIVING_UP - slack) {
      this.#violate("update-goes-on", "gave up a download too early");
    }
  }

  entered(status: UpdateStatus, version: string, at: Micros): void {
    if (this.#status === null) {
      this.#started(status, at);
      return;
    }
    const before = this.#status;
    const isRight =
      before === "CHECKING_FOR_UPDATE"
        ? this.#result !== null && AFTER_CHECK[this.#result] === status
        : NEXT[before] === status || FAILING[before] === status;
    if (!isRight) this.#violate("update-status-order", `${status} after ${before}`);
    if (status === "FINALIZING" && at === this.#since && !this.#timetable.resumes(this.#node, at)) {
      this.#violate("update-status-order", "the download is complete before it has begun");
    }
    if (status === "CHECKING_FOR_UPDATE") this.#checkBegins(at);
    this.#checkEarly();
    if (status === "UPDATE_AVAILABLE") {
      this.#version = version;
      this.#foundAt = at;
    }
    if (status === "DOWNLOADING") this.#change = "begin";
    if (status === "FINALIZING") this.#change = "install";
    if (status === "IDLE" || status === "UPDATED_NEED_REBOOT") this.#schedule(at);
    if (status === "UPDATED_NEED_REBOOT") this.#findings.reach("update-installed");
    this.#status = status;
    this.#lastStatus = status;
    this.#since = at;
  }

  #started(status: UpdateStatus, at: Micros): void {
    const expected = this.#lastStatus === "UPDATED_NEED_REBOOT" ? "UPDATED_NEED_REBOOT" : "IDLE";
    if (status !== expected) {
      this.#violate("update-status-order", `starts with ${status}, not ${expected}`);
    }
    this.#startedAt = at;
    this.#isGood = false;
    this.#since = at;
    this.#status = status;
    this.#lastStatus = status;
    this.#result = null;
    const { update, updateNode } = this.#host.config;
    const [low, high] = update.firstCheck;
    this.#next = updateNode === null ? null : { since: at, from: at + low, until: at + high };
  }

  /** A check begins: because its time has come, or because an operator wants it. */
  #checkBegins(at: Micros): void {
    this.#result = null;
    if (this.#earlyAt === at) this.#earlyAt = null;
    if (this.#host.config.safeguards.markGoodGate) return;
    if (!this.#isGood) {
      this.#violate("update-marked-good", "a check begins before the slot is marked good");
    }
    const next = this.#next;
    const isAsked = at - this.#askedAt <= this.#timetable.late(this.#node, this.#askedAt, at);
    const isDue =
      next !== null && at >= next.from - this.#timetable.early(this.#node, next.since, at);
    if (isDue) this.#next = isAsked ? { ...next, from: at } : null;
    else if (!isAsked) this.#violate("update-check-time", "a check begins before it is due");
  }

  /** A check or an update has ended, and the next check is scheduled unless it is already. */
  #schedule(at: Micros): void {
    const { update, updateNode } = this.#host.config;
    const [low, high] = update.period;
    const next = this.#next;
    if (updateNode === null || (next !== null && at < next.from)) return;
    // A check that became due in the meantime may have been left out.
    this.#next = { since: at, from: next === null ? at + low : at, until: at + high };
  }

  #isMarkOverdue(at: Micros): boolean {
    if (this.#isGood || this.#status === "UPDATED_NEED_REBOOT") return false;
    if (this.#host.config.safeguards.markGoodGate) return false;
    return (
      at - this.#startedAt > GOOD_AFTER + this.#timetable.late(this.#node, this.#startedAt, at)
    );
  }

  #checkProgress(at: Micros): void {
    const { config } = this.#host;
    if (this.#isMarkOverdue(at))
      this.#violate("update-marked-good", "the slot was never marked good");
    if (config.updateNode === null || config.safeguards.markGoodGate) return;
    if (this.#status === "UPDATED_NEED_REBOOT") return;
    if (this.#status === "IDLE") {
      const next = this.#next;
      if (next === null || at <= next.until + this.#timetable.late(this.#node, next.since, at))
        return;
      this.#violate("update-goes-on", `a check is ${seconds(at - next.until)} late`);
      return;
    }
    const isRequest =
      this.#status === "CHECKING_FOR_UPDATE" || this.#status === "REPORTING_ERROR_EVENT";
    const longest = isRequest ? LONGEST_REQUEST : LONGEST_STEP;
    if (at - this.#since > longest + this.#timetable.late(this.#node, this.#since, at)) {
      this.#violate("update-goes-on", `nothing happened after ${this.#status}`);
    }
  }

  #expectedCode(code: number): number {
    switch (this.#result) {
      case "invalid":
        return INVALID_REPLY;
      case "no-answer":
        return HTTP_ERROR;
      case "deferred":
        return DEFERRED;
      case "http-error":
        return code > HTTP_ERROR ? code : HTTP_ERROR + 500;
      default:
        // The simulated payloads and disks are good.
        return TRANSFER_ERROR;
    }
  }

  #checkEarly(): void {
    if (this.#earlyAt === null) return;
    this.#earlyAt = null;
    this.#violate("update-marked-good", "a slot was marked good too early");
  }

  #violate(invariant: Invariant, detail: string): void {
    this.#findings.violate(invariant, detail, [this.#node]);
  }
}

function seconds(duration: Micros): string {
  return `${Math.ceil(duration / SECOND)} s`;
}
