import { formatDuration, printable } from "../../text/words/index.js";
import { fieldsOf, isFields, listOf, textOf } from "../fields.js";
import { describeFields } from "../words.js";
import { actionLine, actionSentence } from "./actions.js";
import { describeFault, faultSentence } from "./faults.js";
import { plain, type Reader, type Row } from "./row.js";

/** The host of a real log that neither its lines nor its path name. */
export const UNNAMED_HOST = "unnamed-host";

/** Why an import skips files that every bundle has. Stored logs have these values, so they must not change. */
export const NO_LOG = {
  empty: "it is empty",
  otherText: "it is not a log",
  binary: "it is not text",
  later: "it is not known to begin before that time",
  ofOrrery: "it is a log of Orrery, which can only be opened alone",
} as const;

/** Why an import may lack some nodes or pods of a file. */
export const CUT_LIST = "part of its list is cut off or damaged; save it again with kubectl";

/** Why an import lacks a part of a journal. */
export const USER_JOURNAL =
  "journalctl has shown only the lines of one user; run it again with sudo";

const CALL_ENDS: ReadonlyMap<string, string> = new Map([
  ["lost", "ended with its process"],
  ["missing", "is not among the exports"],
]);

/** Facts that the simulator records. No machine gives them a type, so their rows define the kinds. */
export const SIMULATOR = {
  "explorer.asked": plain("Up to 0.8: a client that explored etcd's API sent a request"),
  "explorer.hung-up": plain("Up to 0.8: such a client no longer waited for its reply"),
  "explorer.told": plain("Up to 0.8: such a client received a reply"),
  "cluster.leader": {
    about: "An etcd cluster lost or regained its leader",
    sentence: ({ text }) => `etcd ${text("is") === "lost" ? "lost" : "regained"} its leader`,
  },
  "cluster.quorum": {
    about: "An etcd cluster lost or regained its quorum",
    sentence: ({ text }) => `etcd ${text("is") === "lost" ? "lost" : "regained"} its quorum`,
  },
  "driver.disturbed": {
    about: "A fault began that had waited for a command of a simulated rollout",
    line: ({ text }) => `${text("fault")} at ${text("command")}`,
    sentence: ({ text }) =>
      `the fault ${text("fault")} began at the driver's command ${text("command")}`,
  },
  "driver.killed": {
    about: "The driver of a simulated rollout was killed",
    line: ({ text }) => text("driver"),
    sentence: ({ text }) => `${text("driver")} of the rollout was killed`,
  },
  "fault.begin": {
    about:
      "A fault began. If it was aimed at a step of a host or a daemon, `after` describes that step",
    line: ({ data, names, text }) => {
      const fault = fieldsOf(data.fault);
      const kind = printable(textOf(fault, "kind"));
      return `#${text("id")} ${kind} ${describeFault(fault, names)}`.trimEnd();
    },
    sentence: ({ data, names }) => {
      const [sentence, step] = [faultSentence(fieldsOf(data.fault), names), textOf(data, "after")];
      return step === "" ? sentence : `after ${printable(step)}, ${sentence}`;
    },
    // The host's own record says that it lost power.
    isMinor: ({ data }) => fieldsOf(data.fault).kind === "crash",
  },
  "fault.end": { about: "A fault ended", line: ({ text }) => `#${text("id")}` },
  "fault.struck": {
    about: "A fault that waits for a sync of its host has cut the power",
    line: ({ text }) => `#${text("id")}`,
    sentence: ({ host }) => `the power of ${host} failed during a sync`,
  },
  "fault.moved": {
    about: "A moving outage has made its next move",
    line: ({ text }) => `#${text("id")} move ${text("move")}`,
    isMinor: () => true,
  },
  "gate.answered": {
    ...plain("A user's program answered a gate, or a hook on its host has ended"),
    isMinor: () => true,
  },
  "gate.never-passed": {
    about: "A rehearsal waits for a gate that has not passed yet, or gives up before its rollout",
    sentence: ({ host, text }) => `a gate of ${host} had never passed: ${text("problem")}`,
  },
  "gate.asked": {
    ...plain("A gate or a hook began on a host with a user's program"),
    isMinor: () => true,
  },
  "gate.failed": plain("A host was not healthy in time after its reboot (`reboot.healthy`)"),
  "gate.passed": plain("A host is healthy after its reboot (`reboot.healthy`)"),
  "history.checked": plain("The history of etcd's clients was checked for linearizability"),
  "log.began": {
    about: "The first line of a host in an imported file",
    line: ({ text }) => text("file"),
    sentence: ({ host, text }) => `the log${host && ` of ${host}`} begins in ${text("file")}`,
    isMinor: () => true,
  },
  "log.changed": {
    about: "In real logs, a kind of line is new or has surged, or a program or host fell silent",
    sentence: ({ host, text }) => {
      const writer = [text("program"), host].filter(Boolean).join(" on ") || "a program";
      return `${writer} ${text("sign").endsWith("silent") ? "fell silent" : "wrote another kind of line"}`;
    },
    isMinor: () => true,
  },
  "log.complaint": {
    about: "Lines of one template in real logs that report trouble, with their count",
    line: ({ text }) => [text("program"), text("message")].filter(Boolean).join(": "),
    sentence: ({ host, text }) =>
      `${text("program") || "a program"}${host && ` on ${host}`} reported trouble`,
    isMinor: () => true,
  },
  "log.ended": {
    about: "The last line of a host in an imported file",
    line: ({ text }) => text("file"),
    sentence: ({ host, text }) => `the log${host && ` of ${host}`} ends in ${text("file")}`,
    isMinor: () => true,
  },
  "log.line": {
    about: "A line of real logs that gave no other fact. Only the replay and notes have these",
    sentence: ({ host, text }) => `${text("program") || "a program"}${host && ` on ${host}`} wrote`,
    isMinor: () => true,
  },
  "log.problem": {
    about: "A line that a table of messages names as a cause",
    sentence: ({ text }) => text("text"),
  },
  "node.back": {
    about: "In real logs, the line that shows the return of a node that its peers had lost",
    sentence: ({ text }) => `${text("node")} was back`,
  },
  "node.ended": {
    about: "In real logs, a program without rules was stopped, failed, or wrote its last line",
    sentence: ({ host, text }) => {
      if (text("how") === "stopped") return `${host} began to shut down`;
      return `${host} ${text("how") === "failed" ? "failed" : "was last heard of"}`;
    },
  },
  "node.fenced": {
    about: "In real logs, a line about fencing that names another host",
    sentence: ({ host, text }) => `${host} reported the fencing of ${text("node")}`,
  },
  "node.lost": {
    about: "In real logs, the first complaint about a node whose own log shows no end",
    sentence: ({ host, text }) => `${host} lost contact with ${text("node") || text("name")}`,
  },
  "node.missed": {
    about: "In real logs, the first line of a loss that a peer wrote while a node was away",
    sentence: ({ host, text }) => `${host} missed ${text("node")}`,
  },
  "node.started": {
    about: "In real logs, a program without rules started",
    sentence: ({ host }) => `${host} started`,
  },
  "network.resumed": {
    about: "A stalled TCP stream between two etcd members flows again",
    line: ({ text }) => `to ${text("to")}`,
    sentence: ({ host, text }) => `messages of ${host} reached ${text("to")} again`,
  },
  "network.stalled": {
    about: "A TCP stream between two etcd members has been stuck for a second",
    line: ({ text }) => `to ${text("to")}`,
    sentence: ({ host, text }) => `the stream from ${host} to ${text("to")} stalled`,
    isMinor: () => true,
  },
  "operator.action": {
    about: "An operator began an action",
    line: actionLine,
    sentence: actionSentence,
  },
  "operator.done": plain("A command of an operator ended"),
  "operator.restored": {
    about: "An operator replaced etcd's data with a backup; what the backup lacks",
    sentence: ({ list, number, text }) =>
      `etcd on ${list("hosts")} began again with the backup ${text("name")}, at revision ${number("revision") + number("bumpRevision")}`,
  },
  "quiet.began": {
    about: "etcd and fleet fell asleep (`quiet_time`)",
    sentence: () => "etcd and fleet fell asleep",
    isMinor: () => true,
  },
  "quiet.ended": {
    about: "etcd and fleet woke",
    line: ({ text }) => `woken by ${text("by")}`,
    sentence: ({ text }) => `etcd and fleet were woken by ${text("by")}`,
    isMinor: () => true,
  },
  "quiet.prevented": {
    about: "Why etcd and fleet cannot sleep",
    line: ({ text }) => text("reason"),
    sentence: ({ host, text }) =>
      `etcd and fleet cannot sleep: ${host && `${host}: `}${text("reason")}`,
    isMinor: () => true,
  },
  "request.failed": {
    about: "A request of a real client to a served cluster failed or was late",
    sentence: failureSentence,
  },
  "request.repeated": plain("More requests failed with the same error"),
  "test.acted": {
    about: "The body of `during()` did something",
    sentence: ({ text }) => `the test ${text("text")}`,
  },
  "test.answered": {
    about:
      "The test's call of an export `returned`, `threw`, was `lost` with its process, or is `missing`",
    sentence: ({ host, text }) =>
      `${text("name")} on ${host} ${CALL_ENDS.get(text("outcome")) ?? text("outcome")} ${text("value")}`.trim(),
  },
  "users.error": {
    about: "Requests of users through a load balancer began to fail",
    sentence: ({ text }) => `requests of users began to fail (${text("status")})`,
  },
  "users.served": plain("Requests of users succeed again"),
} satisfies Readonly<Record<string, Row>>;

/** Facts that judge a run. An expectation cannot count them. */
export const VERDICTS = {
  "expectation.failed": { about: "An expectation of the scenario failed", line: expectationLine },
  "expectation.met": { about: "An expectation of the scenario was met", line: expectationLine },
  "invariant.violated": {
    about: "An invariant was violated",
    line: ({ text }) => `${text("invariant")}: ${text("detail")}`,
    sentence: ({ text }) => `the invariant ${text("invariant")} was violated`,
  },
} satisfies Readonly<Record<string, Row>>;

/** A checkpoint is no fact, but lists show it like one. */
export const CHECKPOINT: Row = {
  about: "The hashes of all states",
  line: ({ data, text }) => {
    const hosts = listOf(data, "hosts").filter(isFields);
    const up = hosts.filter((host) => host.up === true).length;
    return `${up} of ${hosts.length} hosts up${text("hash") && `, state ${text("hash")}`}`;
  },
};

function expectationLine({ data, text }: Reader): string {
  const name = text("expectation") || text("name");
  const found = text("found") && `(found ${text("found")})`;
  const rest = describeFields(data, ["expectation", "name", "detail", "found", "line", "measured"]);
  return [[name, text("detail")].filter(Boolean).join(": "), found, rest].filter(Boolean).join(" ");
}

/** What an expectation counts if it is about an active unit. */
export const activeUnitText = (unit: string): string => `active ${unit}`;

/** The unit of `activeUnitText` in the words of an expectation, which is all that its fact stores. */
export const activeUnitIn = (expectation: string): string | undefined =>
  /\bactive (\S+)/.exec(expectation)?.[1];

/** No client gives up so soon, µs. */
const HELD_MAX = 50_000;

function failureSentence({ host, number, text }: Reader): string {
  const took = formatDuration(number("took"));
  const what = `${text("op")} ${text("key")}`.trimEnd();
  const error = text("error");
  // A paused host reads a request only when it resumes, when the client is long gone.
  const isHeld = number("took") < HELD_MAX;
  const how =
    error === "no reply"
      ? `got no reply${isHeld ? "" : ` within ${took}`}`
      : error === "late reply"
        ? `got its reply after ${took}`
        : `failed after ${took}: ${error}`;
  return `${what} of ${clientName(text("client"))} to ${host} ${how}`;
}

/** A real client, such as `Patroni/3.2 (127.0.0.1:40112)`. */
export function clientName(client: string): string {
  const [address = "", ...program] = client.split(" ");
  if (address === "") return "a client";
  return program.length === 0 ? address : `${program.join(" ")} (${address})`;
}
