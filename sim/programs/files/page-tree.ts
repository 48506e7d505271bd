import { PAGE_BYTES } from "./pages.js";

/** A sync makes the next write copy one branch of each level, so branches are small. Three levels hold 128 MB. */
const SLOTS = 32;

/** Only the tree that has this token may change a page or a branch in place. */
type Owner = object | null;

interface Page {
  readonly owner: Owner;
  readonly bytes: Buffer;
}

interface Branch {
  readonly owner: Owner;
  /** Pages if a slot spans one page, and else branches. */
  readonly slots: (Branch | Page | undefined)[];
  /** Of all pages below it. */
  count: number;
}

const EMPTY: Branch = { owner: null, slots: [], count: 0 };

/**
 * The pages of a file by their offsets, in a radix tree like Linux's page cache. A copy takes constant time, because both trees
 * share each page and branch until one of them changes it.
 */
export class PageTree {
  #owner: Owner = {};
  #root = EMPTY;
  /** The bytes that one slot of the root spans. */
  #span = PAGE_BYTES;

  copy(): PageTree {
    const copy = new PageTree();
    copy.#root = this.#root;
    copy.#span = this.#span;
    this.#owner = {};
    return copy;
  }

  /** Undefined for a hole. The caller must not change the page. */
  get(at: number): Buffer | undefined {
    return this.#pageAt(at)?.bytes;
  }

  /** Returns a page that no other tree has. It is a copy of the old one, or zeros in a hole. */
  writable(at: number): Buffer {
    const old = this.#pageAt(at);
    if (old?.owner === this.#owner) return old.bytes;
    // A page of a larger allocation would keep all of that alive.
    const bytes = Buffer.allocUnsafeSlow(PAGE_BYTES);
    if (old === undefined) bytes.fill(0);
    else bytes.set(old.bytes);
    this.#put(at, { owner: this.#owner, bytes }, old === undefined);
    return bytes;
  }

  /** Adds a page that others may have too. Nobody may change it any more. */
  share(at: number, bytes: Buffer): void {
    this.#put(at, { owner: null, bytes }, this.#pageAt(at) === undefined);
  }

  /** Removes the pages between two offsets, which are multiples of a page or infinite. */
  remove(from: number, to: number): void {
    if (this.next(from) < to) this.#root = this.#without(this.#root, this.#span, from, to);
  }

  /** The offset of the first page that ends after `at`; infinite if none does. */
  next(at: number): number {
    return firstIn(this.#root, this.#span, at);
  }

  /** The number of pages that begin before an offset. */
  countBefore(at: number): number {
    return countIn(this.#root, this.#span, at);
  }

  /** Calls a function for each page, except below the branches in `seen`. It adds its own branches there. */
  visit(seen: Set<object>, found: (page: { readonly bytes: Buffer }) => void): void {
    const branches = [this.#root];
    for (const branch of branches) {
      if (seen.has(branch)) continue;
      seen.add(branch);
      for (const child of branch.slots) {
        if (child === undefined) continue;
        if ("slots" in child) branches.push(child);
        else found(child);
      }
    }
  }

  #pageAt(at: number): Page | undefined {
    if (at >= this.#span * SLOTS) return undefined;
    let branch: Branch | undefined = this.#root;
    for (let span = this.#span; span > PAGE_BYTES && branch !== undefined; span /= SLOTS)
      branch = branch.slots[slotOf(at, span)] as Branch | undefined;
    return branch?.slots[slotOf(at, PAGE_BYTES)] as Page | undefined;
  }

  #put(at: number, page: Page, isNew: boolean): void {
    for (; at >= this.#span * SLOTS; this.#span *= SLOTS)
      this.#root = { owner: this.#owner, slots: [this.#root], count: this.#root.count };
    this.#root = this.#owned(this.#root);
    let branch = this.#root;
    for (let span = this.#span; span > PAGE_BYTES; span /= SLOTS) {
      if (isNew) branch.count++;
      const slot = slotOf(at, span);
      const below = this.#owned((branch.slots[slot] as Branch | undefined) ?? EMPTY);
      branch.slots[slot] = below;
      branch = below;
    }
    if (isNew) branch.count++;
    branch.slots[slotOf(at, PAGE_BYTES)] = page;
  }

  /** @param from - counts from the start of the branch, as `to` does */
  #without(old: Branch, span: number, from: number, to: number): Branch {
    const branch = this.#owned(old);
    for (const [slot, child] of branch.slots.entries()) {
      const start = slot * span;
      if (child === undefined || start >= to || start + span <= from) continue;
      branch.count -= "count" in child ? child.count : 1;
      const rest =
        "count" in child && (from > start || to < start + span)
          ? this.#without(child, span / SLOTS, from - start, to - start)
          : EMPTY;
      branch.count += rest.count;
      branch.slots[slot] = rest.count > 0 ? rest : undefined;
    }
    return branch;
  }

  #owned(branch: Branch): Branch {
    if (branch.owner === this.#owner) return branch;
    return { owner: this.#owner, slots: branch.slots.slice(), count: branch.count };
  }
}

const slotOf = (at: number, span: number): number => Math.floor(at / span) % SLOTS;

/** Offsets count from the start of the branch. */
function countIn({ slots, count }: Branch, span: number, end: number): number {
  if (end >= span * SLOTS) return count;
  let sum = 0;
  for (let slot = 0; slot * span < end; slot++) {
    const child = slots[slot];
    if (child !== undefined)
      sum += "slots" in child ? countIn(child, span / SLOTS, end - slot * span) : 1;
  }
  return sum;
}

/** Offsets count from the start of the branch. */
function firstIn({ slots }: Branch, span: number, at: number): number {
  for (let slot = Math.max(0, Math.floor(at / span)); slot < slots.length; slot++) {
    const child = slots[slot];
    if (child === undefined) continue;
    const start = slot * span;
    const found = "slots" in child ? firstIn(child, span / SLOTS, at - start) : 0;
    if (found < Infinity) return start + found;
  }
  return Infinity;
}
