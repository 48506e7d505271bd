import { builtIns } from "./built-ins/index.js";
import { client } from "./client/index.js";
import { files } from "./files/index.js";
import { go } from "./go/index.js";
import { network } from "./net/index.js";
import type { Part } from "./runtime/index.js";

/** What programs can use beside time and chance. `builtIns` is last, because the modules that it loads keep the functions that they find. */
export const PARTS: readonly Part[] = [network, files, go, client, builtIns];
