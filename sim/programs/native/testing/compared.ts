/** The C programs of this folder that must print the same in the simulation as on real Linux, with options for the compiler. */
export const COMPARED_PROGRAMS: readonly string[] = [
  "arguments",
  "files",
  "holes",
  "attributes",
  "transfers",
  "scheduling",
  "memory",
  "waits",
  "signals",
  "processes",
  "processes -static",
  "sockets",
];
