import { fieldsOf, textOf } from "../../../core/view/index.js";

/** The message and the error of a logger's line in JSON, whose first keys would fill a short quote. Other lines stay as they are. */
export function messageOfLine(line: string): string {
  if (!line.startsWith("{")) return line;
  try {
    const fields = fieldsOf(JSON.parse(line));
    const parts = ["msg", "message", "error", "err"].flatMap((key) => textOf(fields, key) || []);
    return parts.join(": ") || line;
  } catch {
    // It is no JSON, or only a part of a long line.
    return line;
  }
}
