/** The rule for steps, hooks and gates on a host: `sh -e`, no input, a time limit, and the reason of a failure as the last line. */
import { shellWord } from "../../clients/ssh/index.js";

const EXIT = "@rollout-exit";

export const timedOut = (timeoutMs: number): string =>
  `it did not end within ${timeoutMs / 1_000} s`;

/**
 * A script that runs `command`, and sets `$code` and `$out`. The host keeps the time limit, because a script outlives its
 * connection.
 *
 * The output is read up to a mark, because a process that is left behind or can't be killed keeps the pipe open, and a file
 * would need space. An empty line follows the mark, because BusyBox's sed reads ahead.
 */
export function limitedScript(command: string, timeoutMs: number): string {
  const seconds = Math.ceil(timeoutMs / 1_000);
  return `limit=; timeout -s KILL 9 true 2>/dev/null && limit='timeout -s KILL ${seconds}'
began=$(date +%s)
out=$(exec 8>&- 9>&-; { $limit sh -ec ${shellWord(command)}; printf '\\n${EXIT} %s\\n\\n' $?; } 2>&1 </dev/null |
  sed '/^${EXIT} /q' | tail -c 65536)
code=$(printf %s "$out" | sed -n '$s/^${EXIT} //p'); code=\${code:-1}; out=$(printf %s "$out" | sed '$d')
case $code in 124 | 137) [ $(($(date +%s) - began)) -lt ${seconds} ] || out=${shellWord(timedOut(timeoutMs))};; esac`;
}
