/** The options of `runDaemon`, and their checks. */
import { isIP, SocketAddress } from "node:net";
import { constants } from "node:os";
import type { AnyDaemon } from "../../core/host/index.js";
import { compareNames, isFields, valueText } from "../../core/view/index.js";
import { DaemonError } from "./error.js";

/** Where and how a daemon runs for real. */
export interface RunDaemonOptions {
  /** The name of this copy: one of the keys of `peers`. */
  readonly host: string;
  /** The UDP address of each copy by its name, this one included: `10.0.0.1:7101`, `[fd00::1]:7101` or `node-1:7101`. */
  readonly peers: Readonly<Record<string, string>>;
  /** The same for the hosts of other daemons that exchange messages with this one, such as its clients or its servers. */
  readonly others?: Readonly<Record<string, string>>;
  /** Holds the stored value and the log of this copy alone. It is created if it is missing. */
  readonly folder: string;
  /** Where `etcd-call` goes: a URL such as `http://127.0.0.1:2379`, several, or these with PEM texts for TLS and a user. */
  readonly etcd?: string | readonly string[] | EtcdAccess;
  /** `create` gets them in `argv`, after the program. The log has them. */
  readonly args?: readonly string[];
  /** The `environment` of `create`. Default: none, because the log has it, and `process.env` may have secrets. */
  readonly environment?: Readonly<Record<string, string>>;
  /** The size at which the log goes on in a new file, 10,000,000. */
  readonly logBytes?: number;
  /** How many files of the log are kept, 10. */
  readonly logFiles?: number;
}

type Pem = string | Uint8Array;

export interface EtcdAccess {
  readonly endpoints: readonly string[];
  readonly tls?: { readonly ca?: Pem; readonly cert?: Pem; readonly key?: Pem };
  readonly user?: { readonly name: string; readonly password: string };
}

export interface Peer {
  readonly name: string;
  /** A DNS name, or an IP address in its shortest form. */
  readonly hostname: string;
  readonly port: number;
}

/** Valid options, with their defaults. */
export interface Settings extends Required<Omit<RunDaemonOptions, "peers" | "others" | "etcd">> {
  /** In the order of their names, so that all copies have the same list. */
  readonly peers: readonly Peer[];
  readonly others: readonly Peer[];
  readonly own: Peer;
  readonly etcd: EtcdAccess | null;
}

const OPTIONS = [
  "host",
  "peers",
  "others",
  "folder",
  "etcd",
  "args",
  "environment",
  "logBytes",
  "logFiles",
];

/** The names of the program and the sender must fit into a datagram beside the largest message. */
const NAME = /^[^\s/\p{C}]{1,128}$/u;

const isText = (value: unknown): value is string => typeof value === "string";

function refuse(option: string, found: unknown, expected: string): never {
  throw new DaemonError(`${option} is ${valueText(found)}; expected ${expected}`);
}

/** @throws DaemonError unless it is what `defineDaemon` returns */
export function checkDefinition(definition: AnyDaemon): void {
  const { program, create, step, catches = [] } = Object(definition) as Partial<AnyDaemon>;
  if (!isText(program) || typeof create !== "function" || typeof step !== "function")
    throw new DaemonError(
      "expected what defineDaemon returns: an object with program, create and step",
    );
  if (!NAME.test(program)) refuse("program", program, "a short name without spaces or slashes");
  if (!Array.isArray(catches) || !catches.every((name) => Object.hasOwn(constants.signals, name)))
    refuse("catches", catches, 'names of signals, such as ["SIGTERM"]');
}

/** @throws DaemonError for the first option that is wrong */
export function settingsOf(options: RunDaemonOptions): Settings {
  if (!isFields(options as unknown))
    refuse("the second argument", options, "{ host, peers, folder }");
  const unknown = Object.keys(options).find((key) => !OPTIONS.includes(key));
  if (unknown !== undefined)
    throw new DaemonError(`there is no option ${unknown}; expected ${OPTIONS.join(", ")}`);
  const { host, folder, args = [], environment = {} } = options;
  const { logBytes = 10_000_000, logFiles = 10 } = options;
  const { peers, others } = hostsOf(options);
  const own = peers.find(({ name }) => name === host);
  if (own === undefined)
    refuse("host", host, `one of the peers: ${peers.map(({ name }) => name).join(", ")}`);
  if (!isText(folder) || folder === "")
    refuse("folder", folder, "the path of a folder for this copy's stored value and log");
  if (!Array.isArray(args) || !args.every(isText)) refuse("args", args, "a list of strings");
  if (!isFields(environment) || !Object.values(environment).every(isText))
    throw new DaemonError("environment must be an object whose values are strings");
  if (!Number.isSafeInteger(logBytes) || logBytes < 10_000)
    refuse("logBytes", logBytes, "a whole number, at least 10000");
  if (!Number.isSafeInteger(logFiles) || logFiles < 2 || logFiles > 1_000)
    refuse("logFiles", logFiles, "a whole number from 2 to 1000");
  const etcd = etcdOf(options.etcd);
  return { host, own, peers, others, folder, etcd, args, environment, logBytes, logFiles };
}

function hostsOf({ peers, others = {} }: RunDaemonOptions): Pick<Settings, "peers" | "others"> {
  if (!isFields(peers) || Object.keys(peers).length === 0)
    refuse("peers", peers, 'the address of each copy by its name, such as { a: "127.0.0.1:7101" }');
  if (!isFields(others))
    refuse(
      "others",
      others,
      'the address of each host by its name, such as { b: "127.0.0.1:7102" }',
    );
  const namesByAddress = new Map<string, string>();
  const read = (option: string, given: Readonly<Record<string, unknown>>): Peer[] =>
    Object.keys(given)
      .sort(compareNames)
      .map((name) => {
        const peer = peerOf(option, name, given[name]);
        const first = namesByAddress.get(addressText(peer));
        if (first !== undefined)
          refuse(`${option}.${name}`, given[name], `another address than that of ${first}`);
        namesByAddress.set(addressText(peer), name);
        return peer;
      });
  const twice = Object.keys(others).find((name) => Object.hasOwn(peers, name));
  if (twice !== undefined) refuse("a key of others", twice, "a name that is not in peers");
  return { peers: read("peers", peers), others: read("others", others) };
}

function peerOf(option: string, name: string, address: unknown): Peer {
  if (!NAME.test(name))
    refuse(`a key of ${option}`, name, "a short name without spaces or slashes");
  const parts = isText(address) ? /^(?:\[(.+)\]|([\w.-]+)):(\d{1,5})$/.exec(address) : null;
  const [, ipv6, other = "", digits] = parts ?? [];
  const port = Number(digits);
  const isValid = ipv6 === undefined ? isIP(other) === 4 || /[a-z]/i.test(other) : isIP(ipv6) === 6;
  if (!isValid || !(port >= 1 && port <= 65_535))
    refuse(
      `${option}.${name}`,
      address,
      'a host and a port, such as "10.0.0.1:7101" or "[::1]:7101"',
    );
  const hostname = ipv6 === undefined ? other : shortest(ipv6);
  if (hostname === "0.0.0.0" || hostname === "::")
    refuse(`${option}.${name}`, address, "the one address at which the other copies reach it");
  return { name, hostname, port };
}

/** Writes an IPv6 address as the operating system does for a sender. A zone, such as `%eth0`, stays. */
function shortest(ipv6: string): string {
  const [address = "", ...zone] = ipv6.split("%");
  return [new SocketAddress({ address, family: "ipv6" }).address, ...zone].join("%");
}

export const addressText = ({ hostname, port }: Omit<Peer, "name">): string =>
  hostname.includes(":") ? `[${hostname}]:${port}` : `${hostname}:${port}`;

function etcdOf(given: RunDaemonOptions["etcd"]): EtcdAccess | null {
  if (given === undefined) return null;
  const access = (isFields(given) ? given : { endpoints: [given].flat() }) as EtcdAccess;
  const { endpoints, tls: _tls, user: _user, ...others } = access;
  const isUrl = (url: unknown): boolean =>
    isText(url) && /^https?:\/\/[^/@]+\/?$/.test(url) && URL.canParse(url);
  const isValid = Array.isArray(endpoints) && endpoints.length > 0 && endpoints.every(isUrl);
  if (isValid && Object.keys(others).length === 0) return access;
  // The value may have a password.
  throw new DaemonError(
    'etcd must be a URL without a user or a path, such as "http://127.0.0.1:2379", a list of those, or { endpoints, tls, user }',
  );
}
