import { Command, Option } from "commander";
import { EtcdV2Client, EtcdV3Client } from "../../../adapters/clients/etcd/index.js";
import {
  type Divergence,
  packRoutine,
  Rederiver,
  realClock,
} from "../../../adapters/live/index.js";
import {
  type Api,
  apisOf,
  follow,
  isIdle,
  OBSERVE_PROGRAM,
  Secrets,
  type Source,
  sourcesOf,
  stateOf,
} from "../../../adapters/twin/observe/index.js";
import type { LogHeader } from "../../../core/kernel/index.js";
import {
  OBSERVER_DEFAULTS,
  type ObserveFact,
  observer,
} from "../../../core/operate/observe/index.js";
import { printable } from "../../../core/view/index.js";
import { HOSTS_OPTION } from "../../flags/hosts.js";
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
import { lookOptions } from "../../flags/look.js";
import { openRecording, type Recording } from "../../flags/recording.js";
import { append } from "../../flags/repeated.js";
import { declareOutputs } from "../../output/index.js";
import { stopRequests } from "../../terminal/stop-requests.js";
import { type ObservedHosts, type ObserveHostsFlags, observeHosts } from "./hosts.js";

interface ObserveFlags extends TlsFlags, UserFlag, ObserveHostsFlags {
  readonly etcd?: string;
  readonly api?: Api;
  readonly prefix: string;
  readonly out: string;
  readonly json?: boolean;
  readonly for?: string;
  readonly startTimeout: string;
  readonly valueLimit: string;
  readonly secret: readonly string[];
}

/** `orrery observe`: records real hosts and the keys of a running etcd to a log. */
export function observeCommand(): Command {
  const command = declareOutputs(new Command("observe"), { out: "recording" })
    .description(
      "record real hosts, the keys of a running etcd, or both, and their changes to a log",
    )
    .option(...HOSTS_OPTION)
    .option(
      "--every <duration>",
      "time between two polls of a host (default: 2s, more from 40 hosts on)",
    )
    .option("--etcd <urls>", "client URLs of members, separated by commas")
    .requiredOption("-o, --out <file>", "log file; an existing recording is continued")
    .addOption(
      new Option(
        "--api <version>",
        "record only the keys of this API (default: all APIs that etcd serves)",
      ).choices(["v2", "v3"]),
    )
    .option("--prefix <prefix>", "record only keys with this prefix", OBSERVER_DEFAULTS.prefix)
    .option("--for <duration>", "stop after this time (default: at ^C)")
    .option("--json", "print each change and event as a line of JSON")
    .option("--start-timeout <duration>", "give up if etcd doesn't reply for this time", "10s")
    .option("--value-limit <bytes>", "cut longer values; their size and hash are recorded", "4096")
    .option(
      "--secret <prefix>",
      "record only a hash of the values of these keys; can be repeated",
      append,
      [],
    )
    .addOption(loginOption());
  return lookOptions(tlsOptions(command))
    .addHelpText(
      "after",
      `
The command only reads. Use orrery explain, report, replay, compare, log and verify on the recording. Only you
can read the file. Of keys with /secrets/ in them, such as the secrets of Kubernetes, it has only a hash of the value.

After a restart or a lost connection, the command also records the changes that it missed. If etcd has already
compacted them, a record of the kind observe.gap lists the missing revisions.

etcd stores the keys of the v2 API, which fleet and locksmith use, separately from those of v3. They are recorded
under the hosts "v2" and "v2/_coreos.com".
${LOGIN_HELP}
Exit codes:
  0  stopped by ^C, SIGTERM or --for
  2  invalid option, no host answered, etcd never replied or refused one of the APIs, or the log cannot be written

Examples:
  orrery observe --hosts hosts.txt --unit 'web@*' --out live.orlog
  orrery observe --etcd http://127.0.0.1:2379 --out cluster.orlog
  orrery observe --etcd http://10.0.0.1:2379,http://10.0.0.2:2379 --prefix /config/ --for 10m --out config.orlog
  orrery observe --etcd https://10.0.0.1:2379 --cacert ca.pem --user reader --json --out cluster.orlog | jq .kind`,
    )
    .action((flags: ObserveFlags) => guarded(() => observe(flags)));
}

async function observe(flags: ObserveFlags): Promise<number> {
  if (flags.etcd === undefined && flags.hosts === undefined) {
    refuse("E_FLAG", "--hosts", "nothing to observe", "--hosts, --etcd or both", "See --help");
  }
  const endpoints = flags.etcd === undefined ? [] : readEndpoints(flags.etcd);
  const startTimeout = readDurationFlag("--start-timeout", flags.startTimeout);
  const length = flags.for === undefined ? null : readDurationFlag("--for", flags.for);
  const valueLimit = readCountFlag("--value-limit", flags.valueLimit, 16, 1 << 20);
  const options = { endpoints, tls: readTls(flags), ...readUser(flags) };
  const clients =
    endpoints.length === 0
      ? null
      : { v2: new EtcdV2Client(options), v3: new EtcdV3Client(options) };
  let hosts: ObservedHosts | null = null;
  try {
    const apis =
      clients === null ? [] : flags.api === undefined ? await apisOf(clients) : [flags.api];
    const sources = apis.flatMap((api) => sourcesOf(api, flags.prefix));
    if (clients !== null && sources.length === 0) {
      const expected = "a prefix that begins with /, as all keys of the v2 API do";
      refuse("E_FLAG", "--prefix", JSON.stringify(flags.prefix), expected, "Add the slash");
    }
    hosts = await observeHosts(flags);
    const past = new Rederiver();
    const origin = { program: OBSERVE_PROGRAM, started: new Date().toISOString(), etcd: endpoints };
    const config = { ...OBSERVER_DEFAULTS, startTimeout };
    const machines = sources.map(({ host, prefix }) => {
      return { host, machine: observer.name, config: { ...config, prefix } };
    });
    let secrets = flags.secret;
    const recording = openRecording(
      flags.out,
      { ...origin, machines, secrets, ...(hosts && { hosts: hosts.names }) },
      (record, header) => {
        if (secrets === flags.secret) secrets = secretsOf(header, flags);
        const divergence = past.push(record);
        if (divergence !== null) refuseDiverged(flags.out, divergence);
      },
    );
    refuseOtherPrefix(sources, past, recording, flags.out);
    const clock = realClock(recording.at);
    const setting = { past, clients, sources, config, valueLimit, clock };
    const sink = hosts === null ? recording.sink : packRoutine(recording.sink, isIdle);
    return await follow({
      ...setting,
      recording: { ...recording, sink },
      hosts,
      secrets: new Secrets(secrets),
      stops: stopRequests(clock, length),
      heard: (host, fact) => printFact(host, fact, flags),
      failed: (error) =>
        console.error(error instanceof Error ? printable(error.message) : String(error)),
    });
  } finally {
    clients?.v2.close();
    clients?.v3.close();
    await hosts?.close();
  }
}

/** The secret prefixes of a recording that is continued. They stay secret without the option. @throws FlagError */
function secretsOf({ origin }: LogHeader, { secret, out }: ObserveFlags): string[] {
  const known = Array.isArray(origin.secrets) ? origin.secrets.map(String) : [];
  const added = secret.find((prefix) => !known.some((one) => prefix.startsWith(one)));
  if (added === undefined) return known;
  const found = `${JSON.stringify(added)}, whose values ${out} may already have`;
  return refuse(
    "E_FLAG",
    "--secret",
    found,
    "a prefix with which this recording began",
    "Write to a new file",
  );
}

function refuseDiverged(path: string, { seq, derived }: Divergence): never {
  const found = `a recording by another version of Orrery, ${path}`;
  const expected = `the records that this version produces (at seq ${seq}: ${derived})`;
  refuse("E_LOG_WRITE", "--out", found, expected, "Write to a new file");
}

function refuseOtherPrefix(
  sources: readonly Source[],
  past: Rederiver,
  { sink }: Recording,
  path: string,
): void {
  for (const { host, prefix } of sources) {
    const known = stateOf(past, host);
    if (known === null || known.config.prefix === prefix) continue;
    sink.close();
    const found = `${JSON.stringify(prefix)} for ${path}`;
    const expected = `${JSON.stringify(known.config.prefix)}, with which this recording began`;
    refuse("E_FLAG", "--prefix", found, expected, "Use the same prefix, or a new file");
  }
}

/** Prints facts: with --json all of them to standard output, and always the important ones to standard error. */
function printFact(host: string, fact: ObserveFact, flags: ObserveFlags): void {
  if (flags.json === true) console.log(asciiJson(host === "" ? fact : { host, ...fact }));
  const line = news(fact, flags);
  if (line !== null) console.error(printable(host === "" ? line : `${host}: ${line}`));
}

/** JSON in ASCII, so that a key of etcd cannot control the terminal. */
function asciiJson(value: unknown): string {
  return JSON.stringify(value).replace(/[\u007f-\uffff]/g, (unit) => {
    return `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  });
}

function adviceFor(message: string): string {
  return /user name|authentication|permission|credentials/i.test(message)
    ? "Log in with --user as a user who may read these keys, or choose the other API with --api."
    : "Check the URL, and that etcd runs and is reachable from here.";
}

function news(fact: ObserveFact, { etcd, out }: ObserveFlags): string | null {
  switch (fact.kind) {
    case "observed.put":
    case "observed.delete":
      return null;
    case "observe.connected":
      return `connected to ${fact.endpoint}, cluster ${fact.cluster}, at revision ${fact.revision}`;
    case "observe.synced":
      return `${fact.keys} keys at revision ${fact.revision}; watching for changes`;
    case "observe.lost":
      return `connection lost (${fact.message}) after revision ${fact.revision}; retrying`;
    case "observe.gap":
      return `revisions ${fact.from} to ${fact.to} are missing (${fact.reason}); comparing the keys instead`;
    case "observe.gave-up":
      return `${etcd}: error E_CONNECT: found ${fact.message}; expected a reply of etcd within ${fact.after / 1_000_000} s. ${adviceFor(fact.message)}`;
    case "observe.stopped":
      return `${fact.puts} puts and ${fact.deletes} deletes up to revision ${fact.revision} are in ${out}`;
  }
}
