import { expect, test } from "vitest";
import { readHostList } from "./index.js";

const NOW_MS = Date.parse("2030-01-01T12:00:00Z");

function read(content: string | Uint8Array) {
  const parsed = readHostList(content, "hosts", NOW_MS);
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
  ["", "1: no host"],
  ["h1\n-oProxyCommand", '2: "-oProxyCommand"'],
  ["h1:99999", '1: "99999"'],
  ["root:hunter2@h1", '1: "root:…"'],
  ['{"items": [{"metadata": {}}]}', "1: an object at items[0]"],
  ["a b c", "1: 3 words"],
  ["a 10.0.0.1\na 10.0.0.2", '2: "a" with a second address'],
  ['a ansible_host="{{ ip }}"', '1: "{{ ip }}"'],
  ["h[1:999999999]", "1: more hosts"],
])("%j is refused", (text, message) => {
  expect(() => read(text)).toThrow(message);
});
