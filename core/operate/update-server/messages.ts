import type { Micros } from "../../kernel/index.js";
import type {
  fcosGraph,
  fleetlock,
  OmahaRequest,
  OmahaResponse,
  ServiceFact,
  ZoneTable,
} from "../../models/update/index.js";
import type { NodeLook, NodeReply, NodeRequest, Resident } from "../rollout/index.js";
import type { Arch } from "./catalog.js";
import type { Change, ChangeResult } from "./change.js";
import type { Drain, HaltReason, ListedNode, RebootAlarm, RolloutEvent } from "./state.js";

/** What a request says of its host, besides what decides about updates. The caller limits the length of all texts. */
export interface Contact {
  readonly arch: Arch;
  /** "" without one. */
  readonly alias: string;
  readonly address: string;
  /** See `HostRecord`. */
  readonly platform?: string;
  readonly firstVersion?: string;
}

/** The result of a look at the gates and the etcd cluster of a reboot group. */
export interface Health {
  /** Each gate that doesn't pass, with the reason. */
  readonly failing: readonly string[];
  /** Voting members, and those that are healthy. Null if the group names no cluster, or no member replied. */
  readonly etcd: { readonly voters: number; readonly healthy: number } | null;
}

export type LookRequest = Extract<NodeRequest, { kind: "look" }>;

/** The result of the look that `lookForSlot` has asked for. */
export interface NodeEvidence {
  readonly sight: NodeLook;
  /** The nodes that its forecast has counted as away. */
  readonly away: readonly string[];
}

/** A drain has begun or is `over`, or has another phase or detail. */
export interface DrainFact
  extends Omit<
    Drain,
    "phase" | "since" | "clearedAt" | "askedAt" | "pods" | "seemsBack" | "countedAt" | "emptiedAt"
  > {
  readonly kind: "server.drain";
  readonly phase: Drain["phase"] | "over";
}

export interface AlarmFact extends RebootAlarm {
  readonly kind: "server.reboots-stalled";
}

/** A host that cannot be drained has given up its place in a rollout, or has won one again. */
export interface PlaceFact {
  readonly kind: "server.place-yielded" | "server.place-regained";
  readonly host: string;
}

/** A node whose pods a listing should look at. */
export interface ResidentsRequest {
  readonly node: string;
  /** Residents that the reply also lists if their pods are missing. */
  readonly expected: readonly string[];
}

export interface ResidentsReply {
  readonly node: string;
  readonly residents: readonly Resident[];
}

/** How a listing of the nodes differs from the state. */
export interface ListingChanges {
  readonly changed: readonly ListedNode[];
  /** Names. */
  readonly gone: readonly string[];
}

/** The requests that the service answers, and their answers, by kind. */
export interface Exchanges {
  readonly omaha: {
    readonly question: { readonly request: OmahaRequest; readonly contact: Contact };
    readonly answer: OmahaResponse;
  };
  readonly graph: {
    readonly question: { readonly query: fcosGraph.GraphQuery; readonly address: string };
    readonly answer: fcosGraph.GraphReply;
  };
  readonly "fleet-lock": {
    /** `health` is null if nobody has looked. A group with gates or etcd then grants no slot. */
    readonly question: {
      readonly request: fleetlock.FleetLockRequest;
      readonly health: Health | null;
      /** Absent if the hosts of the group are not drained. Null if nobody has looked, which allows no reboot. */
      readonly node?: NodeEvidence | null;
      /** When the reboot window opens, as people read it. Absent if it is open, or if there is no window. */
      readonly closedUntil?: string;
    };
    readonly answer: fleetlock.FleetLockAnswer;
  };
  readonly node: {
    /** A reply of Kubernetes during the drain of a host's node. `timeout` limits the wait for its pods. */
    readonly question: {
      readonly host: string;
      readonly reply: NodeReply;
      readonly timeout: Micros;
      /** How long a node stays cordoned for its residents. Logs up to 0.4.0 lack it. */
      readonly readyTimeout?: Micros;
    };
    readonly answer: { readonly next: NodeRequest | null };
  };
  readonly nodes: {
    /** `listing` is null if the API has not answered. An updated node is lost if it is not ready within `timeout`. */
    readonly question: {
      readonly listing: ListingChanges | null;
      /** The replies to `dueResidents`, without those that failed. Absent if there is none. */
      readonly looks?: readonly ResidentsReply[];
      readonly timeout: Micros;
    };
    readonly answer: { readonly ok: true };
  };
  readonly reboots: {
    /** Looks for reboots that don't advance. `timeout` is that of `nodes`. */
    readonly question: {
      readonly timeout: Micros;
      /** Also for loops and a failing API. Logs up to 0.4.0 lack it, and must give no such alarm when they are verified. */
      readonly watchesAll?: true;
    };
    readonly answer: { readonly ok: true };
  };
  readonly change: {
    /** `zone` has the offsets of the time zone that a group's policy names. */
    readonly question: {
      readonly change: Change;
      readonly author: string;
      readonly zone?: ZoneTable;
    };
    readonly answer: ChangeResult;
  };
}

export type Question<Kind extends keyof Exchanges = keyof Exchanges> = {
  readonly [K in Kind]: { readonly kind: K } & Exchanges[K]["question"];
}[Kind];

export type Answer<Kind extends keyof Exchanges = keyof Exchanges> = Exchanges[Kind]["answer"];

/** The machine has no timers. It needs a `tick` every `TICK`, to count and expire hosts and to notice silence. */
export type ServerStimulus = Question | { readonly kind: "tick" };

/** Each question has exactly one, as the last output of its step. */
export interface ServerEffect {
  readonly kind: "reply";
  readonly answer: Answer;
  /** The log must be on disk before the answer is sent. If not, the host's next request repairs the loss of this one. */
  readonly mustPersist: boolean;
}

/** `service.denied` is only reported when a host's reason changes. */
export type ServerFact =
  | ServiceFact
  | fleetlock.FleetLockFact
  | DrainFact
  | AlarmFact
  | PlaceFact
  /** A node is not ready in time after its update, or no longer counts as such. */
  | {
      readonly kind: "server.node-lost" | "server.node-cleared";
      readonly host: string;
      readonly node: string;
      readonly version: string;
      /** A clause that names the pods for which it is lost. Absent if there are none. */
      readonly detail?: string;
    }
  /** `text` is that of the activity. */
  | {
      readonly kind: "server.changed";
      readonly change: Change["kind"];
      readonly author: string;
      readonly text: string;
      /** What the change names, if anything. */
      readonly appId?: string;
      readonly groupId?: string;
      readonly host?: string;
    }
  /** A host is new, or has another alias or group. `group` is a name. */
  | {
      readonly kind: "server.host";
      readonly host: string;
      readonly alias: string;
      readonly appId: string;
      readonly groupId: string;
      readonly group: string;
      readonly address: string;
    }
  | { readonly kind: "server.host-expired"; readonly host: string }
  /** `code` is update_engine's, and 0 if the host came back with its old version without a report. */
  | {
      readonly kind: "server.update-failed";
      readonly host: string;
      readonly version: string;
      readonly code: number;
    }
  /** Only reported when a host's reason changes. */
  | { readonly kind: "server.reboot-refused"; readonly host: string; readonly reason: string }
  /** `group` is a name. `author` is null if the service did it. */
  | {
      readonly kind: "server.rollout";
      readonly rollout: number;
      readonly appId: string;
      readonly groupId: string;
      readonly group: string;
      readonly version: string;
      readonly event: RolloutEvent;
      readonly reason: HaltReason | null;
      readonly author: string | null;
      /** As a clause: the losses that have halted it, or the returns that have resumed it. */
      readonly evidence?: string;
      /** It is resumed, and done as it was before. */
      readonly isDone?: true;
    };
