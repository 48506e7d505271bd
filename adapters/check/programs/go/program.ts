import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { BUILT, type GoProgram } from "../../../../sim/go/index.js";
import { outside } from "../runtime/index.js";

/** Functions that WebAssembly calls. None has more parameters. */
export type Imports = Record<string, (first: number, second: number, third: number) => unknown>;

/** A view of the program's memory, until that grows. */
export type Memory = (at: number, size: number) => Buffer;

export interface Instance {
  readonly exports: { readonly mem: { readonly buffer: ArrayBuffer; grow(pages: number): void } };
}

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
  /** @param globals - all that the program can reach through `syscall/js` */
  createRuntime(globals: object): GoRuntime;
  instantiate(imports: Readonly<Record<string, Imports>>): Instance;
}

/** Node's types don't declare it. */
declare const WebAssembly: {
  readonly Module: new (bytes: Buffer) => object;
  readonly Instance: new (module: object, imports: object) => Instance;
};

const PAGE_BYTES = 64 << 10;

/**
 * Go grows its memory in small steps, and V8 collects its own garbage at each one. Unused pages cost nothing, but a large
 * reserve causes a collection at each start, so it goes by the size of the program.
 */
const reservedBytes = (codeBytes: number): number =>
  (codeBytes < 8e6 ? 8 : codeBytes < 35e6 ? 24 : 384) << 20;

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
  const module = new WebAssembly.Module(code);
  const pages = reservedBytes(code.length) / PAGE_BYTES;
  const create = new Function("globalThis", `${read(BUILT.support)}\nreturn new globalThis.Go();`);
  const program: LoadedProgram = {
    ...JSON.parse(String(read(BUILT.manifest))),
    createRuntime: (globals) => create(globals),
    instantiate(imports) {
      const instance = new WebAssembly.Instance(module, imports);
      instance.exports.mem.grow(pages);
      return instance;
    },
  };
  loaded.set(manifest, program);
  return program;
}
