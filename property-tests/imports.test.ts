import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { DECISIVE } from "../adapters/files/orlog/build.js";

const root = resolve(dirname(fileURLToPath(import.meta.url)), "..");

interface Import {
  readonly from: string;
  readonly specifier: string;
  readonly target: string;
}

/** Each rule asks for the same files again. */
function once<Value>(read: (path: string) => Value): (path: string) => Value {
  const known = new Map<string, Value>();
  return (path) => {
    if (!known.has(path)) known.set(path, read(path));
    return known.get(path) as Value;
  };
}

const sources = once((folder): readonly string[] =>
  readdirSync(join(root, folder), { recursive: true, encoding: "utf8" })
    .map((name) => join(folder, name))
    .filter((name) => /\.tsx?$/.test(name) && !name.includes("node_modules")),
);

const IMPORT = /^\s*(?:import|export)\s+(?:type\s+)?(?:[^"';]*?\sfrom\s+)?["']([^"']+)["']/gm;
const DYNAMIC = /\bimport\(\s*["']([^"']+)["']\s*\)/g;

const importsOf = once((file): readonly Import[] => {
  const text = readFileSync(join(root, file), "utf8");
  const found: Import[] = [];
  const add = (specifier: string) => {
    const target = specifier.startsWith(".")
      ? relative(root, resolve(root, dirname(file), specifier))
      : specifier;
    found.push({ from: file, specifier, target });
  };
  for (const match of text.matchAll(IMPORT)) add(match[1] ?? "");
  for (const match of text.matchAll(DYNAMIC)) add(match[1] ?? "");
  return found;
});

const isTest = (file: string) => /\.test\.tsx?$/.test(file) || /\/testing[/.]/.test(file);
const top = (path: string) => path.split("/")[0] ?? "";
const show = (i: Import) => `${i.from} -> ${i.specifier}`;

/** The imports of all files below a top-level folder, without tests. */
const importsIn = (folder: string) =>
  sources(folder)
    .filter((file) => !isTest(file))
    .flatMap(importsOf);

const core = importsIn("core");

test("core imports nothing but itself, immer in the runner, yaml and fflate in cloudconfig and smol-toml in Zincati", () => {
  const outside = core.filter((i) => {
    if (i.specifier.startsWith(".")) return top(i.target) !== "core";
    if (i.specifier === "immer") return i.from !== "core/kernel/run.ts";
    if (["yaml", "fflate/browser"].includes(i.specifier))
      return !i.from.startsWith("core/models/cloudconfig/");
    if (i.specifier === "smol-toml") return i.from !== "core/models/update/zincati/fragments.ts";
    return true;
  });
  expect(outside.map(show)).toEqual([]);
});

test("core names no clock, no randomness and no environment", () => {
  const banned =
    /\b(Date\.now|new Date\(|Math\.random|performance\.now|process\.(?:env|hrtime|nextTick|exit|cwd|argv|uptime|std|on\b)|setTimeout|setInterval|setImmediate|queueMicrotask|globalThis|localeCompare|toLocale)\b/;
  const offenders = sources("core")
    .filter((file) => !isTest(file))
    .flatMap((file) =>
      readFileSync(join(root, file), "utf8")
        .split("\n")
        .map((line, index) => ({
          at: `${file}:${index + 1}`,
          line: line.replace(/\/\/.*|^\s*\*.*/, ""),
        }))
        .filter(({ line }) => banned.test(line))
        .map(({ at, line }) => `${at}: ${line.trim()}`),
    );
  expect(offenders).toEqual([]);
});

/**
 * The order of the folders within a folder: each may import those in earlier rows. Folders in the same row don't import each
 * other. Imports of types count, because a reader has to follow them too.
 */
const ORDER: Record<string, readonly string[]> = {
  core: [
    "kernel",
    "text",
    "rules",
    "models",
    "operate clients",
    "host",
    "view",
    "checks dashboard",
  ],
  "core/text": ["go", "words"],
  "core/rules": ["policy waits"],
  "core/models": [
    "raft systemd shell container cloudconfig kubernetes kubelet",
    "etcd ignition",
    "update discovery fleet flannel balancer butane",
    "drain-controller",
  ],
  "core/operate": ["status observe plan capacity", "rollout", "update-server"],
  "core/clients": ["linearizability transactions", "workload"],
  "core/checks": ["guard", "cluster", "compare"],
  "core/models/etcd": [
    "api",
    "lease v2store auth",
    "mvcc",
    "storage",
    "server",
    "watch",
    "apply",
    "rpc",
  ],
  "core/models/fleet": [
    "unit",
    "registry",
    "schedule api",
    "process fleetctl",
    "grpc",
    "engine",
    "agent",
    "fleetd",
  ],
  "core/models/systemd": ["unitfile", "config", "state", "unit", "job"],
  sim: [
    "cache secrets",
    "images",
    "agenda scenario go threads",
    "faults lint world plan",
    "actors quiet",
    "verdict",
    "simulation",
    "daemons",
    "runs twin",
    "manifests",
    "programs",
  ],
  "sim/runs": ["properties", "counts", "judges", "runners"],
  adapters: [
    "files clients live terminal",
    "protocols inventory recording",
    "serve twin update-service daemon",
    "explain",
  ],
  "adapters/files": ["input", "orlog starter"],
  "adapters/clients": ["ssh postgres etcd-wire kubernetes", "etcd systemd"],
  "adapters/protocols": ["etcd web", "discovery fleet"],
  "adapters/serve": ["cluster", "page fleetctl members"],
  "adapters/twin": ["status fleet", "observe steps", "checklist rollout dry-run"],
  check: [
    "search client plan",
    "programs",
    "web",
    "subjects",
    "report procfile queue thread",
    "compose",
    "project",
    "cluster exec",
    "manifests butane",
  ],
  "check/web": ["client phases"],
  "sim/programs": [
    "statements",
    "runtime",
    "files net",
    "linux",
    "go native",
    "node",
    "pods",
    "gates",
  ],
  "sim/programs/native": ["cpu", "abi", "trace", "kernel", "vfs stacks", "sockets", "calls"],
  "adapters/explain": ["import rerun rebuild compare service-log", "what-if replay ends"],
  viz: ["analysis live status", "pictures", "page", "report plan dashboard", "tui"],
  "viz/analysis": ["timeline", "explain violation", "incident", "compare lanes rebuild"],
};

/** The folder directly below `parent` that a path is in; undefined for files of `parent` itself. */
function roomIn(parent: string, path: string): string | undefined {
  if (!path.startsWith(`${parent}/`)) return undefined;
  const [room, ...rest] = path.slice(parent.length + 1).split("/");
  return rest.length === 0 ? undefined : room;
}

test("folders import only those that come before them", () => {
  for (const [parent, rows] of Object.entries(ORDER)) {
    const row = (room: string) => rows.findIndex((names) => names.split(" ").includes(room));
    const wrong = importsIn(top(parent)).filter((i) => {
      const from = roomIn(parent, i.from);
      const to = roomIn(parent, i.target);
      if (from === undefined || to === undefined || from === to) return false;
      return row(from) < 0 || row(to) < 0 || row(to) >= row(from);
    });
    expect(wrong.map(show), parent).toEqual([]);
  }
});

test("every folder is in the order", () => {
  for (const [parent, rows] of Object.entries(ORDER)) {
    const rooms = sources(parent)
      .filter((file) => !isTest(file))
      .map((file) => roomIn(parent, file));
    const found = [...new Set(rooms.filter((room) => room !== undefined))].sort();
    expect(rows.join(" ").split(" ").sort(), parent).toEqual(found);
  }
});

/** Whether an import bypasses the index.ts of a folder. */
function passesAnIndex({ from, specifier, target }: Import): boolean {
  if (!specifier.startsWith(".")) return false;
  const folders = target.split("/").slice(0, -1);
  for (let depth = 2; depth <= folders.length; depth++) {
    const folder = folders.slice(0, depth).join("/");
    if (from.startsWith(`${folder}/`) || !existsSync(join(root, folder, "index.ts"))) continue;
    return target !== `${folder}/index.js`;
  }
  return false;
}

test("a folder is entered through its index.ts", () => {
  const past = Object.keys(ALLOWED)
    .flatMap(importsIn)
    .filter((i) => !i.target.includes("/testing/"))
    .filter(passesAnIndex);
  expect(past.map(show)).toEqual([]);
});

/** The order of the top folders: `core` < `viz` < `sim` < `adapters` < `check` < `bin`. */
const ALLOWED: Record<string, readonly string[]> = {
  core: ["core"],
  sim: ["core", "sim", "viz"],
  viz: ["core", "viz"],
  adapters: ["core", "sim", "viz", "adapters"],
  check: ["core", "sim", "viz", "adapters", "check"],
  bin: ["core", "sim", "viz", "adapters", "check", "bin", "package.json"],
  "property-tests": ["core", "sim", "viz", "adapters", "check", "property-tests"],
  bench: ["core", "sim", "viz", "adapters", "check", "property-tests", "bench"],
};

test("between folders, arrows point to core, and viz never reads a world", () => {
  const wrong = Object.keys(ALLOWED)
    .flatMap(importsIn)
    .filter((i) => i.specifier.startsWith("."))
    .filter((i) => !(ALLOWED[top(i.from)] ?? []).includes(top(i.target)));
  expect(wrong.map(show)).toEqual([]);
});

test("the search imports no kind of subject", () => {
  const wrong = sources("check/search")
    .flatMap(importsOf)
    .filter(({ target }) => /^(check\/(?!search\/)|sim\/(programs|manifests|go)\/)/.test(target));
  expect(wrong.map(show)).toEqual([]);
});

test("the simulator takes only the analysis of logs from viz, and only to judge a run", () => {
  const wrong = importsIn("sim")
    .filter((i) => top(i.target) === "viz")
    .filter(
      (i) => !(i.from.startsWith("sim/runs/judges/") && i.target.startsWith("viz/analysis/")),
    );
  expect(wrong.map(show)).toEqual([]);
});

// The members are the servers of `orrery serve` behind a simulated socket, and simulate nothing themselves.
test("only the thread of programs, its client and etcd's members enter the simulated Linux", () => {
  const inside = /^(sim\/programs|check\/(thread|client|web\/client)|adapters\/serve\/members)\//;
  const wrong = ["sim", "viz", "adapters", "check", "bin"]
    .flatMap(importsIn)
    .filter((i) => i.target.startsWith("sim/programs/") && !inside.test(i.from));
  expect(wrong.map(show)).toEqual([]);
});

test("the build's fingerprint covers each file that a run loads", () => {
  const loaded = reachedFrom(["sim/runs/runners/worker.ts", "check/thread/thread.ts"]);
  expect(loaded).toContain("sim/programs/files/disk.ts");
  const isCovered = (file: string) => DECISIVE.some((folder) => file.startsWith(`${folder}/`));
  expect(loaded.filter((file) => !isCovered(file))).toEqual([]);
});

test("no product code names a file of property-tests, not even in a URL", () => {
  const offenders = ["core", "sim", "viz", "adapters", "check", "bin"]
    .flatMap(sources)
    .filter((file) => !isTest(file))
    .filter((file) => /["'`][./]*property-tests\//.test(readFileSync(join(root, file), "utf8")));
  expect(offenders).toEqual([]);
});

test("no literal is spread into another, which only defeats the formatter", () => {
  const offenders = Object.keys(ALLOWED)
    .flatMap(sources)
    .filter((file) => /\.\.\.\{[^{}]*\}\s*[,}]/.test(readFileSync(join(root, file), "utf8")));
  expect(offenders).toEqual([]);
});

test("an index.ts names what it offers", () => {
  const wholesale = Object.keys(ALLOWED)
    .flatMap(sources)
    .filter((file) => file.endsWith("/index.ts"))
    .filter((file) => /^export (?:type )?\* from/m.test(readFileSync(join(root, file), "utf8")));
  expect(wholesale).toEqual([]);
});

/** Finds circular imports, including those of types. */
function circles(imports: readonly Import[]): string[] {
  const needs = new Map<string, string[]>();
  for (const { from, specifier, target } of imports) {
    if (!specifier.startsWith(".")) continue;
    const module = target.replace(/\.js$/, "");
    const of = from.replace(/\.tsx?$/, "");
    needs.set(of, [...(needs.get(of) ?? []), module]);
  }
  const found: string[] = [];
  const done = new Set<string>();
  const visit = (module: string, path: readonly string[]): void => {
    const at = path.indexOf(module);
    if (at >= 0) found.push([...path.slice(at), module].join(" -> "));
    if (at >= 0 || done.has(module)) return;
    for (const next of needs.get(module) ?? []) visit(next, [...path, module]);
    done.add(module);
  };
  for (const module of needs.keys()) visit(module, []);
  return found;
}

test("no file imports itself through others, types included", () => {
  const all = Object.keys(ALLOWED).flatMap(sources).flatMap(importsOf);
  expect(circles(all)).toEqual([]);
  const pair = (from: string, target: string): Import => ({
    from: `${from}.ts`,
    target: `${target}.js`,
    specifier: `./${target}.js`,
  });
  expect(circles([pair("a", "b"), pair("b", "c"), pair("c", "b")])).toEqual(["b -> c -> b"]);
});

/** These files, and all that they import. */
function reachedFrom(files: readonly string[]): string[] {
  const reached = new Set(files);
  // A set's iterator also visits what is added meanwhile.
  for (const file of reached) {
    for (const i of importsOf(file)) {
      const source = i.target.replace(/\.js$/, ".ts");
      if (i.specifier.startsWith(".") && existsSync(join(root, source))) reached.add(source);
    }
  }
  return [...reached];
}
