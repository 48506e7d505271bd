import { network } from "./net/index.js";
import type { Part } from "./runtime/index.js";

/** What programs can use beside time and chance. */
export const PARTS: readonly Part[] = [network];
