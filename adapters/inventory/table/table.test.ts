import { expect, test } from "vitest";
import { formatDiagnostic } from "../../../core/kernel/index.js";
import type { Inventory } from "../../../core/operate/capacity/index.js";
import { type InventoryOptions, readInventory } from "../index.js";

const read = (content: string | Uint8Array, options: Partial<InventoryOptions> = {}): Inventory => {
  const parsed = readInventory(content, { file: "hosts.csv", ...options });
  if (!parsed.ok) throw new Error(parsed.diagnostics.map(formatDiagnostic).join("\n"));
  return parsed.value;
};

const refusal = (content: string, options: Partial<InventoryOptions> = {}): string => {
  const parsed = readInventory(content, { file: "hosts.csv", ...options });
  return parsed.ok ? "accepted" : parsed.diagnostics.map(formatDiagnostic).join("\n");
};

const HEADER = "name,cpu,memory,gpu,zone,rack,group,version,member";
const TABLE = `${HEADER}
node-1,4,16Gi,0,Köln,r1,stable,4081.2.0,true
node-2,2.5,7.5Gi,2,Genève,r2,beta,4152.0.0,false
`;

test("a table gives each host its sizes, places, group and version", () => {
  const { resources, hosts } = read(TABLE);
  expect(resources.map(({ name }) => name)).toEqual(["cpu", "memory", "gpu"]);
  expect(hosts).toMatchObject([
    { name: "node-1", zone: "Köln", rack: "r1", isMember: true, capacity: [4_000, 2 ** 34, 0] },
    { group: "beta", version: "4152.0.0", capacity: [2_500, 7.5 * 2 ** 30, 2_000] },
  ]);
});

test("a table of workloads in place of the hosts gets the name of its option", () => {
  expect(refusal("Service;Replicas;CPU\ndns;2;1\n")).toContain("give the file with --workload");
  expect(refusal("a,b\n1,2\n")).not.toContain("--workload");
});

const german = TABLE.replaceAll(",", ";").replace("2.5", "2,5").replace("7.5", "7,5");
const latin = Uint8Array.from(german, (character) => character.charCodeAt(0));

test.each<[string, string | Uint8Array]>([
  ["separated by semicolons, with decimal commas", german],
  ["in Windows-1252", latin],
  ["as Unicode text", Buffer.from(`\ufeff${TABLE.replaceAll(",", "\t")}`, "utf16le")],
  ["with a byte-order mark and CRLF", `\ufeff${TABLE.replaceAll("\n", "\r\n")}`],
  ["with the line ends of old Macs", TABLE.replaceAll("\n", "\r")],
  ["all in quotes", TABLE.replace(/[^,\n]+/g, '"$&"')],
  ["with a space behind each separator", TABLE.replaceAll(",", ", ")],
  ["with other letter case", TABLE.replace(HEADER, HEADER.toUpperCase()).replace("true", "TRUE")],
  [
    "with a title, and empty rows",
    `Hosts in 2026\n,,,\n${TABLE.replace("\nnode-2", "\n,,\n\n$&")}\n,,\n`,
  ],
  ["with the line that tells Excel the separator", `sep=,\n${TABLE}`],
  ["copied with its fence", `\`\`\`csv\n${TABLE}\`\`\`\n`],
  ["with accents as separate characters", TABLE.normalize("NFD")],
  ["with numbers in exponent notation", TABLE.replace(",4,", ",4.0E+00,")],
  ["with units in the header", TABLE.replaceAll("Gi", "").replace("memory", "Memory (GiB)")],
])("a table %s is the same", (_, content) => {
  expect(read(content)).toEqual(read(TABLE));
});

test("only the name is required", () => {
  const { hosts, resources } = read("hostname\nn-1\nn-2\n");
  expect(resources).toEqual([]);
  expect(hosts).toMatchObject([{ name: "n-1", capacity: null, zone: null, version: null }, {}]);
});

test("columns can have other names, and unknown ones are named", () => {
  const columns = { name: "asset", cpu: "threads" };
  const { hosts, leftOut } = read("Asset;Threads;Owner\nn-1;8;Ann\n", { columns });
  expect(hosts).toMatchObject([{ name: "n-1", capacity: [8_000] }]);
  expect(leftOut).toEqual(['columns: "Owner"']);
  expect(refusal("asset,threads\nn-1,8\n")).toMatch(
    /^hosts.csv:1:1: .* found the columns "asset", "threads"; expected .*"name"/,
  );
  expect(refusal(TABLE, { columns: { cpu: "cores" } })).toContain(
    'the column "cores" in --columns',
  );
  expect(refusal(TABLE, { columns: { cpus: "cpu" } })).toContain("one of name, cpu, memory");
});

test.each([
  ["16Gi", "16", "16Gi, or a column such as memory_gib"],
  ["16Gi", "512m", "a size with its unit"],
  ["16Gi", "#REF!", "a size with its unit"],
  [",4,", ",four,", "a number of cores"],
  [",4,", ",-4,", "a number of cores"],
  [",4,", ',"1,250",', "separator of thousands"],
  [",4,", ",1e99,", "a number of cores"],
  [",4,", ",3920,", "For millicores, write 3920m"],
  ["true", "maybe", "true or false"],
  ["node-1,4,", "node-1,4,5,", "9, as in the header"],
  ["node-2", "Total", "Remove the row"],
  ["node-2", "node-1", "the first is in line 2"],
  ["node-1", "", "a name"],
  ["Köln", '"Köln', "a quote at the end of the cell"],
])("%s written as %s is refused", (right, wrong, words) => {
  const message = refusal(TABLE.replace(right, wrong));
  expect(message).toContain(words);
  expect(message).toMatch(/^hosts.csv:[23]:\d+: error E_INVENTORY_\w+: found .+; expected /);
  expect(message.split("\n")).toHaveLength(1);
});

test.each([
  ["1500", 1_500],
  ["1'500", 1_500],
  ["1 500", 1_500],
  ["1.500,5", 1_500.5],
  ["1,500.5", 1_500.5],
  ["1.234.567", 1_234_567],
  ["0,125", 0.125],
  ["1.5e3", 1_500],
  [",5 cores", 0.5],
  ["1.500", null],
  ["1.2.3", null],
  ["4 8", null],
  ["1,2,3.4", null],
  ["10.0.0.1", null],
])("%s cores are %s", (cell, cores) => {
  const content = `name;cpu\nn-1;${cell}\n`;
  if (cores === null) expect(refusal(content)).toContain("E_INVENTORY_VALUE");
  else expect(read(content).hosts[0]?.capacity).toEqual([cores * 1_000]);
});

const NODES = `sn,cpu_milli,memory_mib,gpu,model
openb-node-0000,32000,262144,0,
openb-node-0221,96000,393216,2,T4
`;
const PODS = `name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec,qos,pod_phase
openb-pod-0000,12000,16384,1,460,,LS,Running
openb-pod-0001,6000,12288,2,1000,V100M16|T4,LS,Running
`;

test("the files of OpenB, with pods that use parts of a GPU", () => {
  const inventory = read(NODES, { workload: { file: "pods.csv", content: PODS } });
  expect(inventory.hosts).toMatchObject([
    { name: "openb-node-0000", gpus: [], capacity: [32_000, 2 ** 38, 0] },
    { name: "openb-node-0221", gpus: [1_000, 1_000], labels: { model: "T4" } },
  ]);
  expect(inventory.pods).toMatchObject([
    { name: "openb-pod-0000", host: null, requests: [12_000, 2 ** 34, 460], rules: { labels: [] } },
    { requests: [6_000, 12 * 2 ** 30, 2_000], rules: { labels: [{ values: ["V100M16", "T4"] }] } },
  ]);
  expect(inventory.leftOut).toEqual(['columns: "qos", "pod_phase"']);
  expect(refusal(PODS)).toContain("--workload");
});

test("a workload can say where its pods run", () => {
  const workload = { file: "pods.csv", content: "pod,node,cpu,memory\nweb,node-2,0.5,1Gi\n" };
  expect(read(TABLE, { workload }).pods).toMatchObject([{ name: "web", host: 1 }]);
  const stray = { ...workload, content: workload.content.replace("node-2", "node-9") };
  expect(refusal(TABLE, { workload: stray })).toMatch(
    /^pods.csv:2:1: .*the pod "web" on the unknown host "node-9"/,
  );
});
