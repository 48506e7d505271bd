import { Lexer } from "yaml";

/**
 * Finds the line where a YAML text is nested more than `max` levels deep, or null. The parser is
 * recursive and would exhaust the stack, so this runs before it. Indented blocks are not counted,
 * because a text that nests them so deeply is too long anyway.
 */
export function lineBeyondDepth(text: string, max: number): number | null {
  const items = new RegExp(`^[ ]*(?:[-?][ \\t]+){${max}}`, "m").exec(text);
  if (items !== null) return text.slice(0, items.index).split("\n").length;
  if ((text.match(/[[{]/g)?.length ?? 0) <= max) return null;
  let depth = 0;
  let line = 1;
  for (const token of new Lexer().lex(text)) {
    if (token === "[" || token === "{") depth++;
    else if (token === "]" || token === "}") depth--;
    if (depth > max) return line;
    line += token.split("\n").length - 1;
  }
  return null;
}
