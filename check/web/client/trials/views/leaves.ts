/** Takes a document apart into plain values that can be counted, without those of other executions. */
import { executionsIn, rolesIn, withRoles } from "./words.js";

/** One thing that a value shows. */
export interface Leaf {
  /** Such as `orders.status`. Lists add nothing to a path. */
  readonly path: string;
  /**
   * `present`: there is a value, whatever it is. `word`: it has a word of this execution. `text`: the value without its numbers.
   * `number …`: one of those.
   */
  readonly aspect: "present" | "word" | "text" | "own text" | `number ${string}`;
  readonly token: string;
  /** 1, unless it is a number. */
  readonly amount: number;
}

/** An item of a list, or the whole document. */
export interface Item {
  readonly path: string;
  /** Its numeric id, if it has one. */
  readonly id?: number | undefined;
  readonly leaves: Leaf[];
  /** Those of the lists within it. */
  readonly items: Item[];
}

/** Deeper JSON could overflow the stack, and is compared as text. */
const DEPTH_MAX = 64;
const MONTH = "(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[a-z]*\\.?";
const AGE =
  "(?:(?:about |less than |over )?(?:\\d{1,9}|an?|a few)\\s(?:second|minute|hour|day)s?,?\\s){1,3}ago";
const TIME = new RegExp(
  [
    "\\d{4}-\\d\\d-\\d\\d(?:[T ]\\d\\d:\\d\\d[\\d:.]{0,14}(?:Z|[+-][\\d:]{4,5})?)?",
    "\\d\\d?:\\d\\d(?::[\\d.]{2,12})?(?: ?[ap]\\.?m\\.?)?",
    `\\b${MONTH} \\d\\d?\\b|\\b\\d\\d? ${MONTH}`,
    `\\b(?:${AGE}|just now)`,
  ].join("|"),
  "gi",
);
const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;
/** A role, a number with perhaps a short unit, or a word. A word with a digit is taken for an id. */
const TOKEN = /\{[kv]\d\d\}|((?<![\w}])-?\d+(?:\.\d+)?)[a-z]{0,2}(?!\w)|\w+/gi;
const ID_KEY = /^(?:\d+|[\da-f-]{16,}|\d{4}-\d\d.*)$|[kv]q\d{6}/i;

/** Seconds, milliseconds or microseconds since 1970, in our times. */
const isTimestamp = (number: number): boolean =>
  [1, 1e3, 1e6].some((unit) => number > 1.4e9 * unit && number < 4e9 * unit);

function leavesOf(value: string, path: string, execution: number): Leaf[] {
  const numbers: number[] = [];
  const token = withRoles(value, execution)
    .replace(TIME, "(time)")
    .replace(UUID, "(id)")
    .replace(TOKEN, (word, number: string | undefined) => {
      if (number === undefined) return /^\w*\d/.test(word) ? "(id)" : word;
      if (isTimestamp(Number(number))) return "(time)";
      numbers.push(Number(number));
      return `#${word.slice(number.length)}`;
    })
    .replace(/\s+/g, " ");
  const roles = rolesIn(token);
  const leaf = (aspect: Leaf["aspect"], shown = "", amount = 1): Leaf => ({
    path,
    aspect,
    token: shown,
    amount,
  });
  return [
    leaf("present"),
    ...roles.map((role) => leaf("word", role)),
    // A random text at the same path must not hide the one that has our word.
    ...(token === "#" ? [] : [leaf(roles.length > 0 ? "own text" : "text", token)]),
    ...numbers.map((number, place) => leaf(`number ${place} ${token.slice(0, 60)}`, token, number)),
  ];
}

/** An item with the words of several executions is a group, whose own fields still count. */
function isForeign(item: unknown, execution: number): boolean {
  const executions = executionsIn(JSON.stringify(item) ?? "");
  return executions.size === 1 && !executions.has(execution);
}

export function itemOf(document: unknown, execution: number): Item {
  const addItem = (parent: Item, value: unknown, path: string, depth: number, key = ""): void => {
    if (isForeign([key, value], execution)) return;
    const id = Number(key || (Object(value).id ?? Object(value).ID ?? Object(value).pk));
    const item = { path, id: Number.isNaN(id) ? undefined : id, leaves: [], items: [] };
    parent.items.push(item);
    if (key !== "") add(item, key, `${path}.*`, depth);
    add(item, value, path, depth);
  };
  const add = (item: Item, value: unknown, path: string, depth: number): void => {
    if (value === null || value === undefined) return;
    if (typeof value !== "object" || depth >= DEPTH_MAX) {
      const text = typeof value === "object" ? JSON.stringify(value) : String(value);
      for (const leaf of leavesOf(text, path, execution)) item.leaves.push(leaf);
    } else if (Array.isArray(value)) {
      for (const each of value) addItem(item, each, path, depth + 1);
    } else {
      for (const [key, each] of Object.entries(value)) {
        // An object whose keys are ids is a list.
        if (ID_KEY.test(key)) addItem(item, each, path, depth + 1, key);
        else add(item, each, [path, key].filter(Boolean).join("."), depth + 1);
      }
    }
  };
  const root: Item = { path: "", leaves: [], items: [] };
  add(root, document, "", 0);
  return root;
}
