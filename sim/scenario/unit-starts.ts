/** Finds the containers that the units of a config start. A host reads the same commands again when it runs them. */
import { posix } from "node:path";
import { parseModern } from "../../core/models/container/index.js";
import type { FirstBoot } from "../../core/models/ignition/index.js";
import { parseEnvironmentFile, parseUnitFile } from "../../core/models/systemd/index.js";
import { unitsOfFirstBoot } from "./resolve/first-boot.js";

/** A command of a unit that starts containers. */
type Command = { readonly unit: string; readonly isDetached?: boolean } & (
  | { readonly kind: "image"; readonly image: string; readonly ports: readonly number[] }
  /** Only a run can tell which image this word means. */
  | { readonly kind: "computed"; readonly word: string }
  /** The containers are in a file of another format, which this option of a check takes. */
  | { readonly kind: "file"; readonly option: "--compose" | "--manifests" }
);

/** Such a command, with what its unit says about its life. */
export type Start = Command & {
  /** Whether the container is meant to end, as a migration is. */
  readonly isJob: boolean;
  /** Whether systemd starts the unit again after a kill. */
  readonly restarts: boolean;
};

type Variables = Map<string, string>;

/** A word with its quotes, or an operator of the shell. */
const TOKEN = /(?:"(?:\\.|[^"\\])*"|'[^']*'|\$\([^)]*\)|[^\s;&|()"'])+|[;&|()\n]/gs;
const VARIABLE = /\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)/g;
const ENGINE = /(?:^|\/)(?:docker|podman)(?:-compose)?$/;

const unquoted = (word: string): string =>
  word.replace(/"((?:\\.|[^"\\])*)"|'([^']*)'/gs, (_, double, single) => double ?? single);

const tokensOf = (text: string): string[] => text.match(TOKEN) ?? [];

/** In the order of the config's files. A masked unit starts nothing. */
export function startsIn(firstBoot: FirstBoot): Start[] {
  const { files, links } = firstBoot;
  const masked = Object.keys(links).filter((path) => links[path] === "/dev/null");
  const all = unitsOfFirstBoot(firstBoot).filter(
    ({ unit }) => unit.endsWith(".service") && !masked.some((path) => path.endsWith(`/${unit}`)),
  );
  return [...new Set(all.map(({ unit }) => unit))].flatMap((unit) => {
    // A drop-in's path is longer than its unit's, so it comes later.
    const options = all
      .filter((file) => file.unit === unit)
      .sort((a, b) => (a.path < b.path ? -1 : 1))
      .flatMap(({ text }) => parseUnitFile(text, unit).options);
    const valuesOf = (key: string): string[] => {
      const values = options.filter((option) => option.key === key).map(({ value }) => value);
      return values.slice(values.lastIndexOf("") + 1);
    };
    const variables: Variables = new Map([
      ...parseEnvironmentFile(valuesOf("Environment").flatMap(tokensOf).map(unquoted).join("\n")),
      ...valuesOf("EnvironmentFile").flatMap((path) =>
        parseEnvironmentFile(files[path.replace(/^-/, "")] ?? ""),
      ),
    ]);
    const reader = new CommandReader(unit, files, variables);
    const isOneshot = valuesOf("Type").at(-1) === "oneshot";
    const restarts = /^(?:always|on-(?:failure|abnormal|abort))$/.test(
      valuesOf("Restart").at(-1) ?? "",
    );
    return ["ExecStartPre", "ExecStart", "ExecStartPost"]
      .flatMap(valuesOf)
      .flatMap((line) => reader.read(withUnitNames(line.replace(/^[-@+!:]+/, ""), unit)))
      .map((command) => ({ ...command, restarts, isJob: isOneshot && !command.isDetached }));
  });
}

/** The instance of a template is not known here, so `%i` stays. */
function withUnitNames(line: string, unit: string): string {
  const name = posix.parse(unit).name;
  return line
    .replaceAll("%p", name.replace(/@.*/, ""))
    .replaceAll("%N", name)
    .replaceAll("$$", "$");
}

/** Reads the commands of one unit, and those of the scripts that they name. */
class CommandReader {
  readonly #scripts = new Set<string>();

  constructor(
    private readonly unit: string,
    private readonly files: FirstBoot["files"],
    private readonly variables: Variables,
  ) {}

  read(text: string): Command[] {
    const commands: string[][] = [[]];
    for (const token of tokensOf(text.replace(/^\s*#.*/gm, "").replaceAll("\\\n", " "))) {
      if (/^[;&|()\n]$/.test(token)) commands.push([]);
      else commands.at(-1)?.push(token);
    }
    return commands.flatMap((tokens) =>
      this.#startsOf(tokens.flatMap((each) => this.#expand(each))),
    );
  }

  /** A variable without quotes may stand for several flags. An unknown one stays as it is. */
  #expand(token: string): string[] {
    const text = unquoted(token).replace(
      VARIABLE,
      (whole, braced, fallback, bare) => this.variables.get(braced ?? bare) ?? fallback ?? whole,
    );
    return token.startsWith("$") ? tokensOf(text).map(unquoted) : [text];
  }

  #startsOf(words: readonly string[]): Command[] {
    const [, name, value = ""] = /^(?:export )?(\w+)=(.*)$/s.exec(words.join(" ")) ?? [];
    const engine = words.findIndex((word) => ENGINE.test(word));
    if (engine >= 0) return this.#startsOfEngine(words.slice(engine));
    if (name !== undefined) this.variables.set(name, value);
    return words.flatMap((word, i) => {
      if (/^-\w*c$/.test(words[i - 1] ?? "")) return this.read(word);
      const script = this.files[word];
      const isScript = script?.startsWith("#!") || /sh$/.test(words[i - 1] ?? "");
      if (script === undefined || !isScript || this.#scripts.has(word)) return [];
      this.#scripts.add(word);
      return this.read(script);
    });
  }

  #startsOfEngine([engine = "", ...args]: readonly string[]): Command[] {
    const { unit } = this;
    if (engine.endsWith("compose") || args[0] === "compose")
      return args.includes("up") ? [{ unit, kind: "file", option: "--compose" }] : [];
    if (/^(?:kube play|play kube)\b/.test(args.join(" ")))
      return [{ unit, kind: "file", option: "--manifests" }];
    const command = parseModern(args, "")?.command;
    if (command?.command !== "run") return [];
    const { image, ports, detach: isDetached, argv = [] } = command;
    const word = image.replace(/:latest$/, "");
    if (!/[$%]/.test(image)) return [{ unit, kind: "image", image, ports, isDetached }];
    // An unknown variable before more flags or an image has only flags, or nothing.
    const later = /^\$\{?\w+\}?$/.test(word) && /^-|^\w\S*[:/]/.test(argv[0] ?? "");
    return later
      ? this.#startsOfEngine([engine, "run", ...argv])
      : [{ unit, kind: "computed", word, isDetached }];
  }
}
