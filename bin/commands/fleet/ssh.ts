import { createHash } from "node:crypto";
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline/promises";
import {
  SshConnection,
  SshError,
  type SshOptions,
  type SshTarget,
  type SshTerminal,
} from "../../../adapters/clients/ssh/index.js";
import { Unreachable } from "../../../adapters/protocols/fleet/index.js";
import type { MachineRun } from "../../../adapters/serve/fleetctl/index.js";
import type { ApiMachine } from "../../../core/models/fleet/index.js";
import { printable } from "../../../core/view/index.js";
import { readFileFlag, refuse } from "../../flags/live.js";
import { isLocked } from "../../flags/ssh.js";
import { type FleetFlags, given, readSeconds, readStrict } from "./flags.js";

/** Cannot reach the fleet, because the SSH tunnel host is unreachable. */
export class TunnelFailed extends Unreachable {}

/**
 * Opens the connection for `--tunnel`. Null if the flag isn't set. @throws FlagError, TunnelFailed
 */
export async function openTunnel(flags: FleetFlags): Promise<SshConnection | null> {
  const address = given(flags, "tunnel");
  if (address === undefined) return null;
  const target = targetOf(flags, address, 22);
  if (target === null) {
    refuse(
      "E_FLAG",
      "--tunnel",
      JSON.stringify(address),
      "HOST or HOST:PORT",
      "Write --tunnel 10.0.0.1",
    );
  }
  try {
    return await SshConnection.open(target, sshOptions(flags, true));
  } catch (error) {
    if (!(error instanceof SshError)) throw error;
    throw new TunnelFailed(`failed initializing SSH client: ${address}: ${error.message}`);
  }
}

/**
 * Runs a command or a shell on a machine over SSH, through the tunnel if there is one. Returns the
 * exit status. @throws SshError
 */
export async function runOnMachine(
  flags: FleetFlags,
  { publicIp }: ApiMachine,
  command: string | null,
  { port, forwardAgent = false, terminal }: MachineRun,
): Promise<number> {
  const target = targetOf(flags, publicIp, port);
  if (target === null) throw new SshError("the machine has not published an IP address");
  const options = sshOptions(flags, forwardAgent);
  const tunnel = await openTunnel(flags);
  try {
    const through = await tunnel?.openPort(target.host, target.port);
    const connection = await SshConnection.open(target, options, undefined, through);
    try {
      return await connection.run(command, terminal);
    } finally {
      connection.close();
    }
  } finally {
    tunnel?.close();
  }
}

/** Runs a function with the terminal of this process, in raw mode if it is a TTY. */
export async function inTerminal(run: (terminal: SshTerminal) => Promise<number>): Promise<number> {
  const { stdin: input, stdout: output, stderr: errors } = process;
  const isTerminal = input.isTTY === true && output.isTTY === true;
  const size = isTerminal ? { columns: output.columns, rows: output.rows } : null;
  if (isTerminal) input.setRawMode(true);
  try {
    return await run({ input, output, errors, size });
  } finally {
    if (isTerminal) input.setRawMode(false);
    input.pause();
  }
}

function targetOf(flags: FleetFlags, address: string, port: number): SshTarget | null {
  const user = given(flags, "sshUsername") ?? "core";
  const [, bracketed, plain, own] =
    /^(?:\[(.+)\]|([^:@/\s]+))(?::([0-9]{1,5}))?$/.exec(address) ?? [];
  const host = bracketed ?? plain ?? (/^[0-9a-f:]+$/i.test(address) ? address : undefined);
  return host === undefined ? null : { user, host, port: own === undefined ? port : Number(own) };
}

/** Private keys and known hosts from the places where ssh(1) looks. The agent is used after the keys. */
function standardSsh(): Omit<SshOptions, "connectMs"> {
  const read = (...paths: string[]): Buffer[] =>
    paths.filter(existsSync).map((path) => readFileSync(path));
  const own = (name: string): string => join(homedir(), ".ssh", name);
  const keys = read(own("id_ed25519"), own("id_ecdsa"), own("id_rsa"));
  const agent = process.env.SSH_AUTH_SOCK ?? "";
  return {
    identities: keys.filter((key) => !isLocked(key.toString("latin1"))),
    knownHosts: read(own("known_hosts"), "/etc/ssh/ssh_known_hosts").map(String),
    keepaliveMs: 3_000,
    ...(agent === "" ? {} : { agent }),
  };
}

function sshOptions(flags: FleetFlags, forwardAgent: boolean): SshOptions {
  const standard = standardSsh();
  const named = given(flags, "knownHostsFile");
  const file = named?.replace(/^~(?=\/)/, homedir()) ?? join(homedir(), ".fleetctl", "known_hosts");
  const own = existsSync(file) ? [readFileFlag("--known-hosts-file", file).toString("utf8")] : [];
  return {
    ...standard,
    knownHosts: named === undefined ? [...own, ...standard.knownHosts] : own,
    connectMs: readSeconds(flags, "sshTimeout", 10),
    checkHosts: readStrict(flags),
    forwardAgent: forwardAgent && standard.agent !== undefined,
    ...(process.stdin.isTTY ? { unknownHost: askToTrust.bind(null, file) } : {}),
  };
}

/** Asks the user whether to trust a host key, in fleetctl's words, and stores it if so. */
async function askToTrust(file: string, host: string, key: Buffer): Promise<boolean> {
  const type = key.subarray(4, 4 + key.readUInt32BE(0)).toString("latin1");
  const hash = createHash("sha256").update(key).digest("base64").replace(/=+$/, "");
  const asking = createInterface({ input: process.stdin, output: process.stderr });
  const question = `The authenticity of host '${printable(host)}' can't be established.
${printable(type)} key fingerprint is SHA256:${hash}.
Are you sure you want to continue connecting (yes/no)? `;
  const answer = (await asking.question(question)).toLowerCase();
  asking.close();
  if (answer !== "yes" && answer !== "y") return false;
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  appendFileSync(file, `${host} ${type} ${key.toString("base64")}\n`, { mode: 0o600 });
  return true;
}
