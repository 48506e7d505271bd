/**
 * Keeps the tracer and the thread that it runs on one CPU. They never work at the same time, and waking another CPU costs more than all
 * the rest of a stop. The tracer is often set free, so that Linux can move it away from other work. Where pinning fails, stops are only slower.
 */
import { callNumber } from "../abi/index.js";
import { realCall, scratch } from "./libc.js";

const [SET, GET] = [callNumber("sched_setaffinity"), callNumber("sched_getaffinity")];
const MASK_BYTES = 1024;
/** Of every `period` stops, the tracer is free for the first few. */
const STOPS = { period: 1024, free: 4 } as const;

/** The CPUs that the user has given to this thread of Node. */
let allowed: Buffer | undefined;
let stops: number = STOPS.free;
let cpu = 0;

export function pin(tid: number, to: number): void {
  scratch.bytes.fill(0, 0, MASK_BYTES)[to >> 3] = 1 << (to & 7);
  realCall(SET, tid, MASK_BYTES, scratch.at);
}

/** Call it before each stop. It overwrites the scratch memory. */
export function tracersCpu(): number {
  if (stops === STOPS.period) releaseTracer();
  if (stops++ !== STOPS.free) return cpu;
  allowed ??= Buffer.from(scratch.bytes.subarray(0, realCall(GET, 0, MASK_BYTES, scratch.at)));
  if (realCall(callNumber("getcpu"), scratch.at) === 0) cpu = scratch.bytes.readInt32LE();
  pin(0, cpu);
  return cpu;
}

/** Call it also when stops become rare, or two tracers could stay on one CPU for long. */
export function releaseTracer(): void {
  stops = 0;
  if (allowed !== undefined) realCall(SET, 0, allowed.copy(scratch.bytes), scratch.at);
}
