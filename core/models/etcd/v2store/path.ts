import { interned, remembered } from "../../../kernel/index.js";

/** Keys whose form and path are remembered. */
const KNOWN_MAX = 20_000;

const SLASH = 47;
const DOT = 46;
const UNDERSCORE = 95;

/**
 * The normal form of a key: absolute, without trailing, double or dot segments; "/" for the root. `..` stops
 * at the root, other than in Go's path.Join with etcd's "/1" prefix. Such paths never arrive over HTTP,
 * because Go's mux redirects them.
 */
export const cleanKey: (key: string) => string = remembered(
  (key: string) => interned(isClean(key) ? key : cleaned(key)),
  KNOWN_MAX,
);

function cleaned(key: string): string {
  const segments: string[] = [];
  for (const segment of key.split("/")) {
    if (segment === "" || segment === ".") continue;
    if (segment === "..") segments.pop();
    else segments.push(segment);
  }
  return `/${segments.join("/")}`;
}

function isClean(key: string): boolean {
  const { length } = key;
  if (length === 0 || key.charCodeAt(0) !== SLASH) return false;
  if (length === 1) return true;
  let previous = 0;
  for (let i = 0; i < length; i++) {
    const code = key.charCodeAt(i);
    if (previous === SLASH && (code === SLASH || code === DOT)) return false;
    previous = code;
  }
  return previous !== SLASH;
}

/** A clean key taken apart. */
export interface KeyPath {
  /** The segments. None for the root. */
  readonly names: readonly string[];
  /** The keys of the directories above it, from the top, without the root. */
  readonly above: readonly string[];
}

/** The path to a clean key. The same keys are read and written all the time, so it is remembered. */
export const pathOf: (key: string) => KeyPath = remembered((key: string) => {
  const names: string[] = [];
  const above: string[] = [];
  for (let start = 1; start < key.length;) {
    const slash = key.indexOf("/", start);
    const end = slash < 0 ? key.length : slash;
    names.push(interned(key.slice(start, end)));
    if (slash >= 0) above.push(interned(key.slice(0, slash)));
    start = end + 1;
  }
  return { names, above };
}, KNOWN_MAX);

/** The last segment of a clean key; "" for the root. */
export function keyName(key: string): string {
  return pathOf(key).names.at(-1) ?? "";
}

/** The directory of a clean key. */
export function parentKey(key: string): string {
  const slash = key.lastIndexOf("/");
  return slash <= 0 ? "/" : key.slice(0, slash);
}

/** The key of a child of `parent`. */
export function childKey(parent: string, name: string): string {
  return parent === "/" || parent === "" ? `/${name}` : `${parent}/${name}`;
}

/** Whether the name at a position of a key begins with an underscore, which hides it from listings of its directory. */
export function isHiddenAt(key: string, nameAt: number): boolean {
  return key.charCodeAt(nameAt) === UNDERSCORE;
}

/**
 * Whether a change at `key` is hidden from a watcher of `watched`, because a segment below `watched` is
 * hidden. A watcher below `key` (its directory was deleted) always receives it.
 */
export function isHiddenFrom(watched: string, key: string): boolean {
  const from = watched === "/" ? 0 : watched.length;
  if (from > key.length) return false;
  return key.indexOf("/_", from) >= 0;
}

/** Whether `key` lies strictly below `directory`. */
export function isBelow(directory: string, key: string): boolean {
  if (directory === "/") return key.length > 1;
  return (
    key.length > directory.length &&
    key.charCodeAt(directory.length) === SLASH &&
    key.startsWith(directory)
  );
}
