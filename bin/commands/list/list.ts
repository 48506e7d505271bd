import { Argument, Command } from "commander";
import { FACT_INVARIANTS, INVARIANTS } from "../../../core/checks/cluster/index.js";
import { FACT_DESCRIPTIONS } from "../../../core/view/index.js";
import { printRows, type Row } from "../../terminal/rows.js";
import { type Key, keyAt, scenarioKeys } from "./scenario-keys.js";

/** By topic, the rows for a name, or for the whole topic. Without rows, the name is unknown. */
const TOPICS: Readonly<Record<string, (name?: string) => Row[]>> = {
  keys: (path) => (path === undefined ? scenarioKeys().map(rowOf) : rowsAt(path)),
  faults: (kind) => rowsAt(kind === undefined ? "faults.plan" : `faults.plan.${kind}`),
  actions: (action) => rowsAt(action === undefined ? "timeline" : `timeline.${action}`),
  invariants: (start) =>
    beginningWith(start, INVARIANTS).map(([name, text]) => [
      name,
      name in FACT_INVARIANTS ? `${text} (also in recordings)` : text,
    ]),
  facts: (start) => beginningWith(start, FACT_DESCRIPTIONS),
};

/** `orrery list TOPIC [NAME]`: the catalogues that a scenario or a log draws on. */
export function listCommand(): Command {
  const command = new Command("list");
  return command
    .description(
      "list the keys, faults and actions of a scenario file, the invariants that every run checks, or the kinds of facts in a log",
    )
    .addArgument(new Argument("<topic>", "what to list").choices(Object.keys(TOPICS)))
    .argument(
      "[name]",
      "a key, a fault or an action, to list the keys within it. For invariants and facts, the beginning of their names",
    )
    .addHelpText(
      "after",
      `
'orrery run --list' lists the scenarios that come with Orrery.

Examples:
  orrery list keys
  orrery list keys hosts.os
  orrery list faults crash
  orrery list facts raft`,
    )
    .action((topic: string, name: string | undefined) => {
      const rows = TOPICS[topic]?.(name) ?? [];
      if (rows.length === 0) command.error(`error: 'orrery list ${topic}' has no ${name}`);
      printRows(rows);
    });
}

const rowOf = ({ name, text }: Key): Row => [name, text];

/** The keys within a key, or else the key itself. */
function rowsAt(path: string): Row[] {
  const key = keyAt(path);
  if (key === undefined) return [];
  const children = key.children();
  return (children.length > 0 ? children : [key]).map(rowOf);
}

function beginningWith(start: string | undefined, texts: Readonly<Record<string, string>>): Row[] {
  return Object.entries(texts)
    .filter(([name]) => name.startsWith(start ?? ""))
    .sort(([left], [right]) => (left < right ? -1 : 1));
}
