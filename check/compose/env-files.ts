import type { Diagnostic } from "../../core/kernel/index.js";
import {
  type DotenvSpec,
  keepDotenv,
  loadedDotenv,
  readComposeDotenv,
  referenceTo,
  Secrets,
  scopeOf,
  type VariableUse,
} from "../../sim/scenario/index.js";

export type Variables = Readonly<Record<string, string>>;

/** What the values of a file may use beside `.env` and `--env`, with references in place of secrets. */
export interface Surroundings {
  /** These win over the file's own lines. */
  readonly outer?: Variables;
  /** The file's own lines replace these. */
  readonly earlier?: Variables;
  readonly isRaw?: boolean;
}

interface EnvFile {
  /** In place of its values. */
  readonly references: Variables;
  readonly uses: readonly VariableUse[];
  readonly problems: readonly Diagnostic[];
}

const only = (variables: Variables, isKept: (name: string) => boolean): Variables =>
  Object.fromEntries(Object.entries(variables).filter(([name]) => isKept(name)));

/** `.env` and the files of `env_file`. A scenario has only their descriptions, from which a later command reads the same values again. */
export class EnvFiles {
  readonly specs: DotenvSpec[] = [];

  /** @param given - the variables of `--env` */
  constructor(private readonly given: Variables) {}

  get secrets(): Secrets {
    return new Secrets(
      this.specs.map((spec) => ({ ...spec, ...loadedDotenv(spec) })),
      { showsCommon: true },
    );
  }

  /** The values of `.env`. */
  get ofProject(): Variables {
    const [first] = this.specs;
    return first?.prefix === "DOTENV" ? loadedDotenv(first).values : {};
  }

  /** @param prefix - has no digits, because those count words */
  read(
    path: string,
    { outer: all = {}, earlier = {}, isRaw = false }: Surroundings,
    prefix = `ENVFILE${"X".repeat(this.specs.length)}`,
  ): EnvFile {
    const outer = only(all, (name) => !Object.hasOwn(this.ofProject, name));
    const whole = { compose: { ...outer, ...this.given }, earlier, is_raw: isRaw };
    const uses: VariableUse[] = [];
    const read = readComposeDotenv(path, scopeOf(whole, this.specs), (use) => uses.push(use));
    const values = read.ok ? read.value : {};
    // A log should not depend on the folder or the user unless the file does.
    const isUsed = (name: string): boolean => uses.some((use) => use.name === name && !use.isOwn);
    const usedEarlier = only(earlier, isUsed);
    const fresh: DotenvSpec = {
      ...keepDotenv(path, prefix, values),
      compose: { ...only(outer, isUsed), ...this.given },
      ...(Object.keys(usedEarlier).length > 0 && { earlier: usedEarlier }),
      ...(isRaw && { is_raw: isRaw }),
    };
    // One file can give each service other values.
    const spec =
      this.specs.find(({ module, hash }) => module === fresh.module && hash === fresh.hash) ??
      fresh;
    if (spec === fresh) this.specs.push(spec);
    const references = Object.fromEntries(
      Object.entries(values).map(([name, value]) => [
        name,
        value && referenceTo(spec.prefix, name),
      ]),
    );
    return { references, uses, problems: read.ok ? [] : read.diagnostics };
  }
}
