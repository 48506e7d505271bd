import { basename, dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import type { Parsed } from "../../../core/kernel/index.js";
import { quoteWord } from "../../../core/models/shell/index.js";
import { ImageError, type ImageSource, imageIdOf } from "../../../sim/images/index.js";
import {
  failedIn,
  type PluginSpec,
  pluginSpecOf,
  readProgram,
} from "../../../sim/scenario/index.js";

/**
 * Finds the file of a plugin or a program of a log's run, by its hash. A log may come from anyone, so it can only name modules in
 * its own folder or in the working directory.
 */
export function locateModule(
  spec: PluginSpec,
  log: string,
  given: readonly string[],
): Parsed<string> {
  if (spec.container) return locateImage(spec, spec.container, log, given);
  const folder = dirname(log);
  const named =
    spec.module === ""
      ? []
      : [spec.module, join(folder, spec.module), join(folder, basename(spec.module))];
  const near = named.filter((path) => isBelow(".", path) || isBelow(folder, path));
  const hashes = new Map([...given, ...near].map((path) => [path, hashOf(path)]));
  for (const [path, hash] of hashes) {
    if (hash === spec.hash) return { ok: true, value: path, warnings: [] };
  }
  const other = [...hashes].find(([, hash]) => hash !== null)?.[0];
  const [found, advice] =
    spec.module === ""
      ? [
          "a run whose plugin was passed as an object",
          "Name a module that exports it, or its daemons: orrery verify LOG --plugin FILE",
        ]
      : [
          other === undefined
            ? "no such module beside the log or in the working directory"
            : `${other} with another content`,
          spec.engine === "native" && other === undefined
            ? `A log may not start installed programs by itself. If you trust it: orrery verify LOG --plugin ${quoteWord(resolve(spec.module))}`
            : "Put that version beside the log, or name it with --plugin FILE.",
        ];
  const expected =
    spec.module === "" ? "a module" : `the run's module ${spec.module}, with SHA-256 ${spec.hash}`;
  return failedIn(log, found, expected, advice, "E_PLUGIN");
}

/** An image of the local engine counts as installed, so the user must name it. */
function locateImage(
  { module, hash }: PluginSpec,
  { image, file }: ImageSource,
  log: string,
  given: readonly string[],
): Parsed<string> {
  const folder = dirname(log);
  if (file === undefined && given.includes(image)) return { ok: true, value: module, warnings: [] };
  const named = file === undefined ? [] : [file, join(folder, file), join(folder, basename(file))];
  let found = "no such image beside the log or in the working directory";
  for (const path of [
    ...given,
    ...named.filter((each) => isBelow(".", each) || isBelow(folder, each)),
  ]) {
    try {
      const id = imageIdOf({ image, file: path });
      if (id === hash) return { ok: true, value: path, warnings: [] };
      found = `${path} with the ID sha256:${id}`;
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
    }
  }
  const expected = `the run's image ${image}, with the ID sha256:${hash}`;
  const advice = `If you trust the log, name that image: orrery verify LOG --plugin ${file === undefined ? quoteWord(image) : "FILE"}`;
  return failedIn(log, found, expected, advice, "E_PLUGIN");
}

function hashOf(path: string): string | null {
  const text = readProgram(path);
  return text.ok ? pluginSpecOf(path, text.value).hash : null;
}

/** Installed packages don't count, because every project has many programs in them. */
function isBelow(folder: string, path: string): boolean {
  const way = relative(resolve(folder), resolve(path));
  return (
    !isAbsolute(way) && !way.split(sep).some((part) => part === ".." || part === "node_modules")
  );
}
