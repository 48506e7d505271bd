import { shellWord } from "../../clients/ssh/index.js";
import { AGENT_SCRIPT, AGENT_UNITS } from "./agents.js";
import { baselineScript, NETWORK_SCRIPT, UNIT_SCRIPT } from "./baseline/index.js";
import { EMBEDDING_UNITS, ETCD_UNITS } from "./etcd.js";
import { ETCD_SCRIPT, moveLeaderCalls } from "./etcd-script.js";
import { INHIBITOR_SCRIPT } from "./inhibitors.js";
import { MARK } from "./look.js";
import { NEXT_BOOT_SCRIPT } from "./next-boot/index.js";
import { preamble, TRACE_SCRIPT } from "./state-folder.js";
import { SYSTEMS } from "./systems/index.js";
import { TIMER_PATTERNS } from "./timers.js";
import { GUARD_UNIT, UNIT_PROPERTIES } from "./units.js";

export interface ScriptOptions {
  /** The limit for the whole look. Default: 10 s. */
  readonly timeoutMs?: number | undefined;
  /** Names or patterns of units to read, besides those of etcd and the agents. */
  readonly units?: readonly string[] | undefined;
  /** Whether to read its baseline and its packages too. */
  readonly baseline?: boolean | undefined;
  /** Whether to compare what runs with what the next boot would start. */
  readonly nextBoot?: boolean | undefined;
  /** The stamp of a list of packages that need not be read again. */
  readonly knownPackages?: string | undefined;
  /** Whether to try `sudo -n`. Default: true. */
  readonly sudo?: boolean | undefined;
  /** The ID of a boot whose predecessor's end is known, so that the journal need not be read again. */
  readonly knownBoot?: string | undefined;
  /** Where rollouts keep note and claim; null to find that folder. Absent: they are not read. */
  readonly stateDir?: string | null | undefined;
  /** The folder that stands for `/`. */
  readonly root?: string | undefined;
}

/** The limit for one command. It is a fraction of the look's, so that a service that hangs doesn't make its host silent. */
const partSeconds = (timeoutMs = 0): number => Math.max(4, Math.floor(timeoutMs / 4_000));

/** `part` leaves the output of its command in `$out`. */
const FUNCTIONS = `export LC_ALL=C SYSTEMD_PAGER= SYSTEMD_COLORS=0 PATH="$PATH:$R/usr/sbin:$R/sbin:$R/usr/lib/systemd"
have() { command -v "$1" >/dev/null 2>&1; }
any() { for f; do [ -e "$f" ] && return; done; false; }
pids() { grep -lsx "$1" "$R"/proc/[0-9]*/comm | sed 's,/comm$,,; s,.*/,,'; }
part() { echo "${MARK} $1"; shift; out=$($limit "$@" 2>&1); printf '%s\\n${MARK} %s\\n' "$out" $?; }`;

const HOST = `part uid id -u
part date date +%s
part boot cat "$R/proc/sys/kernel/random/boot_id"
[ "$out" = "$known" ] || { journalctl -q -b -1 -n 40 -o cat 2>/dev/null | sed -n -e '/^Reached target.*\\(Reboot\\|Shutdown\\|Power\\)/s/.*/orderly/p' -e '/^Journal stopped/s/.*/orderly/p' -e '$s/.*/read/p' | part shutdown cat; }
part uptime cat "$R/proc/uptime"
any "$R"/run/systemd/container && part container cat "$R/proc/1/stat"
part machine cat "$R/etc/machine-id"
cat "$R/usr/lib/os-release" "$R/etc/os-release" 2>/dev/null | part os grep -E '^(ID|VERSION_ID|IMAGE_VERSION|BUILD_ID)='
any "$R"/run/reboot-required "$R"/run/reboot-needed && { cat "$R/run/reboot-required.pkgs" 2>/dev/null | part reboot-required cat; }
part failed systemctl list-units --state=failed --plain --no-legend --full`;

/**
 * A script of POSIX `sh` that prints the status of a host. It needs no terminal, and changes nothing. It runs as root if `sudo`
 * asks for no password, and otherwise reads what the user may read.
 */
export function statusScript(options: ScriptOptions = {}): string {
  const { units = [], sudo = true, knownBoot = "", root = "", stateDir } = options;
  const names = [...ETCD_UNITS, ...EMBEDDING_UNITS, ...AGENT_UNITS, ...TIMER_PATTERNS, GUARD_UNIT]
    .map(shellWord)
    .join(" ");
  const show = `systemctl show -p ${UNIT_PROPERTIES} --`;
  const systems = SYSTEMS.map(
    ({ name, test, script }) => `if ${test}; then\npart system echo ${name}\n${script}\nel`,
  );
  const look = [
    `R=${shellWord(root)} known=${shellWord(knownBoot)}`,
    FUNCTIONS,
    `limit=; have timeout && limit='timeout ${partSeconds(options.timeoutMs)}'`,
    HOST,
    `${systems.join("")}se :; fi`,
    `part units ${show} ${names}`,
    ...(units.length > 0 ? [`part chosen ${show} ${units.map(shellWord).join(" ")}`] : []),
    ...(options.baseline ? [baselineScript(options.knownPackages ?? "")] : []),
    ...(options.nextBoot && !options.baseline ? [UNIT_SCRIPT, NETWORK_SCRIPT] : []),
    ...(options.nextBoot ? [NEXT_BOOT_SCRIPT] : []),
    AGENT_SCRIPT,
    INHIBITOR_SCRIPT,
    ETCD_SCRIPT,
    ...(stateDir === undefined ? [] : [preamble(stateDir, root) + TRACE_SCRIPT]),
    // Last, so that whatever a shutdown has ended is seen together with that shutdown.
    "part state systemctl is-system-running",
    "part end true",
  ].join("\n");
  if (!sudo) return look;
  // sudo logs its arguments, so the script is its input.
  return `look=${shellWord(`{ ${look}\n} </dev/null`)}
[ "$(id -u)" != 0 ] && printf %s "$look" | sudo -n sh 2>/dev/null || eval "$look"`;
}

/** A script that asks the host's member of etcd to hand its leadership over. It needs `$R`, prints nothing, and never fails. */
export function moveLeaderScript(successor: string): string {
  const script = [
    FUNCTIONS,
    "limit=; have timeout && limit='timeout 8'",
    moveLeaderCalls(successor),
  ];
  return `sh -c ${shellWord(script.join("\n"))} >/dev/null 2>&1 || true`;
}
