import { createRequire, type ResolveHookSync, registerHooks } from "node:module";

/** A module in the package can import the package by its name. */
const resolve: ResolveHookSync = (name, context, next) => {
  if (!/^orrery(?:$|\/)/.test(name)) return next(name, context);
  try {
    return next(name, context);
  } catch {
    return next(name, { ...context, parentURL: import.meta.url });
  }
};

let isHooked = false;

function findsOrrery(url: string): boolean {
  try {
    createRequire(url).resolve("orrery/package.json");
    return true;
  } catch {
    return false;
  }
}

/**
 * Imports a user's properties or plugin. If their project doesn't have Orrery, as with a global install, `orrery` is the running
 * one. Node remembers an import that has failed, so this is decided before.
 *
 * @param text - of the module. One without imports needs no hook.
 */
export function importUserModule(
  url: string,
  text: string,
): Promise<Readonly<Record<string, unknown>>> {
  if (!isHooked && /(?:from|import)[\s(]*["'](?!node:)/.test(text) && !findsOrrery(url)) {
    isHooked = true;
    registerHooks({ resolve });
  }
  return import(url);
}
