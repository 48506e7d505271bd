import { HOST_PASSES } from "./hosts/index.js";
import type { Pass } from "./program.js";
import { ETCD_PASSES } from "./programs/etcd/index.js";

/** The steps after all files are read, in order. Duplicates are gone by then, and years and zones inferred. */
export const PASSES: readonly Pass[] = [...HOST_PASSES, ...ETCD_PASSES];
