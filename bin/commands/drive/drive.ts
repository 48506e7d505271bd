import { Command } from "commander";
import {
  type DrivenHost,
  type DriveSetting,
  type EtcdPort,
  EtcdShadow,
  HostSession,
  StartGate,
  SystemdShadow,
} from "../../../adapters/drive/index.js";
import { EtcdV2Client } from "../../../adapters/etcd/index.js";
import { LiveWorld, Recorder, type RecordSink, realClock } from "../../../adapters/live/index.js";
import { FLEET_DEFAULTS, type FleetConfig } from "../../../core/fleet/index.js";
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { printable } from "../../../core/view/index.js";
import {
  collect,
  guarded,
  LOGIN_HELP,
  loginOption,
  readDurationFlag,
  readEndpoints,
  readTls,
  readUser,
  refuse,
  type TlsFlags,
  tlsOptions,
  type UserFlag,
} from "../live-flags.js";
import { declareOutputs } from "../output/index.js";
import { openRecording, type Recording } from "../recording.js";
import { readHosts, readMetadata, readSsh, type SshFlags } from "./flags.js";
import { DrivePrinter } from "./print.js";
import { probeV2 } from "./probe.js";

interface DriveFlags extends TlsFlags, SshFlags, UserFlag {
  readonly etcd?: string;
  readonly host: readonly string[];
  readonly metadata: readonly string[];
  readonly apply?: boolean;
  readonly dryRun?: boolean;
  readonly out?: string;
  readonly ttl: string;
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
      "--host <name=url>",
      "a host, as NAME=ssh://USER@ADDRESS[:PORT]; can be repeated",
      collect,
      [],
    )
    .option("--dry-run", "print what would be done and why, but change nothing (default)")
    .option("--apply", "change etcd and the hosts")
    .option("--out <file>", "record everything to this log; an existing recording is continued")
    .option("--for <duration>", "stop after this time (default: 15s, or at ^C with --apply)")
    .option("--json", "print changes as lines of JSON")
    .option("--metadata <key=value>", "fleet metadata of all hosts; can be repeated", collect, [])
    .option("--ttl <duration>", "how long a host counts as alive after its last heartbeat", "30s")
    .option("--unload-on-exit", "stop and remove the units on the hosts at the end")
    .option("--identity <file>", "SSH private key (default: keys in ~/.ssh, then the SSH agent)")
    .option("--known-hosts <file>", "SSH host keys (default: ~/.ssh/known_hosts, then /etc/ssh)")
    .addOption(loginOption());
  return tlsOptions(command)
    .addHelpText("after", EXAMPLES)
    .action((flags: DriveFlags) => guarded(() => drive(flags)));
}

const EXAMPLES = `
The command runs one fleetd per host on this machine and installs nothing on the hosts. Stopping it leaves
units and keys as they are, and the next start continues from there. Run only one drive per cluster.
${LOGIN_HELP}
Exit codes:
  0  stopped
  2  invalid option, etcd can't be reached or has no v2 API (--enable-v2=true), the log cannot be written, or a host
     never replied in a dry run

Examples:
  orrery drive --etcd http://127.0.0.1:2379 --host h1=ssh://root@10.77.0.11
  orrery drive --etcd http://127.0.0.1:2379 --host h1=ssh://root@10.77.0.11 --host h2=ssh://root@10.77.0.12 --apply --out drive.orlog
  orrery fleet --etcd http://127.0.0.1:2379 start web.service`;

async function drive(flags: DriveFlags): Promise<number> {
  if (flags.etcd === undefined) {
    refuse("E_FLAG", "--etcd", "nothing", "the client URLs of etcd", "Add --etcd http://HOST:2379");
  }
  if (flags.apply === true && flags.dryRun === true) {
    refuse("E_FLAG", "--apply", "--dry-run", "only one of the two", "Remove one");
  }
  const endpoints = readEndpoints(flags.etcd);
  const hosts = readHosts(flags.host, readSsh(flags));
  if (hosts.length === 0) {
    refuse("E_FLAG", "--host", "no host", "at least one", "Add --host NAME=ssh://USER@ADDRESS");
  }
  const fleet = fleetConfig(flags);
  const apply = flags.apply === true;
  const length = flags.for === undefined ? null : readDurationFlag("--for", flags.for);
  const client = new EtcdV2Client({ endpoints, tls: readTls(flags), ...readUser(flags) });
  try {
    const registry = await probeV2(client, endpoints.join(","), fleet.keyPrefix);
    const recording = record(flags, endpoints, hosts);
    const clock = realClock(recording.at);
    const etcd = apply ? client : new EtcdShadow(registry, () => clock.now());
    const limit = length ?? (apply ? null : DRY_RUN_LENGTH);
    return await runHosts({ recording, clock, etcd, hosts, fleet, apply, limit, flags });
  } finally {
    client.close();
  }
}

const DRY_RUN_LENGTH: Micros = 15 * SECOND;

function fleetConfig(flags: DriveFlags): Omit<FleetConfig, "machineId" | "publicIp"> {
  const agentTtl = readDurationFlag("--ttl", flags.ttl);
  if (agentTtl % SECOND !== 0 || agentTtl < 3 * SECOND) {
    const expected = "whole seconds, at least 3s";
    refuse("E_FLAG", "--ttl", JSON.stringify(flags.ttl), expected, "The default of fleet is 30s");
  }
  const { publicIp: _, ...defaults } = FLEET_DEFAULTS;
  return { ...defaults, agentTtl, metadata: readMetadata(flags.metadata) };
}

function record(
  { out }: DriveFlags,
  etcd: readonly string[],
  hosts: readonly DrivenHost[],
): Recording {
  if (out === undefined) return { sink: NOWHERE, seq: 0, at: 0 };
  const machines = hosts.map(({ name, target }) => ({ host: name, machine: "link", target }));
  const origin = { program: "orrery drive", started: new Date().toISOString() };
  return openRecording(out, { ...origin, etcd, machines }, () => {});
}

const NOWHERE: RecordSink = { write: () => {}, flush: () => {}, close: () => {} };

interface Run {
  readonly recording: Recording;
  readonly clock: ReturnType<typeof realClock>;
  readonly etcd: EtcdPort;
  readonly hosts: readonly DrivenHost[];
  readonly fleet: Omit<FleetConfig, "machineId" | "publicIp">;
  readonly apply: boolean;
  readonly limit: Micros | null;
  readonly flags: DriveFlags;
}

function runHosts(run: Run): Promise<number> {
  const { recording, clock, etcd, hosts, fleet, apply, limit, flags } = run;
  return new Promise((resolve) => {
    const recorder = new Recorder(recording.sink, recording.seq, recording.at);
    const printer = new DrivePrinter({ apply, json: flags.json === true });
    let code = 0;
    let open = hosts.length;
    const done = (): void => {
      world.stop();
      for (const undo of undone.splice(0)) undo();
      printer.summary(hosts.map(({ name }) => name));
      resolve(code);
    };
    const fail = (error: unknown): void => {
      console.error(error instanceof Error ? printable(error.message) : String(error));
      code = 2;
      for (const session of sessions) session.drop();
      done();
    };
    const sessions: HostSession[] = [];
    const undone: (() => void)[] = [];
    const world = new LiveWorld(recorder, clock, fail);
    world.started("orrery drive", new Date());
    const setting: DriveSetting = {
      world,
      etcd,
      fleet,
      gate: new StartGate(hosts.map(({ name }) => name)),
      view: (_host, systemd) => (apply ? systemd : new SystemdShadow(systemd)),
      asked: (host, effect) => printer.effect(host, effect),
      heard: (host, fact) => printer.fact(host, fact),
    };
    const closed = (): void => {
      if (--open > 0) return;
      try {
        recorder.end();
      } catch (error) {
        fail(error);
        return;
      }
      if (!apply && printer.reached < hosts.length) code = 2;
      done();
    };
    let stopping = false;
    const stop = (): void => {
      if (stopping) process.exit(130);
      stopping = true;
      for (const session of sessions) session.stop(flags.unloadOnExit === true && apply);
    };
    if (limit !== null) undone.push(clock.after(limit, stop));
    for (const signal of SIGNALS) {
      process.on(signal, stop);
      undone.push(() => process.off(signal, stop));
    }
    for (const host of hosts) sessions.push(new HostSession(host, setting, closed));
  });
}

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
