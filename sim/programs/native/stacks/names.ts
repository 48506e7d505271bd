import { CALL_NAMES } from "../abi/index.js";
import { cppName } from "./cpp-names.js";
import { tried } from "./lookup.js";
import { legacyRustName, rustName } from "./rust-names.js";

const RUST_HASH = /^h[\da-f]{16}$/;
/** The libraries of Node, C++ and Rust, and what a static executable has of the C library. */
const STANDARD = [
  /^(?:v8::|v8impl::|node::|Builtins_|uv_)/,
  /^(?:std|core|alloc|__gnu_cxx|__cxxabiv1)::/,
  /^(?:__libc_|__GI_|__rust|__stdio_|__syscall|_IO_|_cgo_)/,
  /^_*(?:start|start_thread|execute_native_thread_routine|libc_start_main_stage2|run_exit_handlers)$/,
  /^_*(?:new_do_write|(?:new_)?f(?:open|close|flush|write|puts)|v?[fd]?printf|syscall)(?:64|_internal)?$/,
];
/** The C library has several names for each system call. */
const stemOf = (name: string): string => name.replace(/^__|(?:64)?(?:_nocancel)?$/g, "");
const SYSTEM_CALLS = new Set([...CALL_NAMES.values()].map(stemOf));

function demangled(symbol: string): string {
  if (/^_R[CNMXYI]/.test(symbol)) return rustName(symbol);
  if (!symbol.startsWith("_Z")) return "";
  const parts = cppName(symbol);
  return RUST_HASH.test(parts.at(-1) ?? "") ? legacyRustName(parts) : parts.join("::");
}

/** Such as `store::Log::append`. A suffix of the compiler or linker, such as `.cold`, is dropped. */
export const functionName = (symbol: string): string =>
  tried(() => demangled(symbol)) || symbol.replace(/(?<=.)[.@].*/, "");

/** A symbol does not say whose it is, so only the packages are known that often stand between a program and its calls. */
export const isFunctionOfPackage = (name: string): boolean =>
  /^(?:tokio\w*|mio|futures\w*|serde\w*|rustix|nix|boost|asio|absl|fmt)::/.test(name);

export const isStandardFunction = (name: string): boolean =>
  STANDARD.some((pattern) => pattern.test(name)) || SYSTEM_CALLS.has(stemOf(name));
