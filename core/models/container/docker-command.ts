import { type Micros, SECOND } from "../../kernel/index.js";
import { imageReference } from "./image.js";
import type { Flags, Launch } from "./launch.js";

/** `--restart`: when the daemon restarts a container that has ended. */
export interface RestartPolicy {
  readonly name: "no" | "always" | "on-failure" | "unless-stopped";
  /** Maximum number of restarts for `on-failure`; 0 for no limit. */
  readonly most: number;
}

/** A parsed command line of the docker client. */
export type DockerCommand =
  | DockerRun
  | { readonly command: "start"; readonly names: readonly string[]; readonly attach: boolean }
  | {
      readonly command: "stop" | "restart";
      readonly names: readonly string[];
      /** Time from SIGTERM to SIGKILL. */
      readonly grace: Micros;
    }
  | { readonly command: "kill"; readonly names: readonly string[]; readonly signal: string }
  | {
      readonly command: "rm";
      readonly names: readonly string[];
      readonly force: boolean;
      /** Present if it begins with a stop. */
      readonly grace?: Micros;
    }
  | { readonly command: "pull"; readonly image: string }
  | { readonly command: "rmi"; readonly images: readonly string[] }
  /** `wait`, `attach` and `logs -f`, which end with the container. */
  | { readonly command: "follow"; readonly name: string }
  /** `ps`, `images`, `inspect`, `logs` and similar commands, which change nothing. */
  | { readonly command: "look"; readonly names: readonly string[] };

export interface DockerRun {
  readonly command: "run";
  /** Null if the daemon generates the name. */
  readonly name: string | null;
  readonly image: string;
  readonly detach: boolean;
  readonly remove: boolean;
  readonly restart: RestartPolicy;
  /** Ports of the host that are forwarded to the container. */
  readonly ports: readonly number[];
  readonly hostNetwork: boolean;
  /** The client forwards signals to the container, unless the container has a terminal. */
  readonly signalProxy: boolean;
  /** Program and arguments that replace those of the image. Absent if there are none. */
  readonly argv?: readonly string[];
  /** `docker create`: the container is not started. */
  readonly createOnly?: true;
  /** Present if the code of its image really runs. */
  readonly launch?: Launch;
  /** It first removes a container of the same name. */
  readonly replaces?: true;
}

/** The result of parsing a docker command line. */
export type DockerLine =
  | { readonly kind: "command"; readonly command: DockerCommand }
  | { readonly kind: "daemon" }
  /** The client rejects the arguments. */
  | { readonly kind: "usage"; readonly error: string }
  /** A command with effects that are not modelled. */
  | { readonly kind: "other"; readonly command: string };

/** Docker's default time from SIGTERM to SIGKILL. */
export const STOP_GRACE: Micros = 10 * SECOND;

const NO_RESTART: RestartPolicy = { name: "no", most: 0 };

/** Flags without a value, by command. All other flags take one. */
const RUN_SWITCHES = [
  "d detach i interactive t tty rm P publish-all privileged read-only sig-proxy oom-kill-disable",
  "disable-content-trust init no-healthcheck",
  "replace rmi q quiet no-hosts env-host read-only-tmpfs http-proxy tls-verify",
];

const SWITCHES: Readonly<Record<string, readonly string[]>> = {
  run: RUN_SWITCHES,
  create: RUN_SWITCHES,
  start: ["a attach i interactive"],
  stop: ["i ignore"],
  rm: ["f force v volumes l link i ignore"],
  rmi: ["f force no-prune"],
  pull: ["a all-tags disable-content-trust"],
  logs: ["f follow t timestamps details"],
  attach: ["no-stdin sig-proxy"],
  ps: ["a all l latest no-trunc q quiet s size"],
  images: ["a all digests no-trunc q quiet"],
  inspect: ["s size"],
};

/** Commands that change nothing. */
const LOOKS = new Set(
  "diff events history images info inspect logs port ps search stats top version".split(" "),
);

/** Parses the arguments of docker (docker 1.x, api/client), without `docker` itself. */
export function parseDocker(args: readonly string[]): DockerLine {
  const at = args.findIndex((arg) => !arg.startsWith("-"));
  // Flags before the command belong to the client: the daemon's address and how to connect.
  if (at < 0)
    return args.some((arg) => arg === "-d" || arg === "--daemon") ? DAEMON : usage("no command");
  const command = args[at] ?? "";
  if (command === "daemon") return DAEMON;
  const line = readFlags(args.slice(at + 1), switchesOf(command));
  if (line === null) return usage(`flag needs an argument`);
  return readCommand(command, line);
}

const switchesOf = (command: string): ReadonlySet<string> =>
  new Set((SWITCHES[command] ?? []).flatMap((names) => names.split(" ")));

/** The flags that matter only if the program in the container is modelled. */
export interface ContainerSetup {
  /** `NAME=value`, or `NAME` for the client's value. They take precedence over `envFiles`. */
  readonly env: readonly string[];
  readonly envFiles: readonly string[];
  /** podman's `--env-host`. */
  readonly inheritsEnv: boolean;
  /** Paths in the container whose files outlive it. `--volumes-from` may bring any, so it counts as `/`. */
  readonly volumes: readonly string[];
  /** The paths of the host or the named volumes, each with its path in the container. */
  readonly mounts: readonly { readonly source: string; readonly target: string }[];
  readonly workdir: string;
  /** podman's `--replace`. */
  readonly replaces: boolean;
  /** podman's `--ignore`: a missing container is no error. */
  readonly ignores: boolean;
  /** podman's `--sdnotify=conmon`. */
  readonly isReadyAtOnce: boolean;
}

/** A command of today's docker or podman. */
export interface EngineCommand {
  readonly command: DockerCommand;
  readonly setup: ContainerSetup;
}

/** The commands that create a container or act on one. */
const CONTAINER_COMMAND = /^(?:run|create|start|stop|restart|kill|rm|wait|attach|logs|inspect)$/;

/**
 * Parses a command for a container, also in the form `container run`. Returns null for other commands.
 *
 * @param ofCidFile - the name of the container that `--cidfile` means
 */
export function parseEngine(args: readonly string[], ofCidFile = ""): EngineCommand | null {
  const line = readLine(args, ofCidFile, false);
  return line !== null && CONTAINER_COMMAND.test(line.verb)
    ? { command: line.command, setup: readSetup(line) }
    : null;
}

/** A command with all its flags. */
export interface ModernLine extends Line {
  readonly verb: string;
  readonly command: DockerCommand;
  /** The time for a stop, if a flag gives one. */
  readonly grace: Micros | null;
}

/** Like `parseEngine`, but also for `pull`, and with joined flags. Stored runs depend on how that one reads `-name`. */
export const parseModern = (args: readonly string[], ofCidFile: string): ModernLine | null =>
  readLine(args, ofCidFile, true);

function readLine(args: readonly string[], ofCidFile: string, joins: boolean): ModernLine | null {
  const words =
    readFlags(args, new Set(["D", "debug", "remote", "syslog", "tls", "tlsverify"]))?.rest ?? [];
  const [verb = "", ...others] = words[0] === "container" ? words.slice(1) : words;
  const line =
    CONTAINER_COMMAND.test(verb) || verb === "pull"
      ? readFlags(others, switchesOf(verb), joins)
      : null;
  if (line === null) return null;
  const { flags } = line;
  const rest = line.rest.length === 0 && flags.has("cidfile") ? [ofCidFile] : line.rest;
  const read = readCommand(verb, { flags, rest });
  const seconds = Number(["t", "time", "timeout"].flatMap((name) => flags.get(name) ?? []).at(-1));
  const grace = Number.isInteger(seconds) && seconds >= 0 ? seconds * SECOND : null;
  return read.kind === "command" ? { verb, command: read.command, flags, rest, grace } : null;
}

function readSetup({ flags }: Line): ContainerSetup {
  const all = (...names: string[]) => names.flatMap((name) => flags.get(name) ?? []);
  const on = (name: string) => (all(name).at(-1) ?? "false") !== "false";
  const pairs = [
    ...all("v", "volume").map((volume) => volume.split(":")),
    ...all("mount").map((mount) => [
      /(?:^|,)(?:source|src)=([^,]*)/.exec(mount)?.[1],
      /(?:^|,)(?:target|destination|dst)=([^,]+)/.exec(mount)?.[1],
    ]),
  ];
  // A volume without a source is anonymous, so the next container gets another one.
  const mounts = pairs.flatMap(([source, target]) =>
    source === undefined || target === undefined ? [] : { source, target },
  );
  return {
    env: all("e", "env"),
    envFiles: all("env-file"),
    inheritsEnv: on("env-host"),
    volumes: [...mounts.map(({ target }) => target), ...(flags.has("volumes-from") ? ["/"] : [])],
    mounts,
    workdir: all("w", "workdir").at(-1) ?? "/",
    replaces: on("replace"),
    ignores: on("ignore"),
    isReadyAtOnce: all("sdnotify").at(-1) === "conmon",
  };
}

const DAEMON: DockerLine = { kind: "daemon" };
const usage = (error: string): DockerLine => ({ kind: "usage", error });

/** Flags with all their values, and the remaining arguments. */
interface Line {
  readonly flags: Flags;
  readonly rest: readonly string[];
}

/** @param joins - whether a short flag may be joined with others and with its value, as in `-dp80:80` */
function readFlags(
  given: readonly string[],
  switches: ReadonlySet<string>,
  joins = false,
): Line | null {
  const args = [...given];
  const flags = new Map<string, string[]>();
  const set = (name: string, value: string) => flags.set(name, [...(flags.get(name) ?? []), value]);
  let at = 0;
  for (; at < args.length; at++) {
    const [, letter, tail] = (joins && /^-(\w)([^=].*)/s.exec(args[at] ?? "")) || [];
    if (letter && tail) args.splice(at, 1, `-${letter}`, switches.has(letter) ? `-${tail}` : tail);
    const arg = args[at] ?? "";
    if (arg === "--") {
      at++;
      break;
    }
    if (!arg.startsWith("-") || arg === "-") break;
    const name = arg.replace(/^--?/, "");
    const equals = name.indexOf("=");
    if (equals >= 0) set(name.slice(0, equals), name.slice(equals + 1));
    else if (switches.has(name)) set(name, "true");
    else if (!arg.startsWith("--") && [...name].every((letter) => switches.has(letter))) {
      for (const letter of name) set(letter, "true");
    } else {
      const value = args[++at];
      if (value === undefined) return null;
      set(name, value);
    }
  }
  return { flags, rest: args.slice(at) };
}

function readCommand(command: string, { flags, rest }: Line): DockerLine {
  const value = (...names: string[]) => names.flatMap((name) => flags.get(name) ?? []).at(-1);
  const on = (...names: string[]) => (value(...names) ?? "false") !== "false";
  const done = (made: DockerCommand): DockerLine => ({ kind: "command", command: made });
  const [first] = rest;
  if (LOOKS.has(command) && !(command === "logs" && on("f", "follow"))) {
    const named =
      command === "inspect" || command === "logs" || command === "port" || command === "top";
    return done({ command: "look", names: named ? rest : [] });
  }
  if (first === undefined) return usage(`"docker ${command}" requires an argument`);
  switch (command) {
    case "run":
      return done(readRun({ flags, rest }, first));
    case "create":
      return done({ ...readRun({ flags, rest }, first), createOnly: true });
    case "start":
      return done({ command, names: rest, attach: on("a", "attach") });
    case "stop":
    case "restart": {
      const seconds = Number(value("t", "time") ?? STOP_GRACE / SECOND);
      if (!Number.isInteger(seconds)) return usage(`invalid value for --time`);
      return done({ command, names: rest, grace: Math.max(0, seconds) * SECOND });
    }
    case "kill":
      return done({ command, names: rest, signal: signalName(value("s", "signal") ?? "KILL") });
    case "rm":
      return done({ command, names: rest, force: on("f", "force") });
    case "rmi":
      return done({ command, images: rest.map(imageReference) });
    case "pull":
      return done({ command, image: imageReference(first) });
    case "wait":
    case "attach":
    case "logs":
      return done({ command: "follow", name: first });
    default:
      return { kind: "other", command };
  }
}

function readRun({ flags, rest }: Line, image: string): DockerRun {
  const all = (...names: string[]) => names.flatMap((name) => flags.get(name) ?? []);
  const on = (...names: string[]) => (all(...names).at(-1) ?? "false") !== "false";
  const entrypoint = all("entrypoint").slice(-1);
  const argv = [...entrypoint, ...rest.slice(1)];
  return {
    command: "run",
    ...(argv.length === 0 ? {} : { argv }),
    name: all("name").at(-1) ?? null,
    image: imageReference(image),
    detach: on("d", "detach"),
    remove: on("rm"),
    restart: restartPolicy(all("restart").at(-1) ?? "no"),
    ports: all("p", "publish").flatMap(hostPort),
    hostNetwork: all("net", "network").at(-1) === "host",
    signalProxy: (all("sig-proxy").at(-1) ?? "true") !== "false" && !on("t", "tty"),
  };
}

/** Parses `80:80` or `127.0.0.1:80:80/tcp`. Ports that docker chooses itself are not modelled. */
function hostPort(text: string): number[] {
  const parts = text.replace(/\/(tcp|udp)$/, "").split(":");
  const port = Number(parts.at(-2));
  return parts.length > 1 && Number.isInteger(port) && port > 0 ? [port] : [];
}

function restartPolicy(text: string): RestartPolicy {
  const [name, most] = text.split(":");
  switch (name) {
    case "always":
    case "unless-stopped":
      return { name, most: 0 };
    case "on-failure":
      return { name, most: Number.parseInt(most ?? "0", 10) || 0 };
    default:
      return NO_RESTART;
  }
}

/** Converts `9`, `KILL` and `SIGKILL` to `SIGKILL`. */
function signalName(text: string): string {
  const name = text.toUpperCase().replace(/^SIG/, "");
  const numbers: Readonly<Record<string, string>> = {
    "1": "HUP",
    "2": "INT",
    "9": "KILL",
    "15": "TERM",
  };
  return `SIG${numbers[name] ?? name}`;
}
