import { outside } from "../../runtime/index.js";
import { PAGE_BYTES } from "../abi/index.js";
import { CPU, CPUS } from "../cpu/index.js";
import { loadLibc, realPageBytes } from "./libc.js";
import { bootReal } from "./lifecycle.js";
import { SharedPages } from "./shared-pages.js";
import { Tracee } from "./tracee.js";

let known: string | null | undefined;

/** Says what this machine lacks for native programs; null if it can run them. It tries once. */
export function whyNotTraceable(): string | null {
  if (known === undefined) known = outside(tryTracing);
  return known;
}

function tryTracing(): string | null {
  if (process.platform !== "linux" || !(process.arch in CPUS))
    return `this machine is ${process.platform} on ${process.arch}`;
  try {
    loadLibc();
  } catch {
    return `the optional package ${CPU.koffi} cannot be loaded; install Orrery again, without --omit=optional`;
  }
  if (realPageBytes() !== PAGE_BYTES)
    return `this Linux has pages of ${realPageBytes() / 1024} kB, and not of 4 kB`;
  try {
    const pages = new SharedPages();
    Tracee.kill([bootReal(pages).real]);
    pages.close();
    return null;
  } catch (error) {
    return error instanceof Error
      ? error.message
      : "the memory of a traced process cannot be written";
  }
}
