import type { RealContainer } from "../models/container/index.js";
import type { HostStep } from "./context.js";
import type { Daemon } from "./state.js";

export const USER_PROGRAM = "user-program";

/** What a host knows of a process of a user's program. Its code runs in the world. */
export interface ProgramCommand {
  /** The program's name, as `programNames` gives it. */
  readonly module: string;
  /** The arguments after the file. */
  readonly args: readonly string[];
  /** Present if docker or podman has started it. */
  readonly container?: RealContainer;
}

/** Tells the world to run the code of a new process. */
export function startProgram({ out }: HostStep, daemon: Daemon, command: ProgramCommand): void {
  const { unit, pid } = daemon;
  const { module, args } = command;
  daemon.machine = { state: command, timers: new Set() };
  out.facts.push({ kind: "program.started", unit, pid, module, args });
}

/** Returns the command of a daemon that is a user's program; null for others. */
export function programCommandOf({ name, machine }: Daemon): ProgramCommand | null {
  return name === USER_PROGRAM ? (machine?.state as ProgramCommand) : null;
}
