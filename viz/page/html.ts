import { printable } from "../../core/view/index.js";
import { element, text } from "../pictures/index.js";

/** Markup. Names and other text come into it through `plain` only. */
export type Html = string;

type Attributes = Readonly<Record<string, string | number | undefined>>;

/** Creates an HTML element. It always has an end tag. */
export function tag(name: string, attributes: Attributes, ...children: readonly Html[]): Html {
  return element(name, attributes, [children.join("")]);
}

/** Escapes text, so that it is shown as it is. */
export function plain(content: string): Html {
  return text(printable(content));
}

/** Writes data for a script. It can't end the element that contains it. */
export function json(value: unknown): string {
  return JSON.stringify(value).replaceAll("<", "\\u003c");
}
