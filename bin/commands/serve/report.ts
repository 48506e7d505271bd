import { printable } from "../../../core/view/index.js";

/** Text of several lines that is safe to print: control characters, which clients may have sent, are replaced. */
export function printableLines(text: string): string {
  return text.split("\n").map(printable).join("\n");
}

/** Reports an unexpected error of a request. The server continues. */
export function reportError(error: unknown, request: string): void {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  console.error(printableLines(`bug in Orrery, while serving ${request}: ${text}`));
}

/** Keeps the process running after an error that no handler has caught. */
export function surviveErrors(): void {
  process.on("uncaughtException", (error) => reportError(error, "a connection"));
}
