/**
 * Gives each process its own instances of CommonJS modules. Node's loader does the work, with a cache for each process, so
 * cycles, `require.cache` and errors are Node's. Shared files run outside of any process, so that the first run is like all others.
 */
import Module, { createRequire, isBuiltin } from "node:module";
import { dirname } from "node:path";
import { compileFunction } from "node:vm";
import type { Process } from "../../runtime/index.js";
import {
  isUsers,
  noteSourceMap,
  outside,
  programFiles,
  turn,
  unwatched,
  watchBuiltIns,
  withSharedGlobals,
} from "../../runtime/index.js";
import { admitAddon, watchingAddons } from "./addons.js";
import { isShared } from "./sharing.js";

type Cache = Record<string, Module | undefined>;
type Parent = Module | null | undefined;

/** The parts of Node's loader that tools have always hooked into. */
interface Loader {
  readonly _cache: Cache;
  _load(request: string, parent: Parent, isMain: boolean, ...more: unknown[]): unknown;
  _resolveFilename(request: string, parent: Parent, isMain: boolean): string;
  readonly prototype: {
    load(this: Module, file: string): void;
    _compile(this: Module, source: string, file: string, ...more: unknown[]): unknown;
  };
}

/** What the loader needs from the rest of the runtime. */
interface Hooks {
  /** Takes each instance of a package's file, before anything uses it. */
  loaded(file: string, exports: unknown): void;
  /** Serves `import()` in a file. */
  importFrom(specifier: string, file: string): Promise<unknown>;
}

/** What all instances of a package's file have in common. It must not refer to a process. */
interface Compiled {
  readonly body: ReturnType<typeof compileFunction>;
  readonly paths: readonly string[];
  /** Node's `require` for the file, which has `resolve` and `extensions`. */
  readonly template: NodeJS.Require;
}

const PARAMETERS = ["exports", "require", "module", "__filename", "__dirname"];

/** The paths of the files that processes have imported, each for itself. */
export const importedFiles: Set<string> = new Set();

const loader = Module as unknown as Loader;
const sharedCache = loader._cache;
const caches = new WeakMap<Process, Cache>();
const mains = new WeakMap<Process, Module>();
const compiled = new Map<string, Compiled>();
const resolved = new Map<string, string>();
/** The process whose `require` is being served; null while a shared file loads. */
let requiring: Process | null = null;

function cacheOf(process: Process | null): Cache {
  return process === null
    ? sharedCache
    : caches.getOrInsertComputed(process, () => Object.create(null));
}

function requiredBy<T>(process: Process | null, task: () => T): T {
  const before = requiring;
  requiring = process;
  try {
    return watchingAddons(() => outside(task));
  } finally {
    requiring = before;
  }
}

/** Returns from the loader to the turn that called it. */
function inTurn<T>(task: () => T): T {
  const { process } = turn;
  turn.process = requiring;
  try {
    return task();
  } finally {
    turn.process = process;
  }
}

/** Returns null if the request names no file. Node's loader then serves it, or throws its own error. */
function resolve(request: string, parent: Parent): string | null {
  if (isBuiltin(request)) return null;
  try {
    return resolved.getOrInsertComputed(`${parent?.filename}\0${request}`, () =>
      requiredBy(null, () => loader._resolveFilename(request, parent, false)),
    );
  } catch {
    return null;
  }
}

/** A shared instance keeps what it requires, so it must not get a package of one process. */
function isSharedInstance(parent: Parent): boolean {
  const file = parent?.filename;
  if (file == null || isUsers(file)) return false;
  // The second case is `createRequire` in an ES module that Node has loaded.
  return sharedCache[file] === parent || !(compiled.has(file) || importedFiles.has(file));
}

/** Returns null for an ES module or a syntax error, which are left to Node. */
function compile(source: string, file: string, paths: string[], hooks: Hooks): Compiled | null {
  try {
    const body = compileFunction(source.replace(/^\uFEFF?#!/, "//"), PARAMETERS, {
      filename: file,
      importModuleDynamically: ((specifier: string) => hooks.importFrom(specifier, file)) as never,
    });
    return { body, paths: [...paths], template: requiredBy(null, () => createRequire(file)) };
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

function evaluate(process: Process, module: Module, { body, template }: Compiled): unknown {
  const { exports, filename } = module;
  const require = Object.assign((id: string) => module.require(id), template, {
    cache: cacheOf(process),
    main: mains.get(process),
  });
  return inTurn(() => body.call(exports, exports, require, module, filename, dirname(filename)));
}

/** Sends each `require` to the cache of its process, or to the shared one. */
function installCaches(): void {
  const { _load } = loader;
  Object.defineProperty(loader, "_cache", { get: () => cacheOf(turn.process ?? requiring) });
  loader._load = (request, parent, isMain, ...more) => {
    const { process } = turn;
    const load = (owner: Process | null, name: string): unknown =>
      requiredBy(owner, () => _load.call(loader, name, parent, isMain, ...more));
    const file = process === null || isMain ? null : resolve(request, parent);
    // This module of Node patches EventEmitter, but only when it is first loaded.
    if (/^(node:)?domain$/.test(request)) return withSharedGlobals(() => load(null, request));
    if (file === null) return load(process, request);
    if (process !== null && file.endsWith(".node")) admitAddon(process, file);
    if (!isShared(file)) {
      if (isUsers(file)) return load(process, request);
      if (!isSharedInstance(parent)) return load(process, file);
    }
    const exports = load(null, file);
    // For an import in a required ES module, Node has prepared an entry, and takes the exports from there.
    const prepared = parent == null ? cacheOf(process)[file] : undefined;
    if (prepared !== undefined) Object.assign(prepared, { exports, loaded: true });
    return exports;
  };
}

/** Hooks into Node's loader. A package's file is read and compiled once, and then only evaluated. */
export function installRequire(hooks: Hooks): void {
  const { load, _compile } = loader.prototype;
  installCaches();
  loader.prototype.load = function (file) {
    const process = turn.process ?? requiring;
    if (process !== null) watchBuiltIns();
    if (process !== null && (isUsers(file) || this.id === ".")) {
      if (this.id === ".") mains.set(process, this);
      programFiles.add(file);
      requiredBy(process, () => load.call(this, file));
      return;
    }
    const code = compiled.get(file);
    const loadPackage = (): void => {
      if (process === null) withSharedGlobals(() => load.call(this, file));
      else if (code === undefined) load.call(this, file);
      else {
        Object.assign(this, { filename: file, paths: [...code.paths] });
        evaluate(process, this, code);
        this.loaded = true;
      }
    };
    unwatched(() => requiredBy(process, loadPackage));
    hooks.loaded(file, this.exports);
  };
  loader.prototype._compile = function (source, file, ...more) {
    const byNode = (): unknown => _compile.call(this, source, file, ...more);
    // Within a turn, the program itself compiles a text.
    if (requiring === null || turn.process !== null) return byNode();
    const isProgram = isUsers(file) || this.id === ".";
    // Node keeps the source maps of the files that it compiles, but would also serve their `import()`.
    if (isProgram && !/\bimport\s*\(/.test(source)) return inTurn(byNode);
    const code = more[0] === "module" ? null : compile(source, file, this.paths, hooks);
    if (code === null) {
      return isProgram ? inTurn(byNode) : requiredBy(null, () => withSharedGlobals(byNode));
    }
    if (isProgram) noteSourceMap(file, source);
    else compiled.set(file, code);
    return evaluate(requiring, this, code);
  };
  for (const [file, module] of Object.entries(sharedCache)) {
    if (module) hooks.loaded(file, module.exports);
  }
}

/** Runs a CommonJS file within a turn, and returns its exports. */
export function requireFile(path: string, isMain: boolean): unknown {
  return loader._load(path, null, isMain);
}
