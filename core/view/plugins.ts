import type { LogHeader } from "../kernel/index.js";
import { printable } from "../text/words/index.js";
import { isBuiltInKind } from "./facts/index.js";
import { type Fields, fieldsOf, listOf } from "./fields.js";
import { HostNames } from "./host-names.js";
import { describeValue } from "./words.js";

const PLACEHOLDER = /\{([\w-]+)\}/g;

/** Longer templates are cut, because a header can be of any size. */
const TEMPLATE_LENGTH_MAX = 400;

/**
 * The kinds of facts that the daemons of plugins write, and their sentences. A log has them in its header, so reading it
 * never loads a plugin's code.
 */
export class PluginFacts {
  /** Whether the run had plugins, with or without facts. */
  readonly isAny: boolean;
  readonly kinds: readonly string[];
  readonly #templates = new Map<string, string>();

  /** Reads `origin.scenario.plugins`. Malformed parts and built-in kinds are skipped. */
  constructor(header: LogHeader) {
    const plugins = listOf(fieldsOf(fieldsOf(header.origin).scenario), "plugins");
    for (const plugin of plugins) {
      for (const [kind, template] of Object.entries(fieldsOf(fieldsOf(plugin).facts))) {
        if (typeof template !== "string" || template.trim() === "" || isBuiltInKind(kind)) continue;
        this.#templates.set(kind, template.slice(0, TEMPLATE_LENGTH_MAX));
      }
    }
    this.isAny = plugins.length > 0;
    this.kinds = [...this.#templates.keys()];
  }

  /**
   * Fills in the template of a fact, such as `{host} took the lock for {node}`. `{host}` is the host of the record, other
   * names are fields of its data, and a missing field is `?`. Returns null if no plugin has the kind.
   */
  sentence(
    kind: string,
    host: string,
    data: unknown,
    names: HostNames = new HostNames(),
  ): string | null {
    const template = this.#templates.get(kind);
    if (template === undefined) return null;
    const fields: Fields = { ...fieldsOf(data), host: host || null };
    const text = template.replace(PLACEHOLDER, (_, name: string) => {
      const value = Object.hasOwn(fields, name) ? (fields[name] ?? "?") : "?";
      return typeof value === "string" ? value : describeValue(value);
    });
    return printable(names.inText(text));
  }
}
