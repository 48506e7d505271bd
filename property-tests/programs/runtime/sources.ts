import { existsSync, readFileSync } from "node:fs";
import Module from "node:module";
import { dirname, extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { compileFunction } from "node:vm";

/** A file of the user's, as JavaScript or JSON. */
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
  const loaded = next(url.replace("${MARK}", ""), context);
  return loaded instanceof Promise ? loaded.then(${AS_TEXT}) : (${AS_TEXT})(loaded);
}`;

let isHooked = false;

/** Asks Node's loaders, the user's among them, for the JavaScript of a file in another language. */
async function translate(url: string): Promise<Source> {
  if (!isHooked) {
    isHooked = true;
    const hook = `data:text/javascript,${encodeURIComponent(`export const load = ${HOOK}`)}`;
    if (newer.registerHooks === undefined) Module.register(hook);
    else newer.registerHooks({ load: (await import(hook)).load });
  }
  const { format, text } = (await import(url + MARK)).default as { format: string; text: string };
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

/** Reads a file of the user's. */
export async function readSource(url: string): Promise<Source> {
  const path = fileURLToPath(url);
  const extension = extname(path);
  if (!/^(\.[cm]?js|\.json|)$/.test(extension)) return translate(url);
  const text = readFileSync(path, "utf8").replace(/^\uFEFF/, "");
  if (extension === ".json") return { format: "json", text };
  const isModule =
    extension === ".mjs" ||
    (extension !== ".cjs" && (isInModulePackage(path) || hasModuleSyntax(text)));
  return { format: isModule ? "module" : "commonjs", text };
}
