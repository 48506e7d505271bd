import { MINUTE, type Micros } from "../../kernel/index.js";
import { isNewer } from "../../rules/policy/index.js";
import { groupBy } from "../../text/words/index.js";
import { holdsLock } from "./facts.js";
import { leftovers } from "./rollout-trace.js";
import {
  bootedSlot,
  fallbackSlot,
  type HostStatus,
  isUnconfirmed,
  type MemberTrouble,
} from "./status.js";
import { PART_NAMES, type StatusPart } from "./unread.js";

/** Something that does no harm yet, or that nobody would notice. Hosts with the same text share a warning. */
export interface Warning {
  /** The kind of the warning, for scripts. */
  readonly kind:
    | "no-quorum"
    | "no-leader"
    | "no-margin"
    | "lock-holder-gone"
    | "lock-not-released"
    | "lock-overfull"
    | "same-machine-id"
    | "same-host"
    | "member-down"
    | "member-trouble"
    | "alarm"
    | "rollout-left"
    | "never-marked-good"
    | "booted-slot-bad"
    | "fell-back"
    | "install-failed"
    | "agent"
    | "failed-units"
    | "next-boot"
    | "node"
    | "drain"
    | "unknown";
  /** The hosts that it concerns. */
  readonly hosts: readonly string[];
  /** The warning in words. */
  readonly text: string;
}

/** A host that has run this long should have marked its boot good, and released its lock. */
const SETTLED: Micros = 10 * MINUTE;

/** The version of a bad slot that is newer than the running one; null if there is none. */
export function failedVersion({ slots, version, isInstalling }: HostStatus): string | null {
  const isAhead = (other: string | null) => other !== null && isNewer(other, version);
  const bad = slots.find((slot) => slot.state === "bad" && !slot.isBooted && isAhead(slot.version));
  return isInstalling ? null : (bad?.version ?? null);
}

const TROUBLES: Readonly<Record<MemberTrouble, string>> = {
  behind: "the etcd member is behind its leader, so it counts as down",
  "no-read":
    "the etcd member fails a linearizable read, so it counts as down. It is behind, or cut off from the quorum",
};

type Texts = string | readonly string[] | false;

function missingMark(status: HostStatus): Texts {
  const fallback = fallbackSlot(status);
  // Without its journal, RAUC shows `mark-bad booted` like a trial, so this warning doesn't wait.
  if (fallback !== undefined && status.system === "rauc" && status.phase !== "starting") {
    return `this boot was never marked good, or was marked bad, so a reboot would fall back to ${fallback.version ?? fallback.name}. To stay, run \`rauc status mark-good\``;
  }
  if (!isUnconfirmed(status) || status.uptime <= SETTLED) return false;
  return status.isUnmarked === true
    ? "RAUC's journal has no mark-good for this boot. If the boot loader counts attempts, a later reboot falls back"
    : "this boot was never marked good, so a reboot may fall back";
}

const OF_HOST: readonly (readonly [Warning["kind"], (status: HostStatus) => Texts])[] = [
  [
    "lock-not-released",
    (status) =>
      holdsLock(status) &&
      !status.needsReboot &&
      status.uptime > SETTLED &&
      "the reboot lock is still held, long after the boot. No other host can use this place",
  ],
  ["member-down", ({ etcd }) => etcd?.role === "down" && "the etcd member does not answer"],
  ["member-trouble", ({ etcd }) => etcd?.trouble !== undefined && TROUBLES[etcd.trouble]],
  ["rollout-left", leftovers],
  ["never-marked-good", missingMark],
  [
    "booted-slot-bad",
    (status) =>
      bootedSlot(status)?.state === "bad" &&
      "the running slot is marked bad, so a reboot leaves it",
  ],
  [
    "fell-back",
    (status) => {
      const version = failedVersion(status);
      return (
        version !== null &&
        `${version} is installed but marked bad, so there is no slot to fall back to`
      );
    },
  ],
  ["install-failed", ({ installError: e }) => e !== "" && `the last installation failed: ${e}`],
  [
    "agent",
    ({ agents }) => agents.flatMap(({ name, trouble }) => (trouble ? `${name}: ${trouble}` : [])),
  ],
  ["failed-units", ({ failedUnits: u }) => u.length > 0 && `failed units: ${u.join(", ")}`],
  [
    "next-boot",
    ({ bootRisks = [] }) =>
      bootRisks.map(({ name, reason }) => `before a reboot: ${name} ${reason}`),
  ],
  [
    "unknown",
    ({ unread = {} }) =>
      Object.entries(unread).map(
        ([part, reason]) => `${PART_NAMES[part as StatusPart]} not known (${reason})`,
      ),
  ],
];

/** The warnings about single hosts, the most urgent kind first. */
export function hostWarnings(statuses: readonly HostStatus[]): Warning[] {
  const twins = [...groupBy(statuses, ({ machineId }) => machineId)]
    .filter(([id, same]) => id !== "" && new Set(same.map(({ bootId }) => bootId)).size > 1)
    .map(([, same]): Warning => {
      const text = "they have the same machine ID, so locks and update services see one host";
      return { kind: "same-machine-id", hosts: same.map(({ name }) => name), text };
    });
  const aliases = [...groupBy(statuses, ({ machineId, bootId }) => `${machineId} ${bootId}`)]
    .filter(([, same]) => same.length > 1)
    .map(([, same]): Warning => {
      const text = "these are names of the same host. List it once";
      return { kind: "same-host", hosts: same.map(({ name }) => name), text };
    });
  const own = OF_HOST.flatMap(([kind, textsOf]) => {
    const found = statuses.flatMap((status) =>
      [textsOf(status) || []].flat().map((text) => ({ text, host: status.name })),
    );
    return [...groupBy(found, ({ text }) => text)].map(
      ([text, same]): Warning => ({ kind, hosts: same.map(({ host }) => host), text }),
    );
  });
  return [...aliases, ...twins, ...own];
}
