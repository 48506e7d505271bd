import { canonicalIp } from "./ip.js";

/** The variables that are replaced, without their `$`. */
export const VARIABLES = ["public_ipv4", "private_ipv4", "public_ipv6", "private_ipv6"] as const;

export type Variable = (typeof VARIABLES)[number];

/** Sources of the values: the provider's metadata, then the environment's `COREOS_*`, then "". */
export interface SubstitutionSource {
  readonly metadata: Readonly<Partial<Record<Variable, string>>>;
  readonly env: Readonly<Record<string, string | undefined>>;
}

/** Returns the value of each variable. Metadata that is not an address counts as absent. */
export function variableValues(source: SubstitutionSource): Readonly<Record<Variable, string>> {
  const value = (name: Variable) =>
    canonicalIp(source.metadata[name] ?? "") ?? source.env[`COREOS_${name.toUpperCase()}`] ?? "";
  return {
    public_ipv4: value("public_ipv4"),
    private_ipv4: value("private_ipv4"),
    public_ipv6: value("public_ipv6"),
    private_ipv6: value("private_ipv6"),
  };
}

/**
 * Replaces variables in user-data, in the given order (initialize/env.go). It has the original's
 * quirks: the second of two adjacent variables stays, a variable is also replaced at the beginning
 * of a longer name, `\$x` becomes `$x`, and values are expanded as replacement templates
 * themselves.
 */
export function substituteInOrder(
  text: string,
  values: Readonly<Record<Variable, string>>,
  order: readonly Variable[],
): string {
  let result = text;
  for (const name of order) {
    if (!result.includes(`$${name}`)) continue;
    const template = `\${1}${values[name]}`;
    result = result
      .replace(UNESCAPED[name], (match: string, before: string) =>
        expand(template, [match, before]),
      )
      .replaceAll(`\\$${name}`, `$${name}`);
  }
  return result;
}

const UNESCAPED: Readonly<Record<Variable, RegExp>> = {
  public_ipv4: /([^\\]|^)\$public_ipv4/gu,
  private_ipv4: /([^\\]|^)\$private_ipv4/gu,
  public_ipv6: /([^\\]|^)\$public_ipv6/gu,
  private_ipv6: /([^\\]|^)\$private_ipv6/gu,
};

/**
 * Returns every text that the substitution can produce, sorted. The original replaces the variables
 * in random order.
 */
export function substitute(text: string, source: SubstitutionSource): readonly string[] {
  const used = VARIABLES.filter((name) => text.includes(`$${name}`));
  if (used.length === 0) return [text];
  const values = variableValues(source);
  const results = substituteInOrders(text, values, orders(used));
  // A value may contain another variable, or complete its name.
  const others = VARIABLES.filter((name) => !used.includes(name));
  const isDone = !results.some((result) => others.some((name) => result.includes(`$${name}`)));
  return isDone ? results : substituteInOrders(text, values, orders(VARIABLES));
}

function substituteInOrders(
  text: string,
  values: Readonly<Record<Variable, string>>,
  all: readonly (readonly Variable[])[],
): string[] {
  return [...new Set(all.map((order) => substituteInOrder(text, values, order)))].sort();
}

function orders<T>(items: readonly T[]): T[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((first, index) =>
    orders(items.filter((_, other) => other !== index)).map((rest) => [first, ...rest]),
  );
}

/**
 * Expands a template as Go's Regexp.Expand does: `$name`, `${name}` and `$$`. An unknown group is
 * empty.
 */
function expand(template: string, groups: readonly string[]): string {
  return template.replace(
    /\$(?:\$|\{([\p{L}\p{Nd}_]+)\}|([\p{L}\p{Nd}_]+))/gu,
    (match, braced: string | undefined, bare: string | undefined) => {
      if (match === "$$") return "$";
      const name = braced ?? bare ?? "";
      return /^[0-9]+$/.test(name) ? (groups[Number(name)] ?? "") : "";
    },
  );
}
