import { mkdirSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import {
  configPath,
  readDestination,
  runAttended,
  type SshDestination,
  SshError,
  type SshLogin,
  type SshTerminal,
  SshTunnel,
} from "../../../adapters/clients/ssh/index.js";
import { Unreachable } from "../../../adapters/protocols/fleet/index.js";
import type { MachineRun } from "../../../adapters/serve/fleetctl/index.js";
import type { ApiMachine } from "../../../core/models/fleet/index.js";
import { refuse } from "../../flags/live.js";
import { type FleetFlags, given, readSeconds, readStrict } from "./flags.js";

/** Cannot reach the fleet, because the SSH tunnel host is unreachable. */
export class TunnelFailed extends Unreachable {}

/** Opens the connection for `--tunnel`. Null if the flag isn't set. @throws FlagError, TunnelFailed */
export async function openTunnel(flags: FleetFlags): Promise<SshTunnel | null> {
  const login = tunnelLogin(flags);
  try {
    return login && (await SshTunnel.open(login));
  } catch (error) {
    if (!(error instanceof SshError)) throw error;
    const address = given(flags, "tunnel");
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
  const address = readDestination(publicIp);
  if (address === null) throw new SshError("the machine has not published an IP address");
  const { destination, settings } = loginOf(flags, { port, ...address });
  const agent = `ForwardAgent=${forwardAgent ? "yes" : "no"}`;
  const through = tunnelLogin(flags);
  const login = { destination, settings: [agent, ...settings], ...(through && { through }) };
  return runAttended(login, command, terminal);
}

/** Runs a function with the streams of this process. */
export function inTerminal(run: (terminal: SshTerminal) => Promise<number>): Promise<number> {
  const { stdin: input, stdout: output, stderr: errors } = process;
  const isInteractive = input.isTTY === true && output.isTTY === true;
  return run({ input, output, errors, isInteractive }).finally(() => input.pause());
}

function tunnelLogin(flags: FleetFlags): SshLogin | null {
  const address = given(flags, "tunnel");
  if (address === undefined) return null;
  const destination = readDestination(address);
  if (destination !== null) return loginOf(flags, destination);
  const advice = "Write --tunnel 10.0.0.1";
  return refuse("E_FLAG", "--tunnel", JSON.stringify(address), "HOST or HOST:PORT", advice);
}

function loginOf(flags: FleetFlags, destination: SshDestination): SshLogin {
  const mayAsk = process.stdin.isTTY === true;
  return {
    destination: { user: given(flags, "sshUsername") ?? "core", ...destination },
    settings: [
      `BatchMode=${mayAsk ? "no" : "yes"}`,
      `ConnectTimeout=${Math.ceil(readSeconds(flags, "sshTimeout", 10) / 1_000)}`,
      "ServerAliveInterval=3",
      ...hostKeySettings(flags, mayAsk),
    ],
  };
}

/** ssh adds a key that the user accepts to the first file, which is fleetctl's. */
function hostKeySettings(flags: FleetFlags, mayAsk: boolean): string[] {
  const noGlobalFile = "GlobalKnownHostsFile=/dev/null";
  if (!readStrict(flags))
    return ["StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null", noGlobalFile];
  const named = given(flags, "knownHostsFile")?.replace(/^~(?=\/)/, homedir());
  const own = named ?? join(homedir(), ".fleetctl", "known_hosts");
  if (mayAsk) mkdirSync(dirname(own), { recursive: true, mode: 0o700 });
  const files = named === undefined ? [own, join(homedir(), ".ssh", "known_hosts")] : [own];
  return [
    `StrictHostKeyChecking=${mayAsk ? "ask" : "yes"}`,
    `UserKnownHostsFile=${files.map(configPath).join(" ")}`,
    "UpdateHostKeys=no",
    ...(named === undefined ? [] : [noGlobalFile]),
  ];
}
