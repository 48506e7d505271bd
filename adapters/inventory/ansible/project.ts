/** What Ansible reads besides the file of an inventory: `ansible.cfg`, its environment, `host_vars` and `group_vars`. */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";

/** The settings that decide a login: the key in `ansible.cfg`, the environment's variable that wins over it, and the inventory's that wins over both. */
const SETTINGS = [
  ["defaults.transport", "ANSIBLE_TRANSPORT", "ansible_connection"],
  ["defaults.remote_port", "ANSIBLE_REMOTE_PORT", "ansible_port"],
  ["defaults.remote_user", "ANSIBLE_REMOTE_USER", "ansible_user"],
  ["defaults.private_key_file", "ANSIBLE_PRIVATE_KEY_FILE", "ansible_private_key_file"],
  ["ssh_connection.ssh_executable", "ANSIBLE_SSH_EXECUTABLE", "ansible_ssh_executable"],
  ["ssh_connection.ssh_args", "ANSIBLE_SSH_ARGS", "ansible_ssh_args"],
  ["ssh_connection.ssh_common_args", "ANSIBLE_SSH_COMMON_ARGS", "ansible_ssh_common_args"],
  ["ssh_connection.ssh_extra_args", "ANSIBLE_SSH_EXTRA_ARGS", "ansible_ssh_extra_args"],
] as const;

const VARIABLE_FOLDERS = ["host_vars", "group_vars"];

const ANSWER_TIMEOUT_MS = 120_000;

/** The variables `ansible_*` of each host, by Ansible's name for the host. */
export type Listing = ReadonlyMap<string, Readonly<Record<string, unknown>>>;

export interface Surroundings {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** Wins over `remote_user`, as `ansible --user` does. */
  readonly user?: string | undefined;
}

/** An inventory as Ansible would see it, if it were started here. */
export class AnsibleProject {
  readonly #file: string | null;
  readonly #around: Surroundings;

  /** @param file - null for standard input */
  constructor(file: string | null, around: Surroundings) {
    this.#file = file === null ? null : resolve(around.cwd, file);
    this.#around = around;
  }

  /** The first folder whose variables Ansible adds to the file's. It looks beside the file, and in the current folder. */
  get variableFolder(): string | undefined {
    return this.#find(VARIABLE_FOLDERS);
  }

  /** Whether anything says that a plain list of names is Ansible's. */
  get isAround(): boolean {
    return this.#find([...VARIABLE_FOLDERS, "ansible.cfg"]) !== undefined;
  }

  #find(names: readonly string[]): string | undefined {
    const { cwd } = this.#around;
    const folders = this.#file === null ? [cwd] : [dirname(this.#file), cwd];
    return folders.flatMap((folder) => names.map((name) => join(folder, name))).find(existsSync);
  }

  /** The values of variables that the inventory does not set. */
  defaults(): ReadonlyMap<string, string> {
    const { env, user } = this.#around;
    const file = configFileOf(this.#around);
    const config = readIni(file === undefined ? "" : readFileSync(file, "utf8"));
    const defaults = new Map<string, string>();
    for (const [key, name, variable] of SETTINGS) {
      const value = env[name] ?? config.get(key);
      if (value !== undefined) defaults.set(variable, value);
    }
    if (user !== undefined) defaults.delete("ansible_user");
    return defaults;
  }

  /** Asks `ansible-inventory`. @returns the reason, if it gives no answer */
  list(): Listing | string {
    if (this.#file === null) return "ansible-inventory cannot read standard input";
    const { cwd, env } = this.#around;
    const { error, status, stdout, stderr } = spawnSync(
      "ansible-inventory",
      ["--inventory", this.#file, "--list"],
      {
        cwd,
        // Without this, a file that Ansible cannot parse is an empty inventory.
        env: { ...env, ANSIBLE_INVENTORY_UNPARSED_FAILED: "true", ANSIBLE_NOCOLOR: "true" },
        stdio: ["ignore", "pipe", "pipe"],
        encoding: "utf8",
        timeout: ANSWER_TIMEOUT_MS,
        maxBuffer: 1 << 29,
      },
    );
    if ((error as NodeJS.ErrnoException | undefined)?.code === "ENOENT")
      return "ansible-inventory is not installed";
    // Only the headline, because the lines below it quote files, which may have secrets.
    const [, headline = error?.message ?? `exit code ${status}`] =
      /^\[?ERROR\]?[!:] *(.*)/m.exec(stderr) ?? [];
    if (status !== 0) return `ansible-inventory failed: ${headline}`;
    return listingOf(stdout) ?? "ansible-inventory printed no JSON";
  }
}

type Printed = Record<string, { hosts?: string[]; hostvars?: Record<string, object> }>;

function listingOf(output: string): Listing | null {
  try {
    const printed: Printed = JSON.parse(output);
    // A host without variables is only in its groups.
    const names = Object.values(printed).flatMap(({ hosts = [] }) => hosts);
    const variablesOf = (name: string) =>
      Object.entries(printed._meta?.hostvars?.[name] ?? {}).filter(([key]) =>
        key.startsWith("ansible_"),
      );
    return new Map(names.map((name) => [name, Object.fromEntries(variablesOf(name))]));
  } catch {
    return null;
  }
}

/** See `find_ini_config_file` in Ansible's config/manager.py. */
function configFileOf({ cwd, env }: Surroundings): string | undefined {
  const home = env.HOME ?? homedir();
  const named = env.ANSIBLE_CONFIG && resolve(cwd, env.ANSIBLE_CONFIG.replace(/^~(?=\/|$)/, home));
  const isWritableByAll = (statSync(cwd).mode & 0o002) !== 0;
  return [
    ...(named ? [join(named, "ansible.cfg"), named] : []),
    ...(isWritableByAll ? [] : [join(cwd, "ansible.cfg")]),
    join(home, ".ansible.cfg"),
    "/etc/ansible/ansible.cfg",
  ].find((path) => existsSync(path) && statSync(path).isFile());
}

/** The values of Python's configparser, by `section.key`. A line that is indented deeper than its key continues the value. */
function readIni(text: string): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  let section = "";
  let open: { readonly key: string; readonly indent: number } | null = null;
  for (const whole of text.split("\n")) {
    const line = whole.replace(/(?:^\s*#|(?:^|\s);).*/s, "").trim();
    if (line === "") continue;
    const indent = whole.search(/\S/);
    if (open !== null && indent > open.indent) {
      values.set(open.key, `${values.get(open.key)} ${line}`);
      continue;
    }
    section = /^\[(.*)\]/.exec(line)?.[1] ?? section;
    const [, key, value = ""] = /^(\w+)\s*[=:]\s*(.*)/.exec(line) ?? [];
    open = key === undefined ? null : { key: `${section}.${key.toLowerCase()}`, indent };
    if (open !== null) values.set(open.key, value);
  }
  return new Map([...values].map(([key, value]) => [key, value.replace(/^(["'])(.*)\1$/, "$2")]));
}
