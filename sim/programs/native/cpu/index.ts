/** All that depends on the CPU: registers, machine code, the numbers of system calls, and a few layouts. */

export type { Stopped } from "./cpu.js";
export { SHARED } from "./shared.js";
export { CPU, CPUS } from "./table.js";
