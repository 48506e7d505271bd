/** The part of WebAssembly that is replaced. Node's types don't declare it. */
interface Wasm {
  readonly Module: new (bytes: unknown) => object;
  readonly Instance: new (module: object, imports: unknown) => object;
}

/**
 * V8 compiles in other threads, and would settle these promises between two turns. Packages get the same functions while they
 * load, because programs await their promises later.
 */
export function installWebAssembly(): void {
  const wasm = Reflect.get(globalThis, "WebAssembly") as Wasm | undefined;
  if (wasm === undefined) return;
  const compile = async (bytes: unknown): Promise<object> => new wasm.Module(bytes);
  const instantiate = async (source: unknown, imports: unknown): Promise<object> => {
    if (source instanceof wasm.Module) return new wasm.Instance(source, imports);
    const module = new wasm.Module(source);
    return { module, instance: new wasm.Instance(module, imports) };
  };
  Object.assign(wasm, { compile, instantiate });
}
