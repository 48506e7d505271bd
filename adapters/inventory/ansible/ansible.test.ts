import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { AnsibleProject, type ListedHost, readHostList } from "../index.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-ansible-"));
afterAll(() => rmSync(folder, { recursive: true }));

type Options = { env?: NodeJS.ProcessEnv; user?: string; as?: "list" };

/** Reads the file `hosts`. Only a file `ansible-inventory` among the others stands for Ansible. */
function read(files: Record<string, string>, { env, user, as }: Options = {}) {
  const cwd = mkdtempSync(join(folder, "project-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text, { mode: 0o755 });
  }
  const ansible = new AnsibleProject("hosts", { cwd, env: { PATH: cwd, HOME: cwd, ...env }, user });
  const content = readFileSync(join(cwd, "hosts"));
  const parsed = readHostList([{ file: "hosts", content }], { file: "hosts", ansible, as });
  return parsed.ok ? parsed.value.hosts : parsed.diagnostics.map(({ found }) => found).join("; ");
}

const answering = (hostvars: object) =>
  `#!/bin/sh\necho '${JSON.stringify({ g: { hosts: Object.keys(hostvars) }, _meta: { hostvars } })}'`;

test("Ansible's variables replace the file's, and the file keeps its order", () => {
  const answer = answering({ a: { ansible_host: "192.0.2.9" }, b: {} });
  const hosts = read({ hosts: "[g]\nb\na ansible_host=192.0.2.1", "ansible-inventory": answer });
  expect(hosts).toMatchObject([{ address: "b" }, { address: "192.0.2.9" }]);
});

test.each([
  ["is not installed", {}],
  [
    "failed: no vault",
    { "ansible-inventory": "#!/bin/sh\nprintf 'ERROR! no vault\\nx: hunter2' >&2; exit 1" },
  ],
  ["printed no JSON", { "ansible-inventory": "#!/bin/sh\necho {" }],
  ['reads the host "a" differently', { "ansible-inventory": answering({ b: {} }) }],
  ['reads the host "b" differently', { "ansible-inventory": answering({ a: {}, b: {} }) }],
])("if ansible-inventory %s, only a file that has all variables is read", (reason, files) => {
  expect(read({ hosts: "[g]\na", ...files })).toMatchObject([{ address: "a" }]);
  for (const name of ["host_vars", "group_vars"]) {
    const refusal = read({ hosts: "[g]\na", [`${name}/a`]: "", ...files });
    expect(refusal).toMatch(new RegExp(`/${name}, .* ansible-inventory ${reason}$`));
  }
});

test("a list is Ansible's only beside its files, and not with a line that Ansible refuses", () => {
  const env = { ANSIBLE_REMOTE_USER: "deploy" };
  expect(read({ hosts: "a" }, { env })[0]).not.toHaveProperty("user");
  expect(read({ hosts: "a", "ansible.cfg": "" }, { env })[0]).toHaveProperty("user", "deploy");
  expect(read({ hosts: "a", "host_vars/a": "" })).toContain("host_vars");
  expect(read({ hosts: "a", "host_vars/a": "" }, { as: "list" })).toHaveLength(1);
  expect(read({ hosts: "a 192.0.2.1", "host_vars/a": "" })).toHaveLength(1);
});

test("a host's user wins over --ssh-user, that over the environment, and that over ansible.cfg", () => {
  const files = {
    hosts: "[g]\na\nb ansible_user=own",
    "ansible.cfg": "[defaults]\nremote_user = cfg",
  };
  const users = (options: Options) =>
    (read(files, options) as ListedHost[]).map(({ user }) => user);
  expect(users({})).toEqual(["cfg", "own"]);
  expect(users({ env: { ANSIBLE_REMOTE_USER: "env" } })).toEqual(["env", "own"]);
  expect(users({ user: "flag" })).toEqual([undefined, "own"]);
});

test.each([
  ["ansible_port=1 ansible_ssh_port=2", { port: 2 }],
  ["ansible_port=1 ansible_ssh_args=-p2", { port: 2 }],
  ["ansible_port=1 ansible_ssh_extra_args='-p2 -l u'", { port: 1, user: "u" }],
  [
    "ansible_ssh_common_args='-J u@j:2 -F f'",
    { route: { config: "f", jump: [{ host: "j", user: "u", port: 2 }] } },
  ],
  [
    `ansible_ssh_args="-o ProxyCommand=\\"nc %h %p\\" -J j"`,
    { route: { jump: [], settings: ["proxycommand=nc %h %p"] } },
  ],
  [
    "ansible_ssh_args='-C -o ControlPath=x -o UserKnownHostsFile=/dev/null -o StrictHostKeyChecking=no'",
    {},
  ],
  ["ansible_private_key_file='{{ dir }}/key'", {}],
])("%s is passed on", (variables, login) => {
  expect(read({ hosts: `a ${variables}` })).toEqual([
    { name: "a", address: "a", groups: [], ...login },
  ]);
});

test.each([
  ["ansible_ssh_extra_args: -W hunter2", "the flag -W in ansible_ssh_extra_args"],
  ["ansible_ssh_args: other", "a word that belongs to no flag in ansible_ssh_args"],
  ['ansible_ssh_args: -o "a', "a quote that is not closed in ansible_ssh_args"],
  ["ansible_ssh_args: -J a;b", "a jump host that is not [USER@]HOST[:PORT]"],
  ["ansible_ssh_executable: tsh", "another program than ssh in ansible_ssh_executable"],
  ["ansible_port: { __ansible_vault: x }", "a value encrypted with ansible-vault in ansible_port"],
])("%s is refused", (variable, found) => {
  expect(read({ hosts: `all:\n  hosts:\n    a:\n      ${variable}` })).toContain(`${found} of "a"`);
});

test("a connection that only has ssh in its name is skipped", () => {
  const hosts = read({
    hosts: "a ansible_connection=sshjail\nb ansible_connection=ansible.builtin.ssh",
  });
  expect(hosts).toMatchObject([{ name: "b" }]);
});
