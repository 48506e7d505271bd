/** Shows a wrong view beside a right one. */
import { counted, shortened } from "../../../../../core/view/index.js";
import type { Comparer, Difference } from "./comparer.js";
import { type Field, type Look, REPEATS, type State } from "./state.js";
import { withWords } from "./words.js";

const FIELDS_MAX = 5;
const TOKEN_LENGTH_MAX = 60;
/** The paths of a page are long, and their ends say the most. */
const PATH_PARTS_MAX = 3;

/** From the most telling aspect to the least. Each of the later ones mostly repeats an earlier one. */
const TIERS: readonly RegExp[] = [
  /^error/,
  /^(?:word|text|number)/,
  /^own/,
  /^item n/,
  /^item r/,
  /^present/,
  /^item/,
];

export const shortPath = ({ path }: Pick<Field, "path">): string =>
  path.split(".").slice(-PATH_PARTS_MAX).join(".") || "the reply";

/** Names a field that is not compared. Of a text, that is often only one number. */
export function varyingName(field: Field): string {
  const [, template = "#"] = /^number \d+ (.*)$/s.exec(field.aspect) ?? [];
  return template === "#"
    ? shortPath(field)
    : `a number in "${shortened(template.replace(/\{[kv]\d\d\}/g, "…"), TOKEN_LENGTH_MAX / 2)}"`;
}

const timesOf = (count: number): string =>
  ["not at all", "once", "twice"][count] ?? `${count} times`;

function amountText({ aspect, token, isRelative }: Difference, amount: number): string {
  const rounded = Number(amount.toFixed(6));
  if (aspect.includes("number"))
    return isRelative ? `changed by ${rounded > 0 ? "+" : ""}${rounded}` : String(rounded);
  if (amount === 0) return "";
  if (aspect === REPEATS) return `${counted(amount, "value")} that another item has too`;
  if (aspect === "present")
    return `${isRelative && amount > 0 ? "+" : ""}${counted(amount, "value")}`;
  const shown = aspect === "error" ? token : `"${shortened(token, TOKEN_LENGTH_MAX)}"`;
  if (amount < 0) return `${-amount} fewer ${shown}`;
  return amount === 1 ? shown : `${shown} ${timesOf(amount)}`;
}

function nameOf(difference: Difference): string {
  const { aspect, token } = difference;
  if (aspect === "error") return "error";
  const isLabelled = aspect.includes("number") && token !== "#" && token !== "";
  return `${shortPath(difference)}${isLabelled ? ` (${shortened(token, TOKEN_LENGTH_MAX)})` : ""}`;
}

function fieldLine(name: string, differences: readonly Difference[]): string {
  const [found, expected] = (["found", "expected"] as const).map(
    (side) =>
      differences.flatMap((each) => amountText(each, each[side]) || []).join(", ") || "none",
  );
  const [only, second] = differences;
  const isRepeated =
    only && !second && /^(?:word|text)/.test(only.aspect) && only.expected === 1 && only.found > 1;
  return `  ${name}: ${found}; without the fault: ${isRepeated ? "once" : expected}`;
}

/** Whether it is a number in a text that only one side has. The other side would seem to have a 0 there. */
const isInOtherText = ({ aspect, path, token }: Difference, all: readonly Difference[]): boolean =>
  aspect.startsWith("number") &&
  all.some(
    (each) =>
      each.aspect.endsWith("text") &&
      each.path === path &&
      each.token === token &&
      each.found * each.expected === 0,
  );

function fieldLines(all: readonly Difference[], execution: number): string[] {
  const telling = all.filter(
    (each) => !/^\((?:time|id)\)$/.test(each.token) && !isInOtherText(each, all),
  );
  const tier = TIERS.find((each) => telling.some(({ aspect }) => each.test(aspect)));
  const shown = tier ? telling.filter(({ aspect }) => tier.test(aspect)) : all;
  const fields = Map.groupBy(shown, (each) => nameOf(each));
  const lines = [...fields].map(([name, differences]) =>
    withWords(fieldLine(name, differences), execution),
  );
  const more = lines.length - FIELDS_MAX;
  return more > 1 ? [...lines.slice(0, FIELDS_MAX), `  and ${more} more`] : lines;
}

/**
 * For each view that differs from the nearest allowed state: its reply, and the fields that differ.
 *
 * @param describe - writes a request with its reply
 */
export function differenceLines(
  comparer: Comparer,
  found: State,
  allowed: readonly State[],
  describe: (look: Look) => string,
): string[] {
  const [nearest = []] = allowed
    .map((each) => comparer.differences(found, each))
    .sort((a, b) => a.length - b.length);
  return found.after.flatMap((look, view) => {
    const own = nearest.filter((each) => each.view === view);
    return look === null || own.length === 0
      ? []
      : [describe(look), ...fieldLines(own, look.execution)];
  });
}
