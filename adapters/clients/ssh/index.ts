/**
 * Hosts over SSH.
 *
 *     const shell = new OpenSshShell({ host: "web1", user: "core" });
 *     const { stdout } = await shell.run("rauc status", { timeoutMs: 10_000, root: true });
 *     await shell.close();
 *
 * All of them run the system's ssh. `OpenSshShell` never asks a question. `runAttended` and `SshTunnel` may, for `orrery fleet`.
 */

export { runAttended, type SshLogin, type SshTerminal, SshTunnel } from "./attended.js";
export {
  configPath,
  destinationText,
  type OpenSshOptions,
  readDestination,
  SCRIPT_BEGINS,
  type SshDestination,
  type SshRoute,
  shellWord,
} from "./command-line.js";
export { SshError, SshLoginError } from "./error.js";
export { OpenSshShell } from "./openssh.js";
export {
  collectResult,
  type RemoteProcess,
  type RemoteShell,
  type StreamingShell,
} from "./shell.js";
export { type Connect, overStream } from "./through.js";
