import type { Command } from "commander";
import type { ReadOptions } from "../../adapters/twin/status/index.js";
import { MILLISECOND } from "../../core/kernel/index.js";
import { type HostsFlags, hostsOptions } from "./hosts.js";
import { readCountFlag, readDurationFlag, refuse } from "./live.js";

/** Values of the options that {@link lookOptions} adds. */
export interface LookFlags extends Omit<HostsFlags, "hosts"> {
  readonly unit?: readonly string[];
  readonly sudo: boolean;
  readonly timeout: string;
  readonly parallel?: string;
}

/** Adds the options of commands that look at hosts. */
export function lookOptions(command: Command): Command {
  const add = (value: string, before: readonly string[] = []) => [...before, ...value.split(",")];
  return hostsOptions(command)
    .option("--unit <pattern>", "also read these units, such as 'web@*'", add)
    .option("--no-sudo", "don't try sudo; what needs root is then unknown")
    .option(
      "--timeout <duration>",
      "give up on a host after this time, or after half of it if there is no connection",
      "10s",
    )
    .option("--parallel <count>", "logins at once (default: 64, with --jump 8)");
}

/** @throws FlagError */
export function readLook(flags: LookFlags): {
  readonly options: ReadOptions;
  readonly connectMs: number;
  readonly parallel: number;
} {
  const timeoutMs = readDurationFlag("--timeout", flags.timeout) / MILLISECOND;
  const odd = flags.unit?.find((unit) => !/^[\w*?[\]:.@\\-]+$/.test(unit));
  if (odd !== undefined) {
    refuse(
      "E_FLAG",
      "--unit",
      JSON.stringify(odd),
      "the name of a unit",
      "Write it as web.service",
    );
  }
  // sshd drops connections while more than 10 are logging in.
  const { parallel = flags.jump === undefined ? "64" : "8" } = flags;
  return {
    options: { timeoutMs, units: flags.unit, sudo: flags.sudo },
    connectMs: timeoutMs / 2,
    parallel: readCountFlag("--parallel", parallel, 1, 1_000),
  };
}
