/** Finds tokens and keys by their shape, wherever they stand. */
import { rules } from "@secretlint/secretlint-rule-preset-recommend";
import { type Span, spansAfterGroup } from "./span.js";

/** The part of secretlint's interface that its rules for tokens use. Its own engine is asynchronous, and made for whole files. */
interface Rule {
  readonly meta: { readonly id: string };
  create(
    context: {
      createTranslator(): (messageId: string) => string;
      report(finding: { readonly message: string; readonly range: Span }): void;
    },
    options: { readonly enableIDScanRule: boolean },
  ): { file?(source: { readonly content: string; readonly filePath: string }): unknown };
}

/** These read files or comments, or report a whole URL or key, of which the rest is to stay readable. */
const SKIPPED_RULES = /-(?:gcp|filter-comments|basicauth|database-connection-string|privatekey)$/;

/** These have names, and their ranges include the name. */
const SKIPPED_FINDINGS = /^(?:AWSAccountID|AWSSecretAccessKey|IncomingWebhook)$/;

function createScanner(): (content: string) => Span[] {
  let found: Span[] = [];
  const context: Parameters<Rule["create"]>[0] = {
    createTranslator: () => (messageId) => messageId,
    report({ message, range }) {
      if (!SKIPPED_FINDINGS.test(message)) found.push(range);
    },
  };
  const handlers = (rules as readonly unknown[] as readonly Rule[])
    .filter(({ meta }) => !SKIPPED_RULES.test(meta.id))
    .map((rule) => rule.create(context, { enableIDScanRule: true }));
  return (content) => {
    found = [];
    for (const handler of handlers) handler.file?.({ content, filePath: "text" });
    return found;
  };
}

let scan: ((content: string) => Span[]) | undefined;

/** Every token has so many characters in a row. Most lines have no such word, and skip the rules. */
const LONG_WORD = /[\w+/.-]{20}/;

export const KEY_BEGINS = /-----BEGIN [A-Z ]{0,20}PRIVATE KEY(?: BLOCK)?-----/;

/** Shapes that secretlint lacks. Each has one group, for what stays before the secret. */
const SHAPES: readonly RegExp[] = [
  // JSON web tokens, and those of k3s and kubeadm.
  /(^|[^\w.-])(?:eyJ[\w-]{8,}(?:\.[\w-]*){0,2}|K10[0-9a-f]{64}::[^\s"']+|(?=[a-z]{0,5}\d)[a-z0-9]{6}\.[a-z0-9]{16}(?![\w.-]))/g,
  // secretlint wants whole keys and tokens, but loggers cut them.
  new RegExp(`(${KEY_BEGINS.source})[^-]+`, "g"),
  /(^|[^\w.-])(?:A[KS]IA[A-Z0-9]{16}|(?:gh[pousr]_|glpat-|xox[a-z]-)[\w-]{16,})/g,
];

export function secretTokens(text: string): Span[] {
  if (!LONG_WORD.test(text) && !/eyJ|-----BEGIN/.test(text)) return [];
  scan ??= createScanner();
  return [...scan(text), ...spansAfterGroup(SHAPES, text)];
}
