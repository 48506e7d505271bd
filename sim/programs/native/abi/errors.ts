import { constants } from "node:os";
import { Errno } from "../../files/index.js";

/** This engine only runs on Linux, so the numbers of Node are the right ones. */
export const E = constants.errno;
export type ErrorName = keyof typeof E;

/** Ends the present system call with an errno. */
export function fail(code: ErrorName): never {
  throw new Errno(code);
}

/** The negative errno of a failed call. @throws any other error, because that is a mistake of ours */
export function resultOfError(error: unknown): number {
  const isOfCall = error instanceof Errno || (error instanceof Error && "syscall" in error);
  const number: number | undefined = isOfCall ? Reflect.get(E, Object(error).code) : undefined;
  if (number === undefined) throw error;
  return -number;
}
