/**
 * The shell scripts of unit files (`sh -c "…"`). `parseScript` compiles a script or names the first
 * construct that is not modelled. `continueShell` then returns the programs that the script runs, one
 * at a time. The caller runs them and passes their exit status to the next call.
 *
 * ```ts
 * const script = parseScript("until etcdctl ls; do sleep 1; done");
 * if (!script.ok) throw new Error(`not modelled: ${script.found}`);
 * const shell = startShell(script.code);
 * continueShell(shell, null); // { move: "run", argv: ["etcdctl", "ls"], replaces: false }
 * continueShell(shell, 4); // { move: "run", argv: ["sleep", "1"], replaces: false }
 * ```
 */
export { type Instruction, parseScript } from "./parse.js";
export { quoteWord } from "./quote.js";
export { continueShell, type ShellState, startShell } from "./shell.js";
