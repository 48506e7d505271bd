/** The path in a symbol of Rust, without generic arguments, closures and hashes. See "Symbol Mangling" in the rustc book. */

import { Mangled } from "./mangled.js";

const BASE_62 = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
const NUMBER = /[\da-zA-Z]*_/y;
const DISAMBIGUATOR = /s[\da-zA-Z]*_/y;
const LIFETIME = /L[\da-zA-Z]*_/y;
const BINDER = /G[\da-zA-Z]*_/y;
/** Back references can form loops, or double the work at each level. */
const STEPS_MAX = 20_000;

/** A method of a trait goes by its type, unless only the trait can be the user's. */
const ownerOf = (type: string, trait: string): string =>
  /^(?!(?:std|core|alloc)::)\w+::/.test(type) ? type : trait;

/** @param parts - of the symbol read as C++, the last of which is a hash */
export function legacyRustName(parts: readonly string[]): string {
  const plain = parts.slice(0, -1).flatMap((part) => {
    if (/^_?\$(?:u7b\$|LT\$impl\$)/.test(part)) return [];
    const [type = "", trait = type] = part
      .replaceAll("..", "::")
      .split("$u20$as$u20$")
      .map((each) => each.replace(/^_?(?:\$\w+\$|(?:mut|dyn|const)(?=\$))+|\$.*/g, ""));
    return part.startsWith("_$LT$") ? ownerOf(type, trait) : type;
  });
  return plain.join("::");
}

/** Reads the scheme "v0". */
class Parser extends Mangled {
  #steps = 0;

  /** Reads a path or a type. Returns "" for a type that has no path. */
  path(): string {
    if (++this.#steps > STEPS_MAX) throw new RangeError("a symbol is too complex");
    const tag = this.take(1);
    switch (tag) {
      case "C":
        return this.#identifier();
      case "N": {
        const [_namespace, parent, name] = [this.take(1), this.path(), this.#identifier()];
        return name === "" ? parent : `${parent}::${name}`;
      }
      case "M":
      case "X": {
        this.accept(DISAMBIGUATOR);
        const [module, type] = [this.path(), this.path()];
        return tag === "X" ? ownerOf(type, this.path()) : type || module;
      }
      case "Y":
        return ownerOf(this.path(), this.path());
      case "I": {
        const generic = this.path();
        this.#skipList();
        return generic;
      }
      case "B":
        return this.#backReference();
      case "R":
      case "Q":
      case "P":
      case "O":
      case "S":
        this.accept(LIFETIME);
        return this.path();
      default:
        this.#skipType(tag);
        return "";
    }
  }

  /** An array, a tuple, a function or a `dyn`. Any other tag is a whole basic type. */
  #skipType(tag: string): void {
    if (tag === "A") {
      this.path();
      this.#skipConstant();
    } else if (tag === "T") this.#skipList();
    else if (tag === "F") {
      this.accept(BINDER);
      if (this.accept(/U?(?:KC?)?/y).endsWith("K")) this.#identifier();
      this.#skipList();
      this.path();
    } else if (tag === "D") {
      this.accept(BINDER);
      while (!this.accept(/E/y)) {
        if (this.accept(/p/y)) this.#identifier();
        this.path();
      }
      this.accept(LIFETIME);
    }
  }

  #skipList(): void {
    while (!this.accept(/E/y)) {
      if (this.accept(/K/y)) this.#skipConstant();
      else if (!this.accept(LIFETIME)) this.path();
    }
  }

  #skipConstant(): void {
    if (!this.accept(/p/y)) this.accept(NUMBER);
  }

  #backReference(): string {
    const digits = [...this.accept(NUMBER).slice(0, -1)];
    const value = digits.reduce((sum, digit) => sum * BASE_62.length + BASE_62.indexOf(digit), 0);
    const next = this.offset;
    this.offset = digits.length === 0 ? 0 : value + 1;
    const path = this.path();
    this.offset = next;
    return path;
  }

  /** Punycode stays as it is. */
  #identifier(): string {
    this.accept(DISAMBIGUATOR);
    this.accept(/u/y);
    const length = Number(this.accept(/0|\d+/y));
    this.accept(/_/y);
    return this.take(length);
  }
}

export const rustName = (symbol: string): string => new Parser(symbol.slice("_R".length)).path();
