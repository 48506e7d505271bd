/** Names the statements of SQLite, which a program executes itself. */
import type { Mask, Statement } from "./protocol.js";
import { bound, templatesOf } from "./sql.js";
import { READ_BYTES } from "./text.js";

/** SQLite reads its schema, and FTS and R*Tree keep their tables, within a statement of the program and under its locks. */
const NESTED = /\bsqlite_(?:master|schema|stat\d)\b|'main'\./;

/** Undefined for a statement that SQLite executes for itself. The values of parameters are not known. */
export function sqliteStatement(sql: string, mayWrite: boolean, mask: Mask): Statement | undefined {
  if (NESTED.test(sql)) return undefined;
  const [template] = templatesOf(mask(sql).slice(0, READ_BYTES), "sqlite", false);
  return template && { ...bound(template), mayWrite };
}
