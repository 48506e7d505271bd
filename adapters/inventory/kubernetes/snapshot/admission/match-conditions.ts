import type { Labels } from "../../../../../core/models/kubernetes/index.js";

/** Undefined is a value that isn't known, or an error. */
type Value = string | boolean | undefined | readonly Value[] | ReadonlyMap<string, Value>;

/** A map whose other keys aren't known, unlike those of labels. */
class Fields extends Map<string, Value> {}

const fields = (known: Record<string, Value>): Fields => new Fields(Object.entries(known));

const TOKEN = /"[^"\\]*"|'[^'\\]*'|\w+|&&|\|\||[=!]=|\S/g;

/** Longer expressions could nest deeply enough to overflow the stack. */
const TOKENS_MAX = 1000;

const METHODS: ReadonlyMap<string, (text: string, part: string) => boolean> = new Map([
  ["startsWith", (text: string, part: string) => text.startsWith(part)],
  ["endsWith", (text: string, part: string) => text.endsWith(part)],
  ["contains", (text: string, part: string) => text.includes(part)],
]);

/**
 * Evaluates one of a webhook's `matchConditions` for the creation of a pod. It knows the part of CEL that compares strings, and
 * returns undefined if the result depends on anything else.
 */
export function matchesCondition(
  expression: string,
  namespace: string,
  labels: Labels,
): boolean | undefined {
  const tokens = expression.match(TOKEN) ?? [];
  if (tokens.length > TOKENS_MAX) return undefined;
  const own = Object.entries(labels);
  const metadata = fields({ namespace, labels: own.length === 0 ? undefined : new Map(own) });
  const names = fields({
    true: true,
    false: false,
    object: fields({ kind: "Pod", metadata }),
    request: fields({
      namespace,
      operation: "CREATE",
      kind: fields({ group: "", version: "v1", kind: "Pod" }),
      resource: fields({ group: "", version: "v1", resource: "pods" }),
    }),
  });
  const value = new Evaluation(tokens, names).whole();
  return typeof value === "boolean" ? value : undefined;
}

/** A parser by recursive descent that computes values as it reads. */
class Evaluation {
  readonly #tokens: string[];
  readonly #names: Fields;
  #isBroken = false;
  /** Whether the field that was selected last exists, for `has`. */
  #exists: boolean | undefined;

  constructor(tokens: readonly string[], names: Fields) {
    this.#tokens = tokens.toReversed();
    this.#names = names;
  }

  whole(): Value {
    const value = this.#or();
    return this.#isBroken || this.#tokens.length > 0 ? undefined : value;
  }

  #takes(token: string): boolean {
    return this.#tokens.at(-1) === token && this.#tokens.pop() !== undefined;
  }

  #or(): Value {
    return this.#chain("||", true, () => this.#chain("&&", false, () => this.#relation()));
  }

  /** In CEL one decisive operand is enough, even if another is an error. */
  #chain(operator: string, decisive: boolean, operand: () => Value): Value {
    const values = [operand()];
    while (this.#takes(operator)) values.push(operand());
    if (values.length === 1) return values[0];
    if (values.includes(decisive)) return decisive;
    return values.every((each) => each === !decisive) ? !decisive : undefined;
  }

  #relation(): Value {
    const left = this.#unary();
    const operator = ["==", "!=", "in"].find((each) => this.#takes(each));
    if (operator === undefined) return left;
    const right = this.#unary();
    if (!isScalar(left)) return undefined;
    if (operator !== "in") {
      return isScalar(right) ? (left === right) === (operator === "==") : undefined;
    }
    if (!Array.isArray(right)) return hasKey(right, left);
    return right.includes(left) || (right.includes(undefined) ? undefined : false);
  }

  #unary(): Value {
    if (!this.#takes("!")) return this.#member();
    const value = this.#unary();
    return typeof value === "boolean" ? !value : undefined;
  }

  #member(): Value {
    let value = this.#primary();
    while (this.#tokens.at(-1) === "." || this.#tokens.at(-1) === "[") {
      const key = this.#tokens.pop() === "." ? this.#tokens.pop() : this.#list("]")[0];
      if (this.#takes("(")) {
        const [part] = this.#list(")");
        value =
          typeof value === "string" && typeof part === "string"
            ? METHODS.get(String(key))?.(value, part)
            : undefined;
      } else {
        this.#exists = hasKey(value, key);
        value = value instanceof Map ? value.get(key) : undefined;
      }
    }
    return value;
  }

  #primary(): Value {
    const token = this.#tokens.pop() ?? "";
    if (token === "(") return this.#list(")")[0];
    if (token === "[") return this.#list("]");
    if (/^["']./s.test(token)) return token.slice(1, -1);
    this.#isBroken ||= !/^\w/.test(token);
    if (!this.#takes("(")) return this.#names.get(token);
    this.#list(")");
    return token === "has" ? this.#exists : undefined;
  }

  #list(end: string): Value[] {
    const values: Value[] = [];
    while (!this.#isBroken && !this.#takes(end)) {
      values.push(this.#or());
      this.#isBroken ||= !this.#takes(",") && this.#tokens.at(-1) !== end;
    }
    return values;
  }
}

const isScalar = (value: Value): value is string | boolean =>
  typeof value === "string" || typeof value === "boolean";

function hasKey(map: Value, key: Value): boolean | undefined {
  if (!(map instanceof Map) || typeof key !== "string") return undefined;
  return map.get(key) !== undefined || (map instanceof Fields ? undefined : false);
}
