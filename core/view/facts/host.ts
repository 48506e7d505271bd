import { UNREACHABLE } from "../../operate/status/index.js";
import { counted, formatDuration, formatTime, printable } from "../../text/words/index.js";
import { fieldsOf, numberOf, textOf } from "../fields.js";
import { DAEMONS } from "./daemons.js";
import { cycleSentence } from "./real-hosts.js";
import { because, lookUp, plain, type Rows } from "./row.js";
import { TROUBLES } from "./troubles.js";

const SLOT_CHANGES: Readonly<Record<string, string>> = {
  "mark-good": "was marked good",
  "mark-bad": "was marked bad",
  activate: "was chosen for the next boot",
};

export { UNREACHABLE };

/** Why a real host counts as down: its registration in etcd has ended. */
export const GONE = "registration-expired";

const DOWN: Readonly<Record<string, string>> = {
  "power-loss": "lost power",
  "power-off": "was switched off",
  reboot: "rebooted",
  "unexplained-reboot": "had booted again, after a reboot or a crash",
  crash: "had gone down without a shutdown",
  panic: "panicked",
  "no-bootable-slot": "found no OS slot that boots",
  "broken-image": "could not boot the image in its OS slot",
  "ignition-failed": "stopped in the emergency shell, because Ignition failed",
  [UNREACHABLE]: "could not be reached any more",
  [GONE]: "no longer renewed its registration in etcd",
};

/** What a defect of a release does to a unit. */
const DEFECTS: Readonly<Record<string, string>> = {
  "crash-peers": "sent what makes other members crash",
  poisoned: "crashed because of what another member sent",
  crash: "crashed because of a defect in its release",
  hang: "hung because of a defect in its release",
  exit: "ended because of a defect in its release",
};

/** Facts of a host itself, of coreos-cloudinit and of systemd. */
export const HOST: Rows<"host" | "cloudinit" | "criu" | "status" | "systemd"> = {
  ...TROUBLES,
  "cloudinit.waiting": plain("coreos-cloudinit has waited a minute for the job of a unit"),
  "criu.dumped": {
    about: "The memory of a unit's process is on the disk, and the process has ended",
    sentence: ({ host, text }) => `${text("unit")} on ${host} was dumped to the disk`,
  },
  "criu.failed": {
    about: "The dump or the restore of a unit failed, so its memory is lost",
    sentence: ({ host, text }) =>
      `the ${text("step")} of ${text("unit")} on ${host} failed${because(text("reason"))}`,
  },
  "criu.frozen": {
    about: "The process of a unit stands still for its checkpoint",
    sentence: ({ host, text }) => `${text("unit")} on ${host} was frozen for its checkpoint`,
  },
  "criu.restored": {
    about: "The process of a unit goes on from its checkpoint",
    sentence: ({ host, number, text }) =>
      `${text("unit")} on ${host} was restored after a pause of ${formatDuration(number("paused"))}`,
  },
  "host.cloud-config": plain("coreos-cloudinit applied the cloud-config, or failed"),
  "host.data-damaged": plain("A daemon cannot read its data and exits"),
  ...DAEMONS,
  "host.daemon-threw": {
    about: "The code of a plugin's daemon threw, or broke a rule for machines",
    sentence: ({ host, text }) =>
      `the daemon ${text("program")} on ${host} failed, ${text("message")}`,
  },
  "host.defect": {
    about: "A defect of the running release was triggered",
    sentence: ({ host, text }) => {
      const what = lookUp(DEFECTS, text("defect"));
      return `${text("unit")} on ${host} ${what ?? `suffered from its release (${text("defect")})`}`;
    },
  },
  "host.down": {
    about: "A host lost power, panicked, could not boot or finished its shutdown",
    line: ({ text }) => text("reason"),
    sentence: ({ host, data, text }) =>
      // A real log has no line for a crash, so the last line before it is cited.
      "source" in data && text("reason") === "crash"
        ? `${host} logged nothing after this, and went down without a shutdown`
        : `${host} ${lookUp(DOWN, text("reason")) ?? `went down (${text("reason")})`}`,
  },
  "host.etcd-data": {
    about: "etcd's data directory was deleted, or a backup was restored into it",
    line: ({ text }) => text("change"),
    sentence: ({ host, text }) => `the data directory of etcd on ${host} was ${text("change")}`,
  },
  "host.ignition": {
    about: "Ignition applied its config at the first boot, failed, or waits for a source",
    line: ({ text }) => [text("result"), text("detail")].filter((part) => part !== "").join(": "),
    sentence: ({ host, text }) =>
      text("result") === "applied"
        ? `Ignition set up ${host}`
        : `Ignition on ${host} ${text("result") === "failed" ? "failed" : "retries for ever"}: ${text("detail")}`,
  },
  "host.install-failed": {
    about: "An installation that a rollout started has failed",
    line: ({ text }) => `${text("version")}: ${text("error")}`,
    sentence: ({ host, text }) => `${host} could not install ${text("version")}: ${text("error")}`,
  },
  "host.not-modelled": plain("A unit started a program that is not modelled and does nothing"),
  "host.powering-off": {
    about: "A shutdown began, after which the host stays off",
    line: ({ text }) => text("reason"),
  },
  "host.rebooting": {
    about: "A shutdown began, after which the host boots again",
    line: ({ text }) => text("reason"),
    sentence: ({ host, text }) =>
      `${host} began to ${text("method") || "reboot"}${because(text("reason"))}`,
  },
  "host.settings-rejected": {
    about: "A daemon rejects its settings and exits",
    sentence: ({ host, text }) =>
      `${text("program") || text("unit")} on ${host} refused its settings`,
  },
  "host.slot-changed": {
    about: "A rollout wrote, marked or activated an OS slot, or `start` set the slots",
    line: ({ text }) => `${text("change")} ${text("slot")}, ${text("version") || "empty"}`,
    sentence: ({ host, text }) =>
      `the slot ${text("slot")} of ${host}, with ${text("version") || "no release"}, ${lookUp(SLOT_CHANGES, text("change")) ?? "was changed"}`,
    isMinor: () => true,
  },
  "host.slot-chosen": {
    about: "An operator made the boot loader prefer an OS slot",
    line: ({ text }) => `${text("slot")}, ${text("version") || "empty"}`,
  },
  "host.systemctl": {
    about: "A process of a unit, or an operator who works on etcd, ran systemctl to change a unit",
    line: ({ text }) =>
      `${text("by") || "operator"}: ${text("verb")} ${text("unit")}${because(text("error"))}`,
    sentence: ({ host, text }) =>
      `${text("by") || "an operator"} on ${host} ran \`systemctl ${text("verb")} ${text("unit")}\`${text("error") && `, which failed${because(text("error"))}`}`,
  },
  "host.up": {
    about: "A host booted the kernel of an OS slot",
    line: ({ text }) =>
      `${text("boot") && `boot ${text("boot")}, `}OS ${text("version")}${text("slot") && ` from slot ${text("slot")}`}`,
    sentence: ({ host, data, text }) =>
      data.running === true
        ? `${host} ${data.again === true ? "answered again, without a reboot" : "was running when its log began"}`
        : `${host} booted ${text("version") || (data.kernel ? `Linux ${printable(textOf(data, "kernel"))}` : "")}`.trimEnd(),
  },
  "status.gap": {
    about: "No host was observed for a time, so what happened in it is unknown",
    line: ({ number }) => `since ${formatTime(number("since"))}`,
    sentence: ({ number }) => `nothing was observed since ${formatTime(number("since"))}`,
  },
  "status.missing": {
    about: "A real host gave no status, so its state is unknown until the next `status.seen`",
    line: ({ text }) => text("error"),
    sentence: ({ host, text }) => `${host} gave no status: ${text("error")}`,
  },
  "status.seen": {
    about: "The whole status of a real host, whenever it has changed",
    line: ({ data }) =>
      printable(["os", "version"].map((key) => textOf(fieldsOf(data.status), key)).join(" ")),
    sentence: ({ host, data }) =>
      `${host} answered with a new status, on ${printable(textOf(fieldsOf(data.status), "version")) || "an unknown version"}`,
    isMinor: () => true,
  },
  "systemd.cycle-broken": {
    about: "systemd dropped a job to break an ordering cycle",
    sentence: cycleSentence,
  },
  "systemd.job": {
    about: "A job of systemd ended",
    line: ({ text }) => `${text("job")} ${text("unit")}: ${text("result")}`,
    sentence: ({ host, text }) =>
      `the ${text("job")} job of ${text("unit")} on ${host} ended: ${text("result")}`,
    isMinor: ({ text }) => text("result") === "done",
  },
  "systemd.reloaded": plain("systemd read its unit files again"),
  "systemd.unit": {
    about: "The state of a unit changed",
    line: ({ text }) => {
      const result = ["", "success"].includes(text("result")) ? "" : `, ${text("result")}`;
      return `${text("unit")} ${text("active")} (${text("sub")})${result}`;
    },
    sentence: ({ host, data, text }) => {
      const [unit, active] = [text("unit"), text("active")];
      const failures = numberOf(data, "failures");
      if (failures > 1)
        return `systemd gave up on ${unit} on ${host} after ${counted(failures, "failure")}`;
      if (failures === 1) return `systemd gave up on ${unit} on ${host}`;
      const result = text("result") && ` (${text("result")})`;
      const failed = `${unit} failed on ${host}${result}`;
      if (active === "failed") return failed;
      if (active === "active") return `${unit} ran on ${host}`;
      if (active === "inactive" || active === "deactivating") return `${unit} stopped on ${host}`;
      return text("sub") === "auto-restart"
        ? `${failed}, and systemd restarts it`
        : `${unit} was starting on ${host}`;
    },
  },
  "systemd.unit-file-ignored-line": plain("systemd ignored a line of a unit file"),
  "systemd.unsupported": plain("A unit uses a feature of systemd that is not modelled"),
};

/** Whether the reason of `host.down` is a reboot. */
export const isReboot = (reason: string): boolean => /reboot/.test(reason);

/** Whether an error of systemd says that a unit is masked. */
export const isMasked = (error: string): boolean => error.endsWith("UnitMasked");

/** An error of systemd without its D-Bus name and its full stop. */
export const withoutErrorName = (error: string): string =>
  error.replace(/\borg\.freedesktop\.\S+: /, "").replace(/\.$/, "");
