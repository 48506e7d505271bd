/** A placeholder of a template that was not replaced. */
export interface Placeholder {
  /** From 1. */
  readonly line: number;
  readonly found: string;
}

/** Expressions and statements of Go, Jinja, Terraform, envsubst and ERB. */
const SYNTAX = /\{\{[^{}]{1,120}\}\}|\{%[^%]{1,120}%\}|[$%]\{[^{}]{1,120}\}|<%[^%]{1,120}%>/g;

/** Returns the expressions of a template in a value that has no syntax of its own. */
export const expressionsIn = (value: string): string[] => value.match(SYNTAX) ?? [];

/**
 * Finds the expressions of a template in a Butane or Ignition config, which need not be valid. It skips the
 * contents of files and units, because scripts have the same syntax.
 */
export function templateIn(text: string): Placeholder[] {
  const found: Placeholder[] = [];
  let blockIndent = Number.POSITIVE_INFINITY;
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    if (/^\s*(?:#|$)/.test(line) || line.search(/\S/) > blockIndent) continue;
    const code = line.replace(/\s#.*/, "").trimEnd();
    const opensBlock = /[:-] +[|>][-+\d]*$/.test(code);
    blockIndent = opensBlock ? code.search(/[^\s-]/) : Number.POSITIVE_INFINITY;
    const value = code.replace(/\b(?:inline|contents)"?: *[^\s{].*/, "");
    found.push(...expressionsIn(value).map((each) => ({ line: index + 1, found: each })));
  }
  return found;
}

/** How many placeholders a message names. */
const NAMED_MAX = 4;

/** Returns `a template, with ${a} (line 3) and 2 more`. */
export function describeTemplate(placeholders: readonly Placeholder[]): string {
  const firsts = new Map<string, number>();
  for (const { found, line } of placeholders) if (!firsts.has(found)) firsts.set(found, line);
  const named = [...firsts].slice(0, NAMED_MAX).map(([found, line]) => `${found} (line ${line})`);
  const more = firsts.size > NAMED_MAX ? ` and ${firsts.size - NAMED_MAX} more` : "";
  return `a template with the placeholder${firsts.size > 1 ? "s" : ""} ${named.join(", ")}${more}`;
}

/** What to do with a template. */
export const RENDER_FIRST = "Fill in the values, or render it with its tool, and use the result.";
