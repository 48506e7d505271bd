import type { Micros } from "../kernel/index.js";
import type { NebraskaPolicy } from "../models/update/index.js";
import type { Range } from "../operate/plan/index.js";
import type { ForecastBand, ReleaseSpec } from "../operate/update-server/index.js";

/** Who uses the page. */
export interface Identity {
  readonly name: string;
  readonly role: "admin" | "viewer";
}

/** What would happen to the hosts of a group, as they are now? */
export interface ForecastQuestion {
  readonly appId: string;
  readonly groupId: string;
  /** The release to publish. Without it: the one that the group is offered if hosts still need it, and else a new one. */
  readonly version?: string | undefined;
  /** The policy to save. */
  readonly policy?: NebraskaPolicy | undefined;
  /** These have precedence over what the service has observed. */
  readonly assume?: Partial<Assumptions> | undefined;
}

export interface Assumptions {
  /** From the grant until the release is installed. */
  readonly install: readonly [low: Micros, high: Micros];
  /** From then until the host reports that it runs it, with the wait for its reboot. */
  readonly reboot: readonly [low: Micros, high: Micros];
  /** How long a bad release runs on the first host before somebody notices. */
  readonly foundAfter: Micros;
}

export interface ForecastAnswer {
  /** Under the group's policy. */
  readonly present: Outlook;
  /** Under the policy of the question; null if it has none. */
  readonly proposed: Outlook | null;
  /** The values that were used. */
  readonly assumed: Assumptions;
  /** Where they come from, and what the forecast leaves out, in sentences. */
  readonly notes: readonly string[];
}

/** The planner's forecast for one policy. Times are from now. */
export interface Outlook {
  /** The answer in one sentence. */
  readonly sentence: string;
  /** When all hosts run the release. Null if some never will, or if no host needs it. */
  readonly done: Range | null;
  /** Hosts that run a bad release when somebody notices it. */
  readonly exposed: Range;
  /** Hosts that have got a release which fails everywhere, when the halt rules or the policy stop it. Null if nothing does. */
  readonly exposedUntilHalt: Range | null;
  /** The same for a release that kills each host after its first check. Null if nothing stops it, as without a control group in profile `faithful`. */
  readonly exposedUntilMissed?: Range | null;
  /** Why no release reaches all hosts, be it good or bad, in a sentence. Absent if a good one does. */
  readonly heldBy?: string;
  /** What limits the rollout, in sentences; the most important first. */
  readonly limits: readonly string[];
  readonly band: ForecastBand;
}

/** A payload in the service's own folder, with the fields of a release that follow from it. */
export type FoundPayload = Pick<
  ReleaseSpec,
  "url" | "filename" | "sizeBytes" | "sha1" | "sha256" | "extraFiles"
>;

/** The routes of the page, below `ui/`. Each needs a token. A failure is a status of 400 or more with `{ message }`. */
export const DASHBOARD_ROUTES = {
  /** GET → `Identity` */
  identity: "identity",
  /** GET → `Overview` */
  overview: "overview",
  /** GET `?id=` → `RolloutView` */
  rollout: "rollout",
  /** GET `?appId=&version=` → `VersionView` */
  release: "release",
  /** GET with the fields of `HostQuery` → `HostPage` */
  hosts: "hosts",
  /** GET with the fields of `HostFilter` → `HostIds` of all that match */
  hostIds: "host-ids",
  /** GET with the fields of `HostFilter` → all that match, as CSV */
  hostsCsv: "hosts.csv",
  /** GET `?appId=&id=` → `HostView` */
  host: "host",
  /** GET → paths of the payloads in the service's folder; with `?path=` → `FoundPayload` */
  payloads: "payloads",
  /** POST `{ appId, releaseId }` → `{}` if the service can download and verify the files of the release */
  verify: "verify",
  /** POST `ForecastQuestion` → `ForecastAnswer`; also for viewers */
  forecast: "forecast",
  /** POST `Change` → `{}` */
  change: "change",
  /** POST `{ words }` → `{ text }` */
  control: "control",
} as const;
