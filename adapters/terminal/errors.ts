import { printableLines } from "./text.js";

/** Reports an unexpected error of a request. The server continues. */
export function reportError(error: unknown, request: string): void {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  console.error(printableLines(`bug in Orrery, while serving ${request}: ${text}`));
}

/** Keeps the process running after an error that no handler has caught. */
export function surviveErrors(): void {
  process.on("uncaughtException", (error) => reportError(error, "a connection"));
}
