import * as z from "zod";
import { HttpProblem } from "./problem.js";

const ISSUES_MAX = 5;
const FOUND_LENGTH_MAX = 80;

/** Checks a body or a query. @throws HttpProblem that says what was found and expected, and where */
export function read<T>(schema: z.ZodType<T>, given: unknown): T {
  const result = schema.safeParse(given, { reportInput: true, error: expectation });
  if (result.success) return result.data;
  const sentences = result.error.issues.slice(0, ISSUES_MAX).map(({ path, input, ...issue }) => {
    const found =
      issue.code === "unrecognized_keys" ? `the field ${shown(issue.keys[0])}` : shown(input);
    const place = path.length === 0 ? "The request" : z.core.toDotPath(path);
    return `${place}: found ${found}; expected ${issue.message}.`;
  });
  throw new HttpProblem(400, [...new Set(sentences)].join(" "));
}

/** For the schemas that have no message of their own. */
function expectation(issue: z.core.$ZodRawIssue): string {
  if (issue.code === "invalid_value") return `one of ${issue.values.join(", ")}`;
  if (issue.inst instanceof z.ZodObject && issue.code === "unrecognized_keys") {
    return `only ${Object.keys(issue.inst.shape).join(", ")}`;
  }
  return "an object";
}

function shown(value: unknown): string {
  if (value === undefined) return "nothing";
  if (Array.isArray(value)) return `a list of ${value.length}`;
  if (typeof value === "object" && value !== null) return "an object";
  const json = JSON.stringify(value);
  return json.length > FOUND_LENGTH_MAX ? `${json.slice(0, FOUND_LENGTH_MAX)}…` : json;
}
