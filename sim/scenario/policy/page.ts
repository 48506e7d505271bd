import { markdownTable } from "../../../core/text/words/index.js";
import { clausesOf, type Engine, KEY_ROWS, NEEDS_DRIVER, POLICY_KEYS } from "./keys.js";

/** The page is written by hand up to this line. */
const MARK = "<!-- `npm run docs:policy` writes the rest from sim/scenario/policy/keys.ts. -->";

const code = (name: string): string => `\`${name}\``;

type Exception = readonly [keys: string, verdict: string, reason: string];

/** The keys that an engine doesn't always obey. Those with the same reason share a row, and refusals come first. */
function exceptionsOf(engine: Engine): Exception[] {
  const rows = new Map<string, string[]>();
  for (const wanted of ["refused", "ignored"]) {
    for (const row of KEY_ROWS) {
      for (const { verdict, when, text } of clausesOf(row, engine)) {
        if (verdict !== wanted) continue;
        const cells = `${when ? `${verdict} ${when[0]}` : verdict}\n${text}`;
        rows.set(cells, [...(rows.get(cells) ?? []), code(row.key)]);
      }
    }
  }
  return [...rows].map(([cells, keys]) => {
    const [verdict = "", reason = ""] = cells.split("\n");
    return [keys.join(", "), verdict, reason];
  });
}

/** The driver and its plan have most exceptions in common, and the page lists those once. */
function exceptionSections(): string[] {
  const [driven, predicted] = [exceptionsOf("rollout"), exceptionsOf("predicted")];
  const isShared = (row: Exception): boolean =>
    [driven, predicted].every((rows) => rows.some((other) => other.join() === row.join()));
  const head = ["keys", "are", "advice or reason"];
  return [
    "## In a rollout",
    "All keys apply, with some exceptions. These hold for the driver and for a plan of it:",
    markdownTable(head, driven.filter(isShared)),
    "These hold only for the driver itself:",
    markdownTable(
      head,
      driven.filter((row) => !isShared(row)),
    ),
    "## In a plan of the driver",
    "Such a plan has the exceptions that it [shares with the driver](#in-a-rollout), and these:",
    markdownTable(
      head,
      predicted.filter((row) => !isShared(row)),
    ),
    "## In other plans",
    "All keys apply, with these exceptions.",
    markdownTable(head, exceptionsOf("plan")),
  ];
}

/** Returns docs/reference/policy.md with current tables. */
export function policyPage(page: string): string {
  const implying = KEY_ROWS.filter((row) => clausesOf(row, "plan").includes(NEEDS_DRIVER));
  const fields = KEY_ROWS.flatMap(({ key, service }) =>
    service ? [[code(key), code(service)]] : [],
  );
  const parts = [
    MARK,
    ...Object.entries(POLICY_KEYS).flatMap(([title, rows]) => [
      `## ${title}`,
      markdownTable(
        ["key", "content", "default"],
        rows.map(({ key, means, usual = "" }) => [code(key), means, usual]),
      ),
    ]),
    ...exceptionSections(),
    "## In the update service",
    "Only these keys apply, as fields of a group's policy.",
    markdownTable(["key", "field"], fields),
    "## Keys that imply the driver",
    `These keys make a plan [predict the driver](#who-obeys-it): ${implying.map(({ key }) => code(key)).join(", ")}.`,
  ];
  return `${page.split(MARK)[0]}${parts.join("\n\n")}\n`;
}
