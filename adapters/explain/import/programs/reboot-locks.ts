import type { Program, Said } from "../program.js";
import { aboutDrainedNode, CORDONED } from "./drained-node.js";
import { quoted, quoting, row } from "./said.js";

function locksmithStatus({ status = "", version = "" }: Readonly<Record<string, string>>): Said {
  return { kind: "update.status", data: { status, version: version === "0.0.0.0" ? "" : version } };
}

/** The reboot manager of Container Linux and Flatcar, and the output of `locksmithctl status`. */
export const LOCKSMITHD: Program = {
  name: "locksmithd",
  tags: /^locksmith(?:d|ctl)$/,
  messages: [
    row(/locksmithd starting .*strategy="?(?<strategy>[\w-]*)/, "locksmith.state", {
      state: "running",
    }),
    {
      match: /CurrentOperation="?UPDATE_STATUS_(?<status>\w+)"? NewVersion=(?<version>\S*)/,
      says: locksmithStatus,
    },
    row(/^Waiting for \S+ to reboot/, "lock.waiting", { reason: "window" }),
    row(
      /Failed to (?:acquire|set up) lock: (?<reason>.*?)(?:\. Retrying in \S+)?$/,
      "lock.waiting",
    ),
    row(/(?:Error locking|^Error initializing etcd client): (?<reason>.*)/, "lock.waiting"),
    {
      match: /Unlocking old locks failed: (?<error>.*?)(?:\. Retrying in \S+)?$/s,
      says: ({ error = "" }) => ({
        kind: "lock.waiting",
        data: { reason: `release: ${quoted(error)}` },
      }),
    },
    row("Logins detected, delaying reboot", "locksmith.state", { state: "login-delay" }),
    row("Reboot sent. Going to sleep", "host.rebooting", { reason: "update" }),
    row("Unlocked existing lock for this machine", "lock.released"),
    quoting(
      /Cannot get update engine status|Error initializing update1 client/,
      "update.engine-missing",
    ),
    row(/^Available: 0$/, "lock.semaphore"),
    row(/^(?<machine>[0-9a-f]{32})$/, "lock.holder"),
    {
      match:
        /reboot window|^Reboot window|window begins at|locksmithd is exiting|^(?:Available|Max): \d+$|^MACHINE ID$/,
    },
  ],
};

/** The reboot daemon of Kubernetes, and `kubectl drain`, whose messages it repeats. */
export const KURED: Program = {
  name: "kured",
  tags: /^(?:kured|kubectl|machine-config-|update-agent)/,
  messages: [
    row(/^Node ID: (?<node>\S+)/, "kured.started"),
    row(/^Reboot blocked: (?<reason>.+)/, "reboot.blocked"),
    row(/^Reboot required,? (?:but )?blocked/, "reboot.blocked"),
    row(/^Reboot required/, "update.status", { status: "UPDATED_NEED_REBOOT" }),
    row(/Lock already held: (?<holder>[\w.-]+)/, "lock.waiting", { reason: "the lock is taken" }),
    row(/Error (?:acquiring|testing) lock: (?<reason>.+)/, "lock.waiting"),
    row(/^(?:Acquired reboot lock|Holding lock)/, "lock.acquired"),
    row(/^Releasing lock/, "lock.released"),
    row(/^Draining node (?<node>\S+)/, "drain.started"),
    CORDONED,
    ...[
      row(
        /error when evicting pods?[/ ]\\?"(?<pod>[^"\\]+).*?: (?<reason>Cannot evict pod as it would violate|.*more than one PodDisruptionBudget).*/,
        "drain.blocked",
        { budget: true },
      ),
      row(/Cannot evict pod as it would violate the pod's disruption budget/, "drain.blocked", {
        budget: true,
      }),
      row(
        /(?:Error draining|unable to drain node) "?(?<node>[\w.-]+)"?(?:[:,]| due to error:) ?(?<reason>.*)/s,
        "drain.blocked",
      ),
      row(
        /error when (?:evicting|waiting for) pods?[/ ]"(?<pod>[^"]+).*: (?<reason>global timeout reached.*)/,
        "drain.blocked",
      ),
      row(/^node\/(?<node>\S+) drained/, "drain.finished"),
    ].map(aboutDrainedNode),
    row(
      /^(?:Commanding reboot|Triggering reboot for node|Running command: .*reboot.* for node)/,
      "host.rebooting",
      { reason: "update" },
    ),
    row(/^Uncordoning node (?<node>\S+)/, "drain.undone"),
    {
      match:
        /^(?:Reboot not required|Waiting for reboot|evicting pod |pod\/\S+ evicted|Kubernetes Reboot Daemon|Lock Annotation|Reboot (?:Sentinel|schedule|command)|Blocking Pod Selectors)/,
    },
  ],
};
