import type { Update } from "./config.js";
import { quote } from "./scalar.js";
import { UPDATE_BLOCK } from "./schema.js";

const GO_NAMES = { reboot_strategy: "RebootStrategy", group: "Group", server: "Server" } as const;

const optionsOf = (update: Update): Readonly<Record<string, string>> => ({
  reboot_strategy: update.rebootStrategy,
  group: update.group,
  server: update.server,
});

/**
 * Reboot strategies that coreos-cloudinit accepted before 1.14, by the first OS version that has
 * them no more. An OS version begins with the days since 2013-07-01, so these are the versions that
 * followed the releases 1.1 and 1.14 (config/update.go).
 */
const FORMER_STRATEGIES: readonly { readonly before: number; readonly valid: string }[] = [
  { before: 547, valid: "best-effort,etcd-lock,reboot,off,false" },
  { before: 1743, valid: "^(best-effort|etcd-lock|reboot|off)$" },
];

/**
 * Returns the error in `coreos.update`, in coreos-cloudinit's words, or null. No other block is
 * checked when a cloud-config is applied.
 *
 * @param osVersion - version of the OS whose coreos-cloudinit checks it; the last one by default
 */
export function checkUpdate(update: Update, osVersion = ""): string | null {
  if (UPDATE_BLOCK.kind !== "struct") return null;
  const values = optionsOf(update);
  for (const field of UPDATE_BLOCK.fields) {
    const value = values[field.name] ?? "";
    if (field.valid === undefined || value === "" || field.valid.pattern.test(value)) continue;
    const isStrategy = field.name === "reboot_strategy";
    const former = isStrategy ? formerStrategies(osVersion) : undefined;
    if (former?.match(/[a-z-]+/g)?.includes(value) === true) continue;
    const name = isStrategy ? GO_NAMES.reboot_strategy : field.name;
    const options = quote(former ?? field.valid.source);
    return `invalid value ${quote(value)} for option ${quote(name)} (valid options: ${options})`;
  }
  return null;
}

/**
 * Returns the new text of `/etc/coreos/update.conf`. A line that begins with the name of a given
 * option is replaced. The remaining options are appended in alphabetical order.
 *
 * @param before - the current file, from /etc or else /usr/share/coreos
 */
export function renderUpdateConf(update: Update, before: string): string {
  const pending = new Map<string, string>();
  if (update.group !== "") pending.set("GROUP", `GROUP=${update.group}`);
  if (update.rebootStrategy !== "") {
    pending.set("REBOOT_STRATEGY", `REBOOT_STRATEGY=${update.rebootStrategy}`);
  }
  if (update.server !== "") pending.set("SERVER", `SERVER=${update.server}`);
  const lines = before === "" ? [] : before.replace(/\n$/, "").split("\n");
  const kept = lines.map((line) => {
    for (const [name, replacement] of pending) {
      if (!line.startsWith(name)) continue;
      pending.delete(name);
      return replacement;
    }
    return line;
  });
  return [...kept, ...pending.values()].map((line) => `${line}\n`).join("");
}

/**
 * Returns what was valid for a former OS version, or undefined for one with the last
 * coreos-cloudinit.
 */
function formerStrategies(osVersion: string): string | undefined {
  const build = Number.parseInt(osVersion, 10);
  return FORMER_STRATEGIES.find(({ before }) => build < before)?.valid;
}
