import { type Key, scenarioKeys } from "../commands/list/scenario-keys.js";
import { withBlock } from "./markdown.js";

/** Variants have the keys of a whole scenario again, and those of `procfile` are written by a check. */
const CLOSED: readonly string[] = ["counterfactual", "variants", "procfile"];

const namesWithin = (key: Key): string[] =>
  key.children().flatMap((child) => [child.name, ...namesWithin(child)]);

const codes = (names: Iterable<string>): string =>
  [...names].map((name) => `\`${name}\``).join(" ");

/** Returns docs/reference/scenarios.md with the names of all keys, so that a search of the manual finds each. */
export function withKeyIndex(page: string): string {
  const keys = scenarioKeys().map((key) => ({
    name: key.name,
    within: new Set(CLOSED.includes(key.name) ? [] : namesWithin(key)),
  }));
  const plain = keys.filter(({ within }) => within.size === 0).map(({ name }) => name);
  const lines = keys
    .filter(({ within }) => within.size > 0)
    .map(({ name, within }) => `- **\`${name}\`**: ${codes(within)}`);
  return withBlock(page, "keys", [`- At the top: ${codes(plain)}`, ...lines].join("\n"));
}
