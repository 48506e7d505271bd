import { type OpenSshOptions, OpenSshShell, type SshDestination } from "../../clients/ssh/index.js";
import { LiveSystemd } from "../../clients/systemd/index.js";

/** A host to run fleet on. */
export interface OpenSshHost {
  readonly name: string;
  readonly target: SshDestination;
  readonly openSsh: OpenSshOptions;
}

/** A connection to a host and its systemd. */
export interface HostConnection {
  readonly systemd: LiveSystemd;
  readonly shell: OpenSshShell;
  readonly machine: string;
  readonly boot: string;
  /** The address at which the host was reached, as it sees it; "" if unknown. */
  readonly address: string;
}

const IDENTITY = "cat /etc/machine-id /proc/sys/kernel/random/boot_id; echo $SSH_CONNECTION";
const LOGIN_MS = 30_000;

/** Connects. `signal` closes the connection, at any time. @throws Error with a message for users */
export async function connectHost(host: OpenSshHost, signal: AbortSignal): Promise<HostConnection> {
  const shell = new OpenSshShell(host.target, { ...host.openSsh, shared: true });
  signal.addEventListener("abort", () => void shell.close());
  const identity = identityOf((await shell.run(IDENTITY, { timeoutMs: LOGIN_MS })).stdout);
  signal.throwIfAborted();
  return { ...identity, shell, systemd: await LiveSystemd.over(shell) };
}

function identityOf(text: string): Pick<HostConnection, "machine" | "boot" | "address"> {
  const [machine = "", boot = "", connection = ""] = text.split("\n");
  if (!/^[0-9a-f]{32}$/.test(machine)) throw new Error("the host has no /etc/machine-id");
  return { machine, boot, address: connection.split(" ")[2] ?? "" };
}
