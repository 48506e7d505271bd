/**
 * The host of Go programs, which `sim/go` has built for WebAssembly. Go's runtime returns to its host whenever all goroutines
 * wait, and that is one turn of the process. The functions in `sim/go/overlay` are the other side of this folder.
 */
export { go } from "./part.js";
