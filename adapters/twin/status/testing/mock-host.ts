import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type ScriptOptions, statusScript } from "../script.js";

/** The only real programs that the script finds. */
const TOOLS = "sh cat sed grep tr head tail cut sort ls env echo true readlink timeout find".split(
  " ",
);

let toolPaths: readonly string[] | undefined;

export interface MockHost {
  /** Contents by path. */
  readonly files?: Readonly<Record<string, string>>;
  /** Targets of symbolic links by path, both below the root. */
  readonly links?: Readonly<Record<string, string>>;
  /** Scripts of `sh` by the name of their program. */
  readonly programs?: Readonly<Record<string, string>>;
  /** Properties of units, by their names. */
  readonly units?: Readonly<Record<string, string>>;
}

/** A script that prints a value as JSON, or a text as it is. */
export const prints = (value: unknown): string =>
  `cat <<'END'\n${typeof value === "string" ? value : JSON.stringify(value)}\nEND`;

/** The time of a mock host, in seconds since 1970. */
export const NOW = 1_900_000_000;

/**
 * Runs the real script in a folder that stands for a host, and returns its output.
 *
 * @param watch - gets the folder before and after the script
 */
export function lookAt(
  { files = {}, links = {}, programs = {}, units = {} }: MockHost,
  baseline: boolean | ScriptOptions = false,
  watch: (root: string) => void = () => {},
): string {
  const root = mkdtempSync(join(tmpdir(), "orrery-host-"));
  const put = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  };
  const shown = Object.entries(units).map(([name, text]) => `Id=${name}\n${text}`);
  const all = {
    id: "echo 0",
    date: `echo ${NOW}`,
    uname: "echo 6.1.0-9-amd64",
    systemctl: `case $1 in show) ${prints(["Id=x\nLoadState=not-found", ...shown].join("\n\n"))}\n;; is-system-running) echo running;; esac`,
    ...programs,
  };
  const usual = {
    "proc/sys/kernel/random/boot_id": "boot\n",
    "proc/uptime": "90000.25 1.0\n",
    "etc/machine-id": "machine\n",
    "etc/os-release": 'ID=os\nVERSION_ID="1"\n',
  };
  try {
    for (const [path, text] of Object.entries({ ...usual, ...files })) put(path, text);
    for (const [path, target] of Object.entries(links)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      symlinkSync(join(root, target), join(root, path));
    }
    for (const [name, script] of Object.entries(all)) put(`bin/${name}`, `#!/bin/sh\n${script}\n`);
    const find = `for t in ${TOOLS.join(" ")}; do for d in /usr/bin /bin; do [ -x $d/$t ] && echo $d/$t && break; done; done; true`;
    toolPaths ??= execFileSync("sh", ["-c", find], { encoding: "utf8" }).trim().split("\n");
    for (const path of toolPaths) symlinkSync(path, join(root, "bin", path.replace(/.*\//, "")));
    const options = { env: { PATH: join(root, "bin") }, encoding: "utf8" } as const;
    const asked = typeof baseline === "boolean" ? { baseline } : baseline;
    const script = statusScript({ root, stateDir: null, ...asked });
    watch(root);
    const { stdout } = spawnSync("/bin/sh", ["-c", script], options);
    watch(root);
    return stdout;
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}
