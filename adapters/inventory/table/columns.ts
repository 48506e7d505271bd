import { type Problems, quoted, START } from "../problems.js";
import { amountOf, partsOf } from "./headers.js";

/** What a column can say about a host, with the names that people give it. The first one found counts. */
export const HOST_COLUMNS = {
  name: "name hostname host host_name node node_name nodename server machine instance fqdn sn ansible_host address ip ip_address",
  cpu: "cpu cpus vcpu vcpus cores cpu_cores processor_vcpus",
  memory: "memory mem ram memtotal",
  gpu: "gpu gpus num_gpu",
  zone: "zone az availability_zone",
  rack: "rack",
  group: "group update_group",
  /** Only tells the members of etcd. As the update group, it would split a rollout that has one. */
  role: "role roles",
  version: "version os_version",
  member: "member etcd etcd_member",
  status: "",
  model: "gpu_model model",
  /** Beside a name, `host` is often the hypervisor. */
  address: "ansible_host ssh_host address ip ip_address ipv4 internal_ip private_ip fqdn hostname",
  user: "ssh_user user",
  port: "ssh_port port",
} as const;

export type HostColumn = keyof typeof HOST_COLUMNS;

/** The columns that `--columns` can choose. */
export const HOST_FIELDS = (Object.keys(HOST_COLUMNS) as HostColumn[]).filter(
  (field) => field !== "model",
);

/** What a column can say about a pod. */
export const POD_COLUMNS = {
  name: "name pod pod_name",
  cpu: "cpu cpus cores",
  memory: "memory mem ram",
  /** Thousandths of each GPU that the pod uses. Before `gpu`, which its name could also mean. */
  share: "gpu_milli",
  gpu: "gpu gpus num_gpu",
  /** The models of GPUs that the pod can use, with `|` between them. */
  models: "gpu_spec",
  host: "host node node_name hostname",
  replicas: "",
} as const;

export type PodColumn = keyof typeof POD_COLUMNS;

type Names = Readonly<Record<string, string>>;

const AMOUNTS: Names = {
  cpu: "cpu cpus vcpu vcpus cores cpucores vcores millicores millicpu mcpu kerne cpukerne coeurs cœurs nucleos ядра",
  memory: "memory mem ram arbeitsspeicher hauptspeicher memoire memoria geheugen память озу",
  gpu: "gpu gpus",
  replicas:
    "replicas replicacount instances instancecount count copies pods podcount quantity qty anzahl instanzen replikate instancias",
};

/**
 * Further names, without spaces and accents. They count only if a field has none of its usual names. Words with two meanings are
 * left to `--columns`: `Speicher` may be a disk, and `Location` a shelf.
 */
const INFERRED = new Map<Names, Names>([
  [
    HOST_COLUMNS,
    {
      ...AMOUNTS,
      name: "servername machinename instancename vmname rechner rechnername serveur servidor nom nombre nome naam имя",
      status: "status state powerstate zustand active enabled online",
      zone: "availabilityzone failuredomain zona datacenter datacentre dc rechenzentrum rz",
    },
  ],
  [
    POD_COLUMNS,
    {
      ...AMOUNTS,
      name: "service servicename app appname application workload deployment component dienst anwendung servicio nom nombre nome naam имя сервис",
    },
  ],
]);

/** Whether a header has an inferred name of a field. Only the names of amounts may have units and fillers. */
const isNamed = (header: string, field: string, name: string): boolean =>
  partsOf(header).words.join("") === name ||
  (Object.hasOwn(AMOUNTS, field) && amountOf(header).word === name);

/** The name of the user's column for a field, such as `{ cpu: "cores" }`. `ignore` has columns that mean nothing, with commas between them. */
export type ColumnChoice = Readonly<Record<string, string>>;

/** A column that was found. */
export interface FoundColumn {
  readonly index: number;
  /** Its name in the file. */
  readonly header: string;
  /** The unit in its name, in lower case, such as `gib` of `Memory (GiB)`; "" if there is none. */
  readonly unit: string;
  /** Present if neither the user nor a usual name says what it means. */
  readonly isInferred?: true;
}

export type Columns<Field extends string> = ReadonlyMap<Field, FoundColumn>;

export const isIgnored = (header: string, { ignore }: ColumnChoice): boolean =>
  ignore?.split(",").some((name) => partsOf(name).name === partsOf(header).name) === true;

/** Separates the choices for the workload, such as `workload.cpu`, from those for the hosts. Only pods have `replicas`. */
export function splitChoice(all: ColumnChoice): Record<"hosts" | "pods", ColumnChoice> {
  const entries = Object.entries(all);
  const isOfPods = (field: string): boolean => /^workload\.|^replicas$/.test(field);
  const pods = entries.filter(([field]) => isOfPods(field) || field === "ignore");
  return {
    hosts: Object.fromEntries(entries.filter(([field]) => !isOfPods(field))),
    pods: Object.fromEntries(pods.map(([field, name]) => [field.replace("workload.", ""), name])),
  };
}

/** Finds the columns of a header. Letter case, spaces and units in it don't matter. */
export function findColumns<Field extends string>(
  headers: readonly string[],
  known: Readonly<Record<Field, string>>,
  choice: ColumnChoice = {},
): Columns<Field> {
  const byName = new Map<string, FoundColumn>();
  const withoutUnit = new Map<string, FoundColumn>();
  headers.forEach((header, index) => {
    if (isIgnored(header, choice)) return;
    const { name, bare, unit } = partsOf(header);
    const column = { index, header, unit: unit || amountOf(header).unit };
    if (!byName.has(name)) byName.set(name, column);
    if (unit !== "") withoutUnit.set(bare, column);
  });
  for (const [name, column] of withoutUnit) if (!byName.has(name)) byName.set(name, column);
  const columns = new Map<Field, FoundColumn>();
  const taken = new Set<number>();
  const fields = Object.keys(known) as Field[];
  // The user's choice comes first, so that no other field takes its column.
  const isChosen = (field: Field): boolean => Object.hasOwn(choice, field);
  for (const field of [...fields.filter(isChosen), ...fields.filter((each) => !isChosen(each))]) {
    const chosen = isChosen(field) ? choice[field] : undefined;
    const names =
      chosen === undefined ? (known[field].match(/\S+/g) ?? []) : [partsOf(chosen).name];
    const name = names.find(
      (each) => byName.has(each) && !taken.has(byName.get(each)?.index ?? -1),
    );
    const column = name === undefined ? undefined : byName.get(name);
    if (column === undefined) continue;
    columns.set(field, column);
    taken.add(column.index);
  }
  for (const field of fields.filter((each) => !isChosen(each) && !columns.has(each))) {
    const free = [...new Set(byName.values())].filter(({ index }) => !taken.has(index));
    const [column] = (INFERRED.get(known)?.[field]?.split(" ") ?? []).flatMap((name) =>
      free.filter(({ header }) => isNamed(header, field, name)),
    );
    if (column === undefined) continue;
    columns.set(field, { ...column, isInferred: true });
    taken.add(column.index);
  }
  return columns;
}

/** Whether one of the cells can be the header of the names. It is fast, because it is asked about many rows. */
export function hasName(
  cells: readonly string[],
  known: { readonly name: string },
  choice: ColumnChoice,
): boolean {
  const names = choice.name === undefined ? known.name.split(" ") : [partsOf(choice.name).name];
  const inferred = INFERRED.get(known)?.name?.split(" ") ?? [];
  return cells.some(
    (cell) =>
      names.includes(partsOf(cell).name) || inferred.some((name) => isNamed(cell, "name", name)),
  );
}

/** Checks the names that the user chose, against the fields and against the header. */
export function checkColumns(
  choice: ColumnChoice,
  headers: readonly string[] | null,
  problems: Problems,
  known: Names = HOST_COLUMNS,
): void {
  const fields: readonly string[] = known === HOST_COLUMNS ? HOST_FIELDS : Object.keys(known);
  for (const [field, name] of Object.entries(choice)) {
    if (field === "ignore") continue;
    if (!fields.includes(field)) {
      const expected = `one of ${fields.join(", ")}, ignore`;
      const advice = "Write FIELD=COLUMN, such as cpu=cores.";
      problems.refuse(START, "E_FLAG", `the field ${quoted(field)} in --columns`, expected, advice);
    } else if (headers !== null && !findColumns(headers, known, choice).has(field)) {
      const expected = `a column of the file: ${listed(headers)}`;
      const found = `the column ${quoted(name)} in --columns`;
      problems.refuse(START, "E_INVENTORY_MISSING", found, expected, "Correct the name.");
    }
  }
}

const LISTED_MAX = 20;

/** The names of columns in a message. */
export function listed(headers: readonly string[]): string {
  const named = headers.filter((header) => header !== "");
  const more = named.length > LISTED_MAX ? ", …" : "";
  return named.slice(0, LISTED_MAX).map(quoted).join(", ") + more;
}
