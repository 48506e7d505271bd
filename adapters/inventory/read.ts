import type { Parsed } from "../../core/kernel/index.js";
import type { Doubt, Inventory, Manifest } from "../../core/operate/capacity/index.js";
import { checked } from "./access.js";
import { type AnsibleProject, isAnsible, readAnsible } from "./ansible/index.js";
import { ControllerReader, type FoundController, type UpgradeNotes } from "./controllers/index.js";
import { readDocuments, YAML_MAX } from "./documents.js";
import { type Field, isObject } from "./field.js";
import { judgeFlaws } from "./flaws.js";
import { readMachineList } from "./fleet.js";
import {
  formatOf,
  type InventoryFormat,
  isDocument,
  refuseFormat,
  warnOfFirstLine,
} from "./formats.js";
import { readHostDocuments, readHostLines } from "./hosts/index.js";
import { identityDoubts } from "./identity.js";
import { withoutZeroWidth } from "./invisible.js";
import { isStreamed, streamObjects } from "./json-stream.js";
import { isKubernetes, KubernetesReader, withTablePods } from "./kubernetes/index.js";
import { readLog } from "./log.js";
import { mergeRows } from "./merge.js";
import { isNodeList, readNodeList } from "./node-list.js";
import { Problems, quoted, START } from "./problems.js";
import { assemble, type Recorded, type Rows } from "./rows.js";
import { refuseScenario, type ScenarioCluster, scenarioRows } from "./scenario.js";
import {
  type ColumnChoice,
  checkColumns,
  NO_PODS,
  type PodTable,
  readHostTable,
  splitChoice,
} from "./table/index.js";
import { decodeInput } from "./text.js";
import { readWorkload, unmatchedSizes } from "./workload.js";
import { indentOfYamlList, streamYaml } from "./yaml-stream.js";

export interface InventoryOptions {
  /** Name of the file, for diagnostics. */
  readonly file: string;
  /** The format. By default it is recognised by the content. */
  readonly as?: InventoryFormat | undefined;
  /** Names of columns or variables that differ from those of the fields: `{ cpu: "cores", "workload.replicas": "copies", ignore: "a,b" }`. */
  readonly columns?: ColumnChoice | undefined;
  /** The namespace of manifests that name none. By default it is the one that has their objects. */
  readonly namespace?: string | undefined;
  /** Fields that the question doesn't need, such as `cpu`. If one can't be read, it is left out and not refused. */
  readonly unneeded?: readonly string[] | undefined;
  /** A table or a list of pods, which are added to those of the inventory. */
  readonly workload?: { readonly file: string; readonly content: string | Uint8Array } | undefined;
  /**
   * Reads a scenario. `adapters` doesn't know `sim`, so a command passes `(text, file) => parseScenario(text, { file })`. Without it,
   * scenarios are refused.
   */
  readonly scenario?: ((text: string, file: string) => Parsed<ScenarioCluster>) | undefined;
}

/** One of the files of an inventory. */
export interface InventoryFile {
  readonly file: string;
  /** `parts` is for lists of Kubernetes as JSON or YAML, which may have any size. */
  readonly content: string | Uint8Array | { readonly parts: Iterable<Uint8Array> };
  /** For a file that was found in a folder or listed by kubectl: the kind of objects that name none, or "". It is skipped if it has no objects. */
  readonly kind?: string;
}

/** An inventory with what was read beside it. */
export interface WholeInventory extends Inventory {
  readonly manifest?: Manifest;
  readonly recorded?: Recorded;
  /** The controllers that drain and reboot its nodes, if it has any. */
  readonly controllers?: readonly FoundController[];
  readonly upgrades?: UpgradeNotes;
}

/** Reads the hosts of a cluster and their pods. Never throws: problems are returned with their places. */
export function readInventory(
  content: string | Uint8Array,
  options: InventoryOptions,
): Parsed<Inventory> {
  return readInventories([{ file: options.file, content }], options);
}

/**
 * Reads one inventory from several files, one after the other. `options.file` names them all.
 *
 * @param files - may also have doubts, about what they lack
 * @param manifest - a pod or a workload, which is read as if it were created in this cluster
 */
export function readInventories(
  files: Iterable<InventoryFile | Doubt>,
  options: InventoryOptions,
  manifest?: InventoryOptions["workload"],
): Parsed<WholeInventory> {
  const problems = new Problems(options.file);
  const refusal = { ok: false, diagnostics: problems.errors } as const;
  const choice = splitChoice(options.columns ?? {});
  const workload =
    options.workload === undefined ? NO_PODS : readPods(options.workload, choice.pods, problems);
  const settings = new ControllerReader();
  const objects = new KubernetesReader((kind, object) => settings.add(kind, object));
  const reading: Reading = {
    options: options.workload === undefined ? options : { ...options, columns: choice.hosts },
    sharesGpus: workload.sharesGpus,
    objects,
    inDoubt: "csv",
  };
  const read = readAllRows(files, reading, problems);
  if (read === null) return refusal;
  const { rows: merged } = read;
  if (read.hasOnlyObjects)
    refuseColumns(reading.options.columns ?? {}, "objects of Kubernetes have no columns", problems);
  const ofColumns = [...(merged.doubts ?? []), ...workload.doubts];
  ofColumns.push(...unmatchedSizes(workload, merged, ofColumns, options.unneeded));
  const gaps = [...read.gaps, ...ofColumns.map(({ about, reason }) => ({ about, reason }))];
  // The API server has already told its nodes apart.
  if (merged.kubernetes === undefined) gaps.push(...identityDoubts(merged.hosts));
  const leftOut = [...merged.leftOut, ...workload.leftOut];
  const inventory = assemble({ ...withTablePods(merged, workload.pods), leftOut }, problems);
  const pod = manifest === undefined ? null : readManifest(manifest, objects, problems);
  const controllers = settings.finish();
  if (inventory === null || problems.errors.length > 0) return refusal;
  const value = {
    ...inventory,
    ...objects.gaps(gaps),
    ...(controllers.length > 0 && { controllers }),
    ...(objects.isUsed && { upgrades: settings.notes }),
    ...(merged.recorded && { recorded: merged.recorded }),
    ...(pod && { manifest: pod }),
  };
  return { ok: true, value, warnings: problems.warnings };
}

/** Reads and joins the files for every command that takes hosts. Null if one of them is refused. */
export function readAllRows(
  files: Iterable<InventoryFile | Doubt>,
  reading: Reading,
  problems: Problems,
): {
  readonly rows: Rows;
  readonly gaps: readonly Doubt[];
  readonly hasOnlyObjects: boolean;
} | null {
  const { objects, options } = reading;
  checkColumns(options.columns ?? {}, null, problems);
  const all: Rows[] = [];
  const gaps: Doubt[] = [];
  for (const each of files) {
    if ("about" in each) gaps.push(each);
    else {
      const own = new Problems(each.file, problems);
      all.push(
        ...readFile(each, reading, own).map((rows) =>
          judgeFlaws(rows, options.unneeded ?? [], own),
        ),
      );
    }
    if (problems.errors.length > 0) return null;
  }
  const hasOnlyObjects = objects.isUsed && all.length === 0;
  if (objects.isUsed) all.unshift(objects.finish(problems, options.namespace));
  return { rows: mergeRows(all, problems), gaps, hasOnlyObjects };
}

/** Reads a controller's own manifests. Null if the text has no objects of Kubernetes. */
export function readControllerManifest(text: string, file: string): Parsed<FoundController> | null {
  if (!/^(?:apiVersion\s*:|\s*\{[\s\S]*"apiVersion")/m.test(text)) return null;
  const problems = new Problems(file);
  const settings = new ControllerReader();
  const objects = new KubernetesReader((kind, object) => settings.add(kind, object));
  for (const document of readDocuments(text, problems) ?? []) objects.add(document, "", problems);
  const all = settings.finish();
  // One file often has the upgrades of both the OS and Kubernetes.
  const rebooting = all.filter(({ restarts }) => restarts === undefined);
  const [first, ...others] = rebooting.length > 0 ? rebooting : all;
  for (const { source } of others.length > 0 ? [] : all.slice(1)) {
    const advice = "It is left out. To plan it, save it in a file of its own.";
    problems.warn(START, "E_INVENTORY_VALUE", `also ${source}`, "one controller", advice);
  }
  if (problems.errors.length === 0 && (first === undefined || others.length > 0)) {
    const found = first === undefined ? "no controller" : `${others.length + 1} controllers`;
    const expected =
      "the manifest of kured or FLUO, MachineConfigPools, Plans, or the upgrades of tuppr";
    const advice = "For a Helm chart, save the output of helm template.";
    problems.refuse(START, "E_INVENTORY_MISSING", found, expected, advice);
  }
  return first === undefined || problems.errors.length > 0
    ? { ok: false, diagnostics: problems.errors }
    : { ok: true, value: first, warnings: problems.warnings };
}

type OtherFile = NonNullable<InventoryOptions["workload"]>;

function readPods({ content, file }: OtherFile, choice: ColumnChoice, all: Problems): PodTable {
  const problems = new Problems(file, all);
  const text = decodeInput(content, problems);
  return text === null ? NO_PODS : readWorkload(withoutZeroWidth(text), choice, problems);
}

function readManifest(
  { content, file }: OtherFile,
  objects: KubernetesReader,
  all: Problems,
): Manifest | null {
  const problems = new Problems(file, all);
  const text = decodeInput(content, problems);
  const documents = text === null ? null : readDocuments(text, problems);
  return documents === null ? null : objects.manifest(documents, problems);
}

/** What the files of one inventory share. */
interface Reading {
  readonly options: InventoryOptions;
  readonly sharesGpus: boolean;
  /** Gets the objects of Kubernetes, which refer to each other across files. */
  readonly objects: KubernetesReader;
  /** How a list is read whose first line could be a header. Each command keeps its released meaning. */
  readonly inDoubt: "csv" | "list";
  /** Present if the hosts are read for a login, which must reach the machines that Ansible reaches. */
  readonly ansible?: AnsibleProject | undefined;
}

/** `kubectl cluster-info dump` prints logs between its lists. */
const LOGS =
  /^==== START logs for container[\s\S]*?(?:==== END logs for container.*|$(?![\s\S]))/gm;

/** Keeps the numbers of the lines. */
const withoutLogs = (text: string): string =>
  text.replace(LOGS, (log) => (log.includes("==== END logs") ? log.replace(/[^\n]+/g, "") : log));

/** Above this size, parsing a list item by item is faster than keeping it whole. */
const STREAMED_FROM = 1_000_000;

export function* inParts(bytes: Uint8Array): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += STREAMED_FROM)
    yield bytes.subarray(at, at + STREAMED_FROM);
}

/** The first parts, up to more than `bytes`, and all parts including those. `isAll` if there are no others. */
function peek(
  parts: Iterable<Uint8Array>,
  bytes: number,
): { readonly start: Buffer; readonly isAll: boolean; readonly parts: Iterable<Uint8Array> } {
  const others = parts[Symbol.iterator]();
  const first: Uint8Array[] = [];
  let isAll = false;
  for (let size = 0; size <= bytes && !isAll;) {
    const { done, value } = others.next();
    if (done) isAll = true;
    else {
      first.push(value);
      size += value.length;
    }
  }
  function* all(): Generator<Uint8Array> {
    yield* first;
    yield* { [Symbol.iterator]: () => others };
  }
  return { start: Buffer.concat(first), isAll, parts: all() };
}

function readFile(file: InventoryFile, reading: Reading, problems: Problems): Rows[] {
  const { content, kind } = file;
  const visit = (object: Field, list: string): void =>
    reading.objects.add(object, kind ?? "", problems, list);
  const stream = (parts: Iterable<Uint8Array>): [] => {
    streamObjects(parts, problems, visit);
    return [];
  };
  if (typeof content === "object" && "parts" in content) {
    const head = peek(content.parts, 1_000);
    const indent = indentOfYamlList(head.start);
    if (indent === null) return stream(head.parts);
    // Only YAML that is read whole can have aliases across its items, or logs between its lists.
    const { isAll, parts, start } = peek(head.parts, YAML_MAX);
    if (isAll) return readFile({ ...file, content: start }, reading, problems);
    streamYaml(parts, indent, problems, visit);
    return [];
  }
  if (content.length > STREAMED_FROM && (reading.options.as ?? "kubernetes") === "kubernetes") {
    const bytes = typeof content === "string" ? Buffer.from(content) : content;
    if (isStreamed(bytes)) return stream(inParts(bytes));
  }
  const whole = decodeInput(content, problems);
  if (whole === null) return [];
  const text = whole.includes("\n==== START logs") ? withoutLogs(whole) : whole;
  if (kind === undefined) return [readRows(text, reading, problems) ?? []].flat();
  if (kind === "" && !/\bapiVersion"?\s*:|"items"\s*:/.test(text)) return [];
  for (const document of readDocuments(text, problems) ?? []) {
    // Older support bundles have bare lists. Their lists of errors are texts.
    const isList = Array.isArray(document.value) && typeof document.value[0] === "object";
    // Insights archives leave out even the kind of a single object.
    const isBare = kind !== "" && isObject(document.value) && "metadata" in document.value;
    if (isKubernetes(document) || isList || isBare) reading.objects.add(document, kind, problems);
  }
  return [];
}

function readRows(text: string, reading: Reading, problems: Problems): Rows | null {
  const { as, columns = {}, scenario } = reading.options;
  const found = as ?? formatOf(text, columns);
  if (found === "list-or-csv") warnOfFirstLine(text, reading.inDoubt, problems);
  const format = found === "list-or-csv" ? reading.inDoubt : found;
  switch (format) {
    case "csv":
      return readHostTable(withoutZeroWidth(text), columns, reading.sharesGpus, problems);
    case "fleet":
      return readMachineList(text, columns, problems);
    case "list": {
      // To Ansible, a list of names is an inventory too.
      const isAnsibles = as === undefined && reading.ansible?.isAround === true;
      const rows = readHostLines(text, columns, problems, isAnsibles ? reading.ansible : undefined);
      // Any text has lines, so they must look like hosts.
      for (const { access, name, spot } of rows.hosts)
        if (access) checked({ ...access, name, spot }, problems);
      return rows;
    }
    case "log":
      return readLog(text, columns, problems);
    case "scenario":
      refuseColumns(columns, "a scenario has no columns", problems);
      return readScenario(text, problems.file, scenario, problems);
    case "kubernetes":
    case "ansible":
    case "documents":
      if (format === "kubernetes" && isNodeList(text)) {
        refuseColumns(columns, "the columns of kubectl are fixed", problems);
        return readNodeList(text, problems);
      }
      if (format === "ansible" && !isDocument(text)) {
        return readHostLines(text, columns, problems, reading.ansible);
      }
      return readObjects(text, format, reading, problems);
    case null:
      refuseFormat(text, problems);
      return null;
  }
}

/** An answer would seem to respect `--columns`, although the input has none to choose. */
function refuseColumns(columns: ColumnChoice, because: string, problems: Problems): void {
  // With a workload, the columns to ignore may be those of its table.
  const field = Object.keys(columns).find((each) => each !== "ignore");
  if (field === undefined) return;
  const found = `the field ${quoted(field)} in --columns, but ${because}`;
  problems.refuse(START, "E_FLAG", found, "a table of hosts", "Leave it out.");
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
  { objects, options: { columns = {} }, ansible }: Reading,
  problems: Problems,
): Rows | null {
  const documents = readDocuments(text, problems);
  const [first] = documents ?? [];
  if (documents === null) return null;
  if (first !== undefined && format !== "kubernetes" && isAnsible(first)) {
    return readAnsible(first, columns, problems, ansible?.defaults());
  }
  if (format !== "ansible" && documents.some(isKubernetes)) {
    for (const document of documents) objects.add(document, "", problems);
    return null;
  }
  const rows =
    format === "kubernetes" ? null : readHostDocuments(documents, columns, problems, ansible);
  if (rows === null) refuseFormat(text, problems);
  return rows;
}
