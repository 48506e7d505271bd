import { files } from "./files/index.js";
import { network } from "./net/index.js";
import type { Part } from "./runtime/index.js";

/** What programs can use beside time and chance. */
export const PARTS: readonly Part[] = [network, files];
