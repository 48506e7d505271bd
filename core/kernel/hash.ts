/**
 * State of an incremental 64-bit hash over 32-bit words, in two lanes. Not cryptographic.
 *
 * Changing one word always changes the result: for a given word, a lane's next value is a bijection of
 * its previous one, and the reverse.
 */
export interface Hash {
  x: number;
  y: number;
}

/** The hash of no words, to add to. */
export function createHash(): Hash {
  return { x: 0x243f_6a88 | 0, y: 0x85a3_08d3 | 0 };
}

/** Adds one 32-bit word. */
export function hashWord(hash: Hash, word: number): void {
  const x = Math.imul(hash.x ^ word, 0x9e37_79b1);
  const y = Math.imul(hash.y ^ word, 0x85eb_ca77);
  hash.x = (x << 13) | (x >>> 19);
  hash.y = (y << 17) | (y >>> 15);
}

/** Adds the UTF-16 code units of a text, but not its length. */
export function hashText(hash: Hash, text: string): void {
  let x = hash.x;
  let y = hash.y;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    x = Math.imul(x ^ unit, 0x9e37_79b1);
    x = (x << 13) | (x >>> 19);
    y = Math.imul(y ^ unit, 0x85eb_ca77);
    y = (y << 17) | (y >>> 15);
  }
  hash.x = x;
  hash.y = y;
}

/** The hash as 16 lowercase hex digits. */
export function hashHex(hash: Hash): string {
  return hex32(finish(hash.x)) + hex32(finish(hash.y));
}

/** The number that the first 8 digits of `hashHex` show. */
export function hashNumber(hash: Hash): number {
  return finish(hash.x);
}

/** The two hex digits of each byte. Each line of a log needs 16 digits, and `toString(16)` took half of that time. */
const HEX: readonly string[] = Array.from({ length: 256 }, (_, byte) =>
  byte.toString(16).padStart(2, "0"),
);

function hex32(word: number): string {
  return (
    (HEX[word >>> 24] as string) +
    (HEX[(word >>> 16) & 255] as string) +
    (HEX[(word >>> 8) & 255] as string) +
    (HEX[word & 255] as string)
  );
}

function finish(lane: number): number {
  let h = lane;
  h = Math.imul(h ^ (h >>> 16), 0x85eb_ca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2_ae35);
  return (h ^ (h >>> 16)) >>> 0;
}

/**
 * Hashes a machine's state, as 16 hex digits. Equal states have equal hashes: the order of keys and set
 * items doesn't matter, and an `undefined` property counts as absent.
 *
 * @throws TypeError if the state holds anything but plain data: NaN, functions, class instances
 */
export function hashState(value: unknown): string {
  const hash = createHash();
  large = null;
  walk(hash, value);
  return hashHex(hash);
}

const TAG = {
  null: 1,
  false: 2,
  true: 3,
  integer: 4,
  text: 5,
  list: 6,
  object: 7,
  map: 8,
  set: 9,
  fraction: 10,
};

function walk(hash: Hash, value: unknown): void {
  switch (typeof value) {
    case "number":
      if (!Number.isFinite(value)) throw new TypeError(`not a finite number in a state: ${value}`);
      if (!Number.isSafeInteger(value)) {
        hashWord(hash, TAG.fraction);
        walk(hash, String(value));
        return;
      }
      hashWord(hash, TAG.integer);
      hashWord(hash, value | 0);
      hashWord(hash, Math.floor(value / 0x1_0000_0000) | 0);
      return;
    case "string":
      hashWord(hash, TAG.text);
      hashWord(hash, value.length);
      hashText(hash, value);
      return;
    case "bigint":
      walk(hash, value.toString());
      return;
    case "boolean":
      hashWord(hash, value ? TAG.true : TAG.false);
      return;
    case "object":
      walkObject(hash, value);
      return;
    default:
      throw new TypeError(`not plain data in a state: ${typeof value}`);
  }
}

function walkObject(hash: Hash, value: object | null): void {
  if (value === null) {
    hashWord(hash, TAG.null);
    return;
  }
  if (Array.isArray(value)) {
    hashWord(hash, TAG.list);
    hashWord(hash, value.length);
    for (const item of value) walk(hash, item);
    return;
  }
  if (value instanceof Map) {
    walkEntries(hash, TAG.map, [...value.entries()]);
    return;
  }
  if (value instanceof Set) {
    walkEntries(
      hash,
      TAG.set,
      [...value].map((item) => [item, null]),
    );
    return;
  }
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) {
    throw new TypeError(`not plain data in a state: ${value.constructor?.name ?? "object"}`);
  }
  walkRecord(hash, value as Readonly<Record<string, unknown>>);
}

/** Fields that were renamed, with the name that the hash is made of: a rename leaves the hash of a state as it is. */
const HASHED_AS: ReadonlyMap<string, string> = new Map([
  ["caller", "asker"],
  ["crashEffects", "scars"],
  ["lastMessageAt", "heard"],
  ["reportedHardState", "toldHardState"],
  ["reportedLead", "toldLead"],
  ["reportedRole", "toldRole"],
  ["reportedSoftState", "toldSoftState"],
  ["reportedTerm", "toldTerm"],
]);

/** Fields that the hash leaves out. Thousands of entries of etcd's log refer to the same large map of the keys of sleeping hosts. */
const UNHASHED: ReadonlySet<string> = new Set(["spared"]);

/** A field of records: its place among their keys, and the name that the hash is made of. */
interface Field {
  readonly at: number;
  readonly name: string;
}

/** Records with the same keys in the same order. */
interface Layout {
  readonly keys: readonly string[];
  /** Sorted by name. */
  readonly fields: readonly Field[];
}

/** The layouts found so far, by their first key. A state has few, so that sorting the keys of each record would be a waste. */
const layouts = new Map<string, Layout[]>();
/** Records whose keys are data have a layout each. */
const LAYOUTS_MAX = 100;

function fieldsOf(keys: readonly string[]): readonly Field[] {
  const [first = ""] = keys;
  let similar = layouts.get(first);
  if (similar === undefined || similar.length >= LAYOUTS_MAX) {
    similar = [];
    if (layouts.size >= 10 * LAYOUTS_MAX) layouts.clear();
    layouts.set(first, similar);
  }
  for (const layout of similar) if (isSame(layout.keys, keys)) return layout.fields;
  const fields = keys
    .map((key, at) => ({ at, name: HASHED_AS.get(key) ?? key }))
    .filter(({ name }) => !UNHASHED.has(name))
    .sort((left, right) => (left.name < right.name ? -1 : 1));
  similar.push({ keys, fields });
  return fields;
}

function isSame(left: readonly string[], right: readonly string[]): boolean {
  if (left.length !== right.length) return false;
  for (let i = 0; i < left.length; i++) if (left[i] !== right[i]) return false;
  return true;
}

/** The last large record of this state. All hosts share the directory of their addresses, and listing it takes longer than its hash. */
let large: {
  readonly record: object;
  readonly fields: readonly Field[];
  readonly values: readonly unknown[];
} | null = null;
const LARGE_MIN = 200;

/** Records make up most of a state. */
function walkRecord(hash: Hash, record: Readonly<Record<string, unknown>>): void {
  const known = large?.record === record ? large : null;
  const fields = known?.fields ?? fieldsOf(Object.keys(record));
  // Reading the values by their names takes longer than all else here.
  const values = known?.values ?? Object.values(record);
  if (values.length >= LARGE_MIN) large = { record, fields, values };
  let size = values.length;
  for (let i = 0; i < values.length; i++) if (values[i] === undefined) size--;
  hashWord(hash, TAG.object);
  hashWord(hash, size);
  for (const { at, name } of fields) {
    const value = values[at];
    if (value === undefined) continue;
    hashWord(hash, TAG.text);
    hashWord(hash, name.length);
    hashText(hash, name);
    walk(hash, value);
  }
}

function walkEntries(hash: Hash, tag: number, entries: [unknown, unknown][]): void {
  hashWord(hash, tag);
  hashWord(hash, entries.length);
  entries.sort(([left], [right]) => compareKeys(left, right));
  for (const [key, item] of entries) {
    walk(hash, key);
    walk(hash, item);
  }
}

function compareKeys(left: unknown, right: unknown): number {
  if (typeof left === "number" && typeof right === "number") return left - right;
  const l = String(left);
  const r = String(right);
  return l < r ? -1 : l > r ? 1 : 0;
}
