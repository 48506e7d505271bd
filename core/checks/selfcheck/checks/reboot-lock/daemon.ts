import type { HostState } from "../../../../host/index.js";
import { MINUTE, type Micros, type NodeIndex, SECOND } from "../../../../kernel/index.js";
import type { LocksmithConfig, LocksmithPhase } from "../../../../models/update/index.js";
import type { Findings } from "../check.js";
import type { Appointment, Timetable } from "../timetable.js";
import { readWindow, sinceStart, type Window } from "./window.js";

type Invariant = "reboot-lock-retried" | "reboot-window-kept" | "reboot-after-update";

/** locksmithd releases its lock 5 s after it starts. After each failure it waits twice as long, at most 5 minutes. */
const FIRST_WAIT: Micros = 5 * SECOND;
const LONGEST_WAIT: Micros = 5 * MINUTE;

/** An attempt has up to three requests to etcd, which end after 5 s each, and asks other members before. */
const ATTEMPT: Micros = 17 * SECOND;

/** What locksmithd may do after each phase, besides ending. */
const NEXT: Readonly<Record<LocksmithPhase, readonly LocksmithPhase[]>> = {
  stopped: ["running"],
  running: ["waiting-for-window", "reboot-planned"],
  "waiting-for-window": ["reboot-planned"],
  "reboot-planned": ["login-delay", "rebooting"],
  "login-delay": ["rebooting"],
  rebooting: ["login-delay"],
  exited: ["running"],
};

/** What locksmithd of one host does, and when. */
export class Daemon {
  /** Its settings; null before its first start. A host that reboots has no daemon any more. */
  config: LocksmithConfig | null = null;
  /** The host reboots with the lock, and has not released it since. */
  isAway = false;
  /** It has taken the lock with its last write. */
  hasTaken = false;
  /** The version that the host runs, or ran last. */
  version = "";
  /** How far the host's wall clock is ahead of the time of the run; null if it was not seen yet. */
  clock: Micros | null = null;
  /** What it tries at the moment: to release its lock, to get one, or neither. */
  aim: "release" | "lock" | null = null;

  readonly #node: NodeIndex;
  readonly #host: HostState;
  readonly #timetable: Timetable;
  readonly #violate: Findings<Invariant, never>["violate"];
  #phase: LocksmithPhase = "stopped";
  #since: Micros = 0;
  #window: Window | null = null;
  /** When the current attempt has to end. */
  #next: Appointment | null = null;
  #wait: Micros = FIRST_WAIT;
  /** Since when update_engine waits for a reboot; null if it does not. */
  #neededAt: Micros | null = null;

  constructor(
    node: NodeIndex,
    host: HostState,
    timetable: Timetable,
    violate: Findings<Invariant, never>["violate"],
  ) {
    this.#node = node;
    this.#host = host;
    this.#timetable = timetable;
    this.#violate = violate;
  }

  /** Whether it uses the reboot lock. */
  get locks(): boolean {
    return this.config?.strategy === "etcd-lock";
  }

  /** It enters a phase. Call `isOverdue` before. */
  entered(phase: LocksmithPhase, at: Micros): void {
    this.config = this.#host.locksmith?.config ?? this.config;
    const before = this.#phase;
    if (phase !== "exited" && !NEXT[before].includes(phase)) {
      this.#report("reboot-after-update", `${phase} after ${before}`);
    }
    if (phase !== "running" && phase !== "exited" && this.#neededAt === null) {
      this.#report("reboot-after-update", `${phase} without an installed update`);
    }
    if (phase === "running") {
      const { windowStart = "", windowLength = "" } = this.config ?? {};
      this.#window = readWindow(windowStart, windowLength);
    }
    if (phase === "waiting-for-window") this.#checkWindow(at, at, false);
    if (phase === "reboot-planned") {
      this.#checkWindow(before === "waiting-for-window" ? this.#since : at, at, true);
    }
    this.#phase = phase;
    this.#since = at;
    this.#wait = FIRST_WAIT;
    this.aim = null;
    this.#next = null;
    if (!this.locks) return;
    if (phase === "running") this.#begin("release", at, FIRST_WAIT);
    // It first releases a lock that it may still have, and then asks for one.
    if (phase === "reboot-planned") this.#begin("lock", at, 0);
  }

  /** An attempt has failed, and another one follows. */
  failed(at: Micros): void {
    const { aim } = this;
    if (aim === null) return;
    if (
      this.#next !== null &&
      at < this.#next.from - this.#timetable.early(this.#node, this.#next.since, at)
    ) {
      this.#report("reboot-lock-retried", `tries to ${aim} too early`);
    }
    this.#wait = Math.min(2 * this.#wait, LONGEST_WAIT);
    this.#begin(aim, at, this.#wait);
  }

  /** The gates of the simulator have no limit of time. */
  forget(): void {
    this.aim = null;
    this.#next = null;
  }

  /** Whether a request to release its lock, or the reply, may be in flight. */
  isReleasing(at: Micros): boolean {
    if (this.aim !== "release") return false;
    return at - this.#since >= FIRST_WAIT - this.#timetable.early(this.#node, this.#since, at);
  }

  /** The lock was released, or it was not there. */
  released(): void {
    if (this.aim === "release") this.forget();
  }

  /** The host goes down. */
  wentDown(at: Micros): void {
    this.checkReboot(at);
    this.stopped();
    this.#neededAt = null;
  }

  /** update_engine has installed an update, or runs again after a reboot. */
  needsReboot(isNeeded: boolean, at: Micros): void {
    if (!isNeeded) this.#neededAt = null;
    else this.#neededAt ??= at;
  }

  stopped(): void {
    this.#phase = "stopped";
    this.forget();
  }

  /** Whether the current attempt lasts too long. */
  isOverdue(at: Micros): boolean {
    const next = this.#next;
    return next !== null && at > next.until + this.#timetable.late(this.#node, next.since, at);
  }

  /** Checks that a reboot that is due is not forgotten. */
  checkReboot(at: Micros): void {
    const { safeguards } = this.#host.config;
    if (this.#neededAt === null || safeguards.rebootHealthGate) return;
    const since = Math.max(this.#neededAt, this.#since);
    const late = at - since - ATTEMPT - this.#timetable.late(this.#node, since, at);
    if (late <= 0) return;
    if (this.#phase === "running") {
      this.#report("reboot-after-update", "an installed update does not lead to a reboot");
    } else if (this.#phase === "waiting-for-window" && this.#window !== null) {
      const { clock } = this;
      if (clock === null || this.#timetable.isDisturbed(since)) return;
      const wait = this.#window.period - sinceStart(this.#window, since + clock);
      if (late > wait) this.#report("reboot-window-kept", "the host has missed its window");
    }
  }

  #begin(aim: "release" | "lock", at: Micros, wait: Micros): void {
    this.aim = aim;
    const longest = aim === "lock" && wait === 0 ? 2 * ATTEMPT : ATTEMPT;
    this.#next = { since: at, from: at + wait, until: at + wait + longest };
  }

  /** Checks that the wall clock is inside the window, or outside it. */
  #checkWindow(since: Micros, at: Micros, isInside: boolean): void {
    const { clock } = this;
    const window = this.#window;
    if (window === null || clock === null || this.#timetable.isDisturbed(since)) return;
    const slack = this.#timetable.late(this.#node, since, at);
    const passed = sinceStart(window, at + clock);
    const isRight = isInside
      ? passed <= window.length + slack || passed >= window.period - slack
      : passed >= window.length - slack || passed <= slack;
    if (isRight) return;
    const what = isInside ? "plans a reboot outside" : "waits in";
    this.#report("reboot-window-kept", `the host ${what} its window`);
  }

  #report(invariant: Invariant, detail: string): void {
    this.#violate(invariant, detail, [this.#node]);
  }
}
