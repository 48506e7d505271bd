import type { ApiMachine } from "../../../core/models/fleet/index.js";
import type { SshTerminal } from "../../clients/ssh/index.js";
import type { FleetClient } from "../../protocols/fleet/index.js";

/** Where a command prints its output and errors. */
export interface Voice {
  out(line: string): void;
  err(line: string): void;
}

/** Options for a command on a machine. */
export interface MachineRun {
  readonly port: number;
  readonly forwardAgent?: boolean;
  readonly terminal: SshTerminal;
}

/** The streams of the user, for output that is not a line of a `Voice`. */
export interface UserTerminal {
  readonly stdout: NodeJS.WriteStream;
  readonly stderr: NodeJS.WriteStream;
  /** Gives a remote program the keyboard and the screen. */
  attach(run: (terminal: SshTerminal) => Promise<number>): Promise<number>;
}

/** Options of all commands. */
export interface FleetOptions {
  readonly json: boolean;
  /** Whether the bugs of fleetctl are reproduced. */
  readonly compat: boolean;
  /** Root of fleet's keys in etcd, without a trailing slash. */
  readonly keyPrefix: string;
}

/** The connections, output and options of a command. */
export interface FleetContext {
  readonly client: FleetClient;
  readonly voice: Voice;
  readonly options: FleetOptions;
  readonly terminal: UserTerminal;
  /** Runs a command, or a shell for null, over SSH. Returns its exit status. @throws SshError */
  runOnMachine(machine: ApiMachine, command: string | null, run: MachineRun): Promise<number>;
}
