import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { OpenSshShell } from "../../adapters/clients/ssh/index.js";
import { InputError } from "../../adapters/files/input/index.js";
import {
  AnsibleProject,
  filesOf,
  type HostList,
  type ListedHost,
  readHostList,
} from "../../adapters/inventory/index.js";
import { isSample } from "../input/samples.js";
import { keepInput } from "../output/index.js";
import { diagnosticText } from "../terminal/diagnostic.js";
import { type ReadingFlags, readingOf, readingOptions } from "./inventory.js";
import { FlagError, refuse } from "./live.js";
import { readSsh, type SshFlags, sshOptions } from "./ssh.js";

/** Values of `--hosts`, and of the options that {@link hostsOptions} adds. */
export interface HostsFlags extends SshFlags, ReadingFlags {
  readonly hosts: string;
  readonly only?: string;
}

/** The option `--hosts`, which commands add as required or optional. */
export const HOSTS_OPTION = [
  "--hosts <file>",
  "an inventory file (see docs/reference/inventories.md), - for standard input, or names such as h1,h2",
] as const;

/** Adds the options that choose among the hosts, and say how to reach them. */
export function hostsOptions(command: Command, help = "only these hosts and groups"): Command {
  return sshOptions(
    readingOptions(command).option("--only <names>", `${help}, separated by commas`),
  );
}

/** The hosts of a command. */
export interface Hosts extends HostList {
  /** Also those that `--only` leaves out. */
  readonly all: readonly ListedHost[];
  /** @param shared - whether all scripts use one connection, as for `OpenSshShell` */
  shellOf(host: ListedHost, shared: boolean): OpenSshShell;
}

/** Reads `--hosts` and the options of {@link hostsOptions}. @throws FlagError */
export function readHosts(flags: HostsFlags, connectMs = 10_000, isSimulated = false): Hosts {
  if (!isSimulated && isSample(flags.hosts)) {
    refuse("E_FLAG", "--hosts", "a sample", "real hosts", "Only status and rollout simulate hosts");
  }
  const read = readList(flags);
  const problems = read.ok ? read.warnings : read.diagnostics;
  const last = read.ok ? undefined : problems.at(-1);
  for (const problem of problems) if (problem !== last) console.error(diagnosticText(problem));
  if (!read.ok)
    throw last === undefined ? new Error("refused without a reason") : new FlagError(last);
  const hosts = limited(read.value.hosts, flags.only);
  const ssh = isSimulated ? null : readSsh(flags, hosts.length);
  return {
    ...read.value,
    hosts,
    all: read.value.hosts,
    shellOf: ({ address, user, port, route }, shared) => {
      if (ssh === null) throw new Error("a simulated host has no shell");
      return new OpenSshShell(
        { host: address, ...(user !== undefined && { user }), ...(port !== undefined && { port }) },
        { ...ssh, ...route, shared, connectMs },
      );
    },
  };
}

/** kubectl takes an empty name for its current context, which may be any cluster. @throws FlagError */
export function checkContext(context: string | undefined): void {
  if (context === "")
    refuse("E_FLAG", "--context", "nothing", "a name", "See kubectl config get-contexts");
}

/** What tells an inventory that is a folder from the dump of a cluster. */
const ANSIBLE_FOLDER = ["host_vars", "group_vars"];

function readList(flags: HostsFlags): ReturnType<typeof readHostList> {
  const { hosts: path } = flags;
  if (path !== "-" && !existsSync(path)) {
    const [file, content] = ["--hosts", path.replaceAll(",", "\n")];
    if (/[,@]/.test(path)) return readHostList([{ file, content }], { file, as: "list" });
    const advice = "Check the path. Names of hosts need a comma, as in h1,h2 or h1,";
    refuse("E_FILE_UNREADABLE", file, `no file ${path}`, "a readable file", advice);
  }
  if (ANSIBLE_FOLDER.some((name) => existsSync(join(path, name)))) {
    const advice = "Name its file, or pass the JSON of ansible-inventory -i FOLDER --list.";
    refuse("E_FLAG", "--hosts", `Ansible's folder ${path}`, "a file", advice);
  }
  try {
    if (path !== "-") keepInput(path);
    // Not all flags: here `--context` adds no hosts.
    const files = filesOf([path], { ...(flags.as && { as: flags.as }) }, keepInput);
    const around = { cwd: process.cwd(), env: process.env, user: flags.sshUser };
    const ansible = new AnsibleProject(path === "-" ? null : path, around);
    return readHostList(files, { ...readingOf(path, flags), ansible });
  } catch (error) {
    throw error instanceof InputError ? new FlagError(error.diagnostic) : error;
  }
}

function limited(hosts: readonly ListedHost[], only: string | undefined): readonly ListedHost[] {
  if (only === undefined) return hosts;
  const names = only.split(",").map((name) => name.trim());
  const has = (host: ListedHost, name: string) => host.name === name || host.groups.includes(name);
  const missing = names.find((name) => !hosts.some((host) => has(host, name)));
  if (missing !== undefined) {
    const groups = [...new Set(hosts.flatMap((host) => host.groups))].sort().slice(0, 20);
    const advice = groups.length === 0 ? "It has no groups" : `Its groups: ${groups.join(", ")}`;
    refuse("E_FLAG", "--only", JSON.stringify(missing), "a host or group of --hosts", advice);
  }
  return hosts.filter((host) => names.some((name) => has(host, name)));
}

/** @throws FlagError */
export function checkStateDir(stateDir: string | null | undefined): void {
  if (stateDir?.startsWith("/") === false) {
    refuse(
      "E_FLAG",
      "--state-dir",
      JSON.stringify(stateDir),
      "an absolute path",
      "Begin it with /",
    );
  }
}
