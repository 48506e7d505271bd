/** Where each group of probabilities begins. The names are those of the LZMA specification. */
const IS_MATCH = 0;
const IS_REP0_LONG = 192;
const IS_REP = 384;
const POS_SLOT = 432;
const POS_SPECIAL = 688;
const ALIGN = 816;
const MATCH_LENGTH = 832;
const REP_LENGTH = 1_346;
const LITERAL = 1_860;

/** The states from this one on follow a match. */
const AFTER_MATCH = 7;

/** @throws Error if compressed data breaks a rule of its format */
export function intact(holds: boolean): void {
  if (!holds) throw new Error("the xz data is damaged");
}

/** Reads the bits of one chunk, each with a probability that it then adapts. */
class RangeDecoder {
  #range = 0xffff_ffff;
  #code: number;
  #next = 5;

  constructor(
    readonly input: Buffer,
    readonly probabilities: Uint16Array,
  ) {
    intact(input.length >= 5);
    this.#code = input.readUInt32BE(1);
  }

  get isFinished(): boolean {
    return this.#code === 0 && this.#next === this.input.length;
  }

  bit(index: number): number {
    const zero = this.probabilities[index] ?? 0;
    const bound = (this.#range >>> 11) * zero;
    const bit = this.#choose(bound, this.#range - bound);
    this.probabilities[index] = bit ? zero - (zero >> 5) : zero + ((2_048 - zero) >> 5);
    return bit;
  }

  tree(base: number, bits: number): number {
    let node = 1;
    while (node < 1 << bits) node = 2 * node + this.bit(base + node);
    return node - (1 << bits);
  }

  length(base: number, posState: number): number {
    if (!this.bit(base)) return 2 + this.tree(base + 2 + 8 * posState, 3);
    if (!this.bit(base + 1)) return 10 + this.tree(base + 130 + 8 * posState, 3);
    return 18 + this.tree(base + 258, 8);
  }

  distance(length: number): number {
    const slot = this.tree(POS_SLOT + 64 * Math.min(length - 2, 3), 6);
    if (slot < 4) return slot;
    let bits = (slot >> 1) - 1;
    let distance = ((2 + (slot & 1)) << bits) >>> 0;
    const base = slot < 14 ? POS_SPECIAL + distance - slot : ALIGN;
    while (slot >= 14 && bits > 4)
      distance += this.#choose(this.#range >>> 1, this.#range >>> 1) << --bits;
    const reversed = this.tree(base, bits);
    for (let i = 0; i < bits; i++) distance += ((reversed >> i) & 1) << (bits - 1 - i);
    return distance;
  }

  /** @param expected - the byte that would have continued the last match; -1 after a literal */
  literal(base: number, expected: number): number {
    let node = 1;
    for (let shift = 7; shift >= 0; shift--) {
      const agrees = (expected + 256) >> (shift + 1) === node && expected >= 0;
      node = 2 * node + this.bit(base + node + (agrees ? 256 << ((expected >> shift) & 1) : 0));
    }
    return node - 256;
  }

  #choose(lower: number, upper: number): number {
    const bit = this.#code < lower ? 0 : 1;
    this.#code -= bit * lower;
    this.#range = bit ? upper : lower;
    if (this.#range < 1 << 24) {
      this.#range *= 256;
      this.#code = this.#code * 256 + (this.input[this.#next++] ?? 0);
    }
    return bit;
  }
}

/** Decodes the chunks of one LZMA2 block, which share a dictionary and a state. */
export class Lzma {
  readonly #window: Buffer;
  readonly #probabilities = new Uint16Array(LITERAL + (768 << 4));
  #position = 0;
  #properties = 0;
  #state = 0;
  #distances = [0, 0, 0, 0];

  constructor(dictionaryBytes: number) {
    this.#window = Buffer.alloc(2 ** Math.ceil(Math.log2(dictionaryBytes)));
  }

  resetDictionary(): void {
    this.#position = 0;
  }

  resetState(properties = this.#properties): void {
    this.#properties = properties;
    this.#probabilities.fill(1_024);
    this.#state = 0;
    this.#distances = [0, 0, 0, 0];
  }

  /** Takes a chunk that is not compressed. */
  store(chunk: Buffer): Buffer {
    for (const byte of chunk) this.#put(byte);
    return chunk;
  }

  decode(packed: Buffer, size: number): Buffer {
    const bits = new RangeDecoder(packed, this.#probabilities);
    const lc = this.#properties % 9;
    const lpMask = (1 << (Math.floor(this.#properties / 9) % 5)) - 1;
    const pbMask = (1 << Math.floor(this.#properties / 45)) - 1;
    const out = Buffer.alloc(size);
    for (let done = 0; done < size; ) {
      const state = this.#state;
      const posState = this.#position & pbMask;
      if (bits.bit(IS_MATCH + 16 * state + posState)) {
        const end = done + this.#match(bits, posState);
        const distance = this.#distances[0] ?? 0;
        intact(end <= size && distance < Math.min(this.#position, this.#window.length));
        while (done < end) out[done++] = this.#put(this.#back(distance));
      } else {
        const previous = this.#position === 0 ? 0 : this.#back(0);
        const context = ((this.#position & lpMask) << lc) + (previous >> (8 - lc));
        const expected = state < AFTER_MATCH ? -1 : this.#back(this.#distances[0] ?? 0);
        out[done++] = this.#put(bits.literal(LITERAL + 768 * context, expected));
        this.#state = Math.max(0, state - (state < 10 ? 3 : 6));
      }
    }
    intact(bits.isFinished);
    return out;
  }

  /** Returns the length of a match, and puts its distance first among the recent ones. */
  #match(bits: RangeDecoder, posState: number): number {
    const state = this.#state;
    // 0 is a new distance, and 1 to 4 are the recent ones.
    let choice = 0;
    while (choice < 4 && bits.bit(IS_REP + 12 * choice + state)) choice++;
    const isShort = choice === 1 && !bits.bit(IS_REP0_LONG + 16 * state + posState);
    const length = isShort ? 1 : bits.length(choice === 0 ? MATCH_LENGTH : REP_LENGTH, posState);
    const [recent = 0] = this.#distances.splice(choice - 1, 1);
    this.#distances.unshift(choice === 0 ? bits.distance(length) : recent);
    if (choice === 0) this.#state = state < AFTER_MATCH ? 7 : 10;
    else this.#state = state < AFTER_MATCH ? 8 + Number(isShort) : 11;
    return length;
  }

  #back(distance: number): number {
    return this.#window[(this.#position - distance - 1) & (this.#window.length - 1)] ?? 0;
  }

  #put(byte: number): number {
    this.#window[this.#position++ & (this.#window.length - 1)] = byte;
    return byte;
  }
}
