/** The rule for steps, hooks and gates on a host: `sh -e`, no input, a time limit, and the reason of a failure as the last line. */
import { shellWord } from "../../clients/ssh/index.js";

const EXIT = "@rollout-exit";

/** The time to clean up, between TERM and KILL. The driver waits longer than this for a late reply. */
export const GRACE_MS = 5_000;

/**
 * Makes a shell that gets TERM wait for its running program, and then run its trap for EXIT, which dash would skip. The
 * signal can come twice, because `timeout` sends it to its child and to the group.
 */
export const exitingOnTerm = (command: string): string =>
  `trap "trap : TERM; exit 143" TERM; ${command}`;

/** The lines of a command that are copied into a file, which is in memory. */
const COPIED_MAX = 50_000;

const TIMED_OUT = "it did not end within";

export const hasTimedOut = (output: string): boolean => output.startsWith(TIMED_OUT);

export const timedOut = (timeoutMs: number): string => `${TIMED_OUT} ${timeoutMs / 1_000} s`;

/**
 * A script that runs `command`, and sets `$code` and `$out`. The host keeps the time limit, because a script outlives its
 * connection. An old BusyBox has no `timeout -k`, and kills at once. `timeout` ends with its child, so the script kills the
 * rest of the group.
 *
 * The output is read up to a mark, because a process that is left behind or can't be killed keeps the pipe open, and a file
 * would need space. An empty line follows the mark, because BusyBox's sed reads ahead.
 *
 * @param timeoutMs - null for no limit
 * @param copy - a word of `sh` for a file that gets each line at once. If it cannot be written, the command goes on
 */
export function limitedScript(command: string, timeoutMs: number | null, copy?: string): string {
  const upToMark =
    copy === undefined
      ? `sed '/^${EXIT} /q'`
      : `{ n=0; while IFS= read -r line; do printf '%s\\n' "$line"; case $line in "${EXIT} "*) break;; esac
    [ $((n += 1)) -gt ${COPIED_MAX} ] || printf '%s\\n' "$line" 2>/dev/null >>${copy}; done; }`;
  const seconds = Math.ceil((timeoutMs ?? 0) / 1_000);
  const isLate = timeoutMs === null ? "false" : `[ $(($(date +%s) - began)) -ge ${seconds} ]`;
  const limit = `if timeout -k 1 9 true 2>/dev/null; then limit='timeout -k ${GRACE_MS / 1_000} ${seconds}'
elif timeout -s KILL 9 true 2>/dev/null; then limit='timeout -s KILL ${seconds}'; else limit=; fi`;
  return `${timeoutMs === null ? "limit=" : limit}
began=$(date +%s)
out=$(exec 8>&- 9>&-; { $limit sh -ec ${shellWord(exitingOnTerm(command))} & wait $!; code=$?
  [ $code = 124 ] && ${isLate} && kill -s KILL -- -$! 2>/dev/null
  printf '\\n${EXIT} %s\\n\\n' $code; } 2>&1 </dev/null |
  ${upToMark} | tail -c 65536)
code=$(printf %s "$out" | sed -n '$s/^${EXIT} //p'); code=\${code:-1}; out=$(printf %s "$out" | sed '$d')
case $code in 124 | 137 | 143) ! ${isLate} || out=${shellWord(timedOut(timeoutMs ?? 0))};; esac`;
}
