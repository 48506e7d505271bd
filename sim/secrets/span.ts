/** Where a text has a secret: its first character, and the one after its last. */
export type Span = readonly [from: number, to: number];

/** What stands in the place of a secret. */
export const MASK = "[secret]";

/** The match of a sticky pattern at a place; null if it has none there. */
export function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

/** The matches of patterns whose first group is what stays before the secret. */
export function spansAfterGroup(patterns: readonly RegExp[], text: string): Span[] {
  return patterns.flatMap((pattern) =>
    Array.from(text.matchAll(pattern), ({ index, 0: whole, 1: before = "" }): Span => {
      return [index + before.length, index + whole.length];
    }),
  );
}

/** Puts spans in order, and joins those that overlap. */
export function joinSpans(spans: readonly Span[]): Span[] {
  const joined: [number, number][] = [];
  for (const [from, to] of spans.toSorted((a, b) => a[0] - b[0])) {
    const last = joined.at(-1);
    if (last !== undefined && from <= last[1]) last[1] = Math.max(last[1], to);
    else joined.push([from, to]);
  }
  return joined;
}

/** @param spans - in order, and apart from each other */
export function replaceSpans(
  text: string,
  spans: readonly Span[],
  replace: (secret: string) => string,
): string {
  let replaced = "";
  let done = 0;
  for (const [from, to] of spans) {
    replaced += text.slice(done, from) + replace(text.slice(from, to));
    done = to;
  }
  return replaced + text.slice(done);
}
