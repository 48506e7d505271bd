import type { Micros } from "../../../core/kernel/index.js";
import {
  type ClusterView,
  capitalised,
  HAS,
  type HostView,
  hostsOfFault,
  ITS,
  isDaemonLog,
  isTerminated,
  printable,
  RUNS,
  says,
  UPDATE_AGENT,
  WAS,
} from "../../../core/view/index.js";
import { isRebootOfDaemon, ServiceHistory, type Timeline } from "../timeline/index.js";
import { explainBottlerocket, explainZincati, familyOf } from "./agent.js";
import type { Cause, Explanation } from "./explanation.js";
import { Inquiry } from "./inquiry.js";
import { holdupOf } from "./kubernetes.js";
import { explainReboot } from "./reboot.js";
import { explainServed } from "./served.js";
import { explainUpdate } from "./update.js";

/**
 * Says why a host has not updated its OS, or not rebooted into the update, by a moment of the log. Null if the log
 * doesn't know the host. In the log of an update service, `name` is the host's id.
 */
export function explainHost(timeline: Timeline, name: string, at: Micros): Explanation | null {
  const history = ServiceHistory.of(timeline);
  if (history !== null) return explainServed(timeline, history, name, timeline.seekTime(at));
  const view = timeline.at(timeline.seekTime(at));
  const host = view.hosts.find((one) => one.name === name);
  if (host === undefined) return null;
  const inquiry = new Inquiry(timeline, name, at);
  if (isDaemonLog(timeline.header)) {
    const next = "Leave out the host to see what its daemon did.";
    return inquiry.explain(says`${HAS} only the steps of a daemon in this log`, "", next);
  }
  if (host.power !== "up") return explainAbsence(inquiry, host, view);
  const agent = inquiry.lastWith(["host.unit-hung"], ({ fields }) =>
    UPDATE_AGENT.test(fields.unit),
  );
  const unit = agent?.fields.unit ?? "";
  if (agent !== null && (host.units.get(unit)?.since ?? Infinity) <= agent.at) {
    const why = `${unit} is active, but has stopped working`;
    return inquiry.explain(says`still ${RUNS} ${host.version}`, why, `Restart ${unit}.`, agent);
  }
  const holdup = holdupOf(timeline, name, at);
  if (holdup !== null) {
    const { facts, help, kind, text } = holdup;
    const state =
      host.updateStatus === "UPDATED_NEED_REBOOT"
        ? says`${HAS} installed ${host.updateVersion}, but ${HAS} not rebooted`
        : says`${HAS} not had ${ITS} reboot`;
    const next = help && `${capitalised(help)}.`;
    return { ...inquiry.explain(state, text, next, ...facts), isStuck: kind !== "busy" };
  }
  // The logs of one program, such as etcd, don't show that the host never asked for updates.
  const isUnseen =
    timeline.header.origin.program === "import" &&
    host.version === "" &&
    inquiry.last("update.checked", "update.status", "update.failed") === null;
  const family = familyOf(inquiry, name);
  if (isUnseen && family !== "fedora-coreos" && family !== "bottlerocket") {
    const next =
      "Add its whole journal, or leave out the host to see the problems that the logs show.";
    return inquiry.explain(says`${HAS} no update check in these logs`, "", next);
  }
  if (family === "fedora-coreos") return explainZincati(inquiry, host);
  if (family === "bottlerocket") return explainBottlerocket(inquiry, host);
  return host.updateStatus === "UPDATED_NEED_REBOOT"
    ? explainReboot(inquiry, host, view)
    : explainUpdate(inquiry, host);
}

const DOWN: Readonly<Record<string, Cause>> = {
  "power-loss": { it: "lost power" },
  "power-off": { it: says`${WAS} switched off` },
  panic: says`${ITS} kernel panicked`,
  reboot: { it: "reboots" },
  "no-bootable-slot": says`none of ${ITS} OS slots can boot`,
  "ignition-failed": says`Ignition failed at ${ITS} first boot`,
  "broken-image": says`the image in ${ITS} OS slot is broken`,
};

function explainAbsence(inquiry: Inquiry, host: HostView, view: ClusterView): Explanation {
  const { since } = host;
  const last = inquiry.last("host.down", "host.rebooting", "host.powering-off");
  if (isTerminated(host)) {
    const action = inquiry.lastAnywhere(["operator.action"], ({ fields }) => {
      return fields.do === "terminate";
    });
    return inquiry.explain(
      says`${WAS} removed for good at ${inquiry.time(since)}`,
      "",
      "",
      action,
      last,
    );
  }
  const ignition = inquiry.last("host.ignition");
  if (ignition !== null && ignition.fields.result !== "applied") {
    const verb = ignition.fields.result === "failed" ? "failed" : "retries a source for ever";
    const why = `Ignition ${verb} (${printable(ignition.fields.detail)})`;
    const next = "Correct its config or the source, and install the host again.";
    return {
      ...inquiry.explain(says`${HAS} not finished ${ITS} first boot`, why, next, ignition),
      isStuck: true,
    };
  }
  if (last === null) return inquiry.explain(says`${HAS} not booted yet`, "", "");
  const fault = inquiry.lastAnywhere(
    ["fault.begin"],
    ({ fields }) =>
      view.faults.some(({ id }) => id === fields.id) &&
      hostsOfFault(fields.fault, inquiry.timeline.names).includes(host.name),
  );
  const staged = inquiry.last("update.status");
  const isNew = staged !== null && staged.fields.status === "UPDATED_NEED_REBOOT";
  const reboot = inquiry.last("host.rebooting");
  const isOfDaemon =
    reboot !== null && host.power === "rebooting" && isRebootOfDaemon(inquiry.timeline, reboot);
  const led = isOfDaemon ? [...inquiry.ofDaemons(), reboot] : [];
  if (last.fields.reason === "reboot" && isNew) {
    const { version } = staged.fields;
    const why = inquiry.explain(
      says`${HAS} not come up since ${ITS} reboot into ${version} at ${inquiry.time(since)}`,
      "",
      familyOf(inquiry, host.name) === "fedora-coreos"
        ? "If that lasts, the version hangs at boot. Somebody has to select the old one in the boot menu."
        : "If that lasts, the version hangs at boot. Switch the host off and on: it then boots its old slot.",
      staged,
      reboot,
      fault,
      last,
      ...led,
    );
    return { ...why, isStuck: true };
  }
  const reason = DOWN[host.reason] ?? (host.reason || "the log doesn't say why");
  const state = says`${HAS} been down since ${inquiry.time(since)}`;
  if (isOfDaemon) {
    const why = `a daemon rebooted it (${reboot.fields.reason})`;
    return inquiry.explain(state, why, "", ...led, fault, last);
  }
  const next = "It can continue once it has power and boots.";
  return inquiry.explain(state, reason, next, inquiry.last("host.up"), fault, last);
}

/** Explains all hosts that wait for others, for a time or for an operator. */
export function explainStuckHosts(timeline: Timeline, at: Micros): Explanation[] {
  const { hosts } = timeline.at(timeline.seekTime(at));
  return hosts.flatMap(({ name }) => {
    const why = explainHost(timeline, name, at);
    return why?.isStuck === true ? [why] : [];
  });
}
