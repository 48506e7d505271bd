/**
 * Runs the chunks of the built package, for the commands, their threads and the library. The build has made each chunk a
 * function in a script, because V8 can keep the bytecode of a script after it has run, and Node cannot do so for a module.
 */
import { tuneEngine } from "../../sim/threads/index.js";
import { type Cache, readCache, writeCache } from "./cache.js";

// An older Node would only name the first function that it lacks.
if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`error: Orrery needs Node 26 or newer, and this is ${process.version}`);
  process.exit(2);
}

const { subscribe } = process.getBuiltinModule("node:diagnostics_channel");
const { readFileSync } = process.getBuiltinModule("node:fs");
const { createRequire } = process.getBuiltinModule("node:module");
const { runInThisContext, Script } = process.getBuiltinModule("node:vm");
// The thread of users' programs replaces the globals.
const { arch, cpuUsage, version } = process;

/** A hash of the scripts. */
declare const ORRERY_SCRIPTS: string;

/** The script that has all small chunks. Each large one has its own. */
const SHARED_SCRIPT = "shared.js";

type Exports = Record<string, unknown>;

/** The arguments are what a chunk has in place of `import … from`, `import()` and `import.meta`. */
type Chunk = (link: typeof linked, load: typeof loaded, meta: ImportMeta) => Exports;

const require = createRequire(import.meta.url);
const chunks = new Map<string, Chunk>();
const modules = new Map<string, Exports>();
const scripts = new Map<string, InstanceType<typeof Script>>();

let cacheName: string | undefined;
let cache: Cache | null = null;
let isCacheWhole = true;

/** A process that has worked for so long has compiled all that matters. In µs. */
const WARM = 2e6;

/** Under other flags Node compiles its own modules anew, which only these commands make up for. */
const SEARCHING = ["check", "lint", "plan", "rollout", "verify", "worker"];
/** These too, and their input may be of any length. */
const STREAMING = ["compare", "explain", "import", "replay", "report", "run"];

/** Jest runs modules in a context of its own, whose objects a script of the main context would not recognise. */
const isMainContext = runInThisContext("Object") === Object;

function compile(name: string): void {
  const url = new URL(name, import.meta.url);
  const source = readFileSync(url, "latin1");
  let table: Readonly<Record<string, Chunk>>;
  if (isMainContext) {
    const cachedData = cache?.codes.get(name);
    const script = new Script(source, { filename: url.href, ...(cachedData && { cachedData }) });
    isCacheWhole &&= script.cachedDataRejected === false;
    scripts.set(name, script);
    table = script.runInThisContext();
  } else table = new Function(`return ${source}`)();
  for (const [key, chunk] of Object.entries(table)) chunks.set(key, chunk);
}

function evaluate(name: string): Exports {
  if (chunks.size === 0) compile(SHARED_SCRIPT);
  if (!chunks.has(name)) compile(name);
  return (chunks.get(name) as Chunk)(linked, loaded, import.meta);
}

/** A chunk, a module of Node, or a package that has been imported. */
function linked(name: string): Exports {
  return modules.getOrInsertComputed(name, () => {
    if (name.startsWith("./")) return evaluate(name.slice(2));
    const builtIn: Exports = require(name);
    return Object.create(builtIn, { default: { value: builtIn } });
  });
}

/** @param awaited - packages that are shared with users, of which `require` would load another copy, and chunks that are `async` */
async function loaded(name: string, awaited: readonly string[] = []): Promise<unknown> {
  if (!name.startsWith("./")) return import(name);
  for (const each of awaited)
    modules.set(each, await (each.startsWith("./") ? linked(each) : import(each)));
  return linked(name);
}

/** The first run of a command may only have printed its help, so one that has worked twice as long writes the cache again. */
function keepCode(): void {
  const { user, system } = cpuUsage();
  const worked = user + system;
  const hasMore = cache === null || (cache.worked < WARM && worked > 2 * cache.worked);
  if (cacheName === undefined || scripts.size === 0 || (isCacheWhole && !hasMore)) return;
  const codes = new Map(cache?.codes);
  for (const [name, script] of scripts) codes.set(name, script.createCachedData());
  cache = { worked, codes };
  isCacheWhole = true;
  writeCache(cacheName, cache);
}

/**
 * Runs an entry of the package, and returns its exports. A chunk that is a program returns a promise.
 *
 * @param job - names the cache, which has only the functions that this job calls. The first entry of a thread decides
 * @param packages - those that the entry shares with users
 */
export function start(
  chunk: string,
  job: string,
  packages: Readonly<Record<string, Exports>>,
): Exports {
  if (cacheName === undefined) {
    const command = job === "main" ? /^[a-z-]{1,20}$/.exec(process.argv[2] ?? "")?.[0] : undefined;
    if ([...SEARCHING, ...STREAMING].includes(command ?? ""))
      tuneEngine(STREAMING.includes(command ?? ""));
    cacheName = `${command ?? job}-${ORRERY_SCRIPTS}-${version}-${arch}`;
    cache = readCache(cacheName);
    process.once("exit", keepCode);
    subscribe("orrery:warm", keepCode);
  }
  for (const [name, module] of Object.entries(packages)) modules.set(name, module);
  return linked(`./${chunk}`);
}
