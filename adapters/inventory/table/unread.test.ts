import { expect, test } from "vitest";
import { formatDiagnostic } from "../../../core/kernel/index.js";
import { capacityForecast, type Inventory } from "../../../core/operate/capacity/index.js";
import { type InventoryOptions, readInventories, readInventory } from "../index.js";

const HOSTS = "name,zone,cpu,memory\na1,a,8,32Gi\nb1,b,8,32Gi\n";
const PODS = "name,cpu,memory\nweb-1,2,4Gi\nweb-2,2,4Gi\nweb-3,2,4Gi\ndb,1.5,8Gi\n";

function read(hosts: string, pods: string, options: Partial<InventoryOptions> = {}): Inventory {
  const workload = { file: "pods", content: pods };
  const parsed = readInventory(hosts, { file: "hosts", workload, ...options });
  if (!parsed.ok) throw new Error(parsed.diagnostics.map(formatDiagnostic).join("\n"));
  return parsed.value;
}

/** `holds`, or why `unplaced=0` doesn't. */
function verdict(hosts: string, pods: string, columns: Record<string, string> = {}): string {
  const { limits: [limit] = [] } = capacityForecast(read(hosts, pods, { columns }), {
    fit: null,
    lose: ["zone"],
    down: null,
    packing: "best-fit",
    seed: 1,
    limits: [{ kind: "unplaced", pods: 0 }],
  });
  return limit?.holds ? "holds" : `${limit?.isUnknown ? "unknown" : "broken"}: ${limit?.why}`;
}

const withColumn = (table: string, header: string, cell: string): string =>
  table.replace(/.+/g, (line, at) => `${line},${at === 0 ? header : cell}`);

const meaning = (inventory: Inventory): Inventory => ({ ...inventory, leftOut: [] });

test.each([
  "Name,Replicas,CPU,Memory\nweb,3,2,4Gi\nold,0,9,9Gi\ndb,1,1.5,8Gi\n",
  "Service,No. of instances,vCPU per instance,RAM / pod (GiB),Total vCPU\nweb,3,2,4,6\ndb,1,1.5,8,1.5\nTotal,4,,,7.5\n",
  "Date: May\nDienst;Anzahl;Kerne;Mémoire\nweb;3;2;4 Gio\ndb;1;1,5;8 Gio\nSumme;4;7,5;20 Gio\n",
  "| App | Copies | CPU (m) | Mem request | Mem limit |\n|-|-|-|-|-|\n| web | 3x | 2000 | 4Gi | 6Gi |\n| db | 1 | 1500 | 8Gi | 9Gi |\n",
  "- {name: web, replicas: 3, cpu: 2, memory: 4Gi}\n- {name: db, cpus: 1.5, ram_gib: 8, ports: [5432]}\n",
  "services:\n  web: {replicaCount: 3, resources: {requests: {cpu: 2, memory: 4Gi}}}\n  db: {cpu: 1.5, memory: 8Gi}\n",
  '{"pods": [{"name": "web", "count": 3, "cpu": 2, "memoryGiB": 4}, {"name": "db", "cpu": 1.5, "memory": "8Gi"}]}',
])("a workload is the same as a row for each pod: %j", (pods) => {
  expect(meaning(read(HOSTS, pods))).toEqual(read(HOSTS, PODS));
});

test.each([
  "Server Name,Data Center,# of Cores,RAM (GiB)\na1,a,8,32\nb1,b,8,32\nTotal (2 hosts),,16,64\n",
  "#,nodeName,availabilityZone,cpuCount,memoryMiB,diskGB\n1,a1,a,8,32768,500\n2,b1,b,8,32768,500\n",
  "NAME,ZONE,CPUCOUNT,RAM\n,,cores,GiB\na1,a,8,32\nb1,b,8,32\n",
  "a1 dc=a cpus=8 ram_gib=32 workers=4\nb1 dc=b cpus=8 ram_gib=32 java_memory=2g\n",
  "- {name: a1, zone: a, resources: {cpu: 8, memory: 32Gi}}\n- {name: b1, zone: b, cpu: 8, memory: 32Gi}\n",
])("hosts are the same as in a clean table: %j", (hosts) => {
  expect(meaning(read(hosts, PODS))).toEqual(read(HOSTS, PODS));
});

test("replicas that don't fit break a limit", () => {
  expect(verdict(HOSTS, PODS)).toBe("holds");
  expect(verdict(HOSTS, withColumn(PODS, "Replicas", "2"))).toMatch(/^broken/);
});

test.each([
  ["Stück", "2", "workload.replicas=stück"],
  ["Max replicas", "2", "workload.replicas=max_replicas"],
  ["Scale", "auto", "workload.replicas=scale"],
  ["Disk (GB)", "50", "ignore=disk_gb"],
  ["Peak CPU", "4", "ignore=cpu,workload.cpu=peak_cpu"],
  ["Replicas", "2-4", '"2-4" as replicas in line 2'],
  ["Replicas", "", "an empty cell in line 2"],
])(
  "the pods' column %s with %j makes a limit unknown, unless it is ignored",
  (header, cell, advice) => {
    const pods = withColumn(PODS, header, cell);
    expect(verdict(HOSTS, pods)).toContain(`unknown: the column "${header}" of pods`);
    expect(verdict(HOSTS, pods)).toContain(advice);
    expect(verdict(HOSTS, pods, { ignore: `other,${header}` })).toBe("holds");
  },
);

test("the advice about a column works", () => {
  const pods = withColumn(PODS, "Stück", "2");
  expect(verdict(HOSTS, pods, { "workload.replicas": "stück" })).toMatch(/^broken/);
  expect(() => read(HOSTS, pods, { columns: { "workload.replicas": "n" } })).toThrow('"Stück"');
});

test.each([
  [withColumn(HOSTS, "Qty", "3"), "Write a row for each host"],
  [withColumn(HOSTS, "Reserved RAM", "4Gi"), "ignore=reserved_ram"],
  [HOSTS.replace("memory", "Speicher"), "--columns memory=speicher"],
  [HOSTS.replace("memory", "Arbeitsspeicher").replaceAll("Gi", ""), "a size with its unit"],
  [`${HOSTS}Yhteensä,,16,64Gi\n`, "may be a sum"],
  ["name,zone,cpu\na1,a,8\nb1,b,8\n", "pods request memory"],
  [`${HOSTS}Total a,a,99,99Gi\n`, "may be a sum"],
  ["a1 zone=a cpu=8 muisti=2GB\nb1 zone=b cpu=8 muisti=2GB\n", 'the variable "muisti"'],
])("these hosts make a limit unknown: %j", (hosts, advice) => {
  expect(verdict(hosts, PODS)).toMatch(/^unknown/);
  expect(verdict(hosts, PODS)).toContain(advice);
});

test.each([
  ["Owner", "Data"],
  ["Notes", "2 fans"],
  ["Asset ID", "4711"],
  ["Installed", "2024-03-01"],
  ["Gateway", "10.0.0.1"],
  ["CPU type", "Xeon 6130"],
  ["Cost per month", "120"],
])("the column %s is named, and changes nothing", (header, cell) => {
  const [hosts, pods] = [withColumn(HOSTS, header, cell), withColumn(PODS, header, cell)];
  expect(verdict(hosts, pods)).toBe("holds");
  expect(read(hosts, PODS).leftOut).toEqual([`columns: "${header}"`]);
});

test("pods without a size make a limit unknown", () => {
  expect(verdict(HOSTS, PODS.replace("1.5", ""))).toContain("an empty cell in line 5");
  expect(verdict(HOSTS, PODS.replace("1.5", "0"))).toBe("holds");
  expect(verdict(HOSTS, "name,size\nweb,large\n")).toContain('doesn\'t say what "web" needs');
});

test("a question without sizes has no doubt about them", () => {
  const hosts = withColumn(HOSTS, "Reserved RAM", "4Gi");
  expect(read(hosts, PODS, { unneeded: ["cpu", "memory"] }).doubts).toBeUndefined();
});

test("variables that are not read are named without their values", () => {
  const { leftOut } = read("a1 ansible_user=core site=ohio token=hunter2\n", PODS);
  expect(leftOut).toEqual([
    'variables: "site", "token"',
    '"site": if it is the zone, pass --columns zone=site',
  ]);
});

test("the group etcd has the members, unless a column says otherwise", () => {
  const hosts = "name,group,member\na,etcd,\nb,web; etcd,\nc,etcd,no\nd,etcd-clients,\n";
  expect(read(hosts, PODS).hosts.map(({ isMember }) => isMember)).toEqual([
    true,
    true,
    false,
    false,
  ]);
});

test("the role etcd has the members too, but is no update group", () => {
  const { hosts } = read('name,Role\na,"control-plane,etcd"\nb,worker\n', PODS);
  expect(hosts).toMatchObject([{ isMember: true, group: "" }, { isMember: false }]);
});

test("a zone wins over a datacenter, also in another file", () => {
  const files = ["name,datacenter\na1,ohio\n", HOSTS].map((content) => ({
    file: "hosts",
    content,
  }));
  expect(readInventories(files, { file: "hosts" })).toMatchObject({
    value: { hosts: [{ zone: "a" }, { zone: "b" }] },
  });
});

test.each([
  ["- name: web\n- db\n", "a record with a name"],
  ["apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\n", "--fit"],
  ["name,replicas,cpu\nweb,99999999,1\n", "at most 5000000"],
])("the workload %j is refused", (pods, words) => {
  expect(() => read(HOSTS, pods)).toThrow(words);
});

test.each([
  ["Site", "fra"],
  ["Anti-affinity", "yes"],
  ["Max per host", "1"],
])("the pods' column %s may be a rule for their places", (header, cell) => {
  expect(verdict(HOSTS, withColumn(PODS, header, cell))).toMatch(/^unknown.*where pods run/);
  expect(verdict(HOSTS, withColumn(PODS, header, "none"))).toBe("holds");
});

test("a host that is out of service has no room, and an unknown status is named", () => {
  const hosts = (status: string) => withColumn(HOSTS, "Status", "Active").replace("Active", status);
  expect(verdict(hosts("up"), PODS)).toBe("holds");
  expect(verdict(hosts("Decommissioned"), PODS)).toMatch(/^broken.*zone b fails/);
  expect(verdict(hosts("RMA"), PODS)).toMatch(/^unknown.*"RMA" as status/);
  const { pods } = read(hosts("down"), withColumn(PODS, "host", "a1"));
  expect(pods.map(({ host }) => host)).toEqual([null, null, null, null]);
});

test("a pod that fits on no host breaks a limit, although no loss moves it", () => {
  expect(verdict(HOSTS, `${PODS}big,1,99Gi\n`)).toBe(
    "broken: 1 pod cannot be scheduled even without a loss",
  );
});
