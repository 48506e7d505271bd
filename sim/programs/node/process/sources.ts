import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { type LoadHookSync, registerHooks, stripTypeScriptTypes } from "node:module";
import { basename, dirname, extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { compileFunction } from "node:vm";
import { noteSourceMap } from "../../runtime/index.js";
import { needsVite, translateByVite } from "./vite.js";

/** A file of a program, as JavaScript or JSON. */
export interface Source {
  readonly format: "module" | "commonjs" | "json";
  readonly text: string;
}

const MARK = "?orrery-source";

/** Turns what the loaders before it made of a file into a module that exports this as text. */
const load: LoadHookSync = (url, context, next) => {
  const [path = url] = url.split(MARK);
  if (path === url) return next(url, context);
  const { format, source = "" } = next(path, context);
  const text = typeof source === "string" ? source : new TextDecoder().decode(source);
  const exported = JSON.stringify({ format, text });
  return { format: "module", shortCircuit: true, source: `export default ${exported}` };
};

let isHooked = false;
/** Makes each URL new, because Node would not read a changed file again. */
let translations = 0;

/** Asks Node's loaders, the user's among them, for the JavaScript of a file in another language. */
async function translate(url: string): Promise<Source> {
  if (needsVite(url)) {
    const text = await translateByVite(url);
    noteSourceMap(url, text);
    return { format: "module", text };
  }
  if (!isHooked) registerHooks({ load });
  isHooked = true;
  const { format, text } = (await import(`${url}${MARK}${++translations}`)).default as {
    format: string;
    text: string;
  };
  noteSourceMap(url, text);
  if (format.startsWith("commonjs")) return { format: "commonjs", text };
  if (!format.endsWith("typescript")) return { format: "module", text };
  return { format: "module", text: stripTypeScriptTypes(text) };
}

function isInModulePackage(path: string): boolean {
  const folder = dirname(path);
  const file = join(folder, "package.json");
  if (existsSync(file)) return /"type"\s*:\s*"module"/.test(readFileSync(file, "utf8"));
  return folder !== path && isInModulePackage(folder);
}

/** Without a declared type, a file is CommonJS unless it has the syntax of a module, as in Node. */
function hasModuleSyntax(text: string): boolean {
  try {
    compileFunction(text.replace(/^#!/, "//"));
    return false;
  } catch (error) {
    return /import|export|await|missing \) after/.test(String(error));
  }
}

/** Reads a file of the user's or of a package. */
export async function readSource(url: string): Promise<Source> {
  const path = fileURLToPath(url);
  const extension = extname(path);
  if (!existsSync(path)) {
    const error = new Error(`Cannot find module '${basename(path)}'`);
    throw Object.assign(error, { code: "ERR_MODULE_NOT_FOUND" });
  }
  if (!/^(\.[cm]?js|\.json|)$/.test(extension)) return translate(url);
  const text = readFileSync(path, "utf8").replace(/^\uFEFF/, "");
  if (extension === ".json") return { format: "json", text };
  const isModule =
    extension === ".mjs" ||
    (extension !== ".cjs" && (isInModulePackage(path) || hasModuleSyntax(text)));
  return { format: isModule ? "module" : "commonjs", text };
}

/** Adds the place to a syntax error in a file. Node names it only when it ends because of one. */
export function withPlace(error: unknown, path: string, { format, text }: Source): unknown {
  if (!(error instanceof SyntaxError)) return error;
  const check = ["--check", `--input-type=${format}`];
  const { stderr } = spawnSync(process.execPath, check, { input: text, encoding: "utf8", env: {} });
  const line = /^\[stdin\]:(\d+)/m.exec(stderr ?? "")?.[1] ?? 1;
  return new SyntaxError(`${error.message} (${basename(path)}:${line})`);
}
