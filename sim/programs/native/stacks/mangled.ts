/** A position in a mangled symbol. */
export class Mangled {
  constructor(
    readonly text: string,
    public offset = 0,
  ) {}

  /** Takes what a sticky pattern matches here, or else returns "". */
  accept(pattern: RegExp): string {
    pattern.lastIndex = this.offset;
    return this.take(pattern.exec(this.text)?.[0].length ?? 0);
  }

  /** @throws RangeError at the end */
  take(length: number): string {
    this.offset += length;
    if (this.offset > this.text.length) throw new RangeError("a symbol is cut off");
    return this.text.slice(this.offset - length, this.offset);
  }
}
