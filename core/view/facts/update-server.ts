import { ERROR_CODE, ERROR_FLAG_TEST_SERVER, FAILED_CHECKS } from "../../models/update/index.js";
import { drainText } from "../../rules/waits/index.js";
import { printable } from "../../text/words/index.js";
import { textOf } from "../fields.js";
import { because, lookUp, type Reader, type Rows } from "./row.js";

/** The errors that say where to look. */
export type UpdateErrorClass = "download" | "signature" | "image" | "rollback";

/** Source: `ActionExitCode` in update_engine's action_processor.h. */
const ERRORS: readonly (readonly [
  codes: readonly number[],
  text: string,
  of?: UpdateErrorClass,
])[] = [
  [[1], "update_engine reported a general error"],
  [FAILED_CHECKS, "the update check failed"],
  [[3, ERROR_CODE.omahaResponseInvalid], "the service's reply was of no use to the host"],
  [[4], "the running slot could not be copied"],
  [[ERROR_CODE.postinstallRunner], "the post-install step failed"],
  [[6], "the new slot could not be made bootable"],
  [[7, 8], "the other slot could not be opened"],
  [[ERROR_CODE.downloadTransfer], "the download failed", "download"],
  [[ERROR_CODE.payloadHashMismatch, 27, 29], "the payload had the wrong hash", "image"],
  [[ERROR_CODE.payloadSizeMismatch], "the payload had the wrong size", "image"],
  [[ERROR_CODE.payloadVerification], "the payload could not be verified", "signature"],
  [[14, 28], "the payload could not be written to the other slot"],
  [[ERROR_CODE.newRootfsVerification], "the written slot had the wrong hash"],
  [[ERROR_CODE.newKernelVerification], "the written kernel had the wrong hash"],
  [[17, 22], "the payload had no signature", "signature"],
  [[18, 24, 25, 26], "the payload's signature was not valid", "signature"],
  [[21, 23], "the file was no payload for update_engine", "image"],
  [[35, 36, 40], "the host put off the update"],
  [[ERROR_CODE.rolledBack], "the host went back to its old version", "rollback"],
];

/** What an error code of update_engine means, as a clause with the code. 0 is a rollback that the host didn't report. */
export function updateErrorOf(
  reported: number,
): readonly [text: string, of?: UpdateErrorClass | undefined] {
  const code = reported % ERROR_FLAG_TEST_SERVER;
  if (code === 0) return ["the host came back with its old version", "rollback"];
  const status = code - ERROR_CODE.httpBase;
  if (status >= 100 && status < 600)
    return [`the download failed with HTTP status ${status}`, "download"];
  const [, text, of] = ERRORS.find(([codes]) => codes.includes(code)) ?? [];
  return [text === undefined ? `the host reported error ${code}` : `${text} (error ${code})`, of];
}

export const updateErrorText = (reported: number): string => updateErrorOf(reported)[0];

const HALT_RULES: Readonly<Record<string, string>> = {
  failures: "the halt rule for failures",
  rate: "the halt rule for the rate of failures",
  silent: "the halt rule for silent hosts",
  downloads: "a series of failed downloads",
  nodes: "the rule for nodes that are not ready",
  "other-group": "the release's halt in another group",
  "first-failure": "the rule that the first update must succeed",
  "timed-out": "safe mode's limit of updates that time out",
};

/** Names the rule that has halted a rollout. */
export function haltRuleText(reason: string): string {
  return lookUp(HALT_RULES, reason) ?? `the rule ${printable(reason)}`;
}

/** A field as it is. A host chooses its id, which must not rename a version or a group with the same text. */
const plainly = ({ data }: Reader<never>, field: string): string => printable(textOf(data, field));

function rolloutSentence(fact: Reader<never>): string {
  const [event, author] = [plainly(fact, "event"), plainly(fact, "author")];
  const title = `the rollout of ${plainly(fact, "version")} to ${plainly(fact, "group")}`;
  if (event === "halted") return `${haltRuleText(plainly(fact, "reason"))} halted ${title}`;
  if (event === "stalled") return `${title} stalled`;
  if (event === "done") return `${title} was done`;
  return author === "" ? `${title} was ${event}` : `${author} ${event} ${title}`;
}

/** A row whose line is its sentence, because the records of the service have no host. */
function told<Field extends string>(about: string, sentence: (fact: Reader<Field>) => string) {
  return { about, line: sentence, sentence };
}

/** Facts that only the log of `orrery update-service` has. They name their host in a field, by its machine ID. */
export const UPDATE_SERVER: Rows<"server"> = {
  "server.changed": told(
    "Somebody changed the update service",
    (fact) => `${plainly(fact, "author")} ${plainly(fact, "text")}`,
  ),
  "server.drain": told(
    "The service's drain of a node began, got further, waited or ended",
    (fact) =>
      drainText({
        node: plainly(fact, "node"),
        phase: plainly(fact, "phase"),
        detail: plainly(fact, "detail"),
      }),
  ),
  "server.host": told(
    "A host is new, or has another alias or group",
    (fact) => `${fact.text("host")} was in the group ${plainly(fact, "group")}`,
  ),
  "server.host-expired": told(
    "The service forgot a host that had been silent for too long",
    ({ text }) => `${text("host")} was forgotten, because it had been silent for too long`,
  ),
  "server.node-cleared": told(
    "A lost node is ready again or had not booted the release, or an operator has resumed that",
    (fact) =>
      `the node ${plainly(fact, "node")} no longer counted against ${plainly(fact, "version")}`,
  ),
  "server.node-lost": told("A node was not ready in time after its update", (fact) => {
    const detail = plainly(fact, "detail");
    return `the node ${plainly(fact, "node")} was not ready after its update to ${plainly(fact, "version")}${detail && `: ${detail}`}`;
  }),
  "server.place-regained": told(
    "A host that had let others go first has a place in its rollout again",
    ({ text }) => `${text("host")} had a place in its rollout again`,
  ),
  "server.place-yielded": told(
    "A host that cannot be drained has given up its place in a rollout",
    ({ text }) => `${text("host")} let other hosts go first, because it could not be drained`,
  ),
  "server.reboot-refused": told(
    "The service has a new reason to refuse a host's reboot",
    (fact) => `${fact.text("host")} was refused its reboot${because(plainly(fact, "reason"))}`,
  ),
  "server.reboots-stalled": told(
    "The holder of a slot is not back in time, a host has been refused its reboot for hours, or one reboots again and again",
    (fact) => plainly(fact, "text"),
  ),
  "server.rollout": told(
    "A rollout started, stalled or ended, or was halted, paused or resumed",
    rolloutSentence,
  ),
  "server.update-failed": told(
    "A release failed on a host",
    (fact) =>
      `${plainly(fact, "version")} failed on ${fact.text("host")}: ${updateErrorText(fact.number("code"))}`,
  ),
};
