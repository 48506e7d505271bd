import { parseCommands, parseUnitName, type UnitOption } from "../../core/models/systemd/index.js";

/** A setting in a unit that systemd accepts but doesn't carry out as written. */
export interface UnitTrap {
  readonly line: number;
  readonly message: string;
  /** The program may want exactly this text. */
  readonly isGuess: boolean;
}

/** Finds shell syntax and formats of `date` and `printf` in the options of a unit file. */
export function unitTraps(name: string, options: readonly UnitOption[]): UnitTrap[] {
  const unit = parseUnitName(name.replace("@.", "@i."));
  if (unit === null) return [];
  return options.flatMap(({ key, value, line }) => {
    const mistakes: string[] = [];
    const guesses = typographyTraps(key, value);
    if (key === "Environment") guesses.push(...environmentTraps(value));
    if (/^Exec[A-Z]/.test(key)) {
      guesses.push(...formatTraps(value));
      for (const { argv } of parseCommands(value, unit, CONTEXT).commands) {
        const messages = MAY_START_SHELL.test(argv[0] ?? "") ? guesses : mistakes;
        messages.push(...commandTraps(key, value, argv));
      }
    }
    return [...guesses, ...mistakes].map((message, i) => ({
      line,
      message,
      isGuess: i < guesses.length,
    }));
  });
}

/** Programs that may pass their arguments on to a shell. */
const MAY_START_SHELL = /(?:^|\/)(?:ssh|docker|podman|rkt|su|runuser|watch|toolbox)$/;

const CONTEXT = { hostname: "host", machineId: "0", bootId: "0" };

/** Quotes, dashes and spaces as word processors and web pages write them. */
function typographyTraps(key: string, value: string): string[] {
  if (!/^(?:Exec|Environment)/.test(key)) return [];
  const quote = /[\u201c\u201d\u201e\u2018\u2019]/.exec(value)?.[0];
  if (quote !== undefined) {
    return [
      `found ${quote}, a typographic quote, which systemd treats as an ordinary character. Write " or '.`,
    ];
  }
  if (/[\u00a0\u2007\u202f]/.test(value)) {
    return ["found a no-break space, which systemd takes for a letter. Write an ordinary space."];
  }
  const dash = /(?:^|\s)([\u2010-\u2015][\w-]*)/.exec(value)?.[1];
  if (dash === undefined) return [];
  return [
    `found ${dash} with a typographic dash, which programs don't recognize as an option. Write -.`,
  ];
}

/** The rules of Traefik quote with backticks, which must reach it unchanged: Host(`a`,`b`). */
const withoutRules = (text: string): string => text.replace(/\w\(`[^`]*`(?:, ?`[^`]*`)*\)/g, "");

/** systemd expands neither variables nor commands here. */
function environmentTraps(value: string): string[] {
  const found = /(?<!\$)\$(?:\{?[A-Za-z_]\w*\}?|\([^)]*\)?)|`[^`]*`/.exec(withoutRules(value))?.[0];
  if (found === undefined) return [];
  return [
    `found ${found}, which Environment= does not expand. Write the value, or set the variable in a script.`,
  ];
}

/** `%H` in the format of `date` is a specifier of systemd first. */
function formatTraps(value: string): string[] {
  const tool = /\b(date|printf|strftime|stat)\b[^|;&]{0,200}?(?<!%)(?:%%)*(%[A-Za-z])/.exec(value);
  if (tool === null) return [];
  const [, program = "", found = ""] = tool;
  return [
    `found ${found} for ${program}, which systemd replaces as a specifier. Write %${found} instead.`,
  ];
}

const SHELLS = /^(?:ba|da|z|k|a)?sh$/;
const BUILTINS: ReadonlySet<string> = new Set(
  "cd source . exec export set unset if for while until case ulimit umask eval alias trap [[ {".split(
    " ",
  ),
);
const TAKES_FILES = /^(?:rm|cp|mv|ls|cat|chown|chmod|mkdir|touch|tar|gzip|zip|find)$/;

function commandTraps(key: string, value: string, argv: readonly string[]): string[] {
  const [path = "", ...words] = argv;
  const program = path.slice(path.lastIndexOf("/") + 1);
  if (BUILTINS.has(program)) return [noShell(key, program, "is a shell builtin")];
  if (path.endsWith(";")) return [noShell(key, path, "is treated as a program name")];
  if (SHELLS.test(program)) return scriptTraps(key, value, words);
  // A quoted word is meant as it is written.
  const written = new Set(value.split(/\s+/));
  const bare = words.filter((word) => written.has(word));
  const redirect = bare.find((word) => /^(?:\d?>>?(?:&\d)?|&>>?|<<?)\S*$/.test(word));
  const operator = bare.find((word) => /^(?:\|\|?|&&?)$/.test(word) || /^[^'"$]+;$/.test(word));
  const expansion = bare.find((word) => /\$\(|`|\$\{\w+[^\w}]/.test(withoutRules(word)));
  const glob = TAKES_FILES.test(program)
    ? bare.find((word) => /^[/.]\S*(?:[*?]|\{[^{}]*,[^{}]*\})/.test(word))
    : null;
  const home = bare.find((word) => /^~[a-z_]*(?:\/|$)/.test(word));
  const comment = bare.find((word) => word === "#");
  const found = redirect ?? operator ?? expansion ?? glob ?? home ?? comment;
  return found == null ? [] : [noShell(key, found, `is passed to ${program} unchanged`)];
}

function noShell(key: string, found: string, what: string): string {
  return `found ${found}, which ${what}, because systemd starts no shell. Write ${key}=/bin/sh -c '…'.`;
}

/** Only the word behind `-c` is the script. */
function scriptTraps(key: string, value: string, words: readonly string[]): string[] {
  const at = words.findIndex((word) => /^-[a-z]*c$/.test(word));
  const script = words[at + 1];
  if (at < 0 || script === undefined || words.length <= at + 2) return [];
  const nested = /-[a-z]*c\s+(?:"(?:[^"\\]|\\.)*"[^\s"]|'[^']*'[^\s'])/.test(value);
  if (nested) {
    return [
      "found quotes inside the quotes of the script, which end it. Use the other kind of quotes inside.",
    ];
  }
  if (/-[a-z]*c\s+['"]/.test(value)) return [];
  return [
    `found ${script} as the whole script, because only the first word after -c counts. Put quotes around the script: ${key}=/bin/sh -c '…'.`,
  ];
}
