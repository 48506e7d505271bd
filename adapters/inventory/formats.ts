import { textOfBytes } from "../../core/text/words/index.js";
import { YAML_MAX } from "./documents.js";
import { isMachineList } from "./fleet.js";
import { isListLine, linesOf } from "./hosts/index.js";
import { isLog } from "./log.js";
import { isNodeList } from "./node-list.js";
import { type Problems, quoted, START } from "./problems.js";
import { isScenario } from "./scenario.js";
import { type ColumnChoice, hasMarkdownTable, hostHeader, isTable } from "./table/index.js";
import { INVENTORY_BYTES_MAX } from "./text.js";

/** The formats of `--as`, with what they are. */
export const INVENTORY_FORMATS = {
  kubernetes: "objects of Kubernetes, as JSON or YAML, or the output of kubectl get nodes",
  csv: "a table with a row for each host, also in Markdown",
  ansible: "an inventory of Ansible, or the output of ansible-inventory --list",
  fleet: "the output of fleetctl list-machines --full",
  scenario: "a scenario",
  log: "the log of a run, or a recording",
  list: "a host on each line",
} as const;

export type InventoryFormat = keyof typeof INVENTORY_FORMATS;

/** A section of INI, a link of Markdown and an IPv6 address begin with a bracket too. */
const JSON_START = /^\s*(?:\{|\[(?![A-Za-z_!]|[\da-f]*:))/;

/** A key at the start of a line or of an item. `host:22` has no space after its colon. */
const YAML_KEY = /^(?:- +\{? *)?[\w"'-][\w."'-]*:(?:[ \t]|\r?$)/m;

export const isDocument = (text: string): boolean => JSON_START.test(text) || YAML_KEY.test(text);

/** A section of INI, or the top of an inventory in YAML. */
const ANSIBLE_FILE =
  /^[ \t]*\[[a-z_][\w:.-]*\][ \t]*(?:[#;].*)?\r?$|^(?:all|ungrouped):\s*$|^[^\s,;|"#]+[ \t](?:.*[ \t])?ansible_\w+=/im;

/** So much of a text tells its format. */
const SHOWN_START = 10_000;

/** Files that people have at hand, and the command that makes one that can be read. */
const NEARLY: readonly (readonly [start: RegExp, found: string, advice: string])[] = [
  [/^\/[/*]/, "a comment before the text", "Remove it."],
  [
    /^Host \S.*\r?\n[ \t]+\w+ /m,
    "a configuration of ssh",
    "List its aliases, one on each line. Orrery's ssh reads this file by itself.",
  ],
  [/^$/, "an empty file", "Save the output of the command again."],
];

/** JSON and YAML are `documents`, until they are parsed. */
type Recognised = InventoryFormat | "documents" | "list-or-csv" | null;

/** Recognises a format by the content. */
export function formatOf(text: string, columns: ColumnChoice): Recognised {
  if (isLog(text)) return "log";
  if (NEARLY.some(([start]) => start.test(text.trimStart().slice(0, SHOWN_START)))) return null;
  if (JSON_START.test(text)) return "documents";
  if (/^(?:apiVersion|items|_meta)[ \t]*:/m.test(text.slice(0, 100))) return "documents";
  if (hasMarkdownTable(text, columns)) return "csv";
  if (isScenario(text)) return "scenario";
  if (/^(?:apiVersion|items|kind|_meta)[ \t]*:/m.test(text)) return "documents";
  if (isNodeList(text)) return "kubernetes";
  if (isMachineList(text)) return "fleet";
  if (ANSIBLE_FILE.test(text.slice(0, SHOWN_START))) return "ansible";
  return listOrTable(text, columns);
}

/** Headers of a column that people also give to a host. */
const HOST_OR_HEADER =
  /^(?:server|node|machine|instance|sn|rechner|serveur|servidor|nom|nome|nombre|naam)$/;

/** The lines above a header are skipped as its title, which must not happen to a host. */
const isLikeHost = (line: string): boolean => /^(?:[a-z\d]|\S*\d)/.test(line) && !/:\s/.test(line);

function listOrTable(text: string, columns: ColumnChoice): Recognised {
  const lines = linesOf(text.slice(0, 10 * SHOWN_START)).map(([line]) => line);
  const isList = lines.every(isListLine);
  // A comment of a list is no header.
  const header = hostHeader(isList ? lines.join("\n") : text, columns);
  if (header !== null && header.known > 1) return "csv";
  const isHeader = header?.cells.every((cell) => !/[\d:@]|^[-*] /.test(cell)) === true;
  const mayBeHost =
    isHeader &&
    isList &&
    columns.name === undefined &&
    (HOST_OR_HEADER.test(header.name) || lines.slice(0, header.line - 1).some(isLikeHost));
  if (isHeader && !mayBeHost && isTable(text, columns)) return "csv";
  if (YAML_KEY.test(text.slice(0, 10 * SHOWN_START))) return "documents";
  if (isList) return mayBeHost && header.line === 1 ? "list-or-csv" : "list";
  if (isTable(text, columns)) return "csv";
  return /[,;|]/.test(lines[0] ?? "") ? null : "list";
}

/** Says how a first line was read that could be a host or a header. */
export function warnOfFirstLine(text: string, readAs: "csv" | "list", problems: Problems): void {
  const [[first, line] = ["", 1]] = linesOf(text.slice(0, SHOWN_START));
  const found = `${quoted(first)}, which could be a host or the header of a column`;
  const advice = `It is read as a ${readAs === "csv" ? "header" : "host"}. Pass --as list if it is a host, or --as csv.`;
  problems.warn(() => ({ line, column: 1 }), "E_INVENTORY_FORMAT", found, "one meaning", advice);
}

export function refuseFormat(text: string, problems: Problems): void {
  const start = text.trimStart().slice(0, SHOWN_START);
  const [, found = "an unknown format", advice = "Write one host on each line."] =
    NEARLY.find(([form]) => form.test(start)) ?? [];
  const expected = "JSON of kubectl, CSV, or another inventory in docs/reference/inventories.md";
  problems.refuse(START, "E_INVENTORY_FORMAT", found, expected, advice);
}

/** The largest size of an inventory that begins with these bytes, so that a larger file need not be read. */
export function inventoryBytesMax(start: Uint8Array): number {
  const text = textOfBytes(start);
  const format = formatOf(text, {});
  const isYaml = format === "scenario" || (format === "documents" && !JSON_START.test(text));
  return isYaml || format === "list" ? YAML_MAX : INVENTORY_BYTES_MAX;
}
