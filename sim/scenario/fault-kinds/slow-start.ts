import { MILLISECOND, type Micros } from "../../../core/kernel/index.js";
import { defineFault } from "./define.js";
import { HOST } from "./targets.js";

/** It is no multiple of a usual interval, so that it also shifts the phase of a loop that retries. */
export const SLOW_START: Micros = 2_700 * MILLISECOND;

/** A start takes no simulated time, which hides or causes races. The runtime of programs looks for this fault at each start. */
export const slowStart = defineFault({
  kind: "slow-start",
  about:
    "A program that a script starts just after it has reached another host needs 2.7 s to load",
  on: HOST,
  begin: () => () => {},
});
