import { wordAt } from "../abi/index.js";
import { bootReal, releaseTracer, SharedPages, Tracee } from "../trace/index.js";
import { loadLibc, must, scratch } from "../trace/libc.js";

/** See getrusage(2). */
const RUSAGE = { CHILDREN: -1, user: 0, system: 16, voluntarySwitches: 128 } as const;
const BARE_STOPS = 10_000;

export interface Usage {
  readonly seconds: number;
  readonly stops: number;
}

/** Of this process and the traced ones that have ended. Those never wait but at a stop. */
export function usage(): Usage {
  loadLibc();
  must("getrusage", RUSAGE.CHILDREN, scratch.at);
  const micros = (at: number): number =>
    wordAt(scratch.bytes, at) * 1e6 + wordAt(scratch.bytes, at + 8);
  const { user, system } = process.cpuUsage();
  return {
    seconds: (user + system + micros(RUSAGE.user) + micros(RUSAGE.system)) / 1e6,
    stops: wordAt(scratch.bytes, RUSAGE.voluntarySwitches),
  };
}

/** The CPU time of a call that stops, and that nothing serves. */
export function bareStopSeconds(): number {
  const before = usage();
  const pages = new SharedPages();
  const { real } = bootReal(pages);
  real.loadRegisters();
  for (let i = 0, stop = "call"; i < BARE_STOPS; i++) {
    if (stop === "call") real.rewind();
    stop = real.run();
    if (stop === "fault") throw new Error("the traced process has crashed");
  }
  Tracee.kill([real]);
  pages.close();
  releaseTracer();
  return (usage().seconds - before.seconds) / BARE_STOPS;
}
