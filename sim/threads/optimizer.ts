import v8 from "node:v8";

/** Bytes of bytecode that a function runs between two looks of the optimizer. */
const BUDGETS = { usual: 67_584, late: 600_000 } as const;

/**
 * Says when V8 optimizes functions, in all threads. For work of a few seconds, Node 20 spends a sixth of the CPU time on code that is
 * hardly used afterwards. Later versions lack this flag.
 */
export function optimize(when: keyof typeof BUDGETS): void {
  if (process.versions.node.startsWith("20."))
    v8.setFlagsFromString(`--interrupt-budget=${BUDGETS[when]}`);
}
