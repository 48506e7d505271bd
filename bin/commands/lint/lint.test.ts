import { describe, expect, test } from "vitest";
import { lintText } from "../../../sim/lint/index.js";

/** `LINE:COLUMN CODE` of each finding in a unit file. */
const unit = (name: string, text: string): string[] =>
  lintText(name, text, "unit").map(
    ({ position, code }) => `${position.line}:${position.column} ${code}`,
  );

const SERVICE = "[Service]\nExecStart=/bin/a\n";

describe("a unit file", () => {
  test("that is good has no findings", () => {
    expect(unit("a.service", `${SERVICE}[X-Fleet]\nMachineMetadata="a=b" "c=d"\n`)).toEqual([]);
  });

  test.each([
    ["a key nobody knows", "a.service", `${SERVICE} Nope=1\n`, ["3:2 SYSTEMD_UNKNOWN"]],
    ["a value of the wrong kind", "a.service", `${SERVICE}Restart=ever\n`, ["3:1 SYSTEMD_VALUE"]],
    ["nothing to execute", "a.service", "[Unit]\n", ["1:1 SYSTEMD_LOAD"]],
    [
      "docker run -d of a name that nobody removes",
      "a.service",
      "[Service]\nExecStart=/usr/bin/docker run -d --name a b\n",
      ["2:1 ORRERY_CONTAINER", "2:1 ORRERY_CONTAINER"],
    ],
    [
      "a pull within the time of a start",
      "a.service",
      `[Service]\nExecStartPre=-/usr/bin/docker pull b\n${SERVICE.slice(10)}`,
      ["2:1 ORRERY_CONTAINER"],
    ],
    [
      "a key that is gone before it is set again",
      "a.service",
      '[Service]\nExecStart=/bin/sh -c "while true; do etcdctl set /a b --ttl 45; sleep 45; done"\n',
      ["2:1 ORRERY_CONTAINER"],
    ],
    [
      "metadata that is dropped",
      "a.service",
      `${SERVICE}[X-Fleet]\nMachineMetadata=a=b c=d\n`,
      ["4:1 ORRERY_FLEET"],
    ],
    [
      "two spaces between values",
      "a.service",
      `${SERVICE}[X-Fleet]\nMachineOf="a"  "b"\n`,
      ["4:1 ORRERY_FLEET"],
    ],
    [
      "a key fleet does not know",
      "a.service",
      `${SERVICE}[X-Fleet]\nMachine=a\n`,
      ["4:1 FLEET_UNKNOWN"],
    ],
    [
      "options that exclude each other",
      "a.service",
      `${SERVICE}[X-Fleet]\nGlobal=1\nMachineOf=b\n`,
      ["3:1 FLEET_OPTIONS"],
    ],
    [
      "a name that is none",
      "a b.service",
      `${SERVICE}[X-Fleet]\n`,
      ["1:1 SYSTEMD_LOAD", "1:1 FLEET_NAME"],
    ],
    [
      "a line that ends fleet's reading",
      "a.service",
      `${SERVICE}[X-Fleet]\nGlobal\nMachineOf=a\n`,
      ["4:1 FLEET_FILE"],
    ],
    [
      "a drop-in, which need not be whole",
      "a.service.d/10.conf",
      "[Service]\nNope=1\n",
      ["2:1 SYSTEMD_UNKNOWN"],
    ],
  ])("with %s", (_, name, text, expected) => {
    expect(unit(name, text)).toEqual(expected);
  });
});

test("a cloud-config brings the validator's entries, ours, and those of its units, by line", () => {
  const text = `#cloud-config
coreos:
  colour: red
  units:
    - name: a.service
      command: start
      content: |
        [Service]
        ExecStart=/bin/a
        Nope=1
`;
  const found = lintText("user-data", text, "cloud-config");
  expect(found.map(({ position, code, message }) => [position.line, code, message])).toEqual([
    [3, "CLOUDINIT_VALIDATE", 'unrecognized key "colour"'],
    [10, "SYSTEMD_UNKNOWN", expect.stringMatching(/^a\.service: .*Nope=1,/)],
  ]);
});

/** `LINE CODE` of each finding in a cloud-config. */
const config = (body: string, options = {}): string[] =>
  lintText("user-data", `#cloud-config\n${body}`, "cloud-config", options).map(
    ({ position, code }) => `${position.line} ${code}`,
  );

const message = (text: string): string =>
  lintText("a.service", text, "unit")
    .map((finding) => finding.message)
    .join("\n");

test.each([
  ["an unknown specifier", "ExecStart=/bin/a %k", "SYSTEMD_LOAD"],
  ["a redirection", "ExecStartPre=/bin/a b 2>/dev/null", "ORRERY_UNIT"],
  ["a pipe", "ExecStartPre=/bin/a | /bin/b", "ORRERY_UNIT"],
  ["a command in a command", "ExecStartPre=/bin/a $(hostname)", "ORRERY_UNIT"],
  ["a command in backticks", "ExecStartPre=/bin/a --name=`hostname`", "ORRERY_UNIT"],
  ["a builtin of the shell", "ExecStartPre=cd /var", "ORRERY_UNIT"],
  ["a script without quotes", "ExecStartPre=/bin/sh -c echo a", "ORRERY_UNIT"],
  ["a date that systemd replaces", "ExecStartPre=/bin/sh -c 'date +%H'", "ORRERY_UNIT"],
  ["typographic quotes", "ExecStartPre=/bin/echo \u201ca\u201d", "ORRERY_UNIT"],
  ["a typographic dash", "ExecStartPre=/bin/a \u2013name b", "ORRERY_UNIT"],
  ["a no-break space", "ExecStartPre=/bin/a\u00a0b", "ORRERY_UNIT"],
  ["the home of a user", "ExecStartPre=/bin/chown core ~core/a", "ORRERY_UNIT"],
  ["braces", "ExecStartPre=/bin/mkdir /srv/{a,b}", "ORRERY_UNIT"],
  ["exec", "ExecStartPre=exec /bin/a", "ORRERY_UNIT"],
  ["quotes in quotes", 'ExecStartPre=/bin/sh -c "echo "a b" c"', "ORRERY_UNIT"],
  ["a variable in the environment", "Environment=PATH=/opt/bin:$PATH", "ORRERY_UNIT"],
  ["a placeholder", "Environment=TOKEN={{token}}", "ORRERY_PLACEHOLDER"],
  ["an obsolete limit", "MemoryLimit=1G", "SYSTEMD_OLD"],
])("a unit file with %s", (_, line, code) => {
  expect(unit("a.service", `${SERVICE}${line}\n`)).toEqual([`3:1 ${code}`]);
});

test.each([
  `ExecStart=/bin/sh -c "a | b > c && d"`,
  `ExecStart=/bin/a $OPTIONS \${HOST}`,
  "ExecStart=/usr/bin/docker inspect --format {{.State.Running}} a",
  "ExecStart=/bin/sh -c 'date +%%H'",
  "ExecStart=/usr/bin/etcdctl set /a '<b>'",
  "ExecStart=/bin/a --label rule=Host(`a.example`,`b.example`)",
])("%s is as it should be", (line) => {
  expect(unit("a.service", `[Service]\n${line}\n`)).toEqual([]);
});

test("a message names the wrong part, what to write and what systemd does", () => {
  expect(message(`[Service]\nExecStart=/bin/grep 'v[0-9]\\.txt' a\n`)).toContain(
    "with \\.; expected an escape sequence that exists, or \\\\. for a backslash",
  );
  expect(message(`${SERVICE}Restrat=always\n`)).toContain("Did you mean Restart=?");
  expect(message(`${SERVICE}After=b.service\n`)).toContain("It belongs in [Unit].");
});

test("a comment behind a value is part of it", () => {
  expect(message(`${SERVICE}Restart=always # at any cost\n`)).toContain(
    "Comments need a line of their own.",
  );
});

test("all mistakes of a unit are reported, although systemd stops at the first fatal one", () => {
  const text = "[Service]\nExecStart=bin/a\nNope=1\nUser=a:b\n";
  expect(unit("a.service", text)).toEqual([
    "2:1 SYSTEMD_LOAD",
    "3:1 SYSTEMD_UNKNOWN",
    "4:1 SYSTEMD_LOAD",
  ]);
});

test("units and drop-ins among the files of a cloud-config are checked too", () => {
  const file = (path: string, text: string) =>
    `write_files:\n  - path: ${path}\n    content: |\n${text.replace(/^(?=.)/gm, "      ")}`;
  expect(config(file("/etc/systemd/system/a.service", `${SERVICE}Nope=1\n`))).toEqual([
    "7 SYSTEMD_UNKNOWN",
  ]);
  expect(config(file("/run/systemd/system/a.service.d/1.conf", "[Service]\nNope=1\n"))).toEqual([
    "6 SYSTEMD_UNKNOWN",
  ]);
  expect(config(file("/etc/a.conf", "Nope=1\n"))).toEqual([]);
});

test.each([
  [`hostname: \${node_name}`, ["2 ORRERY_PLACEHOLDER"]],
  ["hostname: <your-name>", ["2 ORRERY_PLACEHOLDER"]],
  ["hostname: '%name%'", ["2 ORRERY_PLACEHOLDER"]],
  ["hostname: '{{ name }}'", ["2 ORRERY_PLACEHOLDER"]],
  ["hostname: '#{name}'", ["2 ORRERY_PLACEHOLDER"]],
  ["hostname: '%(name)s'", ["2 ORRERY_PLACEHOLDER"]],
  ["hostname: ((name))", ["2 ORRERY_PLACEHOLDER"]],
  ["hostname: '[[name]]'", ["2 ORRERY_PLACEHOLDER"]],
  ["hostname: web-{name}", ["2 ORRERY_PLACEHOLDER"]],
  [`ssh_authorized_keys:\n  - \${file("id.pub")}`, ["3 ORRERY_PLACEHOLDER"]],
  ["hostname: a # such as <your-name>", []],
  [`write_files:\n  - { path: /a, content: "\${HOST} $PORT <b>" }`, []],
  ['write_files:\n  - { path: /a, content: "__TOKEN__" }', ["3 ORRERY_PLACEHOLDER"]],
  ["users:\n  - { name: a, passwd: $6$salt$hash }", []],
  ["users:\n  - name: a\n    passwd: $6$rounds=4096$salt$hash", []],
  [`write_files:\n  - path: /a\n    content: |\n      echo \${HOME} $(id) <b>c</b>`, []],
  [
    "write_files:\n  - path: /a\n    content: |\n      TOKEN=<%= token %>",
    ["5 ORRERY_PLACEHOLDER"],
  ],
])("placeholders in %j", (body, expected) => {
  expect(config(body)).toEqual(expected);
});

test.each([
  ["\uFEFF#cloud-config\nhostname: a\n", "byte-order mark"],
  ["\n#cloud-config\nhostname: a\n", "Move it to the beginning of the first line"],
  ["# cloud-config\nhostname: a\n", "Write exactly #cloud-config"],
  ["hostname: a\n", "Add #cloud-config as the first line"],
  ['{ "ignition": { "version": "2.0.0" } }', "an Ignition config"],
  ["variant: flatcar\nversion: 1.0.0\n", "a Butane config"],
  ["systemd:\n  units:\n    - name: a.service\n", "a Container Linux Config"],
])("user data that coreos-cloudinit does not apply is named: %j", (text, expected) => {
  const found = lintText("user-data", text, "cloud-config");
  expect(found).toHaveLength(1);
  expect(found[0]).toMatchObject({ code: "ORRERY_FORMAT", severity: "error" });
  expect(found[0]?.message).toContain(expected);
});

const ETCD2 =
  "coreos:\n  etcd2:\n    name: a\n  units:\n    - { name: etcd2.service, command: start }";

test("a file that states its OS, or leaves out a code, has no findings", () => {
  expect(config(ETCD2)).toEqual(["3 CLOUDINIT_VALIDATE"]);
  expect(config(ETCD2, { os: "1000.0.0" })).toEqual([]);
  expect(config(ETCD2, { os: "2000.0.0" })).toEqual(["3 CLOUDINIT_VALIDATE"]);
  expect(config(ETCD2, { ignore: ["CLOUDINIT_VALIDATE"] })).toEqual([]);
  expect(config(`# orrery-lint os=1000.0.0\n${ETCD2}`)).toEqual([]);
  expect(config(`# orrery-lint ignore=CLOUDINIT_VALIDATE\n${ETCD2}`)).toEqual([]);
});

test("a comment further down applies to the next line, and one behind a value to its own", () => {
  const lines = "hostname: a\n# orrery-lint ignore=CLOUDINIT_VALIDATE\nb: 1\nc: 2\n";
  expect(config(lines)).toEqual(["5 CLOUDINIT_VALIDATE"]);
  expect(config("b: 1 # orrery-lint ignore=CLOUDINIT_VALIDATE\nc: 2\n")).toEqual([
    "3 CLOUDINIT_VALIDATE",
  ]);
  expect(config("# orrery-lint ignore=NOPE os=old quiet\nhostname: a\n")).toEqual(
    Array(3).fill("2 ORRERY_COMMENT"),
  );
});
