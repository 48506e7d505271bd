import type { Refusal } from "../../../core/operate/update-server/index.js";

/** A request that is refused. The client gets the status and `{ message }`. */
export class HttpProblem extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

const STATUS: Readonly<Record<Refusal["problem"], number>> = {
  invalid: 400,
  "not-found": 404,
  conflict: 409,
};

export function problemOf({ problem, message }: Refusal): HttpProblem {
  return new HttpProblem(STATUS[problem], message);
}

/** Returns what a client may be told of an error, or null if it is a defect of ours. */
export function explained(error: unknown): HttpProblem | null {
  if (error instanceof HttpProblem) return error;
  if (!(error instanceof Error) || !("status" in error)) return null;
  const { status } = error;
  if (typeof status !== "number" || status < 400 || status >= 500) return null;
  // These come from Express: a body that is too large or no JSON, or a path with a wrong escape.
  const limit = "limit" in error ? `; expected at most ${error.limit} bytes` : "";
  return new HttpProblem(status, `The request cannot be read: ${error.message}${limit}.`);
}
