import type { z } from "zod";
import type { DiagnosticCode } from "../../../core/kernel/index.js";
import { counted } from "../../../core/view/index.js";
import type { FieldProblem } from "../schema/fields.js";
import { excerpt, type Path, type SourceDocument, show } from "./document.js";

type Issue = z.core.$ZodIssue;

/** Reports the problems that the schema found, each with its position in the text. */
export function reportIssues(
  source: SourceDocument,
  values: unknown,
  issues: readonly Issue[],
): void {
  for (const issue of issues) {
    if (source.isFull) return;
    reportIssue(source, values, issue, issue.path);
  }
}

function reportIssue(source: SourceDocument, values: unknown, issue: Issue, path: Path): void {
  const value = at(values, path);
  switch (issue.code) {
    case "unrecognized_keys":
      for (const key of issue.keys) {
        if (source.isFull) return;
        reportUnknownKey(source, [...path, key], key, issue.message);
      }
      return;
    case "custom":
      if (isFieldProblem(issue.params)) {
        const { code, expected, advice } = issue.params;
        const what = value === undefined ? found(value, path) : issue.params.found;
        source.report(path, code, what, expected, advice);
        return;
      }
      source.report(path, "E_SCENARIO_VALUE", show(value), issue.message, "Correct the value.");
      return;
    case "invalid_key":
      source.report(
        path,
        "E_SCENARIO_VALUE",
        show(path.at(-1)),
        keyForm(issue),
        "Rename it.",
        "key",
      );
      return;
    case "invalid_union":
      reportUnion(source, values, issue, path);
      return;
    default: {
      const { code, expected, advice } = explain(issue, value);
      const where = value === undefined ? path.slice(0, -1) : path;
      source.report(where, code, found(value, path), expected, advice);
    }
  }
}

function reportUnknownKey(source: SourceDocument, path: Path, key: string, known: string): void {
  const names = known.includes("Unrecognized key") ? [] : known.split(" ");
  const meant = nearest(key, names);
  source.report(
    path,
    "E_SCENARIO_UNKNOWN_KEY",
    `the key "${excerpt(key)}"`,
    names.length === 0 ? "a key of the scenario format" : `one of ${list(names)}`,
    meant === null ? "Remove it." : `Did you mean "${meant}"?`,
    "key",
  );
}

function reportUnion(
  source: SourceDocument,
  values: unknown,
  issue: z.core.$ZodIssueInvalidUnion,
  path: Path,
): void {
  const value = at(values, path);
  const options = "options" in issue && Array.isArray(issue.options) ? issue.options : null;
  if (options !== null) {
    const names = options.map(String);
    const missing = value === undefined;
    const meant = typeof value === "string" ? nearest(value, names) : null;
    source.report(
      missing ? path.slice(0, -1) : path,
      missing ? "E_SCENARIO_MISSING_KEY" : "E_SCENARIO_VALUE",
      found(value, path),
      `one of ${list(names)}`,
      meant === null ? "Choose one of them." : `Did you mean "${meant}"?`,
    );
    return;
  }
  // The alternative whose first problem is deepest in the value is most likely the intended one.
  const branches = [...issue.errors].sort((left, right) => deepest(right) - deepest(left));
  const best = branches[0] ?? [];
  if (deepest(best) > 0 || best.some((inner) => inner.code === "unrecognized_keys")) {
    for (const inner of best) reportIssue(source, values, inner, [...path, ...inner.path]);
    return;
  }
  const forms = issue.errors.flatMap((branch) =>
    branch.slice(0, 1).map((inner) => explain(inner, value).expected),
  );
  source.report(
    value === undefined ? path.slice(0, -1) : path,
    value === undefined ? "E_SCENARIO_MISSING_KEY" : "E_SCENARIO_VALUE",
    found(value, path),
    [...new Set(forms)].join(", or "),
    "Use one of these forms.",
  );
}

function explain(
  issue: Issue,
  value: unknown,
): { code: DiagnosticCode; expected: string; advice: string } {
  if (issue.code === "custom" && isFieldProblem(issue.params)) return issue.params;
  const missing = value === undefined;
  const code = (other: DiagnosticCode): DiagnosticCode =>
    missing ? "E_SCENARIO_MISSING_KEY" : other;
  const advice = missing ? "Add it." : "Correct the value.";
  switch (issue.code) {
    case "invalid_type": {
      return {
        code: code("E_SCENARIO_TYPE"),
        expected: TYPE_NAMES[issue.expected] ?? `a ${issue.expected}`,
        advice: conversion(value, issue.expected) ?? advice,
      };
    }
    case "invalid_value": {
      const names = issue.values.map(String);
      const meant = typeof value === "string" ? nearest(value, names) : null;
      return {
        code: code("E_SCENARIO_VALUE"),
        expected: names.length === 1 ? `${names[0]}` : `one of ${list(names)}`,
        advice: meant === null ? advice : `Did you mean "${meant}"?`,
      };
    }
    case "too_small":
      return {
        code: code(value === "" ? "E_SCENARIO_EMPTY" : "E_SCENARIO_VALUE"),
        expected: bound(issue.origin, "at least", issue.minimum),
        advice,
      };
    case "too_big":
      return {
        code: code("E_SCENARIO_VALUE"),
        expected: bound(issue.origin, "at most", issue.maximum),
        advice,
      };
    default:
      return { code: code("E_SCENARIO_VALUE"), expected: issue.message, advice };
  }
}

/** Advice for a value that YAML reads as another type than its author meant; null if it is another problem. */
function conversion(value: unknown, expected: string): string | null {
  if (expected === "string" && typeof value === "number") return `Put it in quotes: "${value}".`;
  if (typeof value !== "string") return null;
  const text = value.trim().toLowerCase();
  if (/^(?:number|int)$/.test(expected) && /^-?\d+(?:\.\d+)?$/.test(text)) {
    return `Remove the quotes: ${text}.`;
  }
  if (expected !== "boolean") return null;
  if (/^(?:true|yes|on|y)$/.test(text)) return "Write true, without quotes.";
  return /^(?:false|no|off|n)$/.test(text) ? "Write false, without quotes." : null;
}

const TYPE_NAMES: Readonly<Record<string, string>> = {
  string: "a text",
  number: "a number",
  int: "a whole number",
  boolean: "true or false",
  array: "a list",
  tuple: "a list of two",
  object: "a map",
  record: "a map",
};

function bound(origin: string, which: string, limit: number | bigint): string {
  if (origin === "string") return `${which} ${counted(Number(limit), "character")}`;
  if (origin === "array") return `${which} ${counted(Number(limit), "item")}`;
  return `${which} ${limit}`;
}

function found(value: unknown, path: Path): string {
  const last = path.at(-1);
  return value === undefined && typeof last === "string" ? `no "${excerpt(last)}"` : show(value);
}

function keyForm(issue: z.core.$ZodIssueInvalidKey): string {
  return issue.issues[0]?.message ?? "another name";
}

function deepest(issues: readonly Issue[]): number {
  return issues.reduce((most, issue) => Math.max(most, issue.path.length), 0);
}

function at(values: unknown, path: Path): unknown {
  let value = values;
  for (const step of path) {
    if (value === null || typeof value !== "object" || !Object.hasOwn(value, step))
      return undefined;
    value = Reflect.get(value, step);
  }
  return value;
}

function isFieldProblem(params: unknown): params is FieldProblem {
  return params !== null && typeof params === "object" && "code" in params && "advice" in params;
}

/** Most names that a message lists. */
const NAMED_MAX = 29;

function list(names: readonly string[]): string {
  const shown = names.slice(0, NAMED_MAX).join(", ");
  return names.length > NAMED_MAX ? `${shown}, …` : shown;
}

/** Returns the name that is most similar to `written`, or null if none is similar enough. */
export function nearest(written: string, names: readonly string[]): string | null {
  const text = plain(written.slice(0, 64));
  let best: string | null = null;
  // At least one letter must match.
  let least = Math.min(Math.max(1, Math.floor(text.length / 4)), text.length - 1) + 1;
  for (const name of names) {
    const distance = editDistance(text, plain(name));
    if (distance < least) {
      least = distance;
      best = name;
    }
  }
  return best;
}

function plain(name: string): string {
  return name.toLowerCase().replace(/[-_ ]/g, "");
}

/** Damerau–Levenshtein distance with adjacent transpositions (optimal string alignment). */
function editDistance(left: string, right: string): number {
  let before: number[] = [];
  let above = Array.from({ length: right.length + 1 }, (_, j) => j);
  for (let i = 1; i <= left.length; i++) {
    const row = [i];
    for (let j = 1; j <= right.length; j++) {
      const same = left[i - 1] === right[j - 1] ? 0 : 1;
      let cost = Math.min((above[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1, (above[j - 1] ?? 0) + same);
      if (i > 1 && j > 1 && left[i - 1] === right[j - 2] && left[i - 2] === right[j - 1]) {
        cost = Math.min(cost, (before[j - 2] ?? 0) + 1);
      }
      row.push(cost);
    }
    before = above;
    above = row;
  }
  return above[right.length] ?? 0;
}
