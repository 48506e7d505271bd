import { FACT_INVARIANTS, INVARIANTS } from "../../core/checks/cluster/index.js";
import { markdownTable } from "../../core/text/words/index.js";

import { FACT_DESCRIPTIONS } from "../../core/view/index.js";

type Row = readonly [name: string, ...cells: string[]];

function table(head: readonly string[], rows: readonly Row[]): string {
  const sorted = [...rows].sort(([left], [right]) => (left < right ? -1 : 1));
  return markdownTable(
    head,
    sorted.map(([name, ...cells]) => [`\`${name}\``, ...cells]),
  );
}

/** The text of docs/reference/invariants-and-facts.md. */
export function checksReference(): string {
  const invariants = Object.entries<string>(INVARIANTS).map(
    ([name, about]): Row => [name, about, name in FACT_INVARIANTS ? "yes" : ""],
  );
  return `# Invariants and facts

<!-- Written by \`npm run docs:cli\`. -->

This page lists what a run checks, and what a log says. [Checks](check.md#invariants) explains which checks a run has.

## Invariants

Every run checks these. Those of etcd's requests and watches need [clients](../../core/clients/README.md#client-histories).

${table(["name", "what must hold", "on recordings too"], invariants)}

## Facts

The kinds of facts in a [log](log-format.md). \`orrery log LOG --kind KIND --json\` shows their fields.

${table(["kind", "meaning"], Object.entries(FACT_DESCRIPTIONS))}
`;
}
