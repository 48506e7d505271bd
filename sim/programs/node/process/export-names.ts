/** The names that a module can import from a CommonJS file. They are needed before that file runs. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { outside } from "../../runtime/index.js";

/**
 * Returns exactly the names that this version of Node finds. Its lexer has no API, but it follows a re-export, also one that
 * never runs. Node takes CommonJS only from files, and keeps the result for ever.
 */
export async function namesByNode(path: string): Promise<string[]> {
  const folder = outside(() => mkdtempSync(join(tmpdir(), "orrery-")));
  try {
    const probe = join(folder, "names.cjs");
    const text = `if (module === null) module.exports = require(${JSON.stringify(path)});`;
    outside(() => writeFileSync(probe, text));
    return Object.keys(await import(pathToFileURL(probe).href));
  } finally {
    outside(() => rmSync(folder, { recursive: true }));
  }
}

/** Guesses generously, for the user's files. They may change between runs, or be in a language that Node's lexer skips. */
export function namesIn(text: string): string[] {
  const lists = text.matchAll(/exports\.[\w$]+|exports, *["'][\w$]+|exports *= *\{[\s\S]*/g);
  return [...lists].flatMap(([list]) => list.slice("exports".length).match(/[\w$]+/g) ?? []);
}

/** The value of such a name. As in Node, it is undefined if it is inherited or its getter throws. */
export function exportOf(exports: unknown, name: string): unknown {
  if (name === "default" || name === "module.exports") return exports;
  try {
    return Object.hasOwn(Object(exports), name) ? Object(exports)[name] : undefined;
  } catch {
    return undefined;
  }
}
