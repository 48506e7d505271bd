import { resolve } from "node:path";
import { SshError } from "./error.js";

/** Where to log in. `host` may be an alias. The configuration of ssh supplies what is missing. */
export interface SshDestination {
  readonly host: string;
  readonly user?: string;
  readonly port?: number;
}

/** Settings on top of the configuration of ssh. All files are paths. */
export interface OpenSshOptions {
  /** Read instead of `~/.ssh/config` and `/etc/ssh/ssh_config`. */
  readonly config?: string;
  /** A private key, tried before those of the configuration. */
  readonly identity?: string;
  /** Read instead of all other files of host keys. */
  readonly knownHosts?: string;
  /** The user for destinations that name none. */
  readonly user?: string;
  /** Jump hosts, nearest first. Unlike with `ssh -J`, `identity` and `knownHosts` apply to them too. */
  readonly jump?: readonly SshDestination[];
  /** Time limit for the TCP connection and the key exchange; 10 s by default. */
  readonly connectMs?: number;
  /** Methods of key exchange, as in ssh_config(5). */
  readonly kexAlgorithms?: string;
  /** Further lines of ssh_config(5), as `KEYWORD=VALUE`. They don't apply to jump hosts, and cannot make ssh ask or trust an unknown key. */
  readonly settings?: readonly string[];
}

/** The way to one host, which replaces these options. */
export type SshRoute = Pick<OpenSshOptions, "config" | "jump" | "settings">;

// ssh passes both to a shell in ProxyCommand and Match exec (CVE-2023-51385).
const HOST = /^[\w:][\w.:%-]*$/;
const USER = /^\w[\w.@+-]*$/;

/** Reads `[ssh://][USER@]HOST[:PORT]`, with an IPv6 address bare or in brackets. Null if it is invalid. */
export function readDestination(text: string): SshDestination | null {
  const rest = text.replace(/^ssh:\/\/(.*?)\/?$/, (_, inner: string) => inner.replace("%40", "@"));
  const at = rest.lastIndexOf("@");
  const address = rest.slice(at + 1);
  const [, host = address, port] =
    /^\[(.*)\](?::(\d+))?$/.exec(address) ?? /^([^:]*):(\d+)$/.exec(address) ?? [];
  const destination = {
    host,
    ...(at < 0 ? {} : { user: rest.slice(0, at) }),
    ...(port === undefined ? {} : { port: Number(port) }),
  };
  return flawOf(destination) === null ? destination : null;
}

/** Writes a destination as {@link readDestination} reads it. */
export function destinationText({ host, user, port }: SshDestination): string {
  const address = port === undefined ? host : `${host.includes(":") ? `[${host}]` : host}:${port}`;
  return user === undefined ? address : `${user}@${address}`;
}

function flawOf({ host, user, port = 22 }: SshDestination): string | null {
  if (!HOST.test(host) || host.split(":").length === 2) {
    return `${JSON.stringify(host)} is not a valid host name`;
  }
  if (user !== undefined && !USER.test(user)) {
    return `${JSON.stringify(user)} is not a valid user name`;
  }
  return Number.isInteger(port) && port > 0 && port < 65_536 ? null : `${port} is not a valid port`;
}

/** Quotes any text as one word of `sh`. It also works in fish, which may be the login shell. */
export function shellWord(text: string): string {
  return /^[\w@:,./+-]+$/.test(text) ? text : `'${text.replace(/['\\]/g, "'\\$&'")}'`;
}

/** These win over the configuration, which is written for people at a terminal. */
const UNATTENDED = [
  "BatchMode=yes",
  "StrictHostKeyChecking=yes",
  "UpdateHostKeys=no",
  "ForwardAgent=no",
  "ForwardX11=no",
  "ClearAllForwardings=yes",
  "PermitLocalCommand=no",
  "RemoteCommand=none",
  "ControlMaster=no",
  "ControlPersist=no",
  "LogLevel=INFO",
  "ServerAliveInterval=3",
  "ServerAliveCountMax=3",
];

/** The arguments of ssh, up to the destination. @throws SshError if a name is invalid */
export function sshArguments(destination: SshDestination, options: OpenSshOptions): string[] {
  const { config, identity, knownHosts, kexAlgorithms, jump = [], connectMs = 10_000 } = options;
  const { user = options.user } = destination;
  const settings = [...UNATTENDED, `ConnectTimeout=${Math.ceil(connectMs / 1000)}`];
  if (identity !== undefined) settings.push(`IdentityFile=${configPath(identity)}`);
  if (knownHosts !== undefined) {
    settings.push(`UserKnownHostsFile=${configPath(knownHosts)}`, "GlobalKnownHostsFile=/dev/null");
  }
  if (kexAlgorithms !== undefined) settings.push(`KexAlgorithms=${kexAlgorithms}`);
  const last = jump.at(-1);
  if (last !== undefined) {
    const { user: _user, settings: _settings, ...shared } = options;
    settings.push(proxyCommand(sshArguments(last, { ...shared, jump: jump.slice(0, -1) })));
  }
  // The first value of a keyword wins.
  settings.push(...(options.settings ?? []));
  return [
    // No terminal: a login with one delays the reboots of Zincati.
    "-T",
    ...(config === undefined ? [] : ["-F", resolve(config)]),
    ...loginArguments({ ...destination, ...(user === undefined ? {} : { user }) }, settings),
  ];
}

/** The setting that leads through the host which these arguments of ssh log in to. */
export const proxyCommand = (hop: readonly string[]): string =>
  `ProxyCommand=ssh -W '[%h]:%p' ${hop.map(shellWord).join(" ").replaceAll("%", "%%")}`;

/** The last arguments of ssh before a command. @throws SshError if a name is invalid */
export function loginArguments(destination: SshDestination, settings: readonly string[]): string[] {
  const { host, port, user } = destination;
  const flaw = flawOf(destination);
  if (flaw !== null) throw new SshError(flaw);
  return [
    ...settings.flatMap((setting) => ["-o", setting]),
    ...(user === undefined ? [] : ["-l", user]),
    ...(port === undefined ? [] : ["-p", String(port)]),
    "--",
    host,
  ];
}

/** A path as a value of ssh_config(5), which splits at spaces and expands `%`. */
export function configPath(path: string): string {
  return `"${resolve(path).replace(/["\\]/g, "\\$&").replaceAll("%", "%%")}"`;
}

/**
 * The line that a host prints on both outputs just before a script. What comes earlier is from ssh, sudo or
 * the login shell. A mock of a host has to print it too.
 */
export const SCRIPT_BEGINS = "orrery-script-begins\n";

/** Follows the errors of a script that ends with 255, the exit code of ssh's own failures. */
export const SCRIPT_ENDS_255 = "orrery-script-ends-255\n";

const BEGIN = `echo ${SCRIPT_BEGINS.trim()}`;
const RUN = `${BEGIN}; ${BEGIN} >&2; sh -c "$1"; c=$?; [ $c != 255 ] || echo ${SCRIPT_ENDS_255.trim()} >&2; exit $c`;
const AS_ROOT = '[ "$(id -u)" = 0 ] || set -- sudo -n "$@"; exec "$@"';

/** The command line with which the login shell runs a script. */
export function remoteCommand(script: string, root: boolean): string {
  const words = [...(root ? ["sh", "-c", AS_ROOT, "sh"] : []), "sh", "-c", RUN, "sh", script];
  return words.map(shellWord).join(" ");
}
