import { dirname } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { setFlagsFromString } from "node:v8";
import vm from "node:vm";
import type { Process, SimulatedProcess } from "../../runtime/index.js";
import {
  isUsers,
  outside,
  programFiles,
  setWatched,
  switchGlobals,
  turn,
  watchBuiltIns,
  whileLoading,
} from "../../runtime/index.js";
import { importedFiles, requireFile } from "./commonjs.js";
import { exportOf, namesByNode, namesIn } from "./export-names.js";
import { OWN_VALUES } from "./process-object.js";
import { isShared } from "./sharing.js";
import { readSource, type Source, withPlace } from "./sources.js";
import { needsVite, resolveByVite } from "./vite.js";

type Exports = Readonly<Record<string, unknown>>;

/** What all processes share: the text of files, where imports lead, and the modules that Node has loaded. */
const sources = new Map<string, Promise<Source>>();
const resolved = new Map<string, string>();
const packages = new Map<string, Promise<vm.Module>>();
/** The names of each imported CommonJS file of a package; null for an ES module. */
const packageNames = new Map<string, Promise<string[] | null>>();

const modulesOf = new WeakMap<Process, Modules>();

/** Reads the user's files again when they are next needed. */
export function forgetSources(): void {
  sources.clear();
  resolved.clear();
}

function resolve(specifier: string, parent: string): string {
  return resolved.getOrInsertComputed(`${parent} ${specifier}`, () =>
    outside(() => import.meta.resolve(specifier, parent)),
  );
}

async function resolveImport(specifier: string, parent: string): Promise<string> {
  const key = `${parent} ${specifier}`;
  if (!resolved.has(key) && needsVite(parent)) {
    const url = await whileLoading(() => resolveByVite(specifier, parent));
    if (url !== null) resolved.set(key, url);
  }
  return resolve(specifier, parent);
}

function synthetic(url: string, names: Iterable<string>, load: () => Exports): vm.Module {
  const unique = [...new Set(names)];
  const module = new vm.SyntheticModule(
    unique,
    () => {
      const exports = load();
      for (const name of unique) module.setExport(name, exports[name]);
    },
    { identifier: url },
  );
  return module;
}

async function importPackage(url: string): Promise<vm.Module> {
  const exports: Exports = await (url.endsWith(".json")
    ? import(url, { with: { type: "json" } })
    : import(url));
  const module = synthetic(url, Object.keys(exports), () => exports);
  await module.link(() => module);
  await module.evaluate();
  return module;
}

function commonJs(url: string, names: readonly string[], isMain: boolean): vm.Module {
  return synthetic(url, names, () => {
    const exports = requireFile(fileURLToPath(url), isMain);
    return Object.fromEntries(names.map((name) => [name, exportOf(exports, name)]));
  });
}

function sharedModule(url: string): Promise<vm.Module> {
  return packages.getOrInsertComputed(url, () => whileLoading(() => importPackage(url)));
}

async function namesOfPackage(url: string): Promise<string[] | null> {
  const path = fileURLToPath(url);
  const isCommonJs = /\.c?js$/.test(path) && (await readSource(url)).format === "commonjs";
  return isCommonJs ? namesByNode(path) : null;
}

/**
 * V8's cache of compiled code never finds a module again, because Node gives each one a key of its own. But that key leads to
 * the module, so the cache would keep all the memory of ended processes. V8 has only this flag, which is for all threads.
 */
function uncached(text: string, options: vm.SourceTextModuleOptions): vm.Module {
  setFlagsFromString("--no-compilation-cache");
  try {
    return new vm.SourceTextModule(text, options);
  } finally {
    setFlagsFromString("--compilation-cache");
  }
}

/** V8 runs a whole graph in one call, so a package's module itself tells the watchdog when it runs. Its lines stay the same. */
function unwatchedText(text: string): string {
  return `import.meta.setWatched(false);${text.replace(/^#!/, "//")}\n;import.meta.setWatched(true);`;
}

/** Runs a linked module and its imports, within a turn. */
export function evaluate(module: vm.Module): Promise<void> {
  if (module.status !== "evaluated") watchBuiltIns();
  const evaluated = module.evaluate();
  // A package that throws or waits has not reached its last line.
  setWatched(true);
  return evaluated;
}

/** `import()` in code that was compiled for all processes. It loads for the one whose turn it is. */
export function importFrom(specifier: string, file: string): Promise<vm.Module> {
  const parent = pathToFileURL(file).href;
  const modules = turn.process === null ? undefined : modulesOf.get(turn.process);
  return modules?.import(specifier, parent) ?? sharedModule(resolve(specifier, parent));
}

/**
 * The modules of one process. It has its own instances of the user's modules and of packages, which are
 * collected with it; Node's own `import` would keep them for ever.
 */
export class Modules {
  readonly #own = new Map<string, Promise<vm.Module>>();
  readonly #main: string;
  readonly #process: SimulatedProcess | null;
  /** Links happen one after the other, because two graphs may share a module. */
  #linking: Promise<unknown> = Promise.resolve();

  /** @param process - null to load the modules without running them */
  constructor(path: string, process: SimulatedProcess | null) {
    this.#main = pathToFileURL(path).href;
    this.#process = process;
    if (process !== null) modulesOf.set(process, this);
  }

  /** Loads a module and its imports, outside of any turn. `evaluate` runs them. */
  link(url = this.#main): Promise<vm.Module> {
    const linked = this.#linking.then(async () => {
      switchGlobals(null);
      const module = await this.#get(url);
      if (module.status === "errored") throw module.error;
      if (module.status !== "unlinked") return module;
      await module.link(async (specifier, importer) =>
        this.#get(await resolveImport(specifier, importer.identifier)),
      );
      return module;
    });
    this.#linking = linked.catch(() => {});
    return linked;
  }

  #get(url: string): Promise<vm.Module> {
    if (url === "node:process")
      return this.#own.getOrInsertComputed(url, () => this.#processModule());
    if (url === this.#main) return this.#own.getOrInsertComputed(url, () => this.#create(url));
    const path = url.startsWith("file:") ? fileURLToPath(url) : null;
    // Node would load an addon at once, before a process could be asked whether it may.
    if (path?.endsWith(".node"))
      return this.#own.getOrInsertComputed(url, async () => commonJs(url, ["default"], false));
    if (path === null || isShared(path)) return sharedModule(url);
    return this.#own.getOrInsertComputed(url, () =>
      isUsers(path) ? this.#create(url) : this.#package(url),
    );
  }

  async #package(url: string): Promise<vm.Module> {
    const names = await packageNames.getOrInsertComputed(url, () =>
      whileLoading(() => namesOfPackage(url)),
    );
    return names === null ? this.#create(url) : commonJs(url, names, false);
  }

  #isProgram(url: string): boolean {
    return url === this.#main || isUsers(fileURLToPath(url));
  }

  async #processModule(): Promise<vm.Module> {
    const exports: Exports = await import("node:process");
    return synthetic("node:process", Object.keys(exports), () => ({
      ...exports,
      ...Object.fromEntries(OWN_VALUES.map((name) => [name, process[name]])),
    }));
  }

  async #create(url: string): Promise<vm.Module> {
    const source = await sources.getOrInsertComputed(url, () =>
      whileLoading(() => readSource(url)),
    );
    const path = fileURLToPath(url);
    importedFiles.add(path);
    if (this.#process !== null && this.#isProgram(url)) programFiles.add(url).add(path);
    try {
      return this.#compile(url, source);
    } catch (error) {
      throw outside(() => withPlace(error, path, source));
    }
  }

  #compile(url: string, { format, text }: Source): vm.Module {
    const filename = fileURLToPath(url);
    const main = url === this.#main;
    if (format === "json")
      return synthetic(url, ["default"], () => ({ default: JSON.parse(text) }));
    if (format === "commonjs") {
      if (this.#process === null && /\.c?js$/.test(filename)) {
        vm.compileFunction(text.replace(/^#!/, "//"), [], { filename });
      }
      return commonJs(url, ["default", ...namesIn(text)], main);
    }
    return uncached(this.#isProgram(url) ? text : unwatchedText(text), {
      identifier: url,
      initializeImportMeta(meta) {
        Object.defineProperty(meta, "setWatched", { value: setWatched });
        const own = { url, filename, dirname: dirname(filename), main };
        Object.assign(meta, own, { resolve: (specifier: string) => resolve(specifier, url) });
      },
      importModuleDynamically: ((specifier: string) => this.import(specifier, url)) as never,
    });
  }

  /** `import()`: the module is loaded while simulated time stands still, and runs in a later turn. */
  import(specifier: string, parent: string): Promise<vm.Module> {
    const process = this.#process as SimulatedProcess;
    return new Promise((done, fail) => {
      const release = process.keepAlive();
      const then = (task: () => void): void => {
        process.enter(() => {
          release();
          task();
        });
      };
      process.run.schedule(process.run.at, () => {
        const linked = resolveImport(specifier, parent).then((url) => this.link(url));
        process.run.hold(
          linked.then(
            (module) => then(() => evaluate(module).then(() => done(module), fail)),
            (error) => then(() => fail(error)),
          ),
        );
      });
    });
  }
}
