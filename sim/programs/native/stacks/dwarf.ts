import { posix } from "node:path";
import { type SourceLine, Unit } from "./dwarf-unit.js";
import type { Elf } from "./elf.js";
import { type Frame, lineFrame, seenFrom } from "./frame.js";
import { type Range, Ranges, tried } from "./lookup.js";

const STANDARD = [
  /^\/rustc\/|^\/rust\/deps\/|\/rustlib\/src\/|^\/usr\/src\/rustc-|\/library\/(?:std|core|alloc)\/src\//,
  /\/include\/(?:[\w-]+\/)?(?:c\+\+|bits|sys)\/|\/usr\/include\/(?:std\w+|unistd|fcntl)\.h$|\/libstdc\+\+-v3\//,
  // The glue between Go and C.
  /\/cgo-gcc-prolog$/,
];
/** Each captures the name of a package: of Cargo, among the installed headers, or copied into the project. */
const PACKAGES = [
  /\/registry\/(?:src\/[^/]+\/)?([\w-]+?)-\d+\.\d+\.\d/,
  /\/git\/checkouts\/([\w-]+)-[\da-f]+\//,
  /^\/usr\/(?:local\/)?include\/([\w+-]+)/,
  /\/(?:vendor|third[_-]party|_?deps)\/([^/]+)\//,
];

function frameOf({ folder, path, line }: SourceLine): Frame[] {
  const whole = posix.resolve("/", folder, path);
  if (STANDARD.some((pattern) => pattern.test(whole))) return [];
  const [name] = PACKAGES.flatMap((pattern) => pattern.exec(whole)?.[1] ?? []);
  if (name !== undefined) return [lineFrame(`${name}/${posix.basename(whole)}`, line, false)];
  return [lineFrame(seenFrom(posix.resolve("/", folder), whole), line, true)];
}

function* unitsOf(elf: Elf): Generator<Range & { readonly unit: Unit }> {
  for (const section = elf.section(".debug_info"); section.hasMore;) {
    const content = section.take(section.u32());
    const ranges = tried(() => {
      const unit = new Unit(elf, content);
      return unit.ranges.map(({ from, to }) => ({ from, to, unit }));
    });
    yield* ranges ?? [];
  }
}

/** The lines of code that was compiled with `-g`. Only the units that occur on a stack are read whole. */
export class Dwarf {
  readonly #units: Ranges<Range & { readonly unit: Unit }>;

  constructor(elf: Elf) {
    this.#units = new Ranges(unitsOf(elf));
  }

  /** Several if calls were inlined, the innermost first. Null if the code has no line. */
  framesAt(address: number): Frame[] | null {
    const lines = this.#units.at(address)?.unit.linesAt(address) ?? [];
    return lines.length === 0 ? null : lines.flatMap(frameOf);
  }
}
