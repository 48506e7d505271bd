import { formatDuration, printable } from "../../text/words/index.js";
import { textsOf } from "../fields.js";
import { because, lookUp, plain, type Reader, type Row } from "./row.js";

const CONDITIONS: Readonly<Record<string, readonly [holds: string, over: string]>> = {
  NotReady: ["was not ready", "was ready"],
  DiskPressure: ["was short of disk space", "had enough disk space"],
  MemoryPressure: ["was short of memory", "had enough memory"],
  Cordoned: ["was cordoned", "was uncordoned"],
};

function conditionSentence({ host, data, text, number }: Reader): string {
  if (text("condition") === "RuntimeHung")
    return `the container runtime on ${host} had not answered for ${formatDuration(number("stalled"))}`;
  const words = lookUp(CONDITIONS, text("condition"))?.[data.holds === false ? 1 : 0];
  return `${host} ${words ?? `had the condition ${text("condition")}`}`;
}

/** Facts that only the logs of real hosts have, because no fault of the simulator causes them. */
export const REAL_HOSTS = {
  "cluster.listed": {
    about: "A file of a bundle lists nodes or pods",
    sentence: ({ text }) => `the state in ${text("file")} was saved`,
  },
  "drain.blocked": {
    about: "A pod could not be evicted from a node",
    sentence: ({ data, text }) =>
      data.budget === true
        ? `a disruption budget refused the eviction of ${text("pod") || "a pod"}`
        : `a drain failed${because(text("reason"))}`,
  },
  "drain.finished": plain("All pods have left a node"),
  "drain.started": {
    about: "The pods of a node began to be evicted",
    sentence: ({ host }) => `the drain of ${host} began`,
  },
  "drain.undone": plain("A node was uncordoned after a drain"),
  "fleet.request-failed": {
    about: "etcd did not answer a request of fleetd in time",
    sentence: ({ host, text }) => `a request of fleet on ${host} to etcd failed: ${text("reason")}`,
  },
  "host.clock-set": plain("The clock of a host was set"),
  "host.emergency": {
    about: "A boot did not finish, and opened the emergency shell",
    sentence: ({ host }) => `the boot of ${host} ended in emergency mode`,
  },
  "host.kernel-bug": {
    about: "The kernel reported an oops or a lockup",
    sentence: ({ host, text }) => `the kernel of ${host} reported "${text("message")}"`,
  },
  "host.unclean-boot": {
    about: "A boot found that the one before had not shut down",
    sentence: ({ host }) => `${host} found that it had not been shut down`,
  },
  "journal.suppressed": plain("journald dropped messages of a unit that wrote too many"),
  "node.condition": {
    about: "A condition of a Kubernetes node changed",
    sentence: conditionSentence,
  },
  "node.rebooted": {
    about: "The kubelet found that its node has rebooted",
    sentence: ({ host }) => `${host} had rebooted`,
  },
  "pod.not-ready": {
    about: "A bundle lists a pod as not ready since this time, or since before its logs",
    sentence: ({ text }) => `pod ${text("pod")} was not ready${because(text("reason"))}`,
  },
  "reboot.blocked": {
    about: "kured put off a reboot because of alerts or pods",
    sentence: ({ text }) => `kured put off the reboot${because(text("reason"))}`,
  },
  "update.engine-missing": {
    about: "locksmithd could not reach update_engine",
    sentence: ({ host }) => `locksmithd found no update_engine on ${host}`,
  },
} as const satisfies Readonly<Record<string, Row>>;

/** The sentence of `systemd.cycle-broken`. */
export function cycleSentence({ host, data, text }: Reader<"unit">): string {
  const cycle = printable(textsOf(data, "cycle").join(", "));
  const did = text("unit") === "" ? "found" : `did not start ${text("unit")}, to break`;
  return `systemd on ${host} ${did} an ordering cycle${cycle && ` of ${cycle}`}`;
}
