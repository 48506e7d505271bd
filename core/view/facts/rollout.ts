import { waitedText } from "../../rules/waits/index.js";
import { counted, formatDuration, listNames, printable } from "../../text/words/index.js";
import { type Fields, fieldsOf, listOf, textOf, textsOf } from "../fields.js";
import { because, lookUp, type Reader, type Rows } from "./row.js";

/** What a rollout without a version installs. */
const PATCHES = "its patches";

const STEPS: Readonly<Record<string, (host: string, version: string, slot: string) => string>> = {
  install: (host, version, slot) =>
    `${host} began to install ${version || PATCHES}${slot && ` into ${slot}`}`,
  reboot: (host) => `${host} was told to reboot`,
  "mark-good": (host, _, slot) => `${host} was told to mark ${slot} good`,
  "go-back": (host, _, slot) => `${host} was told to boot ${slot} from now on`,
  note: (host) => `the state of the update was noted on ${host}`,
};

const OF_NODE: Readonly<Record<string, (node: string, pod: string, detail: string) => string>> = {
  doubted: (node, _, detail) => `the node ${node} went next, although ${detail}`,
  evicted: (node, pod) => `${pod} was evicted from ${node}`,
  "timed-out": (node) => `the drain of ${node} timed out`,
};

const OUTCOMES: Readonly<Record<string, string>> = {
  done: "was done",
  halted: "halted",
  stopped: "stopped",
  refused: "was refused",
};

function took({ text, number }: Reader<"took">): string {
  return text("took") === "" ? "" : ` after ${formatDuration(number("took"))}`;
}

/** Names a rollout by its first or its last fact. */
export function rolloutTitle(version: string, { back, patches }: Fields): string {
  if (back === true) return `the way back from ${version}`;
  if (patches === true) return "the rolling patch";
  return version === "" ? "the rolling reboot" : `the rollout of ${version}`;
}

/** The changes in a fact `rollout.packages`, each as `libssl3 3.0.1 → 3.0.2`. */
export function packageChangesIn(data: Fields): string[] {
  return listOf(data, "changes").map((change) => {
    const [name, from, to] = ["name", "from", "to"].map((key) => textOf(fieldsOf(change), key));
    if (from === "") return `${name} ${to} (new)`;
    return to === "" ? `${name} ${from} (removed)` : `${name} ${from} → ${to}`;
  });
}

function packagesSentence(host: string, data: Fields): string {
  const changes = packageChangesIn(data);
  if (changes.length === 0) return `nothing was installed on ${host}`;
  const untried = textsOf(data, "untried");
  const caveat =
    untried.length === 0 ? "" : `; no earlier host has tried this version of ${listNames(untried)}`;
  return `${counted(changes.length, "package")} changed on ${host}: ${listNames(changes)}${caveat}`;
}

const title = ({ text, data }: Reader<"version">): string => rolloutTitle(text("version"), data);

/** Facts of the controller of `orrery rollout`. They name their host in a field. */
export const ROLLOUT: Rows<"rollout"> = {
  "rollout.started": {
    about: "A driver started a rollout",
    sentence: (fact) => `${fact.text("driver")} started ${title(fact)}`,
  },
  "rollout.took-over": {
    about: "The claims of another driver have expired",
    sentence: ({ text }) => `the claims of ${text("driver")} expired, and the driver took over`,
  },
  "rollout.steered": {
    about: "An operator paused, resumed or aborted a driver's rollout",
    sentence: (fact) =>
      `${fact.text("author")} ${fact.text("action").replace(/e?$/, "ed")} ${title(fact)}`,
  },
  "rollout.step": {
    about: "The driver sent a host a step of its update",
    sentence: ({ text }) =>
      lookUp(STEPS, text("step"))?.(text("host"), text("version"), text("slot")) ??
      `${text("host")} got the step ${text("step")}`,
    isMinor: ({ text }) => text("step") === "note" || text("step") === "mark-good",
  },
  "rollout.installed": {
    about: "The driver found the release installed on a host",
    sentence: (fact) =>
      fact.text("version") === ""
        ? `the patch of ${fact.text("host")} ended${took(fact)}`
        : `${fact.text("host")} installed ${fact.text("version")}${took(fact)}`,
  },
  "rollout.packages": {
    about: "What the command of a patch has changed on a host",
    sentence: ({ text, data }) => packagesSentence(text("host"), data),
  },
  "rollout.journal": {
    about: "The last lines of a unit for which the update of a host has failed",
    sentence: ({ text, data }) =>
      `the journal of ${text("unit")} on ${text("host")} ended: ${textsOf(data, "lines").map(printable).join(" | ")}`,
  },
  "rollout.booted": {
    about: "The driver found that a host has booted",
    sentence: (fact) => `${fact.text("host")} was back with ${fact.text("version")}${took(fact)}`,
  },
  "rollout.updated": {
    about: "A host passed its health gates, and its update is confirmed",
    sentence: ({ text }) => `${text("host")} was healthy on ${text("version")}, and is done`,
  },
  "rollout.failed": {
    about: "The release failed on a host",
    sentence: ({ text }) =>
      text("cause") === "failed-late"
        ? `${text("host")} had no step left, but was not healthy${because(text("detail"))}`
        : `the update of ${text("host")} failed${because(text("detail"))}`,
  },
  "rollout.returned": {
    about: "After a failure, a host runs its old slot",
    sentence: ({ text }) =>
      `${text("host")} ran ${text("version")} from its old slot ${text("slot")}`,
  },
  "rollout.waiting": {
    about: "Why a host, or the next one, waits in a rollout",
    sentence: ({ text, number }) =>
      `${text("host") || "the next host"} ${waitedText(text("reason"))}` +
      (number("delay") > 0 ? ` (${formatDuration(number("delay"))})` : because(text("detail"))),
    isMinor: ({ text }) => text("reason") === "reboot" && text("detail") === "",
  },
  "rollout.node": {
    about: "The driver has cordoned, drained or uncordoned the node of a host, or evicted a pod",
    sentence: ({ text }) =>
      lookUp(OF_NODE, text("step"))?.(text("node"), text("pod"), text("detail")) ??
      `the node ${text("node")} was ${text("step")}`,
    isMinor: ({ text }) => text("step") === "evicted",
  },
  "rollout.hook": {
    about: "The driver runs a command of the policy's `before`, `booted` or `after` for a host",
    sentence: ({ text }) =>
      `${text("when") === "booted" ? "before the gates" : `${text("when")} the reboot`} of ${text("host")}, began ${text("command")}`,
  },
  "rollout.ended": {
    about: "A rollout is done, or was halted, stopped or refused",
    sentence: (fact) => {
      const { text, number } = fact;
      const outcome = lookUp(OUTCOMES, text("outcome")) ?? "ended";
      const where = text("host") && ` at ${text("host")}`;
      return `${title(fact)} ${outcome}${where}, with ${number("done")} of ${number("hosts")} hosts done${because(text("detail"))}`;
    },
  },
};
