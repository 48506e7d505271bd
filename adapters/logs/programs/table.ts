import type { Program } from "../program.js";

/** The programs whose messages Orrery knows. If several have the tag of an entry, the first with a matching row decides. */
export const PROGRAMS: readonly Program[] = [];
