/**
 * What the command of a patch would install. The host's own lists of packages may be old, and must not be written, so new ones
 * are fetched into a folder that is removed again.
 */
import { shellWord } from "../../clients/ssh/index.js";
import type { DrivenHost } from "./host.js";
import { patchErrorIn } from "./patch-output.js";
import { MARK } from "./scripts.js";

/** Each package as `libssl3 3.0.1 → 3.0.2`; or why they are unknown. */
export type Pending = { readonly packages: readonly string[] } | { readonly unknown: string };

/** Options that take a word or none, and that a dry run understands in the same way. */
const APT_OPTIONS = String.raw`(?: (?:-[yq]+|--(?:yes|assume-yes|quiet|with-new-pkgs|no-install-recommends)|-o ?[\w:./=-]+))*`;
const apt = (verb: string): string => `apt(?:-get)?${APT_OPTIONS} ${verb}${APT_OPTIONS}`;
const APT = new RegExp(`^(?:(${apt("update")}) && )?(${apt("(?:dist-|full-)?upgrade")})$`);

const DNF_OPTIONS = String.raw`(?: (?:-[yq]+|--(?:assumeyes|quiet|refresh|security|bugfix)|--(?:exclude|setopt|(?:en|dis)ablerepo|repo)=[\w:./=,-]+))*`;
const DNF = new RegExp(`^(dnf${DNF_OPTIONS}) (?:upgrade|update)(${DNF_OPTIONS})$`);

/** The hooks of an update write stamps and indexes. */
const APT_SETTINGS =
  `#clear APT::Update::Pre-Invoke; #clear APT::Update::Post-Invoke; #clear APT::Update::Post-Invoke-Success;
APT::Update::Error-Mode "any"; Dir::Cache::pkgcache ""; Dir::Cache::srcpkgcache ""; Dir::Log::Planner ""; Debug::NoLocking "true";`.replaceAll(
    "; #",
    ";\n#",
  );

function dryRunOf(command: string): string | undefined {
  const words = command
    .trim()
    .replace(/^DEBIAN_FRONTEND=\w+ |(?<=&& )DEBIAN_FRONTEND=\w+ /g, "")
    .replace(/ +/g, " ");
  const [, update, upgrade] = APT.exec(words) ?? [];
  if (upgrade !== undefined) {
    const own =
      update === undefined ? '-c "$t/conf"' : '-c "$t/conf" -o Dir::State::Lists="$t/lists"';
    // With a copy of the lists, only what has changed is fetched. The user _apt must reach them.
    const fetch = `chmod 755 "$t" && mkdir -p "$t/lists/partial" && { cp -p "$R"/var/lib/apt/lists/*_* "$t/lists" 2>/dev/null; ${update} ${own}; } &&`;
    return `printf '%s\\n' ${shellWord(APT_SETTINGS)} >"$t/conf" && ${update === undefined ? "" : fetch} ${upgrade} -s ${own}`;
  }
  const [, dnf, options] = DNF.exec(words) ?? [];
  if (dnf === undefined) return undefined;
  const folders = ["cachedir", "system_cachedir", "logdir", "persistdir"].map(
    (key) => `--setopt=${key}="$t"`,
  );
  // By default, dnf skips a repository that does not answer. 100 says that there are updates.
  return `${dnf} -q --setopt='*.skip_if_unavailable=0' ${folders.join(" ")} check-update${options}; case $? in 0) ;; 100) echo ${MARK} some;; *) false;; esac`;
}

function packagesIn(output: string): string[] {
  if (output.includes(`${MARK} some`)) {
    // dnf 4 breaks the line after a long name.
    const rows = output.replace(/^Obsoleting.*/ms, "").matchAll(/^(\S+)\.\w+\s+(\d\S*)\s+\S+ *$/gm);
    const packages = [...rows].map(([, name, version]) => `${name} ${version}`);
    return packages.length > 0 ? packages : ["packages that replace others"];
  }
  const changes = new Map<string, string>();
  for (const [, verb, name = "", from, to] of output.matchAll(
    /^(Inst|Remv|Conf) (\S+)(?: \[(\S+)\])?(?: \((\S+))?/gm,
  )) {
    if (verb === "Remv") changes.set(name, `${name} (removed)`);
    else if (!changes.has(name))
      changes.set(name, `${name} ${from === undefined ? "" : `${from} → `}${to}`);
  }
  return [...changes.values()];
}

/** Undefined unless the command is a plain upgrade by apt or dnf, because any other may have more to do. */
export async function readPending(host: DrivenHost, command: string): Promise<Pending | undefined> {
  const dryRun = dryRunOf(command);
  if (dryRun === undefined) return undefined;
  const output = await host.ask(`export LC_ALL=C; exec 2>&1
t=$(mktemp -d "$R/var/tmp/orrery-pending-XXXXXX") || exit; trap 'rm -rf "$t"' EXIT; trap exit HUP PIPE TERM
{ ${dryRun}; } </dev/null && echo ${MARK} listed`);
  if (typeof output !== "string") return { unknown: output.message };
  if (output.includes(`${MARK} listed`)) return { packages: packagesIn(output) };
  return { unknown: host.quotable(patchErrorIn(output)) };
}
