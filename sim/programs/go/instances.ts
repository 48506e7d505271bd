/** Functions that WebAssembly calls. None has more parameters. */
export type Imports = Record<string, (first: number, second: number, third: number) => unknown>;

type Modules = Readonly<Record<string, Imports>>;

export interface Instance {
  readonly exports: { readonly mem: { readonly buffer: ArrayBuffer; grow(pages: number): void } };
}

/** Node's types don't declare it. */
declare const WebAssembly: {
  readonly Module: new (bytes: Buffer) => object;
  readonly Instance: new (module: object, imports: object) => Instance;
};

const PAGE_BYTES = 64 << 10;
const RESERVED_MAX = 768 << 20;
const ZEROS = Buffer.alloc(PAGE_BYTES);

/** Go grows its memory in small steps, and V8 collects its own garbage at each one. Unused pages cost little. */
const reservedBytes = (codeBytes: number): number =>
  (codeBytes < 8e6 ? 8 : codeBytes < 35e6 ? 24 : 384) << 20;

/** An instance, with the imports of the process that has it now. */
interface Slot {
  readonly instance: Instance;
  readonly bindings: {
    readonly module: string;
    readonly name: string;
    call: Imports[string] | undefined;
  }[];
}

/**
 * The instances of one program. Each new one makes V8 collect all its garbage, so that of an ended process serves the next.
 * Go sets its few globals when it starts, and has all other state in its memory.
 */
export class Instances {
  readonly #module: object;
  /** It grows to what a process has needed. Go takes its addresses in the same order, whatever the size. */
  #reservedBytes: number;
  readonly #idle: Slot[] = [];
  /** The memory of a new instance, without the reserve. */
  image: Buffer = Buffer.alloc(0);

  constructor(code: Buffer) {
    this.#module = new WebAssembly.Module(code);
    this.#reservedBytes = reservedBytes(code.length);
  }

  /** Nothing may use the instance after `release`. */
  take(imports: Modules): { readonly instance: Instance; release(): void } {
    const used = this.#idle.pop();
    const slot = used ?? this.#create(imports);
    const { instance, bindings } = slot;
    if (used !== undefined) this.#reset(Buffer.from(instance.exports.mem.buffer));
    for (const binding of bindings) binding.call = imports[binding.module]?.[binding.name];
    const release = (): void => {
      for (const binding of bindings) binding.call = undefined;
      const needed = instance.exports.mem.buffer.byteLength - this.image.length;
      // Memory cannot shrink.
      if (needed > RESERVED_MAX) return;
      this.#reservedBytes = Math.max(this.#reservedBytes, needed);
      this.#idle.push(slot);
    };
    return { instance, release };
  }

  #create(imports: Modules): Slot {
    const bindings: Slot["bindings"] = [];
    const forwarded: Record<string, Imports> = {};
    for (const [module, names] of Object.entries(imports).map(
      ([each, calls]) => [each, Object.keys(calls)] as const,
    )) {
      forwarded[module] = {};
      for (const name of names) {
        const binding: Slot["bindings"][number] = { module, name, call: undefined };
        bindings.push(binding);
        forwarded[module][name] = (first, second, third) => binding.call?.(first, second, third);
      }
    }
    const instance = new WebAssembly.Instance(this.#module, forwarded);
    const { mem } = instance.exports;
    if (this.image.length === 0) this.image = Buffer.from(mem.buffer.slice(0));
    mem.grow(this.#reservedBytes / PAGE_BYTES);
    return { instance, bindings };
  }

  /** It writes only the pages that differ, so that the others take no real memory. */
  #reset(memory: Buffer): void {
    for (let at = 0; at < memory.length; at += PAGE_BYTES) {
      const page = at < this.image.length ? this.image.subarray(at, at + PAGE_BYTES) : ZEROS;
      if (page.compare(memory, at, at + PAGE_BYTES) !== 0) page.copy(memory, at);
    }
  }
}
