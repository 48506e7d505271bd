/** The files in the folder of a built program. */
export const BUILT = {
  manifest: "orrery-go.json",
  wasm: "program.wasm",
  /** From the Go that built it. */
  support: "wasm_exec.js",
} as const;

/** The manifest of a built program. */
export interface GoProgram {
  /** Such as `go1.26.8`. */
  readonly go: string;
  /** Of the WebAssembly. */
  readonly sha256: string;
  /** The import path of its `main` package. */
  readonly main: string;
  /** The paths of the user's own modules. */
  readonly modules: readonly string[];
}
