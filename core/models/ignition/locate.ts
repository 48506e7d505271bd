import type { YamlNode } from "../cloudconfig/index.js";
import type { KeyPath, Message } from "./config.js";

/** Follows a path into a text as far as it exists. `isWhole` says whether it exists to its end. */
export function follow(
  root: YamlNode,
  path: KeyPath,
  isAboutKey = false,
): { readonly node: YamlNode; readonly isWhole: boolean } {
  let node = root;
  for (const [i, key] of path.entries()) {
    const entry =
      node.kind === "map"
        ? node.entries.findLast(([name]) => name.kind === "scalar" && name.text === key)
        : undefined;
    const item = node.kind === "seq" && typeof key === "number" ? node.items[key] : undefined;
    const next = item ?? entry?.[isAboutKey && i === path.length - 1 ? 0 : 1];
    if (next === undefined) return { node, isWhole: false };
    node = next;
  }
  return { node, isWhole: true };
}

/** Gives messages the line and column of their value, or of the nearest enclosing one. */
export function locate(messages: readonly Message[], root: YamlNode | null): Message[] {
  return messages.map((message) => {
    if (root === null || message.path === null) return message;
    const { line, column } = follow(root, message.path, message.isAboutKey).node;
    return { ...message, line, column };
  });
}
