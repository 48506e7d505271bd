/** The flags of `docker run` and `podman run` for an image whose code really runs. See docker-run(1) and podman-run(1). */
import { type Micros, parseJson, SECOND } from "../../kernel/index.js";

export type Flags = ReadonlyMap<string, readonly string[]>;

interface Mount {
  readonly type: "bind" | "volume" | "tmpfs";
  /** A path of the host or the name of a volume; "" for an anonymous volume and a tmpfs. */
  readonly source: string;
  readonly target: string;
  readonly isReadOnly: boolean;
}

interface PublishedPort {
  readonly published: number;
  readonly target: number;
  /** It is only on the host's loopback. */
  readonly isLocal: boolean;
}

/** How a real container was created. */
export interface Launch {
  readonly engine: "docker" | "podman";
  /** The program that has its image. */
  readonly module: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** With the keys of a container among a scenario's programs. */
  readonly settings: {
    readonly entrypoint?: string[];
    readonly user?: string;
    readonly working_dir?: string;
    readonly stop_signal?: string;
    readonly hostname?: string;
    readonly init?: boolean;
  };
  readonly mounts: readonly Mount[];
  /** Null on the host's network. */
  readonly network: {
    /** The pod or other container whose addresses it shares; "" if it has its own. */
    readonly joins: string;
    /** The user's networks, on which containers find each other by name. */
    readonly names: readonly string[];
    readonly aliases: readonly string[];
    readonly ports: readonly PublishedPort[];
  } | null;
  readonly stopTimeout: Micros | null;
  /** The flags that have no effect here, although they could matter. */
  readonly untested: readonly string[];
}

/** What the process of a real container knows of it. */
export interface RealContainer {
  readonly id: number;
  readonly name: string;
  readonly unit: string;
  readonly launch: Launch;
}

/** What the client knows besides its flags. */
interface Client extends Pick<Launch, "engine" | "module" | "args" | "environment"> {
  /** The text of a file of the host, if the model knows it. */
  read(path: string): string | undefined;
}

/** The engine applies these, or they change nothing for the program. */
const HARMLESS =
  /^(?:name|d|detach|rm|replace|restart|sig-proxy|i|interactive|a|attach|q|quiet|l|label|annotation|log-driver|log-opt|cidfile|conmon-pidfile|cgroups|pull|expose|tls-verify|authfile)$/;

/** Files of the host's OS, which the model lacks. The image's own serve better than an empty folder. */
const OF_THE_OS =
  /^\/(?:dev|proc|sys|lib(?:64)?|usr\/(?:s?bin|lib(?:64)?|share)|etc\/(?:localtime|timezone|hosts|resolv\.conf|machine-id|os-release|passwd|group|ssl\/certs))(?:\/|$)|\.sock$/;

const DEFAULT_NETWORK = /^(?:bridge|default|podman|private|none|container:.*)$/;

/** Remembers which flags were read, so that all others count as untested. */
class Reader {
  readonly untested: string[] = [];
  readonly unread: Set<string>;
  readonly #flags: Flags;

  constructor(flags: Flags) {
    this.#flags = flags;
    this.unread = new Set([...flags.keys()].filter((name) => !HARMLESS.test(name)));
  }

  all(...names: string[]): string[] {
    for (const name of names) this.unread.delete(name);
    return names.flatMap((name) => this.#flags.get(name) ?? []);
  }

  last(...names: string[]): string | undefined {
    return this.all(...names).at(-1);
  }

  isOn(name: string): boolean {
    return (this.last(name) ?? "false") !== "false";
  }

  /** Names a value as untested, and returns nothing in its place. */
  skip(flag: string, value: string): [] {
    this.untested.push(`--${flag} ${value}`);
    return [];
  }
}

export function readLaunch(flags: Flags, client: Client): Launch {
  const { engine, module, args } = client;
  const reader = new Reader(flags);
  const seconds = Number(reader.last("stop-timeout"));
  const notifies = reader.last("sdnotify") ?? "conmon";
  if (notifies !== "conmon") reader.skip("sdnotify", notifies);
  const read = {
    environment: environmentOf(reader, client),
    settings: settingsOf(reader),
    mounts: mountsOf(reader, client),
    network: networkOf(reader),
    stopTimeout: Number.isInteger(seconds) && seconds >= 0 ? seconds * SECOND : null,
  };
  const unread = [...reader.unread].map((name) => (name.length > 1 ? `--${name}` : `-${name}`));
  return { engine, module, args, ...read, untested: [...reader.untested, ...unread] };
}

/** A missing file is no error, because a program that is not modelled may write it. */
function environmentOf(reader: Reader, client: Client): Launch["environment"] {
  const lines = reader.all("env-file").flatMap(
    (path) =>
      client
        .read(path)
        ?.replace(/^\uFEFF/, "")
        .split(/\r?\n/) ?? reader.skip("env-file", path),
  );
  return {
    ...(reader.isOn("env-host") && client.environment),
    ...variablesIn([...lines, ...reader.all("e", "env")], client.environment),
  };
}

/** Reads `NAME=value`, or `NAME` for the client's value. Unlike systemd, the engines keep quotes. */
function variablesIn(
  lines: readonly string[],
  client: Launch["environment"],
): Launch["environment"] {
  const inherited = new Map(Object.entries(client));
  return Object.fromEntries(
    lines.flatMap((line) => {
      const [, name = "", value = inherited.get(name)] =
        /^\s*([^#=\s][^=\s]*)(?:=(.*))?$/s.exec(line) ?? [];
      return value === undefined ? [] : [[name, value]];
    }),
  );
}

function settingsOf(reader: Reader): Launch["settings"] {
  const entrypoint = reader.last("entrypoint");
  const user = reader.last("u", "user");
  const directory = reader.last("w", "workdir");
  const signal = reader.last("stop-signal");
  const hostname = reader.last("h", "hostname");
  return {
    ...(entrypoint !== undefined && { entrypoint: wordsOf(entrypoint) }),
    ...(user && { user }),
    ...(directory && { working_dir: directory }),
    ...(signal && { stop_signal: signal }),
    ...(hostname && { hostname }),
    ...(reader.isOn("init") && { init: true }),
  };
}

/** podman also takes a JSON array. */
function wordsOf(entrypoint: string): string[] {
  const words = parseJson(entrypoint);
  return Array.isArray(words) ? words.map(String) : [entrypoint];
}

function mountsOf(reader: Reader, client: Client): Mount[] {
  const isUsable = ({ type, source, target }: Mount): boolean =>
    /^\/.*[^/.]/.test(target) &&
    (type === "bind"
      ? source.startsWith("/") && (!OF_THE_OS.test(source) || client.read(source) !== undefined)
      : /^(?:\w[\w.-]*)?$/.test(source));
  const read = (parse: (text: string) => Mount | null, flag: string, ...short: string[]): Mount[] =>
    reader.all(flag, ...short).flatMap((text) => {
      const mount = parse(text);
      return mount !== null && isUsable(mount) ? mount : reader.skip(flag, text);
    });
  return [
    ...read(parseVolume, "volume", "v"),
    ...read(parseMount, "mount"),
    ...read(parseTmpfs, "tmpfs"),
  ];
}

function parseVolume(text: string): Mount {
  const [source = "", target = "", options = ""] = text.includes(":")
    ? text.split(":")
    : ["", text];
  return {
    type: source.includes("/") ? "bind" : "volume",
    source,
    target,
    isReadOnly: options.split(",").includes("ro"),
  };
}

function parseMount(text: string): Mount | null {
  const field = (names: string): string =>
    new RegExp(`(?:^|,)(?:${names})=([^,]*)`).exec(text)?.[1] ?? "";
  const type = field("type") || "volume";
  if (type !== "bind" && type !== "volume" && type !== "tmpfs") return null;
  const isReadOnly = /(?:^|,)(?:ro|readonly)(?:=true|=1)?(?:,|$)/.test(text);
  return { type, source: field("source|src"), target: field("target|destination|dst"), isReadOnly };
}

function parseTmpfs(text: string): Mount {
  return { ...parseVolume(`:${text}`), type: "tmpfs" };
}

function networkOf(reader: Reader): Launch["network"] {
  const networks = reader.all("net", "network");
  const published = reader.all("p", "publish");
  const pod = reader.last("pod");
  if (networks.includes("host")) return null;
  if (networks.includes("none")) reader.skip("network", "none");
  // Only a quadlet brings the ports of its pod along.
  if (pod?.endsWith(".pod") === false) reader.skip("pod", pod);
  return {
    joins: pod ?? /^container:(.+)/.exec(networks[0] ?? "")?.[1] ?? "",
    names: networks
      .filter((name) => !DEFAULT_NETWORK.test(name))
      .map((name) => name.replace(/:.*/, "")),
    aliases: reader.all("network-alias", "net-alias"),
    ports: published.flatMap((text) => parsePorts(text) ?? reader.skip("publish", text)),
  };
}

/** Null for UDP, and for a port that the engine would choose. */
function parsePorts(text: string): PublishedPort[] | null {
  const [, address = "", first, last = first, target] =
    /^(?:(.*):)?(\d+)(?:-(\d+))?:(\d+)(?:-\d+)?(?:\/tcp)?$/.exec(text) ?? [];
  const [low, high] = [Number(first), Number(last)];
  if (!(low > 0 && low <= high && high <= 65_535)) return null;
  const isLocal = /^127\.|^\[::1\]$/.test(address);
  return Array.from({ length: high - low + 1 }, (_, i) => ({
    published: low + i,
    target: Number(target) + i,
    isLocal,
  }));
}
