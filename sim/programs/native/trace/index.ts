/** Real processes under ptrace. */

export type { Addresses } from "./addresses.js";
export { releaseTracer } from "./affinity.js";
export type { FixedAnswers } from "./filter.js";
export { emulateInstruction } from "./instructions.js";
export { bootReal, cloneReal, execReal, type Launch, STACK_BYTES, TICK_MS } from "./lifecycle.js";
export { elfHeadersOf } from "./loader.js";
export { type Area, Memory } from "./memory.js";
export { MemoryFile } from "./memory-file.js";
export { SharedPages } from "./shared-pages.js";
export { whyNotTraceable } from "./support.js";
export { answerThreadIdInside } from "./thread-id.js";
export { isBreakpoint, R, SIGINFO_BYTES, Tracee } from "./tracee.js";
