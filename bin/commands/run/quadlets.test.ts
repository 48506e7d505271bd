import { expect, test } from "vitest";
import { kindOf, lintText } from "../../../sim/lint/index.js";
import { inProcess } from "../../testing/in-process.js";
import { scratch } from "../../testing/program.js";

const { at, file } = scratch();

const HEAD = "variant: fcos\nversion: 1.5.0\n";
const INSTALL = "[Install]\nWantedBy=multi-user.target\n";
const WEB = "[Container]\nImage=example.org/web:1\n";

function config(quadlets: Record<string, string>, rest = ""): string {
  const files = Object.entries(quadlets).map(([name, inline]) => ({
    path: `/etc/containers/systemd/${name}`,
    contents: { inline },
  }));
  return `${HEAD}storage: ${JSON.stringify({ files })}\n${rest}`;
}

async function run(butane: string, group: string, rest: string) {
  const hosts = `[{ ${group}, os: { version: 42.20250705.3.0 }, butane: ${JSON.stringify(butane)} }]`;
  const path = file("s.yaml", `orrery: 1\nname: any\nduration: 3m\nhosts: ${hosts}\n${rest}`);
  const { code, out, err } = await inProcess("run", path, "--out", at("a.orlog"), "--overwrite");
  return { code, text: (out + err).replace(/\s+/g, " ") };
}

const MASK = "systemd: { units: [{ name: web.service, mask: true }] }";

test.each([
  ["with [Install]", 1, config({ "web.container": WEB + INSTALL })],
  ["without [Install]", 0, config({ "web.container": WEB })],
  [
    "with [Install] in a drop-in",
    1,
    config({ "web.container": WEB, "container.d/a.conf": INSTALL }),
  ],
  ["with an unknown key", 0, config({ "web.container": `${WEB}Port=80\n${INSTALL}` })],
  [
    "with an installer's file",
    1,
    config({ "web.container": `${WEB}[Service]\nEnvironmentFile=/boot/a\n${INSTALL}` }),
  ],
  ["that is masked", 0, config({ "web.container": WEB + INSTALL }, MASK)],
  ["of a user", 0, config({ "users/web.container": WEB + INSTALL })],
  [
    "in an installed pod",
    1,
    config({ "web.container": `${WEB}Pod=a.pod\n`, "a.pod": `[Pod]\n${INSTALL}` }),
  ],
  [
    "that another one requires",
    1,
    config({
      "web.container": WEB,
      "b.container": `[Unit]\nRequires=web.container\n${WEB}${INSTALL}`,
    }),
  ],
])("a quadlet %s has %i active services", async (_, active, butane) => {
  const expects = `expect: [{ unit: web.service, active: ${active}, during: 1m.. }]`;
  const { code, text } = await run(butane, "name: box, member: false", expects);
  expect(text).toContain("cluster HEALTHY");
  expect(code).toBe(0);
});

test("a quadlet whose service needs a file that nothing writes is unhealthy", async () => {
  const web = `${WEB}[Service]\nEnvironmentFile=/etc/web.env\n${INSTALL}`;
  const { text } = await run(config({ "web.container": web }), "name: box, member: false", "");
  expect(text).toContain("cluster UNHEALTHY web.service was down");
});

test("three members in quadlets elect a leader, and one comes back with its volume after a crash", async () => {
  const peers = [1, 2, 3].map((n) => `n-${n}=http://n-${n}:2380`).join(",");
  const etcd = `[Container]
Image=etcd.image
Network=host
Volume=data.volume:/data
Environment=ETCD_NAME=%H "ETCD_DATA_DIR=/data"
Entrypoint=["/usr/local/bin/etcd"]
Exec=--listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://%H:2380 \\
  --initial-cluster ${peers}
${INSTALL}`;
  const { code, text } = await run(
    config({
      "etcd.container": etcd,
      "etcd.image": "[Image]\nImage=quay.io/coreos/etcd:v3.5.13\n",
      "data.volume": "[Volume]\n",
    }),
    "group: n, count: 3",
    `faults: { plan: [{ at: 60s, for: 10s, kind: crash, host: n-1 }] }
expect: [{ leader: exactly-one, during: 150s.. }, { unit: etcd.service, active: 3, during: 150s.. }]`,
  );
  expect(text).toMatch(/cluster (?:HEALTHY|RECOVERED)/);
  expect(code).toBe(0);
});

const variable = (name: string) => `$\{${name}}`;
const JINJA = `${HEAD}passwd:\n  users:\n{% for u in users %}\n    - name: {{ u }}\n{% endfor %}\n`;
const CONTAINER_LINUX = "systemd:\n  units:\n    - name: a.service\n      enable: true\n";
const script = (text: string) =>
  `${HEAD}storage:\n  files:\n    - path: /opt/a\n      contents:\n        inline: |\n          ${text}\n`;

test.each<[string, string, RegExp[]]>([
  ["web.container", `[Unit]\nAfter=db.container\n${WEB}Volume=a.volume:/a\n${INSTALL}`, []],
  ["web.container", "[Container]\nImgae=a\n", [/no Image=/, /Did you mean Image=/]],
  ["web.container", `${WEB}Restart=always\n`, [/belongs in \[Service\]/]],
  ["web.container", `${WEB}[Service]\nRestart=often\n`, [/SYSTEMD_VALUE/]],
  ["a.bu", config({ "web.container": `${WEB}Network=a.network\n` }), [/a.network, which/]],
  ["a.bu", config({ "web.container": "[Container]\n", "web.container.d/a.conf": WEB }), []],
  ["a.yaml.tmpl", HEAD, []],
  ["a.bu.j2", JINJA, [/PLACEHOLDER.*\{\{ u \}\} \(line 6\)/]],
  [
    "a.bu",
    `${HEAD}passwd: { users: [{ name: "${variable("a")}", groups: ["{{ b }}"] }] }`,
    [/\{\{ b.*\{a\}/],
  ],
  ["a.bu", config({ "web.container": `${WEB}%{ if a }\nUser=a\n%{ endif }\n` }), [/PLACEHOLDER/]],
  ["a.bu", `version: 1.5.0\n${CONTAINER_LINUX}`, [/BUTANE_CONFIG.*variant/]],
  ["a.bu", script(`echo ${variable("HOME")} "usage: a <some-file>"`), []],
  ["a.bu", `${script(`echo ${variable("HOME")}`)}      mode: rw\n`, [/BUTANE_CONFIG/]],
  ["a.ign", '{ "ignition": { "version": "2.3.0" } }', [/FORMAT.*ign-converter/]],
  ["a.bu", CONTAINER_LINUX, [/FORMAT.*Container Linux Config.* ct,/]],
])("lint of %s with %j finds %s", (path, text, expected) => {
  const found = lintText(path, text, kindOf(path, text) ?? "scenario");
  expect(found.map(({ code, message }) => `${code} ${message}`)).toEqual(
    expected.map((pattern) => expect.stringMatching(pattern)),
  );
});

test.each([
  [JINJA, "a template with the placeholders"],
  [CONTAINER_LINUX, "ign-converter"],
])("a scenario with the config %j is refused with one message", async (butane, words) => {
  const { code, text } = await run(butane, "name: box", "");
  expect(text).toContain(words);
  expect(text.match(/E_IGNITION/g)).toHaveLength(1);
  expect(code).toBe(2);
});
