import { type Command, Option } from "commander";
import type { TlsFiles } from "../../../adapters/clients/etcd/index.js";
import { FLEET_DEFAULTS } from "../../../core/models/fleet/index.js";
import { readTls, refuse } from "../../flags/live.js";

/** Flags to select the fleet and the connection, shared by `orrery fleet` and its commands. */
export interface FleetFlags {
  readonly endpoint?: string;
  readonly driver?: string;
  readonly etcd?: string;
  readonly etcdKeyPrefix?: string;
  readonly requestTimeout?: string;
  readonly keyFile?: string;
  readonly certFile?: string;
  readonly caFile?: string;
  readonly etcdKeyfile?: string;
  readonly etcdCertfile?: string;
  readonly etcdCafile?: string;
  readonly tunnel?: string;
  readonly sshUsername?: string;
  readonly sshTimeout?: string;
  readonly strictHostKeyChecking?: string | true;
  readonly knownHostsFile?: string;
  readonly scenario?: string;
  readonly at?: string;
  readonly seed?: string;
  readonly host?: string;
  readonly json?: true;
  readonly compat?: true;
  readonly debug?: true;
}

/** The flags by group. They have no defaults here, because a flag may be set before the command. */
const FLAGS: readonly (readonly [group: string, flags: readonly (readonly [string, string])[]])[] =
  [
    [
      "Fleet:",
      [
        ["--endpoint <url>", "URL of fleet's API (default: unix:///var/run/fleet.sock)"],
        ["--driver <name>", "API, or etcd if --endpoint has etcd's client URLs (default: API)"],
        ["--etcd <urls>", "client URLs of etcd, to read the registry directly"],
        ["--etcd-key-prefix <key>", "root of fleet's keys in etcd (default: /_coreos.com/fleet/)"],
        ["--scenario <file>", "run this scenario in memory and use its simulated fleet"],
        ["--at <time>", "time at which to stop the scenario, such as 5m (default: its end)"],
        ["--seed <n>", "seed of the scenario (default: 1)"],
        ["--host <name>", "simulated host to connect to (default: the first with fleet)"],
      ],
    ],
    [
      "Connection:",
      [
        ["--request-timeout <seconds>", "timeout of a request (default: 3)"],
        ["--ca-file <file>", "CA certificate to verify the server (PEM)"],
        ["--cert-file <file>", "client certificate (PEM)"],
        ["--key-file <file>", "key of the client certificate (PEM)"],
        ["--tunnel <address>", "connect through an SSH tunnel to HOST[:PORT]"],
        ["--ssh-username <name>", "user for SSH connections (default: core)"],
        ["--ssh-timeout <seconds>", "timeout of an SSH connection (default: 10)"],
        ["--strict-host-key-checking [bool]", "verify SSH host keys (default: true)"],
        [
          "--known-hosts-file <file>",
          "known SSH host keys (default: ~/.fleetctl/known_hosts, then ~/.ssh/known_hosts)",
        ],
      ],
    ],
    [
      "Output:",
      [
        ["--json", "print JSON"],
        ["--compat", "reproduce the bugs of fleetctl; see core/models/fleet/README.md"],
        ["--debug", "print every request to standard error"],
      ],
    ],
  ];

/** Accepted but not listed, because fleetctl has deprecated them. */
const DEPRECATED: readonly (readonly [string, string])[] = [
  ["--etcd-keyfile <file>", "same as --key-file"],
  ["--etcd-certfile <file>", "same as --cert-file"],
  ["--etcd-cafile <file>", "same as --ca-file"],
  ["--experimental-api [bool]", "no effect; the API is no longer experimental"],
];

/** Adds the flags. */
export function withFleetFlags(command: Command): Command {
  for (const [group, flags] of FLAGS) {
    for (const [flag, what] of flags) command.addOption(new Option(flag, what).helpGroup(group));
  }
  for (const [flag, what] of DEPRECATED) command.addOption(new Option(flag, what).hideHelp());
  return command;
}

/** The value of a flag, or of fleetctl's environment variable for it. */
export function given(flags: FleetFlags, name: keyof FleetFlags): string | undefined {
  const flag = flags[name];
  if (flag !== undefined) return String(flag);
  const variable = `FLEETCTL_${name.replace(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase()}`;
  return process.env[variable] || undefined;
}

/** Reads a time in seconds and returns milliseconds. @throws FlagError */
export function readSeconds(
  flags: FleetFlags,
  name: "requestTimeout" | "sshTimeout",
  otherwise: number,
): number {
  const text = given(flags, name);
  const seconds = text === undefined ? otherwise : Number(text);
  if (!(seconds > 0 && seconds <= 3_600)) {
    const flag = name === "requestTimeout" ? "--request-timeout" : "--ssh-timeout";
    refuse("E_FLAG", flag, JSON.stringify(text), "seconds, above 0", `Write ${flag} ${otherwise}`);
  }
  return Math.ceil(seconds * 1_000);
}

/** Reads a boolean in Go's spelling. @throws FlagError */
export function readStrict(flags: FleetFlags): boolean {
  const text = given(flags, "strictHostKeyChecking") ?? "true";
  if (/^(1|t|true)$/i.test(text)) return true;
  if (/^(0|f|false)$/i.test(text)) return false;
  const advice = "Write --strict-host-key-checking=false to accept any host key";
  return refuse(
    "E_FLAG",
    "--strict-host-key-checking",
    JSON.stringify(text),
    "true or false",
    advice,
  );
}

/** The TLS files, from the current or the deprecated flags. @throws FlagError */
export function readFleetTls(flags: FleetFlags): TlsFiles {
  const cacert = given(flags, "caFile") ?? given(flags, "etcdCafile");
  const cert = given(flags, "certFile") ?? given(flags, "etcdCertfile");
  const key = given(flags, "keyFile") ?? given(flags, "etcdKeyfile");
  return readTls(
    {
      ...(cacert === undefined ? {} : { cacert }),
      ...(cert === undefined ? {} : { cert }),
      ...(key === undefined ? {} : { key }),
    },
    { cacert: "--ca-file", cert: "--cert-file", key: "--key-file" },
  );
}

/** Root of fleet's keys, without a trailing slash. */
export function keyPrefix(flags: FleetFlags): string {
  return (given(flags, "etcdKeyPrefix") ?? FLEET_DEFAULTS.keyPrefix).replace(/\/+$/, "");
}
