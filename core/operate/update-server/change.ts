import type { Micros } from "../../kernel/index.js";
import type { Range } from "../plan/index.js";
import type {
  AppSpec,
  ChannelSpec,
  GroupSpec,
  RebootGroupSpec,
  ReleaseSpec,
  ServerSettings,
} from "./catalog.js";

/** What an operator can do to a rollout. */
export type RolloutAction = "pause" | "resume" | "abort";

/** The course that the planner expects of a rollout. Times are since its start. */
export interface ForecastBand {
  /** Hosts that needed the release. */
  readonly hosts: number;
  /** By percent, from 0 to 100: when so many of these hosts run it. Null is never. */
  readonly running: readonly { readonly [K in keyof Range]: Micros | null }[];
}

type In<Kind extends string, Fields> = { readonly kind: Kind; readonly appId: string } & Fields;

/** A change of the service. `put-…` adds an object, or replaces the one with the same id. The caller chooses ids. */
export type Change =
  | { readonly kind: "put-app"; readonly app: AppSpec }
  | In<"delete-app", unknown>
  /** A release that was approved before stays so, unless it `losesApproval`. The machine reads no files, so its caller decides that. */
  | In<
      "put-release",
      { readonly release: ReleaseSpec; readonly isApproved: boolean; readonly losesApproval?: true }
    >
  | In<"approve-release", { readonly releaseId: string }>
  /** Channels that point to it lose their release. */
  | In<"delete-release", { readonly releaseId: string }>
  | In<"put-channel", { readonly channel: ChannelSpec; readonly releaseId: string | null }>
  | In<"delete-channel", { readonly channelId: string }>
  /** Begins a rollout in each group of the channel, also in those that aborted the same release. */
  | In<"publish", { readonly channelId: string; readonly releaseId: string | null }>
  /** `reason` is null to remove the floor. */
  | In<
      "set-floor",
      { readonly channelId: string; readonly releaseId: string; readonly reason: string | null }
    >
  | In<"put-group", { readonly group: GroupSpec }>
  /** Its hosts are forgotten. */
  | In<"delete-group", { readonly groupId: string }>
  /** An abort, and the resume after a halt, apply to the release in all groups. */
  | { readonly kind: "steer-rollout"; readonly rollout: number; readonly action: RolloutAction }
  /** Steers all rollouts of a version that allow the action. */
  | In<"steer-release", { readonly version: string; readonly action: RolloutAction }>
  | In<"rename-host", { readonly host: string; readonly alias: string }>
  /** Frees the host's place among the updating hosts. It registers again with its next check. */
  | In<"forget-host", { readonly host: string }>
  /** Lets a host have releases again that have failed on it. */
  | In<"retry-host", { readonly host: string }>
  /** The same for many. Hosts that are unknown are skipped. */
  | In<"forget-hosts", { readonly hosts: readonly string[] }>
  | In<"retry-hosts", { readonly hosts: readonly string[] }>
  | { readonly kind: "put-reboot-group"; readonly group: RebootGroupSpec }
  | { readonly kind: "delete-reboot-group"; readonly name: string }
  | { readonly kind: "free-slot"; readonly name: string; readonly host: string }
  // The service makes the last five itself. They are no activity.
  /** The state comes from a backup, and lacks later stops. No group offers anything until an operator says so. */
  | { readonly kind: "restore" }
  /** Corrects the UTC time of the machine's clock, which itself never goes back. See `ServerState.setBack`. */
  | { readonly kind: "set-clock"; readonly epoch: Micros; readonly setBack: Micros }
  | { readonly kind: "configure"; readonly settings: ServerSettings }
  | { readonly kind: "set-forecast"; readonly rollout: number; readonly band: ForecastBand }
  /** The webhook has got all activity up to this number. */
  /** The files of a release have become unusable, or are usable again. */
  | {
      readonly kind: "withhold-release";
      readonly appId: string;
      readonly releaseId: string;
      readonly isWithheld: boolean;
    }
  | { readonly kind: "mark-notified"; readonly activity: number };

/** Why a change was not made. Nothing of it was. */
export interface Refusal {
  readonly ok: false;
  readonly problem: "not-found" | "invalid" | "conflict";
  /** What was found, what was expected and what to do. It may contain users' text. */
  readonly message: string;
}

export type ChangeResult = { readonly ok: true } | Refusal;
