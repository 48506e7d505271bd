import type {
  ForecastAnswer,
  ForecastQuestion,
  FoundPayload,
  HostFilter,
  HostPage,
  HostQuery,
  HostRow,
  HostView,
  Overview,
  RolloutView,
  VersionView,
} from "../../../core/dashboard/index.js";
import type { Change, ChangeResult, Refusal } from "../../../core/operate/update-server/index.js";

/** What is behind the page. Null stands for an unknown id or path. */
export interface DashboardSource {
  overview(): Overview;
  rollout(id: number): RolloutView | null;
  release?(appId: string, version: string): VersionView | null;
  hosts(query: HostQuery): HostPage;
  /** The rows may be made while they are read. */
  everyHost(filter: HostFilter): Iterable<HostRow>;
  host(appId: string, id: string): HostView | null;
  change(change: Change, author: string): Promise<ChangeResult>;
  /** Runs in another thread. `signal` is aborted if the page no longer waits. */
  forecast?(question: ForecastQuestion, signal: AbortSignal): Promise<ForecastAnswer | Refusal>;
  /** Downloads the files of a release as hosts would, and says what is wrong with them. */
  verify?(appId: string, releaseId: string, signal: AbortSignal): Promise<ChangeResult | null>;
  readonly payloads?: {
    list(): Promise<readonly string[]>;
    describe(path: string): Promise<FoundPayload | null>;
  };
  /** Runs a command of `orrery ctl`, unless it would touch a file or end the program. */
  control?(words: readonly string[]): Promise<{ readonly ok: boolean; readonly text: string }>;
}
