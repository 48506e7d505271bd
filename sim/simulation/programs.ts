import { readdirSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { PluginError } from "../../core/checks/cluster/index.js";
import type { Diagnostic } from "../../core/kernel/index.js";
import {
  GO_TESTS,
  isGoProgram,
  loadedDotenv,
  type PluginSpec,
  pluginSpecOf,
  readProgram,
  type Scenario,
} from "../scenario/index.js";
import { programThread } from "./program-thread.js";

/** Where the modules are that this thread has agreed to run. A scenario alone, which may be from a log, runs no code. */
const paths = new Map<string, string>();

const keyOf = ({ module, hash }: PluginSpec): string => `${hash} ${module}`;

/** Notes where the module of a plugin is, for the programs' thread. */
export function notePath(spec: PluginSpec, path: string): void {
  paths.set(keyOf(spec), resolve(path));
}

export function hasPath(spec: PluginSpec): boolean {
  return paths.has(keyOf(spec));
}

/** Loads a program and its imports in the programs' thread, or builds it if it is in Go. Returns what is wrong with it, or null. */
export async function loadProgram(
  spec: PluginSpec,
  path: string,
): Promise<Diagnostic | Diagnostic[] | null> {
  const refusal = (found: string, expected: string, advice: string): Diagnostic => {
    const position = { file: path, line: 1, column: 1 };
    return { code: "E_PROGRAM", severity: "error", position, found, expected, advice };
  };
  const text = readProgram(path);
  if (!text.ok) return text.diagnostics[0] ?? null;
  if (pluginSpecOf(path, text.value).hash !== spec.hash) {
    const expected = `the one with SHA-256 ${spec.hash}`;
    return refusal("a program that has changed", expected, "Run the scenario again.");
  }
  if (isGoProgram(path)) {
    const { BuildError, buildGo } = await import("../go/index.js");
    try {
      // Threads that start later inherit the build.
      const key = `orrery: ${spec.hash} ${resolve(path)}`;
      const built = String(
        getEnvironmentData(key) ??
          (await (basename(path) === GO_TESTS ? buildGo(dirname(path), "tests") : buildGo(path))),
      );
      setEnvironmentData(key, built);
      notePath(spec, built);
      return null;
    } catch (error) {
      if (!(error instanceof BuildError)) throw error;
      const mistakes = error.mistakes.map(({ position, text }) => ({
        ...refusal(`"${text}"`, "Go that compiles", ""),
        position,
      }));
      const isPart =
        path.endsWith(".go") &&
        error.mistakes.some((each) => /undefined/.test(each.text)) &&
        readdirSync(dirname(path)).filter((name) => /(?<!_test)\.go$/.test(name)).length > 1;
      const advice = isPart
        ? `Its package has more files, so name the folder: --program ${dirname(path)}`
        : error.advice;
      return [refusal(error.found, error.expected, advice), ...mistakes];
    }
  }
  const thread = programThread(null);
  thread.post({ kind: "load", path: resolve(path), program: spec });
  const reply = thread.wait();
  if (typeof reply === "number" || reply.error === undefined) {
    notePath(spec, path);
    return null;
  }
  if (spec.engine === "native") {
    return refusal(
      `a native program, but ${reply.error}`,
      "Linux 5.9 or later on amd64, with ptrace and executable memory files",
      "Use such a machine or CI runner. Go and Node run everywhere, and `check --exec` runs any program in real time.",
    );
  }
  const advice = /\.[cm]?tsx?$/.test(path)
    ? "For TypeScript, use Node 22.18 or later, or a loader: NODE_OPTIONS='--import tsx'."
    : `Try it with: node ${path}`;
  return refusal(reply.error, "a program that Node can load", advice);
}

/** Returns where the programs, plugins and `.env` files of a scenario are. Throws a PluginError if one is not loaded. */
export function pathsOf({
  programs = [],
  plugins = [],
  procfile,
}: Scenario): Record<string, string> {
  const entries = [...programs, ...plugins].map((spec) => {
    const path = paths.get(keyOf(spec));
    if (path !== undefined) return [spec.module, path];
    throw new PluginError(
      spec.module === ""
        ? "beside programs, a plugin must be given by its path, because they run in another thread"
        : `${spec.module} is not loaded; call \`await loadPlugins(scenario)\` first`,
    );
  });
  const dotenvs = procfile?.dotenv?.map((spec) => [spec.module, loadedDotenv(spec).path]) ?? [];
  return Object.fromEntries([...entries, ...dotenvs]);
}
