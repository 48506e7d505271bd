import type { Micros } from "../../core/kernel/index.js";
import { type ClusterView, type HostView, isTerminated, textOf } from "../../core/view/index.js";
import { isRebootOfDaemon, type Timeline } from "../timeline/index.js";
import { explainBottlerocket, explainZincati, familyOf } from "./agent.js";
import type { Explanation } from "./explanation.js";
import { Past } from "./past.js";
import { explainReboot } from "./reboot.js";
import { explainUpdate } from "./update.js";

/**
 * Says why a host has not updated its OS, or not rebooted into the update, by a moment of the log. Null if the log
 * doesn't know the host.
 */
export function explainHost(timeline: Timeline, name: string, at: Micros): Explanation | null {
  const view = timeline.at(timeline.seekTime(at));
  const host = view.hosts.find((one) => one.name === name);
  if (host === undefined) return null;
  const past = new Past(timeline, name, at);
  if (host.power !== "up") return explainAbsence(past, host, view);
  const family = familyOf(past, name);
  if (family === "fedora-coreos") return explainZincati(past, host);
  if (family === "bottlerocket") return explainBottlerocket(past, host);
  return host.updateStatus === "UPDATED_NEED_REBOOT"
    ? explainReboot(past, host, view)
    : explainUpdate(past, host);
}

const DOWN: Readonly<Record<string, string>> = {
  "power-loss": "it lost power",
  "power-off": "it was switched off",
  panic: "its kernel panicked",
  reboot: "it reboots",
  "no-bootable-slot": "none of its OS slots can boot",
  "broken-image": "the image in its OS slot is broken",
};

function explainAbsence(past: Past, host: HostView, view: ClusterView): Explanation {
  const { since } = host;
  const last = past.last("host.down", "host.rebooting", "host.powering-off");
  if (isTerminated(host)) {
    const action = past.lastAnywhere(["operator.action"], ({ data }) => {
      return textOf(data, "do") === "terminate";
    });
    return past.explain(`was removed for good at ${past.time(since)}`, "", "", action, last);
  }
  if (last === null) return past.explain("has not booted yet", "", "");
  const faults = view.faults.filter(({ text }) => text.split(/[ ,]/).includes(host.name));
  const fault = past.lastAnywhere(["fault.begin"], ({ data }) =>
    faults.some(({ id }) => id === textOf(data, "id")),
  );
  const staged = past.last("update.status");
  const isNew = staged !== null && textOf(staged.data, "status") === "UPDATED_NEED_REBOOT";
  const reboot = past.last("host.rebooting");
  const { timeline } = past;
  const isOfDaemon =
    reboot !== null &&
    host.power === "rebooting" &&
    isRebootOfDaemon(timeline, timeline.store.indexOfSeq(reboot.seq));
  const led = isOfDaemon ? [...past.ofDaemons(), reboot] : [];
  if (textOf(last.data, "reason") === "reboot" && isNew) {
    const version = textOf(staged.data, "version");
    const why = past.explain(
      `has not come up since its reboot into ${version} at ${past.time(since)}`,
      "",
      familyOf(past, host.name) === "fedora-coreos"
        ? "If that lasts, the version hangs at boot. Somebody has to select the old one in the boot menu."
        : "If that lasts, the version hangs at boot. Switch the host off and on: it then boots its old slot.",
      ...[staged, reboot, fault, last, ...led],
    );
    return { ...why, isStuck: true };
  }
  const reason = DOWN[host.reason] ?? (host.reason || "the log doesn't say why");
  const state = `has been down since ${past.time(since)}`;
  if (isOfDaemon) {
    const why = `a daemon rebooted it (${textOf(reboot.data, "reason")})`;
    return past.explain(state, why, "", ...led, fault, last);
  }
  const next = "It can continue once it has power and boots.";
  return past.explain(state, reason, next, past.last("host.up"), fault, last);
}

/** Explains all hosts that wait for others, for a time or for an operator. */
export function explainStuckHosts(timeline: Timeline, at: Micros): Explanation[] {
  const { hosts } = timeline.at(timeline.seekTime(at));
  return hosts.flatMap(({ name }) => {
    const why = explainHost(timeline, name, at);
    return why?.isStuck === true ? [why] : [];
  });
}
