import type { ClusterDaemon } from "./daemons.js";
import type { Settings } from "./options.js";
import type { Program } from "./programs.js";
import type { Rollout } from "./rollout.js";
import type { Servers, WorkloadOptions } from "./servers.js";
import type { TimelineAction } from "./words.js";
import type { World } from "./world.js";

/** What the calls after `cluster()` add to it. */
export interface Additions {
  readonly programs: readonly Program[];
  readonly daemons?: readonly ClusterDaemon[];
  /** Present if daemons without etcd need the model of whole hosts all the same. */
  readonly needsHosts?: true;
  /** Kinds or URLs. */
  readonly databases?: readonly string[];
  readonly procfile?: Servers["procfile"];
  /** The variables that were given for that Procfile or Compose file. */
  readonly environment?: Program["environment"];
  readonly ports?: Servers["ports"];
  readonly candidates?: Servers["candidates"];
  readonly workload?: WorkloadOptions;
  readonly rollout?: Rollout;
  /** The body of `during()`. */
  readonly during?: (world: World) => unknown;
  /** Kinds of faults that the budget leaves out. */
  readonly except?: unknown;
  /** Additions to the cloud-configs of groups of hosts. */
  readonly cloudConfigs?: Settings;
  readonly units: readonly { readonly name: string; readonly text: string }[];
  readonly timeline: readonly {
    readonly at: string;
    readonly action: TimelineAction;
    /** The call, for messages. */
    readonly call: string;
  }[];
}
