import type { NodeIndex } from "../kernel/index.js";
import type { Backend, ConfdState } from "../models/balancer/index.js";
import type {
  ContainerConfig,
  ContainerState,
  ContainerStimulus,
  Image,
} from "../models/container/index.js";
import type { FlannelState } from "../models/flannel/index.js";
import type { ShellState } from "../models/shell/index.js";
import type { SystemctlCommand } from "./systemctl-command.js";

/** Configuration of a host's containers. It does not change during a run. */
export interface HostContainerConfig {
  readonly engine: ContainerConfig;
  /** The images that have a file, each with the name of its program. Absent if there is none. */
  readonly realImages?: readonly {
    readonly name: string;
    readonly module: string;
    readonly image: Image;
  }[];
  readonly flannel: {
    readonly watchesLease: boolean;
    readonly keepsPrevious: boolean;
  };
  /** Node of each host by name, for announcements that contain a name instead of an address. */
  readonly names: Readonly<Record<string, NodeIndex>>;
}

/** A process of a unit, or a child of one, whose program is modelled but is not a daemon. */
export interface Program {
  readonly pid: number;
  readonly unit: string;
  readonly environment: Readonly<Record<string, string>>;
  /** Pid of the shell that waits for it; null if systemd started it. */
  readonly parent: number | null;
  /**
   * It is expected to end by itself: it belongs to a unit with Type=oneshot, or to a command such
   * as ExecStartPre=. Absent otherwise.
   */
  readonly ends?: true;
  readonly does:
    | { readonly kind: "sleep" }
    /** docker or podman, with a command for etcd's container. */
    | { readonly kind: "etcd-container" }
    | { readonly kind: "etcdctl" }
    | SystemctlRun
    /** A command of a script that is not modelled. The world reports its end. */
    | { readonly kind: "other" }
    /** The container engines report its end. */
    | { readonly kind: "docker" | "podman" | "rkt" }
    | { readonly kind: "shell"; readonly shell: ShellState };
  /** For a shell: pid of the child it waits for; 0 if none. */
  child: number;
  /** For a shell: exit status of the child that just ended. */
  ended: number;
}

/** A process of systemctl. */
export interface SystemctlRun {
  readonly kind: "systemctl";
  readonly command: SystemctlCommand;
  /** Calls of `command` that systemd has answered. */
  answered: number;
  /** The jobs that it waits for. */
  jobs: { readonly id: number; readonly unit: string }[];
  /** Its exit status so far. */
  status: number;
}

/** The modelled programs that run on a host, by pid. */
export interface Programs {
  programs: Map<number, Program>;
  nextChild: number;
}

/** A request that this host's balancer forwarded and that its backend has not answered yet. */
export interface WebRequest {
  readonly from: NodeIndex;
  readonly call: number;
  /** The backend, as `host:port`. */
  readonly backend: string;
}

/** State of a host with container engines: the engines, the balancer, and the programs of units. */
export interface ContainerHost extends Programs {
  engine: ContainerState;
  /** Absent without real images. */
  podman?: ContainerState;
  flannel: FlannelState | null;
  /**
   * FLANNEL_SUBNET in `/run/flannel/subnet.env`; "" until flanneld writes the file after a boot.
   */
  flannelSubnet: string;
  confd: ConfdState | null;
  /** Backends in the balancer's configuration file, which survives a reboot. */
  backends: readonly Backend[];
  /** Index of the backend that gets the next request. */
  turn: number;
  requests: Map<number, WebRequest>;
  /** Backends whose last request failed. */
  failing: Set<string>;
}

/** Input of docker and rkt, or of podman. */
export type EngineStimulus =
  ContainerStimulus | { readonly kind: "podman"; readonly stimulus: ContainerStimulus };
