/**
 * Hosts over SSH.
 *
 *     const shell = new OpenSshShell({ host: "web1", user: "core" });
 *     const { stdout } = await shell.run("rauc status", { timeoutMs: 10_000, root: true });
 *     await shell.close();
 *
 * `OpenSshShell` runs the system's ssh. `SshConnection` is a client in this process, for the tunnels and
 * terminals of `orrery fleet`, which like fleetctl has its own known hosts and reads no `~/.ssh/config`.
 */
export {
  destinationText,
  type OpenSshOptions,
  readDestination,
  SCRIPT_BEGINS,
  type SshDestination,
  type SshRoute,
  shellWord,
} from "./command-line.js";
export {
  SshConnection,
  type SshOptions,
  type SshTarget,
  type SshTerminal,
} from "./connection.js";
export { SshError } from "./error.js";
export {
  hostKeyAlgorithms,
  knownHost,
} from "./known-hosts.js";
export { OpenSshShell } from "./openssh.js";
export {
  collectResult,
  type RemoteProcess,
  type RemoteShell,
  type StreamingShell,
} from "./shell.js";
export { type Connect, overStream } from "./through.js";
