import type { Inventory } from "../../core/capacity/index.js";
import type { Parsed } from "../../core/kernel/index.js";
import { isAnsible, readAnsible } from "./ansible.js";
import { readDocuments, YAML_MAX } from "./documents.js";
import { isMachineList, readMachineList } from "./fleet.js";
import { isKubernetes, readKubernetes } from "./kubernetes/index.js";
import { isLog, readLog } from "./log.js";
import { Problems, START } from "./problems.js";
import { assemble, type Rows } from "./rows.js";
import { isScenario, refuseScenario, type ScenarioCluster, scenarioRows } from "./scenario.js";
import {
  type ColumnChoice,
  checkColumns,
  isTable,
  type PodTable,
  readHostTable,
  readPodTable,
} from "./table/index.js";
import { decodeInput, INVENTORY_BYTES_MAX } from "./text.js";

/** The formats of `--as`, with what they are. */
export const INVENTORY_FORMATS = {
  kubernetes: "objects of Kubernetes, as JSON or YAML",
  csv: "a table with a row for each host",
  ansible: "the output of ansible-inventory --list",
  fleet: "the output of fleetctl list-machines --full",
  scenario: "a scenario",
  log: "the log of a run, or a recording",
} as const;

export type InventoryFormat = keyof typeof INVENTORY_FORMATS;

export interface InventoryOptions {
  /** Name of the file, for diagnostics. */
  readonly file: string;
  /** The format. By default it is recognised by the content. */
  readonly as?: InventoryFormat | undefined;
  /** Names of columns or variables that differ from those of the fields: `{ cpu: "cores" }`. */
  readonly columns?: ColumnChoice | undefined;
  /** A table of pods, which are added to those of the inventory. */
  readonly workload?: { readonly file: string; readonly content: string | Uint8Array } | undefined;
  /**
   * Reads a scenario. `adapters` doesn't know `sim`, so a command passes `(text, file) => parseScenario(text, { file })`. Without it,
   * scenarios are refused.
   */
  readonly scenario?: ((text: string, file: string) => Parsed<ScenarioCluster>) | undefined;
}

/** Reads the hosts of a cluster and their pods. Never throws: problems are returned with their places. */
export function readInventory(
  content: string | Uint8Array,
  options: InventoryOptions,
): Parsed<Inventory> {
  const problems = new Problems(options.file);
  const workload = options.workload === undefined ? null : readWorkload(options.workload);
  const text = decodeInput(content, problems);
  const rows =
    text === null ? null : readRows(text, options, workload?.sharesGpus ?? false, problems);
  const found = [...problems.errors, ...(workload?.problems.errors ?? [])];
  if (rows === null || found.length > 0) return { ok: false, diagnostics: found };
  const pods = [...rows.pods, ...(workload?.pods ?? [])];
  const leftOut = [...rows.leftOut, ...(workload?.leftOut ?? [])];
  const inventory = assemble({ ...rows, pods, leftOut }, problems);
  if (inventory === null) return { ok: false, diagnostics: problems.errors };
  const warnings = [...problems.warnings, ...(workload?.problems.warnings ?? [])];
  return { ok: true, value: inventory, warnings };
}

/** The largest size of an inventory that begins with these bytes, so that a larger file need not be read. */
export function inventoryBytesMax(start: Uint8Array): number {
  const text = new TextDecoder().decode(start);
  const format = formatOf(text, {});
  const isYaml = format === "scenario" || (format === "documents" && !JSON_START.test(text));
  return isYaml ? YAML_MAX : INVENTORY_BYTES_MAX;
}

const JSON_START = /^\s*[[{]/;

function readWorkload({
  file,
  content,
}: NonNullable<InventoryOptions["workload"]>): PodTable & { readonly problems: Problems } {
  const problems = new Problems(file);
  const text = decodeInput(content, problems);
  const table = text === null ? NO_PODS : readPodTable(text, problems);
  return { ...table, problems };
}

const NO_PODS: PodTable = { pods: [], sharesGpus: false, leftOut: [] };

function readRows(
  text: string,
  options: InventoryOptions,
  sharesGpus: boolean,
  problems: Problems,
): Rows | null {
  const { columns = {}, file } = options;
  checkColumns(columns, null, problems);
  if (problems.errors.length > 0) return null;
  const format = options.as ?? formatOf(text, columns);
  switch (format) {
    case "csv":
      return readHostTable(text, columns, sharesGpus, problems);
    case "fleet":
      return readMachineList(text, columns, problems);
    case "log":
      return readLog(text, columns, problems);
    case "scenario":
      return readScenario(text, file, options.scenario, problems);
    case "kubernetes":
    case "ansible":
    case "documents":
      return readObjects(text, format, columns, problems);
    case null:
      refuseFormat(text, problems);
      return null;
  }
}

/** Recognises a format. JSON and YAML are `documents`, until they are parsed. */
function formatOf(text: string, columns: ColumnChoice): InventoryFormat | "documents" | null {
  if (isLog(text)) return "log";
  if (NEARLY.some(([start]) => start.test(text.trimStart().slice(0, SHOWN_START)))) return null;
  if (JSON_START.test(text)) return "documents";
  if (isScenario(text)) return "scenario";
  if (/^(?:apiVersion|items|kind|_meta)[ \t]*:/m.test(text)) return "documents";
  if (isMachineList(text)) return "fleet";
  return isTable(text, columns) ? "csv" : null;
}

function readScenario(
  text: string,
  file: string,
  read: InventoryOptions["scenario"],
  problems: Problems,
): Rows | null {
  if (read === undefined) {
    refuseScenario(problems);
    return null;
  }
  const parsed = read(text, file);
  if (parsed.ok) return scenarioRows(parsed.value);
  problems.errors.push(...parsed.diagnostics);
  return null;
}

function readObjects(
  text: string,
  format: "kubernetes" | "ansible" | "documents",
  columns: ColumnChoice,
  problems: Problems,
): Rows | null {
  const documents = readDocuments(text, problems);
  const [first] = documents ?? [];
  if (documents === null) return null;
  if (first !== undefined && format !== "kubernetes" && isAnsible(first)) {
    return readAnsible(first, columns, problems);
  }
  if (format !== "ansible" && documents.some(isKubernetes)) {
    return readKubernetes(documents, problems);
  }
  refuseFormat(text, problems);
  return null;
}

/** So much of a text tells its format. */
const SHOWN_START = 10_000;

/** Files that people have at hand, and the command that makes one that can be read. */
const NEARLY: readonly (readonly [start: RegExp, found: string, advice: string])[] = [
  [
    /^NAME\s+STATUS\s+ROLES\s+AGE/,
    "a list of kubectl for people",
    "Save the output of: kubectl get nodes,pods,pdb -A -o json",
  ],
  [
    /^(?:---\s+)?(?:all|ungrouped):|^\[[a-z][\w:.-]*\]\s*\n/i,
    "an inventory file of Ansible",
    "Save the output of: ansible-inventory --list",
  ],
  [/^\/[/*]/, "a comment before the text", "Remove it."],
  [/^$/, "an empty file", "Save the output of the command again."],
];

function refuseFormat(text: string, problems: Problems): void {
  const start = text.trimStart().slice(0, SHOWN_START);
  const [, found = "an unknown format", advice = "Make a CSV file with the column name."] =
    NEARLY.find(([form]) => form.test(start)) ?? [];
  const expected = "JSON of kubectl, CSV, or another inventory in docs/planning.md";
  problems.refuse(START, "E_INVENTORY_FORMAT", found, expected, advice);
}
