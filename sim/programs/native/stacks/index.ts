/**
 * Where a stopped thread is, in the terms of its source. All of this only reads, so asking never changes a run.
 * What is missing or damaged makes a stack poorer, and is never an error.
 */

export { addressesOfFunctions, offsetOfFunction } from "./code-map.js";
export { Elf } from "./elf.js";
export { Reader } from "./reader.js";
export { goFunctionsOf, siteOf } from "./site.js";
