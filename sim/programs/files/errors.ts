import { constants } from "node:os";
import { getSystemErrorMap, inspect } from "node:util";

type Code = keyof typeof constants.errno;

const TEXTS: ReadonlyMap<string, string> = new Map(getSystemErrorMap().values());

/** The failure of a system call, until `calls.ts` adds the call's name and paths. It is no `Error`, because a stack is costly. */
export class Errno {
  constructor(readonly code: Code) {}
}

/** Returns undefined if `task` fails with one of these codes, or with any if none is given. */
export function unless<T>(task: () => T, ...codes: Code[]): T | undefined {
  try {
    return task();
  } catch (error) {
    if (error instanceof Errno && (codes.length === 0 || codes.includes(error.code)))
      return undefined;
    throw error;
  }
}

/** An error as Node reports it for a system call. */
export function fileError(code: Code, syscall: string, paths: readonly string[] = []): Error {
  const [path, dest] = paths;
  const where = paths.map((each) => ` '${each}'`).join(" ->");
  return Object.assign(new Error(`${code}: ${TEXTS.get(code)}, ${syscall}${where}`), {
    errno: -constants.errno[code],
    code,
    syscall,
    ...(path !== undefined && { path }),
    ...(dest !== undefined && { dest }),
  });
}

/** An error as Node reports it for an argument. */
export function argumentError(
  code: "ERR_INVALID_ARG_TYPE" | "ERR_INVALID_ARG_VALUE" | "ERR_OUT_OF_RANGE",
  name: string,
  expected: string,
  given: unknown,
): Error {
  const Kind = code === "ERR_OUT_OF_RANGE" ? RangeError : TypeError;
  return Object.assign(
    new Kind(`The "${name}" argument must be ${expected}. Received ${inspect(given)}`),
    { code },
  );
}

export function abortError({ reason }: AbortSignal): Error {
  const error = new Error("The operation was aborted", { cause: reason });
  return Object.assign(error, { name: "AbortError", code: "ABORT_ERR" });
}
