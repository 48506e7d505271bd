import { expect, test } from "vitest";
import { formatDiagnostic, LogEncoder, type LogRecord } from "../../core/kernel/index.js";
import type { Inventory } from "../../core/operate/capacity/index.js";
import { type InventoryOptions, readInventory } from "./index.js";
import { findJsonMistake } from "./json-mistake.js";

const read = (content: string | Uint8Array, options: Partial<InventoryOptions> = {}): Inventory => {
  const parsed = readInventory(content, { file: "cluster", ...options });
  if (!parsed.ok) throw new Error(parsed.diagnostics.map(formatDiagnostic).join("\n"));
  return parsed.value;
};

/** The messages of a refused input. */
const refusal = (
  content: string | Uint8Array,
  options: Partial<InventoryOptions> = {},
): string[] => {
  const parsed = readInventory(content, { file: "cluster", ...options });
  return parsed.ok ? ["accepted"] : parsed.diagnostics.map(formatDiagnostic);
};

const ID = "04d8e9f3a25f4d1b8e9c2f0a1b2c3d4e";
const OTHER = "14d8e9f3a25f4d1b8e9c2f0a1b2c3d4e";

test("fleetctl's list of machines, with metadata as columns", () => {
  const list = `MACHINE\t\t\t\t\tIP\t\tMETADATA\n${ID}\t10.0.0.1\track=r1,zone=a=b\n${OTHER}\t10.0.0.2\t-\n`;
  const { hosts } = read(list);
  expect(hosts).toMatchObject([
    { name: ID, zone: "a=b", rack: "r1", capacity: null },
    { name: OTHER, zone: null },
  ]);
  expect(read(list.slice(list.indexOf("\n") + 1)).hosts).toEqual(hosts);
  expect(refusal(`${list}Error retrieving\n`)).toEqual([
    expect.stringMatching(/^cluster:4:1: .*Error retrieving.*expected a machine ID/),
  ]);
});

const ANSIBLE = {
  _meta: {
    hostvars: {
      "db-1": { cpu: 8, memory: "32Gi", zone: "a", ansible_password: "hunter2" },
      "web-1": { ansible_processor_vcpus: 4, ansible_memtotal_mb: 16_000, group: "beta" },
      "web-2": { ansible_processor_vcpus: 4, ansible_memtotal_mb: 16_000 },
    },
  },
  all: { children: ["ungrouped", "db", "web", "etcd"] },
  db: { hosts: ["db-1"] },
  web: { hosts: ["web-1", "web-2"] },
  etcd: { children: ["db"] },
};

test("Ansible's hosts with their groups, and the members of the group etcd", () => {
  const inventory = read(JSON.stringify(ANSIBLE));
  expect(inventory.hosts).toMatchObject([
    { name: "db-1", group: "db", isMember: true, zone: "a", capacity: [8_000, 2 ** 35] },
    { name: "web-1", group: "beta", isMember: false, capacity: [4_000, 16e9] },
    { name: "web-2", group: "web", isMember: false },
  ]);
  expect(JSON.stringify(inventory)).not.toContain("hunter2");
  const columns = { rack: "zone" };
  expect(read(JSON.stringify(ANSIBLE), { columns }).hosts[0]).toMatchObject({ rack: "a" });
});

const withVariables = (hostvars: object, groups: object = {}): string =>
  JSON.stringify({ _meta: { hostvars }, ...groups });
const unsafe = (text: string) => ({ __ansible_unsafe: text });

test("texts that Ansible marks as unsafe are read as they are", () => {
  const text = withVariables(
    { a: { zone: unsafe("z-1"), memory: unsafe("1Gi"), cpu: 1, rack: unsafe("{{ r }}") } },
    { etcd: { hosts: [unsafe("a")] } },
  );
  expect(read(text).hosts).toMatchObject([
    { name: "a", zone: "z-1", rack: "{{ r }}", isMember: true, capacity: [1_000, 2 ** 30] },
  ]);
});

test("a template is refused where its value is needed", () => {
  const text = withVariables({
    a: { zone: "{{ dc }}-a", cpu: "{{ n }}", ansible_user: "{{ u }}" },
  });
  expect(refusal(text)).toEqual([
    expect.stringContaining('the template "{{ dc }}-a" as zone at _meta.hostvars.a.zone'),
    expect.stringContaining('the template "{{ n }}" as cpu'),
  ]);
  expect(refusal("name,rack\na,{% if b %}1{% endif %}\n")).toEqual([
    expect.stringMatching(/^cluster:2:.*the template/),
  ]);
});

test("a variable without a plain value is left out with a warning", () => {
  const a = {
    zone: { __ansible_vault: "$ANSIBLE_VAULT;1.1" },
    ansible_memory_mb: {},
    ram: "1Gi",
    cpu: 1,
  };
  expect(readInventory(withVariables({ a, b: a }), { file: "cluster" })).toMatchObject({
    warnings: [{ found: "a value encrypted with ansible-vault at _meta.hostvars.a.zone" }],
  });
});

test("hosts inherit the variables that --export leaves with their groups", () => {
  const text = withVariables(
    { c: { zone: "own" } },
    {
      all: { children: ["site", "ungrouped"], vars: { zone: "any" } },
      site: { children: ["room"], hosts: ["a"], vars: { zone: "site" } },
      room: { hosts: ["b", "c"], vars: { zone: "room" } },
      ungrouped: { hosts: ["d"] },
    },
  );
  expect(read(text).hosts.map(({ zone }) => zone)).toEqual(["site", "room", "own", "any"]);
});

const HOST = {
  zone: 1,
  updateGroup: "stable",
  osVersion: "1.0.0",
  member: true,
  present: true,
  metadata: { rack: "r1" },
};
const SCENARIO = {
  zones: ["a", "b"],
  hosts: [
    { ...HOST, name: "n-1" },
    { ...HOST, name: "n-2", present: false },
  ],
};

test("a scenario, read by the function of the caller", () => {
  const scenario = () => ({ ok: true, value: SCENARIO, warnings: [] }) as const;
  const { hosts, leftOut } = read("# A cluster.\norrery: 1\nhosts: []\n", { scenario });
  expect(hosts).toMatchObject([
    { name: "n-1", zone: "b", rack: "r1", group: "stable", version: "1.0.0", isMember: true },
  ]);
  expect(leftOut).toEqual(["hosts that the timeline adds later (1)"]);
  expect(refusal("orrery: 1\n")).toEqual([expect.stringContaining("E_INVENTORY_FORMAT")]);
});

function logOf(kind: "run" | "recording", origin: object, facts: Partial<LogRecord>[]): string {
  const encoder = new LogEncoder();
  const lines = [encoder.header({ orrery: 2, kind, origin: { ...origin } })];
  facts.forEach((fact, i) => {
    const record = {
      seq: i,
      at: i,
      host: "",
      type: "fact",
      kind: "",
      data: {},
      cause: null,
    } as const;
    lines.push(encoder.record({ ...record, ...fact }));
  });
  return lines.join("");
}

test("a run gives the hosts that exist at its end, with the versions that they booted", () => {
  const log = logOf("run", { scenario: SCENARIO }, [
    { host: "n-1", kind: "host.up", data: { version: "1.0.0" } },
    { host: "n-2", kind: "host.up", data: { version: "2.0.0" } },
    { kind: "operator.action", data: { do: "terminate", hosts: ["n-1"] } },
    { type: "end", kind: "end" },
  ]);
  expect(read(log).hosts).toMatchObject([{ name: "n-2", version: "2.0.0", zone: "b" }]);
  expect(refusal(log.replace("2.0.0", "3.0.0"))).toEqual([
    expect.stringMatching(/^cluster:3:1: error E_LOG_DAMAGED/),
  ]);
  const cut = readInventory(log.slice(0, -20), { file: "run.orlog" });
  expect(cut).toMatchObject({ ok: true, warnings: [{ code: "E_LOG_TRUNCATED" }] });
});

test("a recording of etcd gives the machines of fleet, and one of hosts their names", () => {
  const key = (id: string) => `/_coreos.com/fleet/machines/${id}/object`;
  const put = (id: string) => {
    const value = JSON.stringify({ ID: id, PublicIP: "10.0.0.1", Metadata: { zone: "a" } });
    return { kind: "observed.put", data: { key: key(id), value } };
  };
  const gone = { kind: "observed.delete", data: { key: key(ID) } };
  const observed = logOf("recording", { machines: [] }, [put(ID), put(OTHER), gone]);
  expect(read(observed).hosts).toMatchObject([{ name: OTHER, zone: "a" }]);
  const machines = [{ host: "core-1", machine: "link", target: "ssh://core@10.0.0.1" }];
  expect(read(logOf("recording", { machines }, [])).hosts).toMatchObject([{ name: "core-1" }]);
});

test.each([
  ["", "an empty file"],
  ["Dear all, here are the hosts.\n", "an unknown format"],
  ['{"password": "hunter2"}', "an unknown format"],
  ['{"items": [{"password": "hunter2", }', "1:36: error E_INVENTORY_FORMAT: found the character }"],
  ['{"items": [\n{"password": "hunter2" "a": 1}', "2:24: error E_INVENTORY_FORMAT"],
  ['{"items": [{"password": "hunter2', "an unfinished text"],
  ['{"items": [{"password": "\\hunter2"}]}', "an unfinished text"],
  ['{"items": ["hunter2"]', "found the end of the file; expected }"],
  ["// nodes\n{}", "a comment before the text"],
  [new Uint8Array([0x50, 0x4b, 3, 4, 0, 0]), "Save the sheet as CSV"],
  ["name\n", "no hosts"],
])("%j is refused, with what to do", (content, words) => {
  const [message = "", ...others] = refusal(content);
  expect(others).toEqual([]);
  expect(message).toMatch(/^cluster:\d+:\d+: error E_/);
  expect(message).toContain(words);
  expect(message).not.toContain("hunter2");
});

test("a format that the user names is the only one that is tried", () => {
  expect(refusal("name\nn-1\n", { as: "kubernetes" })).toEqual([
    expect.stringContaining("E_INVENTORY_FORMAT"),
  ]);
  expect(read("all:\nname\nn-1\n", { as: "csv" }).hosts).toHaveLength(1);
});

test("the place of a mistake in JSON is found for every missing character", () => {
  const text = JSON.stringify({ items: [{ a: "x\\y", b: [1.5e3, true, null] }, {}, []] }, null, 1);
  expect(findJsonMistake(`${text}\n${text}`)).toMatchObject({ found: "the end of the file" });
  for (let i = 0; i < text.length; i++) {
    const without = text.slice(0, i) + text.slice(i + 1);
    if (isJson(without)) continue;
    const { offset, expected } = findJsonMistake(without);
    expect([offset >= i - 6, expected], `without character ${i}`).toEqual([
      true,
      expect.any(String),
    ]);
  }
});

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
