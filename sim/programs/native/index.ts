/**
 * The engine for any program of Linux. It runs as real processes under ptrace, and this folder is their kernel:
 *
 *     calls ──▶ sockets ──▶ vfs ──▶ kernel ──▶ trace ──▶ abi
 *
 * `calls` has a table for each subject. Only `trace` acts on the real machine, and it knows no simulation.
 * Each line or container is a `Line` of `kernel`, and those of one host share a `HostKernel`.
 */
export { containerOf, execIn, native, removeLayer, startOrder } from "./part.js";
export { Elf, Reader } from "./stacks/index.js";
export { type CompiledFiles, compiledIn, inheritCompiled, Terminal } from "./vfs/index.js";
export { hasShell, inFolderOf, SIGNALLED, VisitorCommand, variablesBeside } from "./visit.js";
