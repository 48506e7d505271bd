/**
 * Builds Go programs for the simulation: for js/wasm, with the user's toolchain, and with the files of `overlay` added to the
 * packages of the same paths. A function marked `//orrery:replace` takes the place of Go's, which stays as `real_NAME`.
 * `sim/programs/go` runs the result.
 */
export { buildGo, packagesWithTests } from "./build.js";
export { BUILT, type GoProgram } from "./built.js";
export { buildGoNatively, packagesWithCgo } from "./native.js";
export { BuildError } from "./toolchain.js";
