import { basename } from "node:path";
import { debugFileOf } from "./debug-file.js";
import { Dwarf } from "./dwarf.js";
import { EhFrame, FRAME_POINTER, type Rule } from "./eh-frame.js";
import { Elf } from "./elf.js";
import type { Frame } from "./frame.js";
import { GoTable } from "./go.js";
import { tried, triedOnce } from "./lookup.js";
import { functionName, isFunctionOfPackage, isStandardFunction } from "./names.js";
import type { Reader } from "./reader.js";

const STANDARD_LIBRARY =
  /^(?:lib(?:c|m|dl|rt|pthread|gcc_s|stdc\+\+|c\+\+|c\+\+abi|std-\w+)|ld-.*)$/;
/** What follows the name of a library, as in `libdb-5.3.so` and `_ssl.cpython-311-x86_64-linux-gnu.so`. */
const LIBRARY_SUFFIX = /(?:-[\d.]+|\.cpython-.*|\.abi3)?\.(?:so(?:\.\d+)*|node)$/;

/** An executable or a library. Each table is read at its first use, and each answer is kept. */
export class Binary {
  /** Without folder and version, such as `libsqlite3`. */
  readonly name: string;
  readonly elf: Elf;
  readonly #isInstalledLibrary: boolean;
  readonly #ehFrame = triedOnce(() => new EhFrame(this.elf));
  readonly #go = triedOnce(() => GoTable.of(this.elf));
  readonly #debugFile = triedOnce(() => debugFileOf(this.elf, this.path));
  readonly #dwarf = triedOnce(() => new Dwarf(this.#debugFile() ?? this.elf));
  readonly #rules = triedOnce((address: number) => this.#ehFrame()?.ruleAt(address));
  readonly #frames = triedOnce((address: number) => this.#describe(address));

  /** @throws Error if it is no ELF file */
  constructor(
    readonly path: string,
    content: Reader,
  ) {
    this.elf = new Elf(content);
    this.name = basename(path).replace(LIBRARY_SUFFIX, "");
    this.#isInstalledLibrary =
      LIBRARY_SUFFIX.test(path) && /\/(?:lib|lib64|node_modules)\//.test(path);
  }

  ruleAt(address: number): Rule {
    return this.#rules(address) ?? FRAME_POINTER;
  }

  /** Several if calls were inlined, the innermost first. */
  framesAt(address: number): readonly Frame[] {
    return this.#frames(address) ?? [];
  }

  /** Null if the code is not Go, or older than Go 1.18. */
  goFunctionAt(address: number): string | null {
    return tried(() => this.#go()?.functionAt(address)) ?? null;
  }

  #describe(address: number): Frame[] {
    if (STANDARD_LIBRARY.test(this.name)) return [];
    const frames =
      tried(() => this.#go()?.framesAt(address)) ??
      tried(() => this.#dwarf()?.framesAt(address)) ??
      this.#functionAt(address);
    if (frames === null)
      return [
        { text: `${this.name}+0x${address.toString(16)}`, precision: "address", isOwn: false },
      ];
    if (!this.#isInstalledLibrary) return frames;
    return frames.map((frame) => ({ ...frame, text: `${this.name}/${frame.text}`, isOwn: false }));
  }

  #functionAt(address: number): Frame[] | null {
    const symbol = this.#debugFile()?.functionAt(address) ?? this.elf.functionAt(address);
    if (!symbol) return null;
    const text = functionName(symbol);
    // The plain `main` of a Rust program is the compiler's.
    const isGenerated =
      symbol === "main" && !this.elf.section(".comment").find(Buffer.from("rustc")).next().done;
    return isGenerated || isStandardFunction(text)
      ? []
      : [{ text, precision: "function", isOwn: !isFunctionOfPackage(text) }];
  }
}
