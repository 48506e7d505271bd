/** Prints the checklist of a rollout, and refuses what it forbids. */

import {
  type Checklist,
  type Line,
  RISKS,
  type Risk,
} from "../../../adapters/twin/checklist/index.js";
import { aligned, counted, groupBy, listNames, printable } from "../../../core/view/index.js";
import { refuse } from "../../flags/live.js";
import { printJson } from "./text.js";

/** Reads `--accept`. @throws FlagError */
export function readAccepted(text: string | undefined): Risk[] {
  return (text?.split(",") ?? []).map(
    (word) =>
      RISKS.find((risk) => risk === word.trim()) ??
      refuse(
        "E_FLAG",
        "--accept",
        JSON.stringify(word),
        "gates, drain, next-boot or unknown",
        "Separate several by commas",
      ),
  );
}

const sentenceOf = ({ text, hosts }: Line): string =>
  hosts.length === 0 ? text : `${listNames(hosts)}: ${text}`;

/** @throws FlagError if the image doesn't fit, or if `--apply` needs more in `--accept` */
export function enforce(
  { lines, risks, isAccepted, refusal }: Checklist,
  isApplied: boolean,
): void {
  if (refusal !== null) {
    const flag = refusal.check === "hosts" ? "--hosts" : "--image";
    refuse(
      "E_FLAG",
      flag,
      `that the checklist fails (${sentenceOf(refusal)})`,
      "a release that the hosts can install",
      "Nothing was changed",
    );
  }
  if (isAccepted || !isApplied) return;
  const open = lines.filter(({ accept }) => accept !== undefined);
  const found = `${open.slice(0, 1).map(sentenceOf).join()}${open.length > 1 ? `, and ${counted(open.length - 1, "more line")}` : ""}`;
  const advice = `Nothing was changed. Repair that, or add --accept ${risks.join()}`;
  refuse(
    "E_FLAG",
    "--apply",
    `that the checklist is open (${found})`,
    "no line that fails or is unknown",
    advice,
  );
}

/** A check gets so many lines of text, the worst first. JSON has all. */
const LINES_MAX = 5;

export function printChecklist(checklist: Checklist, json: boolean): void {
  const { lines, risks, isAccepted, refusal } = checklist;
  if (json) {
    printJson({ kind: "checklist", lines, accept: risks });
    return;
  }
  const rows = [...groupBy(lines, ({ check }) => check)].flatMap(([check, own]) => {
    const [shown, rest] = [own.slice(0, LINES_MAX), own.slice(LINES_MAX)];
    const more = rest
      .slice(0, 1)
      .map(({ result }) => [
        result,
        check,
        `and ${counted(rest.length, "more line")}; --json has all`,
      ]);
    return [...shown.map((line) => [line.result, check, printable(sentenceOf(line))]), ...more];
  });
  if (rows.length === 0) return;
  console.log(
    `\nChecklist:\n${aligned(rows)
      .map((row) => `  ${row}`)
      .join("\n")}`,
  );
  if (!isAccepted && refusal === null)
    console.log(`--apply refuses, unless you add --accept ${risks.join()}.`);
}
