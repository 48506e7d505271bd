/**
 * Exit codes of all commands. `violated` also means that a comparison differs; `otherVersion` that it may differ
 * because another version wrote the log.
 */
export const EXIT = { held: 0, violated: 1, badInput: 2, otherVersion: 3 } as const;
