import {
  type OpenSshOptions,
  OpenSshShell,
  SshConnection,
  type SshDestination,
  type SshOptions,
  type SshTarget,
} from "../../clients/ssh/index.js";
import { LiveSystemd } from "../../clients/systemd/index.js";

/** A host to run fleet on. */
export interface OpenSshHost {
  readonly name: string;
  readonly target: SshDestination;
  readonly openSsh: OpenSshOptions;
}

/** @deprecated Use `OpenSshHost`. This one cannot use sudo or jump hosts, and gets no fence. */
export interface DrivenHost {
  readonly name: string;
  readonly target: SshTarget;
  readonly ssh: SshOptions;
}

/** A connection to a host and its systemd. */
export interface HostConnection {
  readonly systemd: LiveSystemd;
  readonly shell: OpenSshShell | null;
  readonly machine: string;
  readonly boot: string;
  /** The address at which the host was reached, as it sees it; "" if unknown. */
  readonly address: string;
}

const IDENTITY = "cat /etc/machine-id /proc/sys/kernel/random/boot_id; echo $SSH_CONNECTION";
const LOGIN_MS = 30_000;

/** Connects. `signal` closes the connection, at any time. @throws Error with a message for users */
export async function connectHost(
  host: OpenSshHost | DrivenHost,
  signal: AbortSignal,
): Promise<HostConnection> {
  if ("ssh" in host) {
    const ssh = await SshConnection.open(host.target, host.ssh, signal);
    signal.addEventListener("abort", () => ssh.destroy("given up"));
    const identity = identityOf(await ssh.exec(IDENTITY));
    return { ...identity, shell: null, systemd: await LiveSystemd.connect(ssh) };
  }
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
