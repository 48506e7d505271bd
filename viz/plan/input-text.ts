import { capitalised, namesText, printable } from "../../core/view/index.js";

export const AS_SHOWN = "as far as the input shows";

/** An answer that holds only for the objects of a partial dump. */
export const qualified = (clause: string): string => `${capitalised(AS_SHOWN)}, ${clause}`;

const OF_KIND = "objects of the kind ";

/** What no answer considers. A dump can have dozens of other kinds, so these share a row that names `shown` of them. */
export function leftOutRows(
  leftOut: readonly string[],
  shown: number,
): (readonly [label: string, text: string])[] {
  const kinds = leftOut.flatMap((what) =>
    what.startsWith(OF_KIND) ? what.slice(OF_KIND.length) : [],
  );
  const lines = leftOut.filter((what) => !what.startsWith(OF_KIND)).map(printable);
  if (kinds.length > 0) lines.unshift(OF_KIND + namesText(kinds, shown));
  return lines.map((line) => ["left out", line]);
}
