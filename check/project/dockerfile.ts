/** What a Dockerfile says about the start of its image. It interprets no `RUN`. */
import { statSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { interpolate } from "../../sim/scenario/index.js";
import { orNothing } from "./files.js";
import { outerOf, type Place, placesOf } from "./places.js";

type Variables = Readonly<Record<string, string>>;

export interface Stage {
  /** The image from which it, or its first stage, is built. */
  readonly base: string;
  readonly workdir: string;
  readonly environment: Variables;
  readonly entrypoint?: readonly string[] | undefined;
  readonly command?: readonly string[] | undefined;
  /** Where its files come from. */
  readonly places: readonly Place[];
  readonly volumes: readonly string[];
}

export const emptyStage = (base: string): Stage => ({
  base,
  workdir: "/",
  environment: {},
  places: [],
  volumes: [],
});

interface Build {
  /** The absolute path of the folder. */
  readonly context: string;
  readonly target?: string | undefined;
  readonly args?: Variables | undefined;
}

const HEREDOC = /<<-?["']?(\w+)["']?(.*)\n[\s\S]*?\n\s*\1$/gm;
const WORD = /(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|\S)+/g;
const QUOTED = /"((?:\\.|[^"\\])*)"|'([^']*)'|\\(.)/g;

function instructionsOf(text: string): (readonly [keyword: string, rest: string])[] {
  const joined = text
    .replace(/\r\n?/g, "\n")
    .replace(/^[ \t]*#.*\n/gm, "")
    .replace(HEREDOC, "$2")
    .replace(/\\[ \t]*\n+/g, "");
  return [...joined.matchAll(/^[ \t]*(\w+)[ \t]+(.*\S)/gm)].map(([, keyword = "", rest = ""]) => [
    keyword.toUpperCase(),
    rest,
  ]);
}

/** Undefined unless the text is a list in JSON. */
function listOf(text: string): string[] | undefined {
  const list: unknown = orNothing(() => JSON.parse(text));
  return Array.isArray(list) ? list.map(String) : undefined;
}

const commandOf = (text: string): string[] => listOf(text) ?? ["/bin/sh", "-c", text];

function expanded(word: string, variables: Variables): string {
  const literal = (text: string): string => text.split("$").join("$$");
  const template = word.replace(
    QUOTED,
    (_, double?: string, single?: string, escaped = "") =>
      double?.replace(/\\(["\\$])/g, (_all, letter) => literal(letter)) ??
      literal(single ?? escaped),
  );
  return orNothing(() => interpolate(template, variables)) ?? template;
}

const pairOf = (word: string): [string, string] => {
  const [name = "", value = ""] = word.split(/=(.*)/s);
  return [name, value];
};

/** @param outerAt - finds a source on this machine */
function copied(
  words: readonly string[],
  workdir: string,
  outerAt: (source: string) => string | undefined,
): Place[] {
  const written = words.at(-1) ?? "";
  const target = posix.resolve(workdir, written);
  return words.slice(0, -1).flatMap((source) => {
    const outer = outerAt(source);
    if (outer === undefined) return [];
    const status = orNothing(() => statSync(outer));
    const isIntoFolder = /(?:\/|^\.)$/.test(written) || target === workdir;
    if (/[*?]/.test(source)) return { inner: target, outer: dirname(outer), isGuess: true };
    return !status?.isDirectory() && isIntoFolder
      ? placesOf(posix.join(target, posix.basename(source)), outer)
      : placesOf(target, outer);
  });
}

/** The stage that a build would end with; undefined if the text has no such stage. */
export function readDockerfile(text: string, { context, target, args }: Build): Stage | undefined {
  /** By their names, and by their numbers. */
  const stages = new Map<string, Stage>();
  let names: string[] = [];
  let [stage, count, hasOwnCommand] = [emptyStage(""), 0, false];
  const known: Record<string, string> = {};
  for (const [keyword, rest] of instructionsOf(text)) {
    const variables = { ...known, ...stage.environment };
    const all = (rest.match(WORD) ?? []).map((word) => expanded(word, variables));
    const plain = all.filter((word) => !word.startsWith("--"));
    const words = listOf(rest.replace(/^(?:--\S+\s+)*/, "")) ?? plain;
    const [first = "", ...others] = words;
    switch (keyword) {
      case "FROM":
        stage = stages.get(first.toLowerCase()) ?? emptyStage(first);
        names = [String(count++), ...others.slice(1).map((name) => name.toLowerCase())];
        hasOwnCommand = false;
        break;
      case "ARG":
        for (const [name, value] of all.map(pairOf))
          known[name] = args?.[name] ?? (value || (known[name] ?? ""));
        break;
      case "ENV": {
        const [name = "", ...value] = all;
        const pairs = name.includes("=") ? all.map(pairOf) : [[name, value.join(" ")]];
        stage = { ...stage, environment: { ...stage.environment, ...Object.fromEntries(pairs) } };
        break;
      }
      case "WORKDIR":
        stage = { ...stage, workdir: posix.resolve(stage.workdir, first) };
        break;
      case "CMD":
        stage = { ...stage, command: commandOf(rest) };
        hasOwnCommand = true;
        break;
      case "ENTRYPOINT":
        stage = { ...stage, entrypoint: commandOf(rest), ...(!hasOwnCommand && { command: [] }) };
        break;
      case "VOLUME":
        stage = { ...stage, volumes: [...stage.volumes, ...words] };
        break;
      case "ADD":
      case "COPY": {
        const from = all.find((word) => word.startsWith("--from="))?.slice("--from=".length);
        const outerAt = (source: string): string | undefined =>
          from === undefined
            ? join(context, source).replace(/\/$/, "")
            : outerOf(stages.get(from.toLowerCase())?.places ?? [], posix.resolve("/", source));
        stage = { ...stage, places: [...stage.places, ...copied(words, stage.workdir, outerAt)] };
      }
    }
    for (const name of names) stages.set(name, stage);
  }
  return stages.get(target?.toLowerCase() ?? String(count - 1));
}
