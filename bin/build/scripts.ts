/** Turns the modules that the bundler has made into the scripts that `bin/start/load.ts` runs. */
import { isBuiltin } from "node:module";
import { Script } from "node:vm";
import { parse } from "es-module-lexer/minimal";
import type { OutputChunk } from "rolldown";

/** V8 scans a whole script before it runs any of it, so a larger chunk gets a script of its own. In characters. */
const SHARED_CHUNK_MAX = 100_000;

/** The lexer's marks for an import statement and for `import.meta`. */
const [STATIC, META] = [-1, -2];

/**
 * Makes a function of each chunk. Imports become constants, which V8 need not check at each use. So no module may assign to
 * one of its exports later, and chunks must not import each other in a cycle.
 */
export class Linker {
  readonly #chunks: ReadonlyMap<string, OutputChunk>;
  /** The bundler's own list also has what a chunk may `require`. */
  readonly #imports: ReadonlyMap<string, readonly string[]>;
  /** The chunks with a top-level `await`. */
  readonly #waiting: ReadonlySet<string>;

  constructor(chunks: readonly OutputChunk[]) {
    this.#chunks = new Map(chunks.map((chunk) => [chunk.fileName, chunk]));
    this.#imports = new Map(chunks.map((chunk) => [chunk.fileName, importsOf(chunk)]));
    this.#waiting = new Set(chunks.filter(hasTopLevelAwait).map(({ fileName }) => fileName));
  }

  /** By the names of their files, the texts of the scripts. Each is an object with a function for each chunk. */
  scripts(): Map<string, string> {
    const groups = Map.groupBy(this.#chunks.values(), ({ code, fileName }) =>
      code.length > SHARED_CHUNK_MAX ? fileName : "shared.js",
    );
    const scripts = new Map<string, string>();
    for (const [name, own] of groups) {
      const functions = own.map((chunk) => {
        const keyword = this.#waiting.has(chunk.fileName) ? "async function" : "function";
        const body = bodyOf(chunk, (target) => this.awaitedBy(target));
        return `"${chunk.fileName}": ${keyword} ($link, $load, $meta) {${body}}`;
      });
      scripts.set(name, inAscii(`({${functions.join(",\n")}})\n`));
    }
    return scripts;
  }

  /** What cannot be linked at once when a chunk runs: packages, and chunks with a top-level `await`. In the order of their use. */
  awaitedBy(file: string): string[] {
    const [open, done] = [new Set<string>(), new Set<string>()];
    const visit = (name: string): void => {
      if (done.has(name)) return;
      if (open.has(name)) throw new Error(`${name} imports itself through other chunks`);
      open.add(name);
      for (const next of this.#imports.get(name) ?? []) visit(next);
      done.add(name);
    };
    visit(file);
    return [...done].flatMap((name) => {
      if (this.#chunks.has(name)) return this.#waiting.has(name) ? `./${name}` : [];
      return isBuiltin(name) ? [] : name;
    });
  }
}

const importsOf = ({ code }: OutputChunk): string[] =>
  parse(code)[0].flatMap(({ d, n = "" }) => (d === STATIC ? n.replace(/^\.\//, "") : []));

/** Only a parser can tell. */
function hasTopLevelAwait(chunk: OutputChunk): boolean {
  if (!/\bawait\b/.test(chunk.code)) return false;
  const body = bodyOf(chunk, () => []);
  try {
    new Script(`(function () {${body}})`);
    return false;
  } catch {
    // Any other mistake throws again.
    return Boolean(new Script(`(async function () {${body}})`));
  }
}

function bodyOf({ code }: OutputChunk, awaitedBy: (file: string) => string[]): string {
  const [imports, exported] = parse(code);
  const variables = new Set(code.match(/(?<=^let )[\w$]+/gm));
  const live = exported.find(({ ln = "" }) => variables.has(ln));
  if (live !== undefined)
    throw new Error(`${live.ln} is exported with let; export a function instead`);
  const edits: [from: number, to: number, text: string][] = [];
  for (const { d, n = "", ss, se, e } of imports) {
    if (d === STATIC) edits.push([ss, se, linkOf(code.slice(ss, se), n)]);
    else if (d === META) edits.push([ss, se, "$meta"]);
    else {
      edits.push([ss, ss + "import".length, "$load"]);
      if (n.startsWith("./")) edits.push([e, e, `, ${JSON.stringify(awaitedBy(n.slice(2)))}`]);
    }
  }
  for (const { n, s } of exported)
    if (n === "default" && code.endsWith("\nexport ", s))
      edits.push([s - "export ".length, s + n.length, "const $export_default ="]);
  let [body, from] = ["", 0];
  for (const [start, end, text] of edits.sort(([a], [b]) => a - b)) {
    body += code.slice(from, start) + text;
    from = end;
  }
  body = (body + code.slice(from)).replace(/^#!.*|(?:^|\n)export \{.*\};\s*$/g, "");
  const returned = exported.map(({ n, ln }) => `${n}: ${ln ?? `$export_${n}`}`).join(", ");
  const folder = /\b__dirname\b/.test(body) ? "const __dirname = $meta.dirname;" : "";
  return `"use strict";${folder}\n${body}\nreturn { ${returned} };\n`;
}

/** @param statement - such as `import a, { b as c } from "x"`, or `export { b as c } from "x"` */
function linkOf(statement: string, specifier: string): string {
  const found =
    /^(import|export) (?:([\w$]+),? )?(?:\* as ([\w$]+) |\{([^}]*)\} )?(?:from )?"/.exec(statement);
  if (found === null) throw new Error(`cannot link ${statement}`);
  const [, verb, first, namespace, list = ""] = found;
  const prefix = verb === "export" ? "$export_" : "";
  const names = [...list.matchAll(/([\w$]+)(?: as ([\w$]+))?/g)].map(
    ([, own, local = own]) => `${own}: ${prefix}${local}`,
  );
  if (first !== undefined) names.push(`default: ${first}`);
  const module = `$link("${specifier}")`;
  return `${namespace ? `const ${prefix}${namespace} = ${module};` : ""}const { ${names.join(", ")} } = ${module}`;
}

/** Latin-1 is read several times faster than UTF-8. The escapes mean the same everywhere but in `String.raw`. */
const inAscii = (code: string): string =>
  code.replace(
    /[\u0080-\uffff]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
