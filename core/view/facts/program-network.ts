import { formatDuration, printable } from "../../text/words/index.js";
import { type Fields, fieldsOf, listOf, textOf } from "../fields.js";
import { lookUp, type Reader, type Row } from "./row.js";

function write({ text, data }: Reader): string {
  const subject = text("key") || text("lease") || text("upTo");
  const outcome = data.succeeded === false ? ", whose condition failed" : "";
  return `${text("op")} ${subject}`.trim() + outcome;
}

const DISCONNECTED: Readonly<Record<string, string>> = {
  refused: "was refused",
  reset: "was reset",
  timeout: "timed out",
};

/** Facts about the requests of users' programs. Their host is that of the client. */
export const PROGRAM_NETWORK = {
  "program.wrote": {
    about: "etcd applied a write of a program; `sent` is when the program made the call",
    line: write,
    sentence: (fact) => `${fact.text("member")} applied ${fact.host}'s ${write(fact)}`,
    isMinor: () => true,
  },
  "program.read": {
    about: "A member answered a serializable read of a program, which may be stale",
    sentence: ({ host, text }) =>
      `${host} read ${text("key")} from ${text("member")} at revision ${text("revision")}`,
    isMinor: () => true,
  },
  "program.watching": {
    about: "etcd created a watch of a program",
    sentence: ({ host, text }) => `${host} began to watch ${text("key")} at ${text("member")}`,
    isMinor: () => true,
  },
  "program.call-failed": {
    about: "A gRPC call of a program failed",
    sentence: ({ host, text }) =>
      `${host}'s ${text("method")} at ${text("member")} failed: ${text("error")}`,
    isMinor: () => true,
  },
  "program.request": {
    about: "A server answered an HTTP request of a program",
    sentence: ({ host, text, number }) => {
      const late = text("waited") && ` (sent ${formatDuration(number("waited"))} earlier)`;
      return `${text("server")} answered ${host}'s ${text("method")} ${text("path")} with ${text("status")}${late}`;
    },
    isMinor: () => true,
  },
  "program.abandoned": {
    about: "A program closed its connection before the answer to its HTTP request",
    sentence: ({ host, text, number }) =>
      `${host} gave up its ${text("method")} ${text("path")} to ${text("server")} after ${formatDuration(number("waited"))}`,
  },
  "program.confirmed": {
    about: "A server confirmed a write of the built-in client, or served one that only reads",
    sentence: ({ text, data }) =>
      `${text("server")} ${data.isRead === true ? "served" : "confirmed"} "${text("request")}"`,
    isMinor: () => true,
  },
  "program.unserved": {
    about: "A request of the built-in client failed in a rehearsed rollout",
    sentence: ({ text }) => `"${text("request")}" at ${text("server")} got ${text("got")}`,
    isMinor: () => true,
  },
  "program.audited": {
    about: "The built-in client has looked for its confirmed writes",
    sentence: ({ text }) => text("evidence") || text("detail"),
  },
  "program.trial": {
    about:
      "In a `trial` of requests, the built-in client sent a request, got its reply, or did a fault",
    sentence: ({ text }) => `trial ${text("trial")}: ${text("text")}`,
    isMinor: ({ data }) => data.isFault !== true,
  },
  "program.statement": {
    about: "In a trial of requests, a `peer` executed a statement of a program",
    sentence: ({ host, text }) =>
      `${text("peer")} executed "${text("text")}" for ${host}${text("answer") && `: ${text("answer")}`}`,
    isMinor: () => true,
  },
  "program.restarting": {
    about: "A batch of the sweep kills `server`, because its next point is one of the start",
    sentence: ({ text }) => `${text("server")} has recovered, and is killed for the next fault`,
  },
  "program.overtime": {
    about: "The built-in client lengthens the run, because `servers` have not caught up yet",
    sentence: ({ data }) =>
      `the run goes on, to let ${printable(listOf(data, "servers").join(" and "))} catch up`,
  },
  "program.operated": {
    about: "A call of the client module's `operate` or `restore` has ended. It began at `sent`",
    sentence: ({ text, data }) => {
      const call = `the operator's call ${text("number")}${data.command === "restore" ? " (restore)" : ""} at ${text("server")}`;
      return `${call} ${data.isOk === true ? "succeeded" : "failed"}${text("text") && `: ${text("text")}`}`;
    },
  },
  "program.transacted": {
    about:
      "The built-in client's counts of transactions. `committers` are the `servers` at which one has committed, and `isAudited` says that all lists were read after the faults",
    sentence: ({ text }) =>
      `${text("committed")} transactions committed, ${text("aborted")} aborted, and ${text("unknown")} got no outcome`,
    isMinor: () => true,
  },
  "program.member": {
    about: "The client's module said that it removes the member `server`, or has added it again",
    sentence: ({ text, data }) =>
      `the operator ${data.isRemoved === true ? "began to remove" : "added"} ${text("server")}`,
  },
  "program.health": {
    about: "The `status` of a container with a health check became starting, healthy or unhealthy",
    sentence: ({ host, text }) =>
      `${host} is ${text("status")}${text("text") && `: ${text("text")}`}`,
    isMinor: () => true,
  },
  "program.held": {
    about: "The first start of a container waits for a dependency",
    sentence: ({ host, text }) => `${host} waits until ${text("dependency")} has ${text("goal")}`,
    isMinor: () => true,
  },
  "program.released": {
    about: "A container has waited for its dependencies, and begins",
    sentence: ({ host }) => `the dependencies of ${host} are ready`,
    isMinor: () => true,
  },
  "program.prepared": {
    about: "In a warm start, a container begins with the files of an earlier start",
    sentence: ({ host }) => `${host} has the files of an earlier start`,
    isMinor: () => true,
  },
  "program.left-down": {
    about:
      "Docker does not start a container again `after` its exit or a reboot, because of its `policy`",
    sentence: ({ host, text }) =>
      `Docker left ${host} down after ${text("after") === "reboot" ? "the reboot" : "its exit"}, because it has ${text("policy") === "no" ? "no restart policy" : `restart: ${text("policy")}`}`,
  },
  "program.removing": {
    about: "The fault `recreate-container` has found a container, and stops it",
    sentence: ({ host }) => `the container on ${host} is to be created again`,
    isMinor: () => true,
  },
  "program.upgraded": {
    about:
      "A server starts in the `folder` of another version, and has got the files that it wrote in the former one",
    sentence: ({ host, text }) => `${host} starts in ${text("folder")}`,
  },
  "program.replaced": {
    about: "In the drills of an upgrade, a server was stopped, and starts next in this `version`",
    sentence: ({ host, text }) => `${host} is replaced by the ${text("version")} version`,
  },
  "program.removed": {
    about:
      "A container was removed with the `files` that it had written outside of named volumes. `folder` had the most data",
    sentence: ({ host, text }) =>
      `the container on ${host} was removed${text("folder") && ` with its files in ${text("folder")}, which is no named volume`}`,
  },
  "program.tested": {
    about: "A test of a Go package began or ended",
    sentence: ({ text }) => `${text("test") || "the tests"}: ${text("outcome")}`,
  },
  "program.disconnected": {
    about: "A connection of a program was refused or reset, or timed out",
    sentence: ({ host, text }) =>
      `${host}'s connection to ${text("peer")} ${lookUp(DISCONNECTED, text("why")) ?? "failed"}`,
    isMinor: () => true,
  },
  "program.file-damaged": {
    about:
      "The fault `damage-file` has flipped a `bit` at an `offset` of a program's file, or cut the file off there",
    sentence: ({ host, text, data }) =>
      data.damage === "flip"
        ? `bit ${text("bit")} was flipped at offset ${text("offset")} of ${text("file")} (${text("size")} bytes) on ${host}`
        : `${text("file")} (${text("size")} bytes) on ${host} was truncated at offset ${text("offset")}`,
  },
  "program.file-emptied": {
    about: "A program ended after it had emptied a file, and before it wrote the new contents",
    sentence: ({ host, text }) => `${host} had emptied ${text("file")} and not yet written it`,
  },
  "program.file-failed": {
    about: "A fault of the disk let a change of a program's file fail for the first time",
    sentence: ({ host, text }) =>
      `${host}'s ${text("call")} of ${text("file")} failed with ${text("code")}`,
  },
  "program.file-inherited": {
    about: "A Procfile entry began to change its copy of a real file",
    sentence: ({ host, text }) => `${host} began with the data of the real file ${text("file")}`,
  },
  "program.file-lost": {
    about: "A power loss undid changes of a program's file that were not synced",
    sentence: ({ host, text, number, data }) => {
      const last =
        text("call") &&
        ` (last change: ${text("call")}${siteOf(data)}, ${formatDuration(number("age"))} before)`;
      const next = fieldsOf(data.next);
      const since =
        textOf(next, "call") &&
        `, and had gone on to "${printable(textOf(next, "call"))}"${siteOf(next)}`;
      return `${host} ${fileLoss(text("file"), text("how"))}${last}${since}`;
    },
  },
  "program.interrupted": {
    about: "A fault reset or silenced a connection at a moment of a request",
    sentence: ({ host, text, data }) => {
      const what = data.silence === undefined ? "was reset" : "fell silent";
      const when = lookUp(
        { request: "before its request", reply: "before the reply to" },
        text("phase"),
      );
      return `${host}'s connection to ${text("peer")} ${what} ${when ?? "right after its"} ${text("method")}`;
    },
  },
  "program.stalled": {
    about: "A fault held a program's sync back",
    sentence: ({ host, text }) => `${host} began to wait for a sync of ${text("file")}`,
  },
  "program.reached": {
    about: "A program reached a new file point while a fault waited for one by its number",
    sentence: ({ host, text, data }) =>
      `${host} reached point ${text("number")}, "${text("point")}"${siteOf(data)}`,
    isMinor: () => true,
  },
  "program.struck": {
    about: "A fault killed a program or cut its power just before a call, or let the call fail",
    sentence: ({ host, text, data }) => {
      const failed =
        data.isShort === true ? "ran out of space halfway through" : "got an error from";
      const words = {
        "crash-at-call": "lost power just before",
        "crash-after-call": data.hasFailed === true ? failed : "called",
        "fail-at-call": failed,
      };
      return `${host} ${lookUp(words, text("by")) ?? "was killed just before"} "${text("call")}"${siteOf(data)}`;
    },
  },
} satisfies Readonly<Record<string, Row>>;

/** What a power loss has done to a file, as a predicate of its host. */
export function fileLoss(file: string, how: string): string {
  const outcomes = {
    missing: "was lost",
    returned: "came back",
    empty: "was left empty",
    zeros: "then ended in zeros",
    torn: "was cut off within a write",
  };
  return `had not synced ${file}, which ${lookUp(outcomes, how) ?? "went back to earlier contents"}`;
}

/** ` at log.go:12 < main.go:7`, from the `frames` of a fact or else its `place`; "" without either. */
export function siteOf(data: Fields): string {
  const site = listOf(data, "frames").join(" < ") || textOf(data, "place");
  return site && ` at ${printable(site)}`;
}
