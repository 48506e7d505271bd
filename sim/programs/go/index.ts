/**
 * The host of Go programs, which `sim/go` has built for WebAssembly. Go's runtime returns to its host whenever all goroutines
 * wait, and that is one turn of the process. The functions in `sim/go/overlay` are the other side of this folder.
 *
 * The machine has one CPU, 4 GB for each process, the zone UTC and the user root. Timers are rounded up to a millisecond, and a
 * test may sleep for up to half a year. One that computes for 15 s or 100 million operations counts as not simulated. The entries
 * of a directory come in the order of their names, and locks on a part of a file are unsupported.
 *
 * A mapping has zeros beyond the end of its file, where Linux sends SIGBUS. Changes of a writable one reach the file at a sync, a
 * read, a truncation, `munmap` or the end of the process. Those that lie behind 16 MB of untouched zeros are found only by the
 * first sync, by `munmap` and at the end.
 *
 * The hook `Control`, `setsockopt` and the sizes of buffers have no effect, and gRPC sets no `TCP_USER_TIMEOUT`. That is milder
 * for buffers, and harsher for a dead peer. Raw and multicast sockets, `Dup`, /dev/urandom and signals to other processes are
 * unsupported.
 */
export { go } from "./part.js";
