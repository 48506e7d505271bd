import { type Micros, SECOND } from "../../../../../core/kernel/index.js";
import { type Fields, textOf } from "../../../../../core/view/index.js";
import type { Finding } from "../../program.js";

/** Logs with whole seconds may show a line this much too early or too late. */
const SLACK = 1_200_000;

/** A connection that broke although its peer runs is open again within this time. */
const RECONNECT_MAX = 1_500_000;

/** A member that stops waits for requests and for a successor, and logs meanwhile. */
const SHUTDOWN_MAX = 60 * SECOND;

/** Members probe an unhealthy peer every five seconds. */
const PROBE_INTERVAL = 6 * SECOND;

/** etcd's peers give up a silent connection after this time. */
const READ_TIMEOUT = 5 * SECOND;

/** An end that only a later start shows. */
const UNSEEN = { reason: "crashed", orEarlier: true, isInferred: true };

/** Reports that a process causes as it ends. A refusal is not among them: a firewall or a wrong listener refuses too. */
const ENDS = ["unit", "host", "broken", "closed", "leaving"];

/**
 * Follows one member through the facts, in order of time, and writes its starts, roles and stops. A killed process writes
 * nothing, and neither does an idle one. So what peers report is only a suspicion, until the member starts again, is reached
 * again, or the logs end. It is dropped if the member shows life later, or if systemd watches it and reports no end.
 */
export class Life {
  /** Whether anything has shown it running. */
  hasRun = false;
  #state: "unknown" | "running" | "stopped" | "added" | "removed" = "unknown";
  /** Whether the first sign of it was not its start. */
  #ranBefore = false;
  #since: Micros = Number.NEGATIVE_INFINITY;
  #failedAt: Micros = Number.NEGATIVE_INFINITY;
  /** The first report of each kind since it last showed life. */
  readonly #reports = new Map<string, Finding>();
  #role = { role: "follower", term: 0, lead: "" };
  #lastLead = "";
  /** The leader whose message is about to make it a follower. raft logs no leader if that stays the same. */
  #caller = "";
  #isReady = false;
  #hasStopped = false;
  /** Whether systemd has started its unit, and has not reported its end. */
  #isWatched = false;
  #unseen: Finding | null = null;
  #overlooked: Life | null = null;

  constructor(
    readonly host: string,
    /** When its own log begins and ends; null if it has none. */
    readonly log: { readonly from: Micros; readonly to: Micros } | null,
    readonly facts: Finding[],
  ) {}

  /** Takes a fact of its own log. Returns false if that is only noise of its shutdown. */
  writes(fact: Finding): boolean {
    const { kind, at } = fact;
    if (kind === "etcd.started") {
      this.#starts(fact);
      return true;
    }
    if (kind === "etcd.failed") {
      // A fatal message is followed by a panic, or by a second one.
      const isStopping =
        this.#state === "stopped" && this.#failedAt < this.#since && at - this.#since < SLACK;
      if (at - this.#failedAt < SLACK || isStopping) return false;
      this.facts.push(fact);
      this.#stop(fact, { reason: "failed" });
      this.#failedAt = at;
      return true;
    }
    if (kind === "etcd.stopped") {
      this.#stop(fact, fact.data);
      return true;
    }
    if (this.#state === "stopped" && at - this.#since < SHUTDOWN_MAX) {
      if (kind === "etcd.handover") this.facts.push(fact);
      return false;
    }
    if (this.#state === "stopped" || this.#state === "added") this.#start(fact);
    this.#shows();
    this.#overlooked = null;
    for (const [how, report] of this.#reports)
      if (at - report.at > SLACK) this.#reports.delete(how);
    if (
      kind === "raft.higher-term-received" &&
      /^Msg(?:App|Heartbeat|Snap)$/.test(textOf(fact.data, "message"))
    ) {
      this.#caller = textOf(fact.data, "from");
    }
    if (kind === "etcd.role") this.#changeRole(fact);
    else if (kind !== "etcd.ready" || !this.#isReady) this.facts.push(fact);
    this.#isReady ||= kind === "etcd.ready";

    return true;
  }

  /** Whether it has just started with its data, and nothing showed its end. */
  get isBackUnseen(): boolean {
    return this.#unseen !== null;
  }

  /** Takes the start of a peer whose end this member did not report. If it starts too before it writes, it was down by then. */
  overlooked(peer: Life): void {
    if (this.#state !== "stopped") this.#overlooked ??= peer;
  }

  #starts(fact: Finding): void {
    const peer = this.#overlooked;
    const witness = peer === null ? null : peer.#unseen;
    const isExplained = this.#reports.has("unit") || this.#reports.has("host");
    this.#unseen = null;
    if (peer !== null && witness !== null && !isExplained && fact.data.hasData === true) {
      if (!peer.#hasStopped) peer.#stopBefore(witness);
      this.#stop(fact, UNSEEN, witness.at - 1);
    } else if (!this.#settle() && this.#state !== "stopped" && fact.data.hasData === true) {
      if (this.#state === "running") this.#stop(fact, UNSEEN, fact.at - 1);
      this.#unseen = fact;
    }
    this.facts.push(fact);
    this.#run(fact.at);
  }

  /** Its log begins with a start, which turns out to follow an outage. */
  #stopBefore(start: Finding): void {
    this.#hasStopped = true;
    this.facts.push({
      ...start,
      kind: "etcd.stopped",
      at: start.at - 1,
      data: UNSEEN,
    });
  }

  /** Takes what systemd says about its unit, or that its host went down. */
  hostSays(fact: Finding): void {
    const { kind, data, at } = fact;
    const wasWatched = this.#isWatched;
    this.#isWatched = /^activ/.test(textOf(data, "active")) && data.sub !== "auto-restart";
    if (kind === "host.down") {
      // The last line of a boot that ended badly may be long before its end.
      if (/crash|unexplained/.test(textOf(data, "reason"))) this.#reports.set("host", fact);
      else this.#stop(fact, { reason: data.reason === "panic" ? "crashed" : "stopped" });
    } else if (data.active === "deactivating") this.#stop(fact, { reason: "stopped" });
    else if (data.active === "failed" && this.#state !== "stopped") this.#reports.set("unit", fact);
    else if (data.active === "failed" && wasWatched && at - this.#failedAt > SLACK) {
      // It was started again, and ended before it wrote a line of its start.
      this.#state = "running";
      this.#stop(fact, { reason: "crashed", isAtStart: true });
    }
  }

  /** Takes its addition to the cluster, or its removal. */
  changes({ kind, at }: Finding): void {
    if (kind === "etcd.member-added" && (this.#state !== "running" || !this.#isLogged(at)))
      this.#state = "added";
    if (kind === "etcd.member-removed" && !this.#isLogged(at)) this.#state = "removed";
  }

  /** Takes the report of a peer that cannot reach it. */
  isMissed(fact: Finding): void {
    const how = textOf(fact.data, "how");
    // A prober repeats its last error until its next probe.
    const isStarting =
      fact.at - this.#since <
        (how === "refused" && this.#reports.size === 0 ? PROBE_INTERVAL : 0) ||
      (this.#isLogged(fact.at) && fact.at - this.#since < SLACK);
    if ((this.#state !== "running" && this.#state !== "unknown") || isStarting) return;
    if (!/^(?:refused|no-route|no-such-host)$/.test(how)) this.#shows();
    if (!this.#reports.has(how)) this.#reports.set(how, fact);
  }

  /** Takes the report of a peer that has reached it. */
  isReached(fact: Finding): void {
    const first = Math.min(...[...this.#reports.values()].map(({ at }) => at));
    const isLogged = this.#isLogged(fact.at);
    const hasExited = fact.at - (this.#reports.get("unit")?.at ?? fact.at) > SLACK;
    // A reboot or an exit is certain. With whole seconds, a peer may reach the new process before the line of its start.
    if (isLogged && (hasExited || this.#reports.has("host"))) this.#settle();
    const isBack = !isLogged && fact.at - first > RECONNECT_MAX && this.#settle();
    const isPastLog = fact.at > (this.log?.to ?? 0) + SLACK;
    const isAway =
      this.#state === "stopped" ? !isLogged || isPastLog : this.#state === "added" && !isLogged;
    if (isBack || isAway) this.#start(fact);
    if (fact.at - first > SLACK || !this.#reports.has("unit")) this.#reports.clear();
    if (this.#state !== "stopped") this.#shows();
    this.#overlooked = null;
  }

  /** Takes the role of a peer that has it as its leader. Without a log of its own, that is how its office is known. */
  isFollowed(fact: Finding): void {
    const term = Number(fact.data.term);
    if (this.#isLogged(fact.at) || term <= this.#role.term) return;
    this.isReached(fact);
    this.#role = { role: "leader", term, lead: this.host };
    this.facts.push({ ...fact, host: this.host, data: { ...this.#role, seenBy: fact.host } });
  }

  /** The logs have ended. */
  ends(): void {
    const hasOnlyRefused = this.hasRun && !ENDS.some((how) => this.#reports.has(how));
    const since = Math.min(...[...this.#reports.values()].map(({ at }) => at));
    const isVouchedFor = this.#isWatched && (this.log?.to ?? since) - since > READ_TIMEOUT;
    if (!hasOnlyRefused && !isVouchedFor) this.#settle();
  }

  /** The start of a member that was running when the logs began. */
  wasRunning(first: Finding): Finding[] {
    const isQuiet = this.#state === "unknown";
    return this.#ranBefore || isQuiet
      ? [{ ...first, kind: "etcd.started", data: { running: true } }]
      : [];
  }

  #isLogged(at: Micros): boolean {
    return this.log !== null && at > this.log.from - SLACK;
  }

  #shows(): void {
    this.hasRun = true;
    if (this.#state !== "unknown") return;
    this.#state = "running";
    this.#ranBefore = true;
  }

  #run(at: Micros): void {
    [this.#state, this.#since, this.hasRun] = ["running", at, true];
    this.#role = { ...this.#role, role: "follower", lead: "" };
    this.#isReady = false;
    this.#overlooked = null;
    this.#reports.clear();
  }

  /** A start whose lines are missing. */
  #start(sign: Finding): void {
    this.facts.push({
      ...sign,
      kind: "etcd.started",
      host: this.host,
      data: { seenBy: sign.host, isInferred: true },
    });
    this.#run(sign.at);
  }

  #stop(sign: Finding, data: Fields, at = sign.at): void {
    if (this.#state === "stopped") return;
    if (this.#state === "unknown" && data.reason !== "not-running") this.#shows();
    const seenBy = sign.host === this.host ? {} : { seenBy: sign.host, isInferred: true };
    this.facts.push({
      ...sign,
      kind: "etcd.stopped",
      host: this.host,
      at,
      data: { ...data, ...seenBy },
    });
    [this.#state, this.#since, this.#hasStopped] = ["stopped", at, true];
    this.#reports.clear();
  }

  /** Turns reports that show the end of its process into a stop. Returns whether there were any. */
  #settle(): boolean {
    const first = (...hows: readonly string[]): Finding | undefined =>
      hows.flatMap((how) => this.#reports.get(how) ?? []).sort((a, b) => a.at - b.at)[0];
    const [unit, host, broken] = [first("unit"), first("host"), first("broken")];
    const sign = unit ?? host ?? broken ?? first("leaving", "refused");
    if (sign === undefined || this.#state === "stopped") return false;
    const noticed = first("broken", "closed", "leaving", "refused");
    if (sign === unit) {
      const isFiner = noticed !== undefined && noticed.at > sign.at && noticed.at - sign.at < SLACK;
      this.#stop(sign, { reason: "crashed" }, isFiner ? noticed.at : sign.at);
    } else if (sign === host) {
      const timeout = first("silent", "no-route");
      // A stream that times out is also reported as closed.
      const isSilent = timeout !== undefined && timeout.at - (noticed ?? timeout).at < SECOND / 10;
      const at = isSilent ? timeout.at - READ_TIMEOUT : noticed?.at;
      const data = { reason: "crashed", ...(at === undefined && { orLater: true }) };
      this.#stop(sign, data, Math.max(sign.at, at ?? sign.at));
    } else if (!this.hasRun) this.#stop(sign, { reason: "not-running" });
    else {
      // A member that stops in order closes its streams, and answers for a moment that it knows no peers.
      const isOrderly =
        first("leaving") !== undefined || (first("closed") !== undefined && broken === undefined);
      const reason = isOrderly ? "stopped" : broken === undefined ? "" : "crashed";
      this.#stop(sign, { reason }, (noticed ?? sign).at);
    }
    return true;
  }

  /** raft logs a role and a leader in separate lines. */
  #changeRole(fact: Finding): void {
    const { data } = fact;
    const before = this.#role;
    const given = textOf(data, "role");
    const lead = "lead" in data ? textOf(data, "lead") : this.#caller;
    this.#caller = "";
    const role =
      given ||
      (lead === this.host
        ? "leader"
        : lead !== "" || before.role === "leader"
          ? "follower"
          : before.role);
    this.#role = { role, term: Number(data.term), lead };
    const was = textOf(data, "was") || (lead === before.lead ? "" : before.lead);
    const isSame = role === before.role && lead === before.lead && this.#role.term === before.term;
    // Only the line "lost leader" names a leader from before the log.
    if (isSame && was !== "" && was === this.#lastLead) {
      // That line is the better evidence for the loss.
      const place = this.facts.findLastIndex(
        ({ kind, host }) => kind === fact.kind && host === fact.host,
      );
      const loss = this.facts[place];
      if (loss?.data.role !== "follower" && loss?.data.was === was)
        this.facts[place] = { ...loss, entry: fact.entry };
      return;
    }
    if (isSame && was === "") return;
    this.#lastLead = lead || was || this.#lastLead;
    const more = { ...(was !== "" && { was }), ...(data.elected === true && { elected: true }) };
    this.facts.push({ ...fact, data: { ...this.#role, ...more } });
  }
}
