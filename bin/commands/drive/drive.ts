import { hostname } from "node:os";
import { Command, Option } from "commander";
import { EtcdV2Client } from "../../../adapters/clients/etcd/index.js";
import { packRoutine, Recorder, type RecordSink, realClock } from "../../../adapters/live/index.js";
import {
  DriverLock,
  driverKey,
  EtcdShadow,
  isRoutine,
  LOST_HOST_POLICIES,
  type LostHostPolicy,
} from "../../../adapters/twin/fleet/index.js";
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { FLEET_DEFAULTS, type FleetConfig } from "../../../core/models/fleet/index.js";
import { printable } from "../../../core/view/index.js";
import {
  guarded,
  LOGIN_HELP,
  loginOption,
  readCountFlag,
  readDurationFlag,
  readEndpoints,
  readTls,
  readUser,
  refuse,
  type TlsFlags,
  tlsOptions,
  type UserFlag,
} from "../../flags/live.js";
import { openSegments, type Rotation } from "../../flags/recording.js";
import { append } from "../../flags/repeated.js";
import { readSsh, type SshFlags, sshOptions } from "../../flags/ssh.js";
import { declareOutputs } from "../../output/index.js";
import { readHosts, readMetadata } from "./flags.js";
import { probeV2 } from "./probe.js";
import { type Run, runHosts } from "./run.js";

interface DriveFlags extends TlsFlags, SshFlags, UserFlag {
  readonly etcd?: string;
  readonly host: readonly string[];
  readonly metadata: readonly string[];
  readonly apply?: boolean;
  readonly dryRun?: boolean;
  readonly out?: string;
  readonly logSize: string;
  readonly logFiles: string;
  readonly ttl: string;
  readonly lostHost: LostHostPolicy;
  readonly for?: string;
  readonly unloadOnExit?: boolean;
  readonly json?: boolean;
}

/** `orrery drive`: runs fleet's engine and agents on real hosts. */
export function driveCommand(): Command {
  const command = declareOutputs(new Command("drive"), { out: "recording" })
    .description(
      "run fleet's engine and agents on real hosts over SSH; without --apply, change nothing",
    )
    .option("--etcd <urls>", "client URLs of members, separated by commas; the v2 API must be on")
    .option(
      "--host <host>",
      "a host or an alias of ssh, as [NAME=][ssh://][USER@]HOST[:PORT]; can be repeated",
      append,
      [],
    )
    .option("--dry-run", "print what would be done and why, but change nothing (default)")
    .option("--apply", "change etcd and the hosts")
    .option("-o, --out <file>", "record everything to this log; an existing recording is continued")
    .option("--log-size <megabytes>", "move the log to FILE.1, FILE.2, … at this size", "50")
    .option("--log-files <count>", "keep this many files of the log, and delete older ones", "10")
    .option("--for <duration>", "stop after this time (default: 15s, or at ^C with --apply)")
    .option("--json", "print changes as lines of JSON")
    .option("--metadata <key=value>", "fleet metadata of all hosts; can be repeated", append, [])
    .option("--ttl <duration>", "how long a host counts as alive after its last heartbeat", "30s")
    .option("--unload-on-exit", "stop and remove the units on the hosts at the end")
    .addOption(
      new Option(
        "--lost-host <policy>",
        "what happens to the units of a host that cannot be reached",
      )
        .choices(LOST_HOST_POLICIES)
        .default("fence"),
    );
  return tlsOptions(sshOptions(command).addOption(loginOption()))
    .addHelpText("after", EXAMPLES)
    .action((flags: DriveFlags) => guarded(() => drive(flags)));
}

const EXAMPLES = `
The command runs one fleetd per host on this machine and installs nothing on the hosts. It logs in with ssh, as root
or as a user with sudo. Stopping it leaves units and keys as they are, and the next start continues from there.

A host that cannot be reached may still run its units. --lost-host chooses:
  fence  the host stops them by itself after --ttl, and then they move. If this machine fails, all hosts do so
  keep   they stay there until the host is back, or until drive is started without it
  move   they move after --ttl, and may run twice
${LOGIN_HELP}
Exit codes:
  0  stopped
  1  a unit could not be loaded, started or stopped, and that had not changed by the end
  2  invalid option, etcd can't be reached or has no v2 API (--enable-v2=true), another drive is running, the log
     cannot be written, or a host was never reached

Examples:
  orrery drive --etcd http://127.0.0.1:2379 --host web1 --host web2
  orrery drive --etcd http://127.0.0.1:2379 --host h1=core@10.77.0.11 --jump bastion --apply --out drive.orlog
  orrery fleet --etcd http://127.0.0.1:2379 start web.service`;

async function drive(flags: DriveFlags): Promise<number> {
  if (flags.etcd === undefined) {
    refuse("E_FLAG", "--etcd", "nothing", "the client URLs of etcd", "Add --etcd http://HOST:2379");
  }
  if (flags.apply === true && flags.dryRun === true) {
    refuse("E_FLAG", "--apply", "--dry-run", "only one of the two", "Remove one");
  }
  const endpoints = readEndpoints(flags.etcd);
  const hosts = readHosts(flags.host, readSsh(flags, flags.host.length));
  if (hosts.length === 0) {
    refuse("E_FLAG", "--host", "no host", "at least one", "Add --host NAME=ssh://USER@ADDRESS");
  }
  const fleet = fleetConfig(flags);
  const apply = flags.apply === true;
  const length = flags.for === undefined ? null : readDurationFlag("--for", flags.for);
  const rotation = {
    bytes: readCountFlag("--log-size", flags.logSize, 1, 1_000_000) * 1_000_000,
    files: readCountFlag("--log-files", flags.logFiles, 2, 1_000),
  };
  const client = new EtcdV2Client({ endpoints, tls: readTls(flags), ...readUser(flags) });
  const displaced = new AbortController();
  let lock: DriverLock | null = null;
  try {
    const registry = await probeV2(client, endpoints.join(","), fleet.keyPrefix);
    const other = registry?.nodes?.find(({ key }) => key === driverKey(fleet.keyPrefix));
    if (apply) lock = await lockCluster(client, fleet.keyPrefix, displaced);
    else if (other !== undefined) console.error(printable(`a drive is running: ${other.value}`));
    const { recorder, at } = record(flags.out, { etcd: endpoints, hosts }, rotation);
    const clock = realClock(at);
    const etcd = apply ? client : new EtcdShadow(registry, () => clock.now());
    const limit = length ?? (apply ? null : DRY_RUN_LENGTH);
    const { signal } = displaced;
    return await runHosts({ ...flags, recorder, clock, etcd, hosts, fleet, apply, limit, signal });
  } finally {
    await lock?.release();
    client.close();
  }
}

const DRY_RUN_LENGTH: Micros = 15 * SECOND;

/** @param displaced - aborted if another drive takes the lock @throws FlagError */
async function lockCluster(
  client: EtcdV2Client,
  keyPrefix: string,
  displaced: AbortController,
): Promise<DriverLock> {
  const name = `process ${process.pid} on ${hostname()}, since ${new Date().toISOString()}`;
  const lock = new DriverLock(client, keyPrefix, name);
  const holder = await lock
    .take((other) => displaced.abort(new Error(`another drive has taken the cluster: ${other}`)))
    .catch(({ message }: Error) => {
      const advice = "Check that etcd has a leader, and that --user may write there";
      return refuse("E_CONNECT", "--etcd", message, `that ${keyPrefix} can be written`, advice);
    });
  if (holder === null) return lock;
  const found = `another drive (${printable(holder)})`;
  return refuse(
    "E_FLAG",
    "--apply",
    found,
    "only one for a cluster",
    "Stop it first, or leave out --apply",
  );
}

function fleetConfig(flags: DriveFlags): Omit<FleetConfig, "machineId" | "publicIp"> {
  const agentTtl = readDurationFlag("--ttl", flags.ttl);
  if (agentTtl % SECOND !== 0 || agentTtl < 3 * SECOND) {
    const expected = "whole seconds, at least 3s";
    refuse("E_FLAG", "--ttl", JSON.stringify(flags.ttl), expected, "The default of fleet is 30s");
  }
  const { publicIp: _, ...defaults } = FLEET_DEFAULTS;
  // Real hosts get the fleet that `cluster()` tests, without the bugs of fleet 1.0.
  return { ...defaults, agentTtl, profile: "fixed", metadata: readMetadata(flags.metadata) };
}

function record(
  out: string | undefined,
  { etcd, hosts }: { readonly etcd: readonly string[]; readonly hosts: Run["hosts"] },
  rotation: Rotation,
): { readonly recorder: Recorder; readonly at: Micros } {
  if (out === undefined) return { recorder: new Recorder(NOWHERE), at: 0 };
  const machines = hosts.map(({ name, target }) => ({ host: name, machine: "link", target }));
  const origin = { program: "orrery drive", started: new Date().toISOString(), etcd, machines };
  const { sink, seq, at, isFull, next } = openSegments(out, origin, rotation);
  const segments = { isFull, next: () => packRoutine(next(), isRoutine) };
  return { recorder: new Recorder(packRoutine(sink, isRoutine), seq, at, segments), at };
}

const NOWHERE: RecordSink = { write: () => {}, flush: () => {}, close: () => {} };
