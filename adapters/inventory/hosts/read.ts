import { type AnsibleProject, readAnsible } from "../ansible/index.js";
import { type Field, isObject } from "../field.js";
import { refuseInvisibleInLines } from "../invisible.js";
import { type Problems, START } from "../problems.js";
import { type Described, describedHosts, plainValues } from "../records.js";
import type { Rows } from "../rows.js";
import { type ColumnChoice, findColumns, HOST_COLUMNS } from "../table/index.js";
import { Groups } from "./groups.js";
import { readLines } from "./lines.js";

/** Reads a plain list, or Ansible's INI format. */
export function readHostLines(
  text: string,
  choice: ColumnChoice,
  problems: Problems,
  project?: AnsibleProject,
): Rows {
  const groups = new Groups(problems);
  if (!refuseInvisibleInLines(text, problems)) readLines(text, groups, problems);
  return rowsOf(groups, choice, problems, project);
}

/** Reads Ansible's tree of groups, or a list of names or of records. Null if the documents are something else. */
export function readHostDocuments(
  documents: readonly Field[],
  choice: ColumnChoice,
  problems: Problems,
  project?: AnsibleProject,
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
  return rowsOf(groups, choice, problems, isTree(trees) ? project : undefined);
}

/** Ansible takes no list of names in YAML. */
const isTree = (trees: readonly (readonly [string, Field])[]): boolean =>
  trees.some(([, { value }]) => isObject(value));

/** Ansible has the last word on the variables. The file alone serves only if it has them all. */
function rowsOf(
  groups: Groups,
  choice: ColumnChoice,
  problems: Problems,
  given: AnsibleProject | undefined,
): Rows {
  const project = groups.hasOwnSyntax || problems.errors.length > 0 ? undefined : given;
  const listing = project?.list();
  const failure = typeof listing === "object" ? groups.adopt(listing) : listing;
  const folder = project?.variableFolder;
  if (failure !== undefined && folder !== undefined) {
    const found = `the folder ${folder}, which may name other machines, and ${failure}`;
    const advice =
      "Run ansible-inventory -i FILE --list > hosts.json where it works, with --ask-vault-pass for a vault, and pass that file.";
    problems.refuse(START, "E_INVENTORY_MISSING", found, "Ansible's answer", advice);
  }
  return readAnsible(groups.listed(), choice, problems, project?.defaults(), groups.names);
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
