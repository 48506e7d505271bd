import type { Plugin } from "../../core/checks/cluster/index.js";
import type { FaultKind, FileSystemChoice, WrittenScenario } from "../../sim/scenario/index.js";

/** Part of a scenario file, with its keys. */
export type Settings = Readonly<Record<string, unknown>>;

/** Accepts a value of the type `Settings`, but no object literal with a key. Users' declarations could not name a symbol. */
type Unchecked = { readonly "(settings)"?: never };

/**
 * A value of a scenario as an option. An unknown key in an object literal is a type error. Keys are optional and words may be
 * any string, because programs pass values of the types `Settings` and `string`. The check refuses a missing key or a wrong word.
 */
type Option<T> = unknown extends T
  ? unknown
  : T extends string
    ? T | (string & {})
    : T extends readonly (infer Item)[]
      ? readonly Option<Item>[]
      : T extends object
        ? string extends keyof T
          ? { readonly [name: string]: Option<T[keyof T]> } | Unchecked
          : { readonly [Key in keyof T]?: Option<T[Key]> | undefined }
        : T;

type Section<Key extends keyof WrittenScenario> = Option<NonNullable<WrittenScenario[Key]>>;

/** The keys of a scenario that `cluster()` sets itself, or takes in another form. */
type OwnKey =
  "orrery" | "hosts" | "butane" | "plugins" | "duration" | "faults" | "etcd" | "file_system";

type ScenarioOptions = {
  readonly [Key in Exclude<keyof WrittenScenario, OwnKey>]?: Section<Key>;
};

/** What a cluster consists of. All keys except `hosts`, `butane` and `scenario` mean the same as in a scenario file. */
export interface ClusterOptions extends ScenarioOptions {
  /** Number of hosts, 3. They are named `host-1`, `host-2`, …, have the OS version 1000.0.0, and run etcd and fleet. */
  readonly hosts?: number;
  /** A Butane or Ignition config for the first boot of these hosts, which then have version 4230.2.0. */
  readonly butane?: string;
  /** A scenario file to take instead, or its text. The other options replace its keys. */
  readonly scenario?: string | URL;
  /** Length of a run: 3m, and 70s with only programs or daemons. With `publish`, a run lasts until the hosts can have updated. */
  readonly duration?: string;
  /**
   * `default`: cut and bad links, crashes, killed processes, pauses and slow disks, at random times and right after each kind of step,
   * in the middle half of a run or during the update after `publish`. `{ except: ["pause"] }`: those without some kinds. `none`: none.
   * Or a `plan` or `budget`, as in a scenario file. Default for a scenario file: what it says.
   */
  readonly faults?:
    | "default"
    | "none"
    | { readonly except: readonly FaultKind["kind"][] }
    | Section<"faults">
    | undefined;
  /** Default: `fleet_profile: fixed`, which is fleet without its known bugs. */
  readonly safeguards?: Section<"safeguards">;
  /** `false`: the cluster has only the hosts of its programs, and no etcd. Default: version 3.6, or 3.4 for fleet and the reboot lock, which need the v2 API. */
  readonly etcd?: Section<"etcd"> | false;
  /** The defaults are those of `orrery drive`, such as `agent_ttl: 30s`. */
  readonly fleet?: Section<"fleet">;
  /** Default: `transport: tcp`, unless a scenario file is given. */
  readonly network?: Section<"network">;
  readonly file_system?: FileSystemChoice;
  /** How hosts reboot for an update. Default: never, but under the reboot lock after a `publish` that implies the update. */
  readonly reboot?: Section<"reboot">;
  /** Broken or open properties that don't reject the check, by the names that its message gives. An invariant named here is not checked. */
  readonly accept?: readonly string[];
  /** Daemons and invariants of your own, in addition to those of the scenario: objects, or paths or URLs of modules. */
  readonly plugins?: readonly (Plugin | string | URL)[];
}
