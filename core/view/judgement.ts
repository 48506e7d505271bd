import {
  type JudgedProperty,
  type Judgement,
  VERDICT_WORDS,
  verdictOfProperty,
} from "../kernel/index.js";
import { labelled, printable } from "../text/words/index.js";

type Row = readonly [label: string, text: string];

const namesOf = (properties: readonly JudgedProperty[]): string =>
  [...new Set(properties.map(({ name }) => name))].join(", ");

/** The properties that have the state of the verdict. For a pass, those are the ones that hold. */
const deciding = ({ properties, verdict }: Judgement): JudgedProperty[] =>
  properties.filter((each) => !each.isAccepted && verdictOfProperty(each) === verdict);

/** The words with which an answer begins: the verdict, and the names of the properties that decide it or, in a pass, that are accepted. */
export function verdictHead(judgement: Judgement): string {
  const { properties, verdict } = judgement;
  const word = VERDICT_WORDS[verdict];
  if (verdict !== "passed") return printable(`${word} (${namesOf(deciding(judgement))})`);
  const accepted = properties.filter(({ isAccepted }) => isAccepted);
  return accepted.length === 0 ? word : printable(`${word} (accepted: ${namesOf(accepted)})`);
}

/** The first line of an answer. A pass says all that holds, and other verdicts give the first line of the first reason. */
export function verdictLine(judgement: Judgement): string {
  const details = [...new Set(deciding(judgement).map(({ detail }) => detail))];
  const [reason = "nothing was judged"] = details[0]?.split("\n") ?? [];
  const text =
    judgement.verdict === "passed" ? details.join("; ") || "nothing else was judged" : reason;
  return `${verdictHead(judgement)}: ${printable(text)}`;
}

/** The findings that the first line has no room for. Properties with the same finding share a row. */
export function propertyRows(judgement: Judgement): Row[] {
  const labelOf = ({ isAccepted, state }: JudgedProperty): string =>
    isAccepted ? "accepted" : state;
  const findingOf = (property: JudgedProperty): string => `${labelOf(property)} ${property.detail}`;
  const [first] = deciding(judgement);
  const others = judgement.properties.filter(
    (each) =>
      each.state !== "held" && (first === undefined || findingOf(each) !== findingOf(first)),
  );
  const rows = ["broken", "open", "accepted"].flatMap((label) => {
    const byDetail = Map.groupBy(
      others.filter((each) => labelOf(each) === label),
      ({ detail }) => detail,
    );
    return [...byDetail].map(([detail, some]): Row => [label, `${namesOf(some)}: ${detail}`]);
  });
  for (const name of judgement.unmatched)
    rows.push(["note", `--accept ${name} matches no broken or open property`]);
  return rows.map(([label, text]) => [label, printable(text)]);
}

/** The lines with which an answer begins in the terminal. */
export const judgementText = (judgement: Judgement): string =>
  [verdictLine(judgement), ...labelled(propertyRows(judgement))].join("\n");
