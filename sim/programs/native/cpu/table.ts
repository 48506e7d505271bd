import { AMD64 } from "./amd64/amd64.js";
import { ARM64 } from "./arm64/arm64.js";
import type { Cpu } from "./cpu.js";

/** By Node's name for each. */
export const CPUS: Readonly<Record<string, Cpu>> = { x64: AMD64, arm64: ARM64 };

/** That of this machine. Any other still loads the engine, which then refuses to run. */
export const CPU: Cpu = CPUS[process.arch] ?? AMD64;
