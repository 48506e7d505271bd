import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { sha256 } from "../cache/index.js";
import { linuxNames, withoutInvented } from "./linux-names.js";
import {
  declaredIn,
  removedBy,
  replacedBy,
  setAside,
  unconstrained,
  withBodies,
  withPrefixes,
} from "./source.js";
import { BuildError, type Package, type Toolchain } from "./toolchain.js";

/** It is nearly empty for WebAssembly, so it always gets its files for Linux. */
export const UNIX = "golang.org/x/sys/unix";

/** A second layer, for tests with `--switches all`. Other builds lack it, so that their saved seeds repeat. */
const WATCHED = "_watched/";

const read = (path: string): string => readFileSync(path, "utf8").replaceAll("\r\n", "\n");
const below = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: "utf8" }).sort();

/** The texts of files, by their names. */
type Files = Map<string, string>;

const filesOf = ({ Dir = "", GoFiles = [] }: Package): Files =>
  new Map(GoFiles.map((name) => [name, read(join(Dir, name))]));

/** Orrery's Go files, by the package that they are added to. This file and the bundle's chunks are equally deep in the package. */
function additions(): Map<string, Files> {
  const root = fileURLToPath(new URL("../../sim/go/overlay", import.meta.url));
  const packages = new Map<string, Files>();
  for (const file of below(root).filter((name) => name.endsWith(".go"))) {
    const path = dirname(file).replaceAll(sep, "/");
    const name = `orrery_${file.slice(path.length + 1)}`;
    packages.set(path, (packages.get(path) ?? new Map()).set(name, read(join(root, file))));
  }
  return packages;
}

/** What `go build -overlay` sees in place of the real files. None of those changes. */
export class Overlay {
  /** The file with the content, by the path that Go sees; "" hides a file. */
  readonly #paths: Record<string, string> = {};
  /** The flags of `go mod edit` for the modules that appear outside the module cache. */
  readonly #moved = new Set<string>();
  readonly #additions = additions();

  /** @param work - a folder for the changed files */
  constructor(
    private readonly go: Toolchain,
    private readonly work: string,
  ) {}

  /** Puts the standard library on the simulated host. */
  async addStandard(isWatched: boolean): Promise<void> {
    const paths = [...this.#additions.keys()].map((path) => path.replace(WATCHED, ""));
    const [packages, ofLinux] = await Promise.all([
      this.go.list(paths.filter((path) => path !== UNIX)),
      this.go.list(["syscall"], "linux/amd64"),
    ]);
    for (const each of packages) {
      const real = filesOf(each);
      const plain = this.#withAdditions(each.ImportPath, real);
      const files = isWatched
        ? this.#withAdditions(WATCHED + each.ImportPath, plain, "plain")
        : plain;
      if (each.ImportPath === "syscall") {
        const linux = ofLinux.flatMap((one) => [...filesOf(one).values()]).join("\n");
        const names = new Set(declaredIn(linux));
        for (const [name, text] of files) files.set(name, withoutInvented(text, names));
        const taken = new Set([...files.values()].flatMap(declaredIn));
        files.set("orrery_names.go", linuxNames(linux, taken));
      }
      this.#change(each.Dir ?? "", real, files);
    }
  }

  /** Builds a package from its files for Linux. @param linux - as `go list` gives it for that system */
  takeLinuxFiles(linux: Package): void {
    const real = filesOf(linux);
    const files: Files = new Map();
    for (const [name, text] of this.#withAdditions(linux.ImportPath, real)) {
      const refusal = (call: string): string => `refuse("unix.${call}")`;
      const whole = linux.ImportPath === UNIX ? withBodies(text, refusal) : text;
      // The end of a name is a constraint too. Places in messages leave the added character out.
      files.set(
        name.replace(/_(?:linux|amd64|riscv64)(?=\.|_test\.)/g, "$&_"),
        unconstrained(whole),
      );
    }
    for (const name of linux.IgnoredGoFiles ?? []) real.set(name, "");
    this.#change(this.#folderOf(linux), real, files);
  }

  /** Writes the file for `-overlay`, and returns its path. */
  async write(): Promise<string> {
    if (this.#moved.size > 0) {
      const [command, file] = this.#manifest;
      const edited = await this.go.read([command, "edit", "-print", ...[...this.#moved].sort()]);
      this.#put(file, edited);
    }
    const path = join(this.work, "overlay.json");
    writeFileSync(path, JSON.stringify({ Replace: this.#paths }));
    return path;
  }

  /** The file that decides where modules are, and the command that edits it. */
  get #manifest(): readonly ["work" | "mod", string] {
    const { GOWORK = "", GOMOD = "" } = this.go.settings;
    return existsSync(GOWORK) ? ["work", GOWORK] : ["mod", GOMOD];
  }

  /**
   * Go refuses overlays in its module cache, so such a module is replaced by a folder that exists only in the overlay. Its path
   * is relative, because Go writes it into the program, which must be the same on every machine.
   */
  #folderOf({ Dir = "", Module }: Package): string {
    if (Module?.Dir === undefined || !Dir.startsWith(this.go.settings.GOMODCACHE + sep)) return Dir;
    const path = `./.orrery/${Module.Path}`;
    const root = join(dirname(this.#manifest[1]), path);
    const flag = `-replace=${Module.Path}@${Module.Version}=${path}`;
    if (!this.#moved.has(flag)) {
      this.#moved.add(flag);
      for (const name of below(Module.Dir)) {
        const real = join(Module.Dir, name);
        if (!statSync(real).isFile()) continue;
        // The assembler needs a real folder. Old packages have an empty file for it, to allow functions without a body.
        if (!name.endsWith(".s") || /^TEXT/m.test(read(real))) this.#paths[join(root, name)] = real;
      }
      // An old module has none of its own.
      this.#paths[join(root, "go.mod")] = Module.GoMod ?? "";
    }
    return join(root, relative(Module.Dir, Dir));
  }

  /** @throws BuildError if something that is to be replaced does not exist, because Go's own would silently stay in use */
  #withAdditions(path: string, real: Files, prefix = "real"): Files {
    const added: Files = this.#additions.get(path) ?? new Map();
    const texts = [...added.values()];
    const wanted = new Set([...texts.flatMap(replacedBy), ...texts.flatMap(removedBy)]);
    const kept = [...real].filter(([name]) => !wanted.delete(name));
    const changed = kept.map(
      ([name, text]) =>
        [name, withPrefixes(setAside(text, wanted, prefix), texts.join("\n"))] as const,
    );
    if (wanted.size === 0) return new Map([...changed, ...added]);
    throw new BuildError(
      `no ${[...wanted].join(", ")} in the package ${path}, with ${this.go.settings.GOVERSION}`,
      "a version that Orrery can adapt",
      "Use another release of it, or run your binary in real time with --exec.",
    );
  }

  #change(folder: string, real: Files, files: Files): void {
    for (const name of real.keys()) if (!files.has(name)) this.#paths[join(folder, name)] = "";
    for (const [name, text] of files)
      if (text !== real.get(name)) this.#put(join(folder, name), text);
  }

  #put(path: string, text: string): void {
    const file = join(this.work, `${sha256(path)}.go`);
    writeFileSync(file, text);
    this.#paths[path] = file;
  }

  /** Returns a message of the compiler with the paths that Go was shown, in place of those of the changed files. */
  withRealPaths(message: string): string {
    const paths = new Map(Object.keys(this.#paths).map((path) => [sha256(path), path]));
    return message.replace(/\S*\b([0-9a-f]{64})\.go/g, (all, key: string) => paths.get(key) ?? all);
  }
}
