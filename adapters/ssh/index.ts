/**
 * SSH connections to hosts, with the keys and known_hosts files of OpenSSH.
 *
 *     const ssh = await SshConnection.open(
 *       { user: "core", host: "10.0.0.1", port: 22 },
 *       { identities: [key], knownHosts: [text], connectMs: 10_000, keepaliveMs: 3_000 },
 *     );
 *     console.log(await ssh.exec("systemctl is-system-running"));
 *     ssh.close();
 *
 * A connection also opens UNIX sockets and ports on the host, transfers files and runs commands on a terminal.
 */
export {
  SshConnection,
  SshError,
  type SshOptions,
  type SshTarget,
  type SshTerminal,
} from "./connection.js";
export {
  type HostKey,
  hostKeyAlgorithms,
  type KnownHost,
  knownHost,
  knownName,
} from "./known-hosts.js";
export type { CommandResult, RemoteShell } from "./shell.js";
export { type Connect, overStream } from "./through.js";
