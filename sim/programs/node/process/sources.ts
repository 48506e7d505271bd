import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import Module from "node:module";
import { basename, dirname, extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { compileFunction } from "node:vm";
import { registerTsx } from "../../../simulation/index.js";
import { noteSourceMap } from "../../runtime/index.js";

/** A file of a program, as JavaScript or JSON. */
export interface Source {
  readonly format: "module" | "commonjs" | "json";
  readonly text: string;
}

/** What newer versions of Node have. */
const newer = Module as {
  readonly registerHooks?: (hooks: { readonly load: unknown }) => void;
  readonly stripTypeScriptTypes?: (text: string, options: { readonly mode: string }) => string;
};

const MARK = "?orrery-source";

/** Turns what the loaders before it made of a file into a module that exports this as text. */
const AS_TEXT = `({ format, source }) => ({
  format: "module",
  shortCircuit: true,
  source: "export default " + JSON.stringify({ format, text: Buffer.from(source ?? "").toString() }),
})`;
const HOOK = `(url, context, next) => {
  if (!url.includes("${MARK}")) return next(url, context);
  const loaded = next(url.split("${MARK}")[0], context);
  return loaded instanceof Promise ? loaded.then(${AS_TEXT}) : (${AS_TEXT})(loaded);
}`;

let isHooked = false;
/** Makes each URL new, because Node would not read a changed file again. */
let translations = 0;

/** Asks Node's loaders, the user's among them, for the JavaScript of a file in another language. */
async function translate(url: string): Promise<Source> {
  if (!isHooked) {
    isHooked = true;
    await registerTsx(url);
    const hook = `data:text/javascript,${encodeURIComponent(`export const load = ${HOOK}`)}`;
    if (newer.registerHooks === undefined) Module.register(hook);
    else newer.registerHooks({ load: (await import(hook)).load });
  }
  const { format, text } = (await import(`${url}${MARK}${++translations}`)).default as {
    format: string;
    text: string;
  };
  noteSourceMap(url, text);
  if (format.startsWith("commonjs")) return { format: "commonjs", text };
  if (!format.endsWith("typescript")) return { format: "module", text };
  const mode = Reflect.get(process.features, "typescript") === "transform" ? "transform" : "strip";
  return { format: "module", text: newer.stripTypeScriptTypes?.(text, { mode }) ?? text };
}

function isInModulePackage(path: string): boolean {
  const folder = dirname(path);
  const file = join(folder, "package.json");
  if (existsSync(file)) return /"type"\s*:\s*"module"/.test(readFileSync(file, "utf8"));
  return folder !== path && isInModulePackage(folder);
}

/** Without a declared type, a file is CommonJS unless it has the syntax of a module, as in Node 22. */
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
