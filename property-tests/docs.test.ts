import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { Command } from "commander";
import { expect, test } from "vitest";
import { wholeProgram } from "../bin/commands/program.js";
import { scenarioNames } from "../bin/input/scenarios.js";
import { parseScenario } from "../sim/index.js";
import { readBeside } from "../sim/scenario/index.js";

const root = resolve(dirname(fileURLToPath(import.meta.url)), "..");
const read = (file: string): string => readFileSync(join(root, file), "utf8");
const filesIn = (folder: string): string[] =>
  readdirSync(join(root, folder), { recursive: true }).map((name) => `${folder}/${name}`);
/** The design notes beside the code. */
const notes = [
  "core",
  "sim",
  "viz",
  "adapters",
  "check",
  "bin",
  "property-tests",
  "bench",
  "scenarios",
]
  .flatMap(filesIn)
  .filter((name) => name.endsWith("/README.md"));
const pages = ["README.md", "CONTRIBUTING.md", ...filesIn("docs"), ...notes]
  .filter((name) => name.endsWith(".md"))
  .map((file) => ({ file, text: read(file) }));

const FENCE = /^```(\w*)\n([\s\S]*?)^```$/gm;
const SAVED_FILE = /[Ss]ave it as `.+`:\n\n```\w+\n[\s\S]*?^```$/gm;
const prose = (text: string): string => text.replace(FENCE, "");

/** Anchors of a page's headings, as GitHub makes them. */
function anchorsOf(text: string): Set<string> {
  const anchors = new Set<string>();
  for (const [, heading = ""] of prose(text).matchAll(/^#+ (.+)$/gm)) {
    const words = heading.toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, "");
    const anchor = words.trim().replaceAll(" ", "-");
    let name = anchor;
    for (let n = 1; anchors.has(name); n++) name = `${anchor}-${n}`;
    anchors.add(name);
  }
  return anchors;
}

/** Targets of relative links and pictures. */
function linksOf(text: string): string[] {
  return [...prose(text).matchAll(/\]\(([^)\s]+)\)/g)]
    .map(([, target = ""]) => target)
    .filter((target) => !/^[a-z]+:/.test(target));
}

test("every relative link leads to a file, and every anchor to a heading", () => {
  const broken = pages.flatMap(({ file, text }) =>
    linksOf(text)
      .filter((link) => {
        const [path = "", anchor] = link.split("#");
        const target = path === "" ? file : relative(root, resolve(root, dirname(file), path));
        if (!existsSync(join(root, target))) return true;
        return anchor !== undefined && !anchorsOf(read(target)).has(anchor);
      })
      .map((link) => `${file}: ${link}`),
  );
  expect(broken).toEqual([]);
});

test("every relative link leads to a file that the package contains", () => {
  const packed =
    /^(docs|samples|scenarios|schemas)(\/|$)|(^|\/)README\.md$|^(CHANGELOG\.md|CONTRIBUTING\.md|LICENSE)$/;
  const missing = pages.flatMap(({ file, text }) =>
    linksOf(text)
      .filter((link) => !link.startsWith("#"))
      .filter((link) => !packed.test(join(dirname(file), link.replace(/#.*/, ""))))
      .map((link) => `${file}: ${link}`),
  );
  expect(missing).toEqual([]);
});

test("the manual's index links to every page", () => {
  const linked = new Set(linksOf(read("docs/README.md")).map((link) => `docs/${link}`));
  const missing = filesIn("docs").filter((file) => file.endsWith(".md") && !linked.has(file));
  expect(missing).toEqual(["docs/README.md"]);
});

test("the manual has at most 55,000 words, so that a reader can finish it", () => {
  const manual = pages.filter(({ file }) => file.startsWith("docs/"));
  const words = manual.flatMap(({ text }) => text.match(/\S+/g) ?? []);
  expect(words.length).toBeLessThanOrEqual(55_000);
});

test("the pages state the present, and leave dates and versions of Orrery to the changelog", () => {
  const releases = new Set(read("CHANGELOG.md").match(/(?<=^## )\d+\.\d+\.\d+/gm));
  // Other programs have such versions too, which follow their names: "raft-wal 0.4.0", or a cell of a table.
  const version =
    /(?:\b(?:Orrery|version|releases?|of|in|to|since|before|from|than|after) |orrery-)(\d+\.\d+\.\d+)/g;
  const history = pages.flatMap(({ file, text }) => {
    const versions = [...text.matchAll(version)].filter(([, number = ""]) => releases.has(number));
    const dates = prose(text).matchAll(/\b20(?:2[6-9]|[3-9]\d)-\d\d-\d\d\b/g);
    return [...versions, ...dates].map(([found]) => `${file}: ${found}`);
  });
  expect(releases).toContain("0.1.0");
  expect(history).toEqual([]);
});

test("each guide has a whole file, and a command with its uncut output", () => {
  const guides = pages.filter(({ file }) => file.startsWith("docs/guides/"));
  const lacking = guides.filter(({ text }) => {
    const hasOutput = /^```console\n(?:\$ .*\n)+[^`]/m.test(text);
    return text.match(SAVED_FILE) === null || !hasOutput || /^ *…$/m.test(text);
  });
  expect(guides.length).toBeGreaterThan(0);
  expect(lacking.map(({ file }) => file)).toEqual([]);
});

/** Code as written in a page: blocks, and spans within the text. */
function codeOf(text: string): { blocks: string[]; spans: string[] } {
  // The texts of --help also have sentences that begin with the program's name; its commands are indented.
  const blocks = [...text.matchAll(FENCE)].map(([, language, body = ""]) =>
    language === "text" ? body.replace(/^\S.*$/gm, "") : body,
  );
  const spans = [...prose(text).matchAll(/`([^`\n]+)`/g)].map(([, span = ""]) => span);
  return { blocks, spans };
}

/** Commands within lines of shell: without comments, and parted at `&&`, `;` and `|`. */
function commandsIn(code: string, program: string): string[][] {
  return code
    .replaceAll("\\\n", " ")
    .split("\n")
    .flatMap((line) => line.replace(/\s#.*$/, "").split(/\s(?:&&|\|)\s|;\s/))
    .map((command) => wordsOf(command.trim().replace(/^(?:\$ )?(?:npx )?/, "")))
    .filter(([first]) => first === program);
}

function wordsOf(command: string): string[] {
  return [...command.matchAll(/'([^']*)'|"([^"]*)"|(\S+)/g)].map(
    ([, single, double, plain]) => single ?? double ?? plain ?? "",
  );
}

/** Commands that pass the options after their first word on to something else. */
const PASS_ON: readonly string[] = ["ctl", "ssh"];

/** What is wrong with a command line of `orrery`; null if nothing is. Words in capitals are placeholders. */
function mistakeIn(program: Command, words: readonly string[]): string | null {
  const options = [...program.options];
  let command = program;
  for (const word of words) {
    if (PASS_ON.includes(command.name()) || word === "--") return null;
    const [flag = ""] = word.split("=");
    if (word === "--help" || word === "-h") continue;
    if (/^--?[a-z]/.test(word)) {
      if (!options.some(({ long, short }) => flag === long || flag === short)) {
        return `${command.name()} has no option ${flag}`;
      }
      continue;
    }
    const child = command.commands.find((one) => one.name() === word);
    if (child !== undefined) {
      command = child;
      options.push(...child.options);
    } else if (command === program && /^[a-z]/.test(word)) return `no command ${word}`;
    if (/^(scenarios|docs)\/[^*A-Z]+$/.test(word) && !existsSync(join(root, word))) {
      return `no file ${word}`;
    }
  }
  const [name, scenario = ""] = words;
  const takesScenario = name === "run" || name === "check" || name === "serve";
  if (
    takesScenario &&
    /^[a-z0-9][a-z0-9/-]*$/.test(scenario) &&
    !scenarioNames().includes(scenario)
  ) {
    return `no scenario ${scenario}`;
  }
  return null;
}

test("every command line of orrery names commands, options and files that exist", async () => {
  const program = await wholeProgram();
  const wrong = pages.flatMap(({ file, text }) => {
    const { blocks, spans } = codeOf(text);
    return [...blocks, ...spans]
      .flatMap((code) => commandsIn(code, "orrery"))
      .map((words) => ({ words, mistake: mistakeIn(program, words.slice(1)) }))
      .filter(({ mistake }) => mistake !== null)
      .map(({ words, mistake }) => `${file}: ${words.join(" ")}: ${mistake}`);
  });
  expect(wrong).toEqual([]);
});

test("every npm script that the pages mention exists", () => {
  const { scripts } = JSON.parse(read("package.json")) as { scripts: Record<string, string> };
  const wrong = pages.flatMap(({ file, text }) =>
    [...text.matchAll(/npm run (?:-s |--silent )?([\w:-]+)/g)]
      .map(([, name = ""]) => name)
      .filter((name) => !(name in scripts))
      .map((name) => `${file}: npm run ${name}`),
  );
  expect(wrong).toEqual([]);
});

test("every path of the project that the pages mention exists", () => {
  const path = /^(core|sim|adapters|viz|check|property-tests|bench|bin|scenarios)(\/[\w@.-]+)+\/?$/;
  const wrong = pages.flatMap(({ file, text }) =>
    codeOf(text)
      .spans.filter((span) => path.test(span) && !/[A-Z]{3}/.test(span))
      .filter((span) => !existsSync(join(root, span)))
      .map((span) => `${file}: ${span}`),
  );
  expect(wrong).toEqual([]);
});

test("every complete scenario in the pages is valid", () => {
  const readFile = readBeside(join(root, "property-tests/examples/scenario.yaml"));
  const scenarios = pages.flatMap(({ file, text }) =>
    [...text.matchAll(FENCE)]
      .filter(([, language, body = ""]) => language === "yaml" && body.startsWith("orrery: 1"))
      .map(([, , body = ""]) => parseScenario(body, { file, readFile })),
  );
  expect(scenarios.length).toBeGreaterThan(0);
  expect(scenarios.flatMap((parsed) => (parsed.ok ? [] : parsed.diagnostics))).toEqual([]);
});

/** Sources of the examples, with imports as a user of the package writes them. */
function examples(): string[] {
  const folder = join(root, "property-tests/examples");
  return readdirSync(folder).map((name) =>
    readFileSync(join(folder, name), "utf8")
      .replaceAll('"../../check/index.js"', '"orrery"')
      .replace(/"\.\.\/\.\.\/(\w+)\/index\.js"/g, '"orrery/$1"')
      .replaceAll('"../index.js"', '"orrery/property-tests"'),
  );
}

test("code in the pages is that of the tested examples", () => {
  const sources = examples();
  // The files of Start and of the guides are run as they are printed, by .ci/manual.ts.
  const blocks = pages.flatMap(({ text }) => [...text.replace(SAVED_FILE, "").matchAll(FENCE)]);
  const written = blocks.filter(([, language]) => language === "ts").map(([, , body = ""]) => body);
  expect(written.length).toBeGreaterThan(0);
  expect(read("docs/reference/daemons.md")).toContain(read("property-tests/examples/rebooter.mjs"));
  expect(written.filter((code) => !sources.some((source) => source.includes(code)))).toEqual([]);
});

test("each entry point begins with an example that compiles", () => {
  const sources = examples();
  const entries = ["core", "sim", "adapters", "viz", "property-tests", "check"];
  const untested = entries.filter((entry) => {
    const [comment = ""] = /^\/\*\*[\s\S]*?\*\//.exec(read(`${entry}/index.ts`)) ?? [];
    const [, , code = ""] = [...comment.replace(/^ \* ?/gm, "").matchAll(FENCE)][0] ?? [];
    return code === "" || !sources.includes(code);
  });
  expect(untested).toEqual([]);
});
