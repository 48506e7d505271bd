import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { BUILT, type GoProgram } from "../../go/index.js";
import { outside } from "../runtime/index.js";
import { type Imports, type Instance, Instances } from "./instances.js";

/** A view of the program's memory, until that grows. */
export type Memory = (at: number, size: number) => Buffer;

/** The class `Go` of wasm_exec.js. */
export interface GoRuntime {
  argv: readonly string[];
  env: object;
  exit(code: number): void;
  readonly mem: DataView;
  readonly importObject: { readonly gojs: Imports };
  run(instance: Instance): Promise<void>;
  _pendingEvent: { readonly id: number } | null;
  _resume(): void;
}

export interface LoadedProgram extends GoProgram {
  /** @param globals - all that the program can reach through `syscall/js`. Run it before the next one is created */
  createRuntime(globals: object): GoRuntime;
  readonly instances: Instances;
}

/** Go's functions are large, and optimizing one pays only after many more calls than V8 assumes. */
const TIERING = "--wasm-tiering-budget=200000000";

/** V8 compiles each function at its first call, and all processes of the thread share the code. */
const loaded = new Map<string, LoadedProgram>();

export function loadProgram(manifest: string): LoadedProgram {
  const known = loaded.get(manifest);
  if (known !== undefined) return known;
  const read = (name: string): Buffer => outside(() => readFileSync(join(dirname(manifest), name)));
  setFlagsFromString(TIERING);
  const code = read(BUILT.wasm);
  // All processes share one class, or V8 would optimize its code anew for each. Only `run` reads the globals, and each
  // process must get those that the script adds, or the first run of a thread would differ from the later ones.
  const create = new Function(
    "globalThis",
    `${read(BUILT.support)}
    const added = globalThis;
    return (globals) => new (globalThis = { ...added, ...globals }).Go();`,
  )({ crypto, performance, TextDecoder, TextEncoder });
  const program: LoadedProgram = {
    ...JSON.parse(String(read(BUILT.manifest))),
    createRuntime: (globals) => create(globals),
    instances: new Instances(code),
  };
  loaded.set(manifest, program);
  return program;
}
