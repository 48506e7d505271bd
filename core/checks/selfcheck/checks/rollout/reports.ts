import type { HostState } from "../../../../host/index.js";
import { MINUTE, type Micros, type NodeIndex, SECOND } from "../../../../kernel/index.js";
import type {
  InstanceStatus,
  SlotName,
  SlotView,
  UpdateFact,
  UpdateStatus,
} from "../../../../models/update/index.js";
import type { Findings } from "../check.js";
import type { UpdateAccounts } from "./accounts.js";
import type { Contact } from "./outcomes.js";

type Invariant = "rollout-completion-known" | "rollout-progress-known" | "rollout-policy-kept";

/** update_engine waits 30 s for a reply. If it goes on sooner, the service has received its report. */
const ANSWERED: Micros = 25 * SECOND;

/** The network may repeat a request, so a grant may be newer than the reply that the host received. */
const REPEATED: Micros = MINUTE;

type CheckResult = Extract<UpdateFact, { kind: "update.checked" }>["result"];

/** What a host has done, and so reported. */
interface Reporter {
  /** When it entered each status last. */
  readonly at: Map<UpdateStatus, Micros>;
  status: UpdateStatus;
  /** It has installed an update, and reports that with its next check. */
  hasInstalled: boolean;
  /** When it last reported an installed update. */
  installedAt: Micros;
  /** The service has to count its update as complete, before it replies to the current check. */
  isCompleting: boolean;
  /** What the service has answered since the current check began, as far as it is in the log. */
  readonly answers: Set<CheckResult>;
  /** The code of its last failure. */
  code: number;
  /** The version that it runs, or ran last. */
  version: string;
  /** Since when it is down; null if it is up. */
  downSince: Micros | null;
}

/** What the end of an update says about the release: it works, it failed, or the host returned from it. */
export type Outcome = "good" | "failed" | "returned";

/** Codes for a reply that the host can't use, or must not follow. They say nothing about the release. */
const NOT_TRIED: ReadonlySet<number> = new Set([34, 35, 36, 40]);

/** Statuses of a host at the service, and what the host must have done for them. */
const REASONS: Readonly<Partial<Record<InstanceStatus | "none", UpdateStatus>>> = {
  Downloading: "UPDATE_AVAILABLE",
  Downloaded: "FINALIZING",
  Error: "REPORTING_ERROR_EVENT",
  Undefined: "CHECKING_FOR_UPDATE",
};

/** Compares what the service knows of each host with what the host has done. */
export class HostReports {
  readonly #hosts: readonly HostState[];
  readonly #accounts: UpdateAccounts;
  readonly #violate: Findings<Invariant, never>["violate"];
  readonly #reporters = new Map<string, Reporter>();

  constructor(
    hosts: readonly HostState[],
    accounts: UpdateAccounts,
    { violate }: Pick<Findings<Invariant, never>, "violate">,
  ) {
    this.#hosts = hosts;
    this.#accounts = accounts;
    this.#violate = violate;
  }

  /** Whether a host installs an update now. */
  get isUpdating(): boolean {
    return [...this.#reporters.values()].some(
      ({ status }) => status === "DOWNLOADING" || status === "FINALIZING",
    );
  }

  isChecking(host: string): boolean {
    return this.#reporters.get(host)?.status === "CHECKING_FOR_UPDATE";
  }

  /** Notes what the service answers to a host. */
  answered(host: string, answer: CheckResult): void {
    this.#reporters.get(host)?.answers.add(answer);
  }

  /** Whether a rule denied the host's update without an error. */
  isTurnedAway(node: NodeIndex): boolean {
    const id = this.#hosts[node]?.config.machineId ?? "";
    return this.#reporters.get(id)?.answers.has("noupdate") === true;
  }

  booted(node: NodeIndex, version: string): void {
    const host = this.#hosts[node];
    if (host === undefined) return;
    const reporter = this.#reporter(host);
    reporter.version = version;
    reporter.downSince = null;
    // A host that has lost its disk does not know from which version it updated.
    if (host.update.bootId === "") reporter.hasInstalled = false;
  }

  wentDown(node: NodeIndex, at: Micros): void {
    const host = this.#hosts[node];
    if (host !== undefined) this.#reporter(host).downSince ??= at;
  }

  failed(node: NodeIndex, code: number): void {
    const host = this.#hosts[node];
    if (host !== undefined) this.#reporter(host).code = code;
  }

  /** When the service last heard of a host. */
  contact(host: string): Contact {
    const last = this.#accounts.of(host)?.seenAt ?? 0;
    return { last, downSince: this.#reporters.get(host)?.downSince ?? null };
  }

  /** What the end of a host's update says about the release; null if nothing. */
  outcomeOf(host: string, status: InstanceStatus | "none"): Outcome | null {
    const reporter = this.#reporters.get(host);
    const granted = this.#accounts.of(host)?.granted ?? null;
    if (reporter === undefined || granted === null) return null;
    if (status === "Complete") return reporter.version === granted.version ? "good" : "returned";
    if (status !== "Error") return null;
    // If the check after its return is lost, the service only learns of the error that follows.
    const isReport = reporter.status === "REPORTING_ERROR_EVENT";
    if (reporter.installedAt > granted.at && !isReport) return "returned";
    return NOT_TRIED.has(reporter.code) ? null : "failed";
  }

  noteSlots(node: NodeIndex, running: SlotName, slots: readonly SlotView[]): void {
    const host = this.#hosts[node];
    const other = slots.find(({ name }) => name !== running);
    if (host === undefined || other === undefined) return;
    const reporter = this.#reporter(host);
    // A daemon that starts again shows a slot that it has installed and reported before.
    if (reporter.status !== "FINALIZING") return;
    if (other.complete && !other.successful && other.tries > 0) reporter.hasInstalled = true;
  }

  /** A host enters a status. If a reply to its last report came soon, the service knows that report. */
  entered(node: NodeIndex, status: UpdateStatus, at: Micros): void {
    const host = this.#hosts[node];
    if (host === undefined) return;
    const reporter = this.#reporter(host);
    const entry = this.#accounts.of(host.config.machineId);
    const before = reporter.status;
    const since = reporter.at.get(before) ?? 0;
    const grantedAt = entry?.granted?.at ?? at;
    if (entry?.isUpdating === true && at - since < ANSWERED && grantedAt < since) {
      const isKnown =
        (status !== "DOWNLOADING" ||
          before !== "UPDATE_AVAILABLE" ||
          entry.status === "Downloading") &&
        (status !== "UPDATED_NEED_REBOOT" ||
          entry.status === (this.#accounts.isFixed ? "Installed" : "Downloaded")) &&
        (status !== "IDLE" || before !== "REPORTING_ERROR_EVENT");
      if (!isKnown && !this.#accounts.mayHaveForgotten(entry, at)) {
        const detail = `the service has ${entry.status} for a host that reported ${before}`;
        this.#violate("rollout-progress-known", detail, [node]);
      }
    }
    reporter.status = status;
    reporter.at.set(status, at);
    if (status !== "CHECKING_FOR_UPDATE") return;
    reporter.answers.clear();
    reporter.isCompleting = reporter.hasInstalled && entry?.isUpdating === true;
    if (reporter.hasInstalled) reporter.installedAt = at;
    reporter.hasInstalled = false;
  }

  /** The service changes the status of a host. The host must have done something that explains it. */
  checkStatus(host: string, status: InstanceStatus | "none", at: Micros): void {
    const node = this.#hosts.findIndex(({ config }) => config.machineId === host);
    const reporter = this.#reporters.get(host);
    const granted = this.#accounts.of(host)?.granted ?? null;
    if (reporter === undefined || granted === null) return;
    if (status === "Complete") {
      reporter.isCompleting = false;
      if (reporter.installedAt > granted.at - REPEATED) return;
      const detail = `${granted.version} counts as complete, but the host has not reported that`;
      this.#violate("rollout-completion-known", detail, [node]);
      return;
    }
    const reason = REASONS[status];
    if (reason === undefined) return;
    // The fixed service finds a rollback by itself, and Flatcar reports it.
    const knowsRollbacks = this.#accounts.isFixed || this.#hosts[node]?.config.flatcar === true;
    if (knowsRollbacks && status === "Error") {
      reporter.isCompleting = false;
      if (reporter.installedAt > granted.at) return;
    }
    const reportedAt = reporter.at.get(reason) ?? -REPEATED;
    if (reportedAt >= granted.at - REPEATED && reportedAt <= at) return;
    const detail = `the service has ${status} for a host that did not report it`;
    this.#violate("rollout-progress-known", detail, [node]);
  }

  /** A host has the reply to its check. */
  checked(node: NodeIndex, result: CheckResult, isRecent: boolean, at: Micros): void {
    const host = this.#hosts[node];
    if (host === undefined || result === "http-error") return;
    const reporter = this.#reporter(host);
    if (result === "no-answer") return;
    this.#accounts.seen(host.config.machineId, at);
    if (reporter.isCompleting) {
      reporter.isCompleting = false;
      const detail = "a host has reported its update, which still counts as open";
      this.#violate("rollout-completion-known", detail, [node]);
    }
    const { answers } = reporter;
    const isRight =
      answers.has(result) || (answers.size === 0 && result !== "update" && result !== "invalid");
    if (isRight || isRecent) return;
    const detail = `the service answered ${[...answers].join(" or ") || "nothing"}, the host got ${result}`;
    this.#violate("rollout-policy-kept", detail, [node]);
  }

  #reporter(host: HostState): Reporter {
    const id = host.config.machineId;
    let reporter = this.#reporters.get(id);
    if (reporter === undefined) {
      reporter = {
        at: new Map(),
        status: "IDLE",
        hasInstalled: false,
        installedAt: Number.NEGATIVE_INFINITY,
        isCompleting: false,
        answers: new Set(),
        code: 0,
        version: host.config.osVersion,
        downSince: 0,
      };
      this.#reporters.set(id, reporter);
    }
    return reporter;
  }
}
