import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join, sep } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { PLATFORM } from "../images/index.js";
import { linkTo } from "./cache.js";

/** The minor versions of Go 1 whose private functions the overlay is known to fit. */
const [OLDEST, NEWEST] = [23, 27];
const SUPPORTED = `Go 1.${OLDEST} to 1.${NEWEST}`;

/** The target of the native engine. Only it has cgo. */
export const NATIVE: string = `${PLATFORM}/cgo`;

export interface Mistake {
  readonly position: { readonly file: string; readonly line: number; readonly column: number };
  readonly text: string;
}

/** Why a program cannot be built, in the parts of a diagnostic. */
export class BuildError extends Error {
  constructor(
    readonly found: string,
    readonly expected: string,
    readonly advice: string,
    /** The errors of the compiler that have a position. */
    readonly mistakes: readonly Mistake[] = [],
  ) {
    super(found);
  }
}

/** What `go list` says of a package. Empty lists are absent. */
export interface Package {
  readonly ImportPath: string;
  readonly Name?: string;
  readonly Dir?: string;
  readonly Standard?: true;
  readonly GoFiles?: readonly string[];
  readonly SFiles?: readonly string[];
  readonly IgnoredGoFiles?: readonly string[];
  readonly Imports?: readonly string[];
  readonly Error?: { readonly Err: string; readonly Pos: string };
  readonly Module?: {
    readonly Path: string;
    readonly Version?: string;
    readonly Main?: true;
    readonly Dir?: string;
    readonly GoMod?: string;
  };
}
const FIELDS = "ImportPath,Name,Dir,Standard,GoFiles,SFiles,IgnoredGoFiles,Imports,Error,Module";

const SETTINGS = ["GOVERSION", "GOROOT", "GOMOD", "GOWORK", "GOMODCACHE", "GOFLAGS"] as const;

/** The `go` command, in the folder of a program. */
export class Toolchain {
  private constructor(
    readonly folder: string,
    readonly settings: Readonly<Partial<Record<(typeof SETTINGS)[number], string>>> = {},
  ) {}

  /** @throws BuildError if Go is missing, or too old */
  static async open(folder: string): Promise<Toolchain> {
    const advice = `Install Go 1.${NEWEST} from https://go.dev/dl, or run your binary in real time with --exec.`;
    const json = await new Toolchain(folder).read(["env", "-json", ...SETTINGS]).catch((error) => {
      if (Object(error).code !== "ENOENT") throw error;
      throw new BuildError("a Go program, but no `go` on the PATH", SUPPORTED, advice);
    });
    const settings: Required<Toolchain["settings"]> = JSON.parse(json);
    const { GOVERSION, GOROOT, GOMODCACHE, GOFLAGS } = settings;
    const minor = Number(/\bgo1\.(\d+)/.exec(GOVERSION)?.[1]);
    if (!(minor >= OLDEST)) {
      const switching = `With GOTOOLCHAIN=go1.${NEWEST}.0, Go downloads that version by itself.`;
      throw new BuildError(GOVERSION || "an old Go", SUPPORTED, `${advice} ${switching}`);
    }
    if (minor > NEWEST)
      console.error(
        `warning: ${GOVERSION} is untested, because Orrery knows ${SUPPORTED}. If the build fails, set GOTOOLCHAIN=go1.${NEWEST}.0`,
      );
    return new Toolchain(folder, {
      ...settings,
      // Go downloads other versions of itself into its module cache, where it refuses overlays.
      GOROOT: GOROOT.startsWith(GOMODCACHE + sep) ? linkTo(GOROOT) : GOROOT,
      GOFLAGS: GOFLAGS.replace("-mod=mod", "-mod=readonly"),
    });
  }

  /** The script with which Go's runtime expects to be hosted. It moved in Go 1.24. */
  get support(): string {
    const at = (top: string): string => join(this.settings.GOROOT ?? "", top, "wasm/wasm_exec.js");
    const found = [at("lib"), at("misc")].find(existsSync);
    if (found !== undefined) return found;
    throw new BuildError(`no ${at("lib")}`, "a complete Go", "Install Go from https://go.dev/dl.");
  }

  /** Runs a command. `isProgress` sees each line of its errors, and takes out those that are none. */
  async run(
    words: readonly string[],
    target = "js/wasm",
    isProgress: (line: string) => boolean = () => false,
  ): Promise<{ readonly ok: boolean; readonly output: string; readonly errors: string }> {
    const { GOROOT, GOFLAGS } = this.settings;
    const [GOOS, GOARCH, cgo] = target.split("/");
    const chosen = GOROOT === undefined ? {} : { GOROOT, GOFLAGS, GOTOOLCHAIN: "local" };
    const own = GOROOT === undefined ? undefined : [join(GOROOT, "bin/go")].find(existsSync);
    const child = spawn(own ?? "go", words, {
      cwd: this.folder,
      env: {
        ...process.env,
        ...chosen,
        GOOS,
        GOARCH,
        ...(!cgo && { CGO_ENABLED: "0" }),
        PWD: this.folder,
      },
      stdio: ["ignore", "pipe", "pipe"],
    });
    const errors: string[] = [];
    createInterface(child.stderr).on("line", (line) => isProgress(line) || errors.push(line));
    const [output, [code]] = await Promise.all([text(child.stdout), once(child, "close")]);
    return { ok: code === 0, output, errors: errors.join("\n") };
  }

  /** Returns the output of a command. @throws BuildError with Go's message */
  async read(words: readonly string[], target?: string): Promise<string> {
    const { ok, output, errors } = await this.run(words, target);
    if (ok) return output;
    throw new BuildError(
      `that \`go ${words[0]}\` fails`,
      "a program that Go can build",
      errors.replace(/\s+/g, " "),
    );
  }

  async list(words: readonly string[], target?: string): Promise<Package[]> {
    const objects = await this.read(["list", "-e", `-json=${FIELDS}`, ...words], target);
    return JSON.parse(`[${objects.replaceAll("}\n{", "},{")}]`);
  }
}
