import { readDocuments } from "./documents.js";
import { type Field, isObject } from "./field.js";
import { isDocument } from "./formats.js";
import { isKubernetes } from "./kubernetes/index.js";
import type { Problems } from "./problems.js";
import { plainValues } from "./records.js";
import type { ColumnDoubt, Rows } from "./rows.js";
import {
  type ColumnChoice,
  checkColumns,
  findColumns,
  type HostRecord,
  isPodTable,
  NO_PODS,
  POD_COLUMNS,
  type PodSheet,
  type PodTable,
  podsOf,
  readPodTable,
} from "./table/index.js";

/** Reads the pods of `--workload`: a table, or records in YAML or JSON. */
export function readWorkload(text: string, choice: ColumnChoice, problems: Problems): PodTable {
  if (!isDocument(text) || isPodTable(text, choice)) return readPodTable(text, choice, problems);
  // Each record may have other keys. Those with the same keys make one table.
  const sheets = new Map<string, PodSheet & { readonly records: HostRecord[] }>();
  for (const document of readDocuments(text, problems) ?? []) {
    if (isKubernetes(document)) {
      const advice =
        "Give objects of Kubernetes as a further inventory, or one of them with --fit.";
      document.refuse("a table or a list of pods", advice, false);
      continue;
    }
    for (const [key, record] of recordsIn(document)) {
      const values = new Map(isObject(record.value) ? plainValues(record) : []);
      const headers = [...values.keys()];
      const cells = [...values.values()].map((field) => field.text());
      if (key !== null && !findColumns(headers, POD_COLUMNS, choice).has("name")) {
        headers.push(choice.name ?? "name");
        cells.push(key);
      }
      const id = headers.join("\0");
      const sheet = sheets.get(id) ?? {
        of: "pods",
        headers,
        columns: findColumns(headers, POD_COLUMNS, choice),
        records: [],
      };
      if (!isObject(record.value) || !sheet.columns.has("name")) {
        const advice =
          "Write each pod like {name: web, replicas: 3, cpu: 2, memory: 4Gi}, or pass --columns workload.name=KEY.";
        record.refuse("a record with a name", advice, false);
        continue;
      }
      sheets.set(id, sheet);
      sheet.records.push({ cells, spot: (i) => (values.get(headers[i] ?? "") ?? record).spot });
    }
  }
  if (problems.errors.length > 0) return NO_PODS;
  const all = [...sheets.values()];
  checkColumns(choice, [...new Set(all.flatMap(({ headers }) => headers))], problems, POD_COLUMNS);
  return podsOf(all, choice, "point", problems);
}

/** A size that pods request and no host states would limit nothing. Hosts without any size are reported as such. */
export function unmatchedSizes(
  { pods }: PodTable,
  { hosts }: Rows,
  known: readonly ColumnDoubt[],
  unneeded: readonly string[] = [],
): ColumnDoubt[] {
  const sized = hosts.filter(({ sizes }) => sizes !== null);
  return ["cpu", "memory"]
    .filter((field) => !unneeded.includes(field) && !known.some((doubt) => doubt.field === field))
    .filter((field) => sized.length > 0 && !sized.some(({ sizes }) => sizes?.has(field)))
    .filter((field) => pods.some(({ sizes }) => sizes.get(field)))
    .map((field) => {
      const reason = `pods request ${field}, but no host says how much it has. Add the column ${field}, or pass --columns ${field}=COLUMN`;
      return { about: "pods", field, reason };
    });
}

const COLLECTION = /^(?:services|workloads?|pods|apps|applications)$/i;

/** The items of a list, or the entries of a map with their keys. Both may be below a key such as `services`. */
function recordsIn(field: Field): (readonly [key: string | null, record: Field])[] {
  if (Array.isArray(field.value)) return field.items().map((item) => [null, item]);
  if (!isObject(field.value)) return field.isMissing ? [] : [[null, field]];
  return field.entries().flatMap(([key, each]) => {
    return Array.isArray(each.value) || COLLECTION.test(key)
      ? recordsIn(each)
      : [[key, each] as const];
  });
}
