import { readFileSync } from "node:fs";
import Module, { createRequire } from "node:module";
import { pathToFileURL } from "node:url";

/** A module in the package can import the package by its name. */
const HOOK = `export const resolve = (name, context, next) =>
  /^orrery($|\\/)/.test(name)
    ? Promise.resolve(next(name, context)).catch(() => next(name, { ...context, parentURL: ${JSON.stringify(import.meta.url)} }))
    : next(name, context);`;

let isHooked = false;

function findsOrrery(url: string): boolean {
  try {
    createRequire(url).resolve("orrery/package.json");
    return true;
  } catch {
    return false;
  }
}

let hasTsx = false;

/** tsx does not register itself in the threads of Node 20. Without a Node that runs TypeScript, the tsx of the project at `url` is used. */
export async function registerTsx(url: string): Promise<void> {
  if (hasTsx || Reflect.get(process.features, "typescript")) return;
  try {
    // `import.meta.resolve` takes a parent only behind a flag, and tsx's build for `require` fails to register.
    const manifest = pathToFileURL(createRequire(url).resolve("tsx/package.json"));
    const entries = JSON.parse(readFileSync(manifest, "utf8")).exports;
    for (const api of ["./esm/api", "./cjs/api"]) {
      (await import(new URL(entries[api].import.default, manifest).href)).register();
    }
    hasTsx = true;
  } catch {
    // Another loader may know the file.
  }
}

const prepared = new Set<string>();

/**
 * Lets this thread import a TypeScript module. Outside a package of type `module`, tsx would make CommonJS of it and of its
 * imports, which hides their exports and loads a second Orrery.
 */
export async function prepareTypeScript(url: string): Promise<void> {
  if (prepared.has(url)) return;
  await registerTsx(url);
  prepared.add(url);
  if (!hasTsx) return;
  const hook = `const own = new Set();
export async function resolve(name, context, next) {
  const found = await next(name, context);
  const isOwn = name === ${JSON.stringify(url)} || own.has(context.parentURL);
  if (!isOwn || !/[.]tsx?$/.test(found.url)) return found;
  own.add(found.url);
  return { ...found, format: "module" };
}`;
  Module.register(`data:text/javascript,${encodeURIComponent(hook)}`);
}

/**
 * Imports a user's properties or plugin. If their project doesn't have Orrery, as with a global install, `orrery` is the running
 * one. Node remembers an import that has failed, so this is decided before.
 *
 * @param text - of the module. A hook costs a thread, which a module without imports is spared.
 */
export function importUserModule(
  url: string,
  text: string,
): Promise<Readonly<Record<string, unknown>>> {
  if (!isHooked && /(?:from|import)[\s(]*["'](?!node:)/.test(text) && !findsOrrery(url)) {
    isHooked = true;
    // Node has hooks since 20.6.
    Module.register?.(`data:text/javascript,${encodeURIComponent(HOOK)}`);
  }
  return import(url);
}
