import { formatDuration, printable } from "../../text/words/index.js";
import { isFields, listOf, textOf } from "../fields.js";
import { because, lookUp, plain, type Reader, type Rows } from "./row.js";

/** What Zincati did, by its reason to wait. */
const WAITS: Readonly<Record<string, string>> = {
  deploy: "could not download the release",
  disabled: "had updates switched off",
  finalize: "could not switch to the new release",
  "fleet-lock": "waited for the reboot lock",
  "lock-release": "could not release the reboot lock",
  "no-update": "found no update",
  sessions: "waited for users to log out",
  window: "waited for its reboot window",
};

/** A host's status at the update service, as words before the version that it runs. */
const REPORTS: Readonly<Record<string, string>> = {
  UpdateGranted: "began to update from",
  Downloading: "began its download, and still ran",
  Downloaded: "finished its download, and still ran",
  Installed: "installed its update, and still ran",
  Complete: "completed its update to",
  Error: "failed to update from",
  OnHold: "was put on hold at",
};

/** What update_engine did when it entered a status. */
const STATUS: Readonly<Record<string, (version: string) => string>> = {
  CHECKING_FOR_UPDATE: () => "looked for an update",
  UPDATE_AVAILABLE: (version) => `found the update to ${version}`,
  DOWNLOADING: (version) => `began to download ${version}`,
  VERIFYING: (version) => `wrote ${version} to its other slot`,
  FINALIZING: (version) => `wrote ${version} to its other slot`,
  UPDATED_NEED_REBOOT: (version) => `had installed ${version}, and needed a reboot`,
};

/** Facts of Container Linux's updates: update_engine, locksmithd and the update service. */
export const UPDATE: Rows<"lock" | "locksmith" | "service" | "update"> = {
  "lock.acquired": {
    about: "A host took the reboot lock",
    line: ({ text }) => text("holder"),
    sentence: ({ text }) => `${text("holder")} took the reboot lock`,
  },
  "lock.released": {
    about: "A host released the reboot lock",
    line: ({ text }) => text("holder"),
    sentence: ({ text }) => `${text("holder")} released the reboot lock`,
  },
  "lock.semaphore": {
    about: "A host wrote the semaphore of the reboot lock",
    sentence: ({ list, number }) => {
      if (list("holders") === "") return "nobody held the reboot lock any more";
      const max = number("max", 1);
      return `${list("holders")} held the reboot lock${max > 1 ? `, which ${max} hosts may hold` : ""}`;
    },
  },
  "lock.waiting": {
    about: "locksmithd waits for the lock, for its window or for a healthy host",
    line: ({ number, text }) =>
      text("reason") + (text("delay") && ` for ${formatDuration(number("delay"))}`),
    sentence: ({ host, text }) =>
      text("reason") === withoutPurpose(text("reason"))
        ? `${host} could not reboot: ${text("reason")}`
        : `${host} could not release the reboot lock: ${withoutPurpose(text("reason"))}`,
  },
  "locksmith.state": {
    about: "The state of locksmithd changed",
    sentence: ({ host, text }) =>
      text("state") === "login-delay"
        ? `locksmithd on ${host} put off the reboot for five minutes, because a user was logged in`
        : `locksmithd on ${host} entered the state ${text("state")}`,
  },
  "service.channel": {
    about: "A channel of the update service got a release",
    sentence: ({ text }) => `${text("version")} was published to the channel ${text("channel")}`,
  },
  "service.denied": {
    about: "The update service denied a host an update",
    line: ({ text }) => text("host") + because(text("reason")),
    sentence: ({ text }) => `${text("host")} was denied an update${because(text("reason"))}`,
  },
  "service.granted": {
    about: "The update service granted a host an update",
    line: ({ text }) => `${text("host")} may fetch ${text("version")}`,
    sentence: ({ text }) => `${text("host")} was granted ${text("version")}`,
  },
  "service.instance": {
    about: "The status of a host at the update service changed",
    sentence: ({ text }) =>
      `${text("host")} ${lookUp(REPORTS, text("status")) ?? "ran"} ${text("version")}`,
  },
  "service.rollout": plain("A rollout started, finished, failed, halted or was switched on or off"),
  "update.checked": {
    about: "A host's update check ended",
    sentence: ({ host, text }) => `the update check of ${host} ended: ${text("result")}`,
  },
  "update.failed": {
    about: "A host's update failed",
    sentence: ({ host, data, text }) =>
      `the update of ${host} failed${text("code") && ` with code ${text("code")}`}${"source" in data ? "" : because(text("message"))}`,
  },
  "update.marked-good": {
    about: "A host marked its running OS slot as good",
    sentence: ({ host, text }) => `${host} marked its slot ${text("slot")} as good`,
  },
  "update.slots": {
    about: "The OS slots of a host changed",
    line: slotsLine,
    sentence: slotsSentence,
  },
  "update.status": {
    about: "The status of a host's updater changed",
    line: ({ text }) => `${text("status")} ${text("version")}`.trimEnd(),
    sentence: ({ host, text }) => {
      const did = lookUp(STATUS, text("status"))?.(text("version") || "an update");
      const other = `the updater of ${host}: ${text("status")} ${text("version")}`.trimEnd();
      return did === undefined ? other : `${host} ${did}`;
    },
    isMinor: ({ text }) => text("status") === "IDLE",
  },
};

/** Facts of the updates of Fedora CoreOS and Bottlerocket. */
export const AGENTS: Rows<"bottlerocket" | "brupop" | "fleetlock" | "graph" | "zincati"> = {
  "bottlerocket.decision": plain("Bottlerocket's updater changed its decision about an update"),
  "bottlerocket.failed": plain("A command of Bottlerocket's updater failed"),
  "bottlerocket.result": plain("Bottlerocket's updater finished a command of the update operator"),
  "brupop.failed": plain("An action of Bottlerocket's update operator failed on a node"),
  "brupop.step": plain("Bottlerocket's update operator moved a node to its next step"),
  "fleetlock.granted": {
    about: "The FleetLock server let a host reboot",
    sentence: ({ text }) => `${text("host")} got a slot of the reboot group ${text("group")}`,
  },
  "fleetlock.refused": {
    about: "The FleetLock server refused a host's reboot",
    sentence: ({ text }) => `${text("host")} got no slot of the reboot group ${text("group")}`,
  },
  "fleetlock.released": {
    about: "A host released its slot at the FleetLock server",
    sentence: ({ text }) =>
      `the slot of ${text("host")} in the reboot group ${text("group")} was released`,
  },
  "graph.published": plain("The update graph of a stream changed"),
  "zincati.abandoned": {
    about: "Zincati gave up a release that it could not deploy",
    sentence: ({ host, text }) => `Zincati on ${host} gave up ${text("version")}`,
  },
  "zincati.state": plain("The state of Zincati changed"),
  "zincati.waiting": {
    about: "Zincati has a new reason to wait",
    sentence: ({ host, text }) => `Zincati on ${host} ${lookUp(WAITS, text("rule")) ?? "waited"}`,
  },
};

function slotsLine({ data }: Reader<never>): string {
  const running = textOf(data, "running");
  const slots = listOf(data, "slots").filter(isFields);
  const about = slots.map((slot) => {
    const name = textOf(slot, "name");
    const flags = `p${textOf(slot, "priority")} t${textOf(slot, "tries")}`;
    const good = slot.successful === true ? " good" : "";
    const partial = slot.complete === false ? " partial" : "";
    return `${name}${name === running ? "*" : ""} ${textOf(slot, "version")} ${flags}${good}${partial}`;
  });
  return printable(about.join(" | "));
}

/** Whether the reason of `lock.waiting` is that others hold the lock. */
export const isLockTaken = (reason: string): boolean => /semaphore/i.test(reason);

/** The reason of `lock.waiting` without the word that says what locksmithd tried. */
export const withoutPurpose = (reason: string): string => reason.replace(/^release: /, "");

function slotsSentence({ host, data }: Reader<"slots">): string {
  const slots = listOf(data, "slots")
    .filter(isFields)
    .map((slot) => {
      const state =
        slot.successful === true ? "good" : slot.complete === false ? "partial" : "not marked good";
      const version = textOf(slot, "version");
      return `${version === "" ? "nothing" : `${version} (${state})`} in ${textOf(slot, "name")}`;
    });
  return `${host} had ${printable(slots.join(" and ")) || "no slots"}`;
}
