/**
 * etcd's messages, and the passes that make the facts of a run from them. The passes run in the order of `ETCD_PASSES`.
 */
import type { Pass } from "../../program.js";
import { alignClocks } from "./clocks.js";
import { followMembers } from "./members.js";
import { nameMembers } from "./names.js";
import { deriveQuorum } from "./quorum.js";
import { centreRaftLines, joinStarts } from "./starts.js";

export { ETCD } from "./messages.js";

export const ETCD_PASSES: readonly Pass[] = [
  joinStarts,
  centreRaftLines,
  nameMembers,
  alignClocks,
  followMembers,
  deriveQuorum,
];
