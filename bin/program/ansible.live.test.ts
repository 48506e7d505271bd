/** Ansible and Orrery each start an `ssh` that only notes its arguments. The real ssh then says where those lead. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { shlexWords } from "../../adapters/inventory/ansible/index.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { PROGRAM, scratch } from "../testing/program.js";

const { folder } = scratch();

const NOTING_SSH = `#!/bin/sh
printf '%s\\0' "$@" >"$(mktemp "$NOTES/ssh.XXXXXX")"
echo "ssh: connect to host x port 22: Connection refused" >&2; exit 255`;

/** Where ssh logs in, after the hosts or the command on its way there. */
function wayOf(args: string[], cwd: string): string[] {
  const lines = execFileSync("ssh", ["-G", ...args], { cwd, encoding: "utf8", stdio: "pipe" });
  const value = (keyword: string) => new RegExp(`^${keyword} (.*)$`, "m").exec(lines)?.[1];
  const [jump, command] = [value("proxyjump"), value("proxycommand")];
  const config = args.includes("-F") ? args.slice(args.lastIndexOf("-F")).slice(0, 2) : [];
  const own = /^ssh -W '\[%h\]:%p' (.*)/.exec(command ?? "")?.[1]?.replaceAll("%%", "%");
  let before = command === undefined ? [] : [command];
  if (own !== undefined) before = wayOf(shlexWords(own) ?? [], cwd);
  if (jump !== undefined)
    before = jump.split(",").flatMap((hop) => wayOf([...config, `ssh://${hop}`], cwd));
  const key = value("identityfile");
  return [...before, `${value("user")}@${value("hostname")}:${value("port")} ${key}`];
}

function projectOf(files: Record<string, string>) {
  const cwd = mkdtempSync(join(folder, "project-"));
  for (const [name, text] of Object.entries({ ...files, "bin/ssh": NOTING_SSH })) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), `${text}\n`, { mode: name === "bin/ssh" ? 0o755 : 0o644 });
  }
  return (command: string, ...args: string[]) => {
    const notes = mkdtempSync(join(folder, "notes-"));
    const env = {
      ...process.env,
      HOME: notes,
      NOTES: notes,
      LC_ALL: "C.UTF-8",
      PATH: `${cwd}/bin:${process.env.PATH}`,
    };
    const { status, stderr } = spawnSync(command, args, { cwd, env, encoding: "utf8" });
    const ways = readdirSync(notes)
      .filter((name) => name.startsWith("ssh."))
      .map((name) => readFileSync(join(notes, name), "utf8").split("\0").slice(0, -2))
      // Ansible 2.14 first asks whether ssh knows ControlPersist.
      .filter((words) => words.length > 1)
      .map((words) => wayOf(words, cwd).join(" -> "));
    return { status, stderr, ways: [...new Set(ways)].sort() };
  };
}

/** The first file of each is the inventory. */
const SAME = {
  "host_vars win over the line": {
    "hosts.ini": "[db]\ndb1 ansible_host=192.0.2.31\n[web]\nweb1",
    "host_vars/db1.yml": "ansible_host: 192.0.2.99",
    "host_vars/web1/main.yml": "ansible_host: 192.0.2.21\nansible_port: 2201",
  },
  "a child's group_vars win over its parent's, and the line over both": {
    "prod/hosts": "[web]\nw[1:2]\nw3:2203\n[db]\nd1 ansible_user=dba\n[prod:children]\nweb\ndb",
    "prod/group_vars/all.yml": "ansible_user: all\nansible_port: 2200",
    "prod/group_vars/prod": "ansible_user: prod",
    "prod/group_vars/web.json": '{"ansible_user": "web"}',
  },
  "the current folder's group_vars count too": {
    "inventories/hosts.yml": "all:\n  hosts:\n    a: { ansible_host: 192.0.2.1 }",
    "group_vars/all.yml": "ansible_ssh_common_args: -J ops@192.0.2.200:2222,inner",
  },
  "a plain list of names": {
    hosts: "a\nops@b",
    "host_vars/a.yaml": "ansible_host: 2001:db8::1",
  },
  "the names with ssh win, also from a group": {
    "hosts.ini":
      "[g]\na ansible_host=192.0.2.1 ansible_ssh_host=192.0.2.2 ansible_port=1 ansible_user=u\n[g:vars]\nansible_ssh_port=2\nansible_ssh_user=v",
  },
  "ssh_args win over variables, and the other arguments lose": {
    "hosts.ini": `a ansible_port=1 ansible_user=u ansible_ssh_args='-p 2 -oUser=v'
b ansible_port=1 ansible_ssh_common_args='-o "Port 3" -l w' ansible_ssh_extra_args='-l x -o HostName=192.0.2.7'`,
  },
  "a ProxyCommand with quotes, on a line and in a section": {
    "hosts.ini": `[x]\na zone=z ansible_ssh_common_args="-o ProxyCommand=\\"ssh -W %h:%p -q ops@gate\\""
[y]\nb\n[y:vars]\nansible_ssh_common_args='-o ProxyCommand="nc -x gate:1080 %h %p" -o ProxyJump=ignored'`,
  },
  "ansible.cfg names user, port, key and a configuration of ssh": {
    "hosts.ini": "[g]\na\nb ansible_user=own ansible_ssh_private_key_file=/keys/b",
    "ansible.cfg":
      "[defaults]\nremote_user = deploy ; not root\nRemote_Port: 2200\nprivate_key_file = /keys/all\n# remote_user = old\n[ssh_connection]\nssh_args = -C -o ControlMaster=auto\n  -F ssh.cfg",
    "ssh.cfg":
      "Host a\n HostName 192.0.2.50\n ProxyJump gate\nHost gate\n HostName 192.0.2.200\n User ops",
  },
  "the priority of groups, and a host without a jump": {
    "hosts.yml":
      "a_first:\n  vars: { ansible_group_priority: 9, ansible_port: 1 }\n  hosts: { h: , i: }\nb_second:\n  vars: { ansible_port: 2 }\n  hosts: { h: , j: }",
    "group_vars/all.yml":
      "ansible_ssh_common_args: >-\n  -o StrictHostKeyChecking=no\n  -o ProxyJump=gate",
    "host_vars/j.yml": "ansible_ssh_common_args: -o ProxyJump=none",
  },
  "group_vars without a word on logins": {
    "hosts.ini": "[web]\nw1 ansible_host=192.0.2.1",
    "group_vars/web.yml": 'port: 80\nuser: www\nhost: example.com\nurl: "{{ host }}"',
  },
};

const REFUSED = {
  'a template in ansible_ssh_common_args of "a"': {
    "hosts.ini": "[g]\na",
    "group_vars/g.yml": 'gate: g\nansible_ssh_common_args: "-J {{ gate }}"',
  },
  "ansible-inventory failed: .*(vault|decrypt)": {
    "hosts.ini": "[g]\na",
    "group_vars/g.yml": "$ANSIBLE_VAULT;1.1;AES256\n3031",
  },
};

describe.skipIf(whyNot("ansible"))("beside the real Ansible", () => {
  test.each(Object.entries(SAME))("%s", (_, files) => {
    const [run, [inventory = ""]] = [projectOf(files), Object.keys(files)];
    const theirs = run("ansible", "-i", inventory, "all", "-m", "raw", "-a", "true");
    expect(theirs.ways, theirs.stderr).not.toEqual([]);
    const ours = run(...PROGRAM, "status", "--hosts", inventory);
    expect(ours.ways, ours.stderr).toEqual(theirs.ways);
  });

  test.each(Object.entries(REFUSED))("no host is reached after %s", (cause, files) => {
    const ours = projectOf(files)(...PROGRAM, "status", "--hosts", "hosts.ini");
    expect(ours).toEqual({ status: 2, ways: [], stderr: expect.stringMatching(cause) });
  });
});
