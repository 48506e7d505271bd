/** What the views show at one moment, and how that differs from what they showed before an execution. */
import type { Reply } from "../../../../client/index.js";
import { documentOf } from "./document.js";
import { type Item, itemOf, type Leaf } from "./leaves.js";

/** One view, as it was read once. */
export interface Look {
  readonly request: string;
  readonly reply: Reply;
  readonly execution: number;
  /** "" if it was served or not found. Otherwise its status, or `no reply`. */
  readonly error: string;
  readonly item: Item;
}

/** A look is null if its view needs an id that no reply has given. */
export interface State {
  /** Taken with another key, so that it fills no cache. */
  readonly before: readonly (Look | null)[];
  readonly after: readonly (Look | null)[];
}

/** The part of a view that is compared or ignored as a whole. */
export interface Field {
  readonly view: number;
  readonly path: string;
  /** Beside those of leaves: `error`; `item`, the texts of an item together; and `item number …`, a number in such an item. */
  readonly aspect: string;
}

/** How much the count or the sum of something has grown in an execution. */
export interface Change extends Field {
  readonly token: string;
  amount: number;
  /** Whether the view had some of it before. */
  isRelative: boolean;
}

/** Beyond this, a view is no longer read, because each trial reads it several times. */
export const VIEW_LENGTH_MAX = 2_000_000;

/** @param comparesBody - false if only its status counts */
export function lookOf(
  request: string,
  reply: Reply,
  execution: number,
  comparesBody = true,
): Look {
  const { outcome, status, body } = reply;
  const isServed = outcome === "ok" || outcome === "missing";
  const error = isServed ? "" : String(status ?? (outcome === "error" ? "an error" : "no reply"));
  const item = itemOf(outcome === "ok" && comparesBody ? documentOf(body) : null, execution);
  return { request, reply, execution, error, item };
}

export const nameOfField = ({ view, path, aspect }: Field): string => `${view}\t${path}\t${aspect}`;

/** The aspect that counts the items whose varying number an earlier item has too. It is learned last, like the others of items. */
export const REPEATS = "item repeats";

const isNumber = ({ aspect }: Leaf): boolean => aspect.startsWith("number");

/** The path of each value with a varying number that an earlier item of the same list has too. Times are no numbers here. */
function repeatsAmong(items: readonly Item[], varies: (leaf: Leaf) => boolean): string[] {
  const seen = new Set<string>();
  return items.flatMap(({ leaves }) => {
    const numbers = leaves.filter(isNumber);
    return [...new Set(numbers.filter(varies).map(({ path }) => path))].filter((path) => {
      // A text such as 2027/14 is the same only if all its numbers are.
      const parts = numbers.filter((leaf) => leaf.path === path);
      const value = `${path} ${parts.map(({ token, amount }) => `${token} ${amount}`)}`;
      return seen.has(value) || !seen.add(value);
    });
  });
}

/**
 * The changes of one view, by their field and token. Sums by path would miss an amount that moves between two items, so each number
 * also counts for its item. An item is known by its texts, and among equal ones by its id or its place.
 *
 * @param counts - whether a field is compared
 */
export function changesOf(
  { before, after }: State,
  view: number,
  counts: (field: Field) => boolean,
): Map<string, Change> {
  const changes = new Map<string, Change>();
  const add = (
    { path, aspect, token, amount }: Omit<Change, "view" | "isRelative">,
    sign: number,
  ) => {
    const field = { view, path, aspect };
    if (!counts(field)) return;
    const name = `${nameOfField(field)}\t${token}`;
    const change = changes.getOrInsert(name, { ...field, token, amount: 0, isRelative: false });
    change.amount += sign * amount;
    change.isRelative ||= sign < 0 && amount !== 0;
  };
  const visit = ({ leaves, items }: Item, label: string | null, sign: number): void => {
    for (const leaf of leaves) {
      add(leaf, sign);
      if (label !== null && isNumber(leaf) && counts({ view, ...leaf }))
        add({ ...leaf, aspect: `item ${leaf.aspect}`, token: label }, sign);
    }
    for (const path of repeatsAmong(items, (leaf) => !counts({ view, ...leaf })))
      add({ path, aspect: REPEATS, token: "", amount: 1 }, sign);
    const seen = new Map<string, number>();
    for (const item of items.toSorted((a, b) => (a.id ?? 0) - (b.id ?? 0))) {
      const texts = item.leaves
        .filter((leaf) => leaf.aspect.endsWith("text") && counts({ view, ...leaf }))
        .map(({ token }) => token)
        .join(", ");
      const place = (seen.get(`${item.path} ${texts}`) ?? 0) + 1;
      seen.set(`${item.path} ${texts}`, place);
      if (texts !== "") add({ path: item.path, aspect: "item", token: texts, amount: 1 }, sign);
      visit(item, [label, texts, place > 1 && `item ${place}`].filter(Boolean).join(", "), sign);
    }
  };
  const [earlier, look] = [before[view], after[view]];
  if (look?.error) add({ path: "", aspect: "error", token: look.error, amount: 1 }, 1);
  else if (look) {
    visit(look.item, null, 1);
    if (earlier) visit(earlier.item, null, -1);
  }
  return changes;
}
