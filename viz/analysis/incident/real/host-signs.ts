import { MINUTE } from "../../../../core/kernel/index.js";
import { formatDuration, numberOf } from "../../../../core/view/index.js";
import { factsBack, type LoggedFact, type Timeline } from "../../timeline/index.js";
import type { Harm, Sign } from "../rules/sign.js";
import { UNCLEAN, whyBootEnded } from "./host-boots.js";
import { around, isRecent, said } from "./host-facts.js";
import { isImported } from "./imported.js";
import { listedConditions } from "./listed.js";

/** A node that is back within this time has only rebooted or restarted its kubelet. */
const NOT_READY_MAX = 10 * MINUTE;

/** A boot has checked its file systems within this time. */
const BOOT_MAX = 15 * MINUTE;

/** Runs have some of the same facts, but their measures find the outage itself. */
function sign(kind: string, harm: Sign["harm"]): Sign {
  return {
    kinds: [kind],
    harm: (fact, timeline) => (isImported(timeline) ? harm(fact, timeline) : null),
  };
}

function condition(name: string, harm: Sign["harm"]): Sign {
  return sign("node.condition", (fact, timeline) => {
    if (fact.data.condition !== name || fact.data.holds !== true) return null;
    // A list also tells that the condition lasts, and so has its own problem.
    const isListed = listedConditions(timeline).some(
      ({ host, data }) => host === fact.host && data.condition === name,
    );
    return isListed ? null : harm(fact, timeline);
  });
}

function crash(fact: LoggedFact, timeline: Timeline): Harm | null {
  if (!["panic", "crash"].includes(said(fact, "reason"))) return null;
  const { text, cause } = whyBootEnded(timeline, fact);
  const evidence = cause?.facts.find(({ kind }) => kind === "node.fenced");
  return {
    cause: cause?.kind ?? "unknown",
    oneOf: cause?.oneOf,
    evidence,
    text: `${fact.host} ${text}`,
  };
}

/** A file system may need recovery after an orderly shutdown too. It counts only if the log lacks the boot before. */
function uncleanBoot(fact: LoggedFact, timeline: Timeline): Harm | null {
  const { host, index } = fact;
  const [down] = factsBack(timeline, ["host.down"], index, { host });
  // journald says the same when only its own process was killed.
  const isRestart = around(timeline, fact, ["host.out-of-memory", "systemd.unit"], MINUTE).some(
    ({ kind, fields }) =>
      kind === "host.out-of-memory" ||
      (fields.unit === "systemd-journald.service" && fields.active === "failed"),
  );
  const isEarly = around(timeline, fact, ["log.began"], BOOT_MAX).length > 0;
  if (down !== undefined || isRestart || !isEarly) return null;
  return {
    cause: "unclean-reboot",
    oneOf: UNCLEAN,
    text: `${host} had gone down without a shutdown`,
  };
}

function etcdTimeout(text: string, isMinor: boolean): Sign["harm"] {
  return (fact, timeline) => {
    if (isMinor && !isRecent(timeline, fact)) return null;
    const isLate = /time(?:d )?out|deadline|unavailable/i.test(said(fact, "reason"));
    const harm = { text: `fleet on ${fact.host} ${text}` };
    return isLate
      ? { ...harm, cause: "etcd-timeout", because: "etcd did not answer in time" }
      : { ...harm, cause: "unknown" };
  };
}

/** Harmful facts of hosts, the most harmful first. */
export const HOST_SIGNS: readonly Sign[] = [
  sign("host.down", crash),
  sign("host.disk-error", () => ({ cause: "disk-error" })),
  sign("host.out-of-memory", () => ({ cause: "oom-kill" })),
  condition("DiskPressure", () => ({ cause: "disk-pressure" })),
  sign("host.disk-full", (fact) => ({
    cause: "disk-full",
    text: `${said(fact, "program") || "a program"} could not write on ${fact.host}`,
    because: "its disk was full",
  })),
  sign("host.kernel-bug", (fact) => ({
    // The kernel survives a stall, and most of what it calls a bug.
    cause: /Oops|BUG at|protection fault|unable to handle|NULL pointer/i.test(said(fact, "message"))
      ? "kernel-panic"
      : "unknown",
  })),
  sign("host.unclean-boot", uncleanBoot),
  condition("RuntimeHung", (fact) => ({
    cause: "container-runtime-hung",
    text: `the kubelet on ${fact.host} could not manage its pods`,
    because: `the container runtime had not answered for ${formatDuration(numberOf(fact.data, "stalled"))}`,
  })),
  sign("host.settings-rejected", (fact) => ({
    cause: "bad-configuration",
    text: `${said(fact, "unit") || said(fact, "program") || "a program"} did not start on ${fact.host}`,
    because: `its settings were refused: "${said(fact, "message")}"`,
  })),
  sign("systemd.cycle-broken", () => ({ cause: "ordering-cycle" })),
  sign("host.emergency", () => ({ cause: "unknown" })),
  sign("fleet.presence-lost", etcdTimeout("could not renew its registration", false)),
  sign("fleet.engine-lost", etcdTimeout("lost the lease of the engine", true)),
  sign("fleet.request-failed", etcdTimeout("could not schedule units", true)),
  sign("update.engine-missing", (fact, timeline) =>
    isRecent(timeline, fact)
      ? {
          cause: "update-engine-not-running",
          text: `locksmithd could not start on ${fact.host}`,
          because: "update_engine did not run",
        }
      : null,
  ),
  // Only earlier releases wrote hints.
  sign("log.problem", (fact, timeline) =>
    isRecent(timeline, fact) ? { cause: said(fact, "cause"), hosts: [] } : null,
  ),
  condition("MemoryPressure", () => ({ cause: "unknown" })),
  condition("NotReady", (fact, timeline) => {
    const later = around(timeline, fact, ["node.condition"], 0, NOT_READY_MAX);
    const isBack = later.some(
      ({ data, fields }) => fields.condition === "NotReady" && data.holds === false,
    );
    return isBack && !isRecent(timeline, fact) ? null : { cause: "unknown" };
  }),
  sign("host.down", (fact, timeline) =>
    isRecent(timeline, fact) &&
    fact.data.reason === "unexplained-reboot" &&
    whyBootEnded(timeline, fact).cause === undefined
      ? { cause: "unknown", text: `${fact.host} rebooted, and these lines show no shutdown` }
      : null,
  ),
  sign("node.rebooted", (fact, timeline) =>
    isRecent(timeline, fact) ? { cause: "unknown" } : null,
  ),
];
