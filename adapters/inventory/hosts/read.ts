import { readAnsible } from "../ansible.js";
import { type Field, isObject } from "../field.js";
import type { Problems } from "../problems.js";
import { type Described, describedHosts, plainValues } from "../records.js";
import type { Rows } from "../rows.js";
import { type ColumnChoice, findColumns, HOST_COLUMNS } from "../table/index.js";
import { Groups } from "./groups.js";
import { readLines } from "./lines.js";

/** Reads a plain list, or Ansible's INI format. */
export function readHostLines(text: string, choice: ColumnChoice, problems: Problems): Rows {
  const groups = new Groups(problems);
  readLines(text, groups, problems);
  return readAnsible(groups.listed(), choice, problems, groups.names);
}

/** Reads Ansible's tree of groups, or a list of names or of records. Null if the documents are something else. */
export function readHostDocuments(
  documents: readonly Field[],
  choice: ColumnChoice,
  problems: Problems,
): Rows | null {
  const trees = documents.flatMap((each) =>
    isObject(each.value) ? each.entries() : [["ungrouped", each] as const],
  );
  if (trees.some(([, { value }]) => typeof value !== "object")) return null;
  const [[, only] = [], second] = trees;
  if (second === undefined && Array.isArray(only?.value) && only.value.every(isRecord)) {
    const records = only.items().map((item) => described(item, choice));
    return describedHosts(records, choice, problems, "hosts");
  }
  const groups = new Groups(problems);
  for (const [name, group] of trees) groups.addTree(name, group);
  return readAnsible(groups.listed(), choice, problems, groups.names);
}

const isRecord = (value: unknown): boolean => isObject(value) && !("__ansible_unsafe" in value);

function described(record: Field, choice: ColumnChoice): Described {
  // Only sizes are read from within a map, so that `ssh.host` or `os.version` don't replace the record's own keys.
  const plain = new Map(
    plainValues(record).filter(([path, { isMissing }]) => {
      const [column] = findColumns([path], HOST_COLUMNS).values();
      return (
        !isMissing && (column === undefined || column.isInferred || !record.get(path).isMissing)
      );
    }),
  );
  const values = new Map([...plain].map(([key, field]) => [key, field.text()]));
  const key = findColumns([...values.keys()], HOST_COLUMNS, choice).get("name")?.header ?? "";
  return {
    name: values.get(key) ?? "",
    values,
    spot: (each) => (plain.get(each) ?? record).spot,
  };
}
