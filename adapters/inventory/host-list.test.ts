import { expect, test } from "vitest";
import { readHostList, readInventory } from "./index.js";

const NOW_MS = Date.parse("2030-01-01T12:00:00Z");

function read(content: string | Uint8Array) {
  const parsed = readHostList([{ file: "hosts", content }], { file: "hosts" }, NOW_MS);
  if (!parsed.ok)
    throw new Error(parsed.diagnostics.map((d) => `${d.position.line}: ${d.found}`).join("; "));
  return parsed.value;
}

const lines = (content: string | Uint8Array): string[] =>
  read(content).hosts.map(({ name, user = "-", address, port = "-", groups }) =>
    `${name} ${user} ${address} ${port} ${groups}`.trim(),
  );

test("a plain list has targets, with or without names", () => {
  const list =
    "# rack 1\nh1\n\ncore@h2:2222 # new\ndb ssh://root@[fd00::1]:22\n10.0.0.5 cache\nfd00::2\nh1\n";
  const hosts = [
    "h1 - h1 -",
    "h2:2222 core h2 2222",
    "db root fd00::1 22",
    "cache - 10.0.0.5 -",
    "fd00::2 - fd00::2 -",
  ];
  expect(lines(list)).toEqual(hosts);
  expect(lines(Buffer.from(`\ufeff${list.replaceAll("\n", "\r\n")}`, "utf16le"))).toEqual(hosts);
});

const ANSIBLE = [
  "w08 core w08 - prod,web",
  "w09 core w09 - prod,web",
  "db admin 10.0.0.9 2200 etcd,prod",
];

test.each([
  `[web]\nw[08:09]\n[etcd]\ndb ansible_host=10.0.0.9 ansible_user="admin" note='a b'
[etcd:vars]\nansible_port = 2200\nansible_user=other\n[prod:children]\nweb\netcd\n[all:vars]\nansible_user=core\n`,
  `all:\n  vars: { ansible_user: core }\n  children:\n    prod:\n      children:\n        web:\n          hosts:\n            w[08:09]:
        etcd:\n          vars: { ansible_port: 2200 }\n          hosts:\n            db: { ansible_host: 10.0.0.9, ansible_user: admin }\n`,
  JSON.stringify({
    _meta: {
      hostvars: {
        db: {
          ansible_host: { __ansible_unsafe: "10.0.0.9" },
          ansible_user: "admin",
          ansible_port: 2200,
        },
      },
    },
    all: { children: ["prod"], vars: { ansible_user: "core" } },
    prod: { children: ["web", "etcd"] },
    web: { hosts: ["w08", "w09"] },
    etcd: { hosts: ["db"] },
  }),
])("Ansible's formats give the same hosts: %#", (text) => {
  expect(lines(text)).toEqual(ANSIBLE);
});

test("nodes have their internal address, FLUO's state and kured's lock", () => {
  const fluo = "flatcar-linux-update.v1.flatcar-linux.net/";
  const held = (nodeID: string, TTL: number) => ({ nodeID, created: "2030-01-01T11:00:00Z", TTL });
  const lock = JSON.stringify({ maxOwners: 2, locks: [held("n1", 0), held("expired", 60e9)] });
  const items = [
    {
      kind: "Node",
      metadata: {
        name: "n1",
        labels: { "node-role.kubernetes.io/worker": "" },
        annotations: {
          [`${fluo}status`]: "UPDATE_STATUS_UPDATED_NEED_REBOOT",
          [`${fluo}reboot-needed`]: "true",
        },
      },
      status: {
        addresses: [
          { type: "Hostname", address: "n1" },
          { type: "InternalIP", address: "10.0.0.1" },
        ],
      },
    },
    {
      kind: "DaemonSet",
      metadata: {
        name: "kured",
        namespace: "k",
        annotations: { "weave.works/kured-node-lock": lock },
      },
    },
  ];
  expect(read(JSON.stringify({ kind: "List", items }))).toMatchObject({
    hosts: [
      {
        address: "10.0.0.1",
        groups: ["worker"],
        needsReboot: true,
        agents: [{ name: "fluo", reboots: true }],
      },
    ],
    locks: [{ kind: "kured", group: "k/kured", max: 2, holders: ["n1"] }],
  });
});

test.each([
  ["", "1: an empty file"],
  ["# none", "1: no hosts"],
  ["Host a\n  User core\n", "a configuration of ssh"],
  ["a h:2201\na h:2202", '2: "a" with a second address'],
  ["name,ip\na,h\na,i", "3: a second host"],
  ["all: *none", "an alias without an anchor"],
  [
    Array.from(
      { length: 30 },
      (_, i) => `a${i + 1}: &a${i + 1} ${i === 0 ? "[h]" : `[*a${i}, *a${i}]`}`,
    ).join("\n"),
    "aliases of too many",
  ],
  ["h1\n-oProxyCommand", '2: "-oProxyCommand"'],
  ["h1:99999", '1: "99999"'],
  ["root:hunter2@h1", '1: "root:…"'],
  ['{"items": [{"metadata": {}}]}', "1: no hosts"],
  ["a b c", "1: 3 words"],
  ["a 10.0.0.1\na 10.0.0.2", '2: "a" with a second address'],
  ['a ansible_host="{{ ip }}"', '1: a template in ansible_host of "a"'],
  ["h[1:999999999]", "1: more hosts"],
])("%j is refused", (text, message) => {
  expect(() => read(text)).toThrow(message);
});

test.each([
  ["server\nweb", "could be a host or the header", ["server", "web"], ["web"]],
  ["web1 web2", "could be two hosts", ["web1"], ["web1"]],
])("%j keeps its released meaning, with a warning", (content, found, reached, planned) => {
  const result = (names: string[]) => ({
    value: { hosts: names.map((name) => ({ name })) },
    warnings: [{ found: expect.stringContaining(found) }],
  });
  expect(readHostList([{ file: "a", content }], { file: "a" })).toMatchObject(result(reached));
  expect(readInventory(content, { file: "a" })).toMatchObject(result(planned));
});

const node = (name: string, address: string) => ({
  metadata: { name },
  status: { addresses: [{ type: "InternalIP", address }] },
});

test.each([
  "# name, ip\nweb 10.0.0.1\nserver 10.0.0.2\n",
  "10.0.0.1\tweb\n10.0.0.2\tserver\n",
  "NAME    IP\nweb     10.0.0.1\nserver  10.0.0.2\n",
  "---\n- web 10.0.0.1\n- server 10.0.0.2\n",
  "- name: web\n  ip: 10.0.0.1\n- { name: server, ip: 10.0.0.2 }\n",
  '[{"name": "web", "address": "10.0.0.1"}, {"name": "server", "address": "10.0.0.2"}]',
  "Exported: today;;\n\nHost;IP Address;CPU\nweb;10.0.0.1;Core i5\n;;\nserver;10.0.0.2;Celeron\n",
  "name,ansible_host\nweb,10.0.0.1\nserver,10.0.0.2\n",
  "| Name | IP |\n|---|---|\n| web | 10.0.0.1 |\n| server | 10.0.0.2 |\n",
  "localhost ansible_connection=local\n[b:vars]\nport=80\n[a]\nweb ansible_host=10.0.0.1\n[b]\nserver ansible_host=10.0.0.2\n",
  "node:\n  hosts:\n    web: &web { ansible_host: 10.0.0.1, cpu: 8 }\n    server:\n      <<: *web\n      ansible_host: 10.0.0.2\n",
  '{"a": ["web", "server"], "_meta": {"hostvars": {"web": {"ansible_host": "10.0.0.1"}, "old": {}, "server": {"ansible_host": "10.0.0.2"}}}}',
  "NAME STATUS ROLES AGE INTERNAL-IP\nweb Ready <none> 9d 10.0.0.1\nserver Ready <none> 9d 10.0.0.2\n",
  JSON.stringify({
    kind: "NodeList",
    items: [node("web", "10.0.0.1"), node("server", "10.0.0.2")],
  }),
])("plans and SSH get the same hosts, also from Windows: %j", (text) => {
  for (const content of [text, Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le")]) {
    const reached = read(content).hosts.map(({ address, name, port }) => [name, address, port]);
    expect(reached).toEqual([
      ["web", "10.0.0.1", undefined],
      ["server", "10.0.0.2", undefined],
    ]);
    expect(readInventory(content, { file: "hosts", unneeded: ["cpu"] })).toMatchObject({
      value: { hosts: [{ name: "web" }, { name: "server" }] },
    });
  }
});

test.each([
  ["- h:2201\n- h:2202\n", "h:2201 h:2202"],
  ["web\nserver\ndb\n", "web server db"],
  ["web\nhost\ndb\n", "web host db"],
  ["web\nip\ndb\n", "web ip db"],
  ["Our hosts\nName\nweb\n", "web"],
  ["node/a\nnode/b\n", "a b"],
  ["Hostname\nweb\n", "web"],
  ['["web", "db"]', "web db"],
  ["[::1]:22\n", "[::1]:22"],
  ['web zone="{{ region }}" memory=much', "web"],
])("%j loses no host", (text, names) => {
  expect(
    read(text)
      .hosts.map(({ name }) => name)
      .join(" "),
  ).toBe(names);
});

test("a column is refused if the question needs it, and otherwise named", () => {
  const table = "Host,CPU\na,Core i5\n";
  expect(readInventory(table, { file: "a" }).ok).toBe(false);
  expect(readInventory(table, { file: "a", unneeded: ["cpu"] })).toMatchObject({
    value: { leftOut: [expect.stringContaining('the column "CPU"')] },
  });
});

test("a list says whether its hosts are nodes of Kubernetes", () => {
  const listsNodes = (content: string) => {
    const parsed = readHostList([{ file: "a", content }], { file: "a" });
    return parsed.ok && parsed.value.listsNodes;
  };
  const items = [{ apiVersion: "v1", kind: "Node", metadata: { name: "a" } }];
  expect(listsNodes(JSON.stringify({ apiVersion: "v1", kind: "List", items }))).toBe(true);
  expect(listsNodes("a\nb\n")).toBeUndefined();
});
