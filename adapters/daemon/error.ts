/** Why a real process of a daemon cannot start, or cannot go on. The message says what to do. */
export class DaemonError extends Error {
  override readonly name = "DaemonError";
}

/** The code of an error of the operating system, such as `ENOENT`; "" for any other error. */
export const codeOf = (error: unknown): string => String(Object(error).code ?? "");

export const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);

/** Prints a problem with which the daemon can go on. */
export const warn = (message: string): void => process.emitWarning(message, "DaemonWarning");
