/** Records as lists show them to people. */

import {
  fieldsInWords,
  fieldsOf,
  isBuiltInKind,
  isServiceLog,
  nodeNames,
  printable,
} from "../../../core/view/index.js";
import { factAt, type LoggedFact, lastFact, OBSERVED, phraseOf } from "./facts.js";
import { clientOf } from "./requests.js";
import type { RecordStore } from "./store.js";
import type { Timeline } from "./timeline.js";

/** Whether a record only serves to repeat or verify a log: a checkpoint, or what a machine was told and has ordered. */
export function isBookkeeping(store: RecordStore, index: number): boolean {
  const type = store.type(index);
  return type !== "fact" && type !== "end" && !OBSERVED.includes(store.kind(index));
}

const BESIDE_DAEMONS =
  /^(?:etcd|fleet|rollout|service|graph|zincati|bottlerocket|lock|kubernetes|kubelet|program)\./;

/** Whether users' daemons are all that a log is about. */
export function hasOnlyDaemons({ kinds }: RecordStore): boolean {
  return kinds.includes("host.daemon-stepped") && !kinds.some((kind) => BESIDE_DAEMONS.test(kind));
}

/** Whether a record is about the OS of a simulated host, in a run of servers or daemons that never updates one. */
export function isAboutIdleOs(store: RecordStore, index: number): boolean {
  // A daemon or a server has facts of its own for its starts and ends, so its unit says nothing new.
  if (!/^(?:update\.|locksmith\.|systemd\.|host\.cloud-config$)/.test(store.kind(index)))
    return false;
  const { kinds } = store;
  const hasOnlyServers =
    kinds.includes("program.audited") && !kinds.some((kind) => /^(?:rollout|service)\./.test(kind));
  return hasOnlyServers || hasOnlyDaemons(store);
}

/** The lines of a Procfile have this unit, which their user has never named. */
export const withoutUnits = (text: string): string =>
  text
    .replace(/^server\.service\*? (was \w+|got \w+) on (\S+)/, "$2 $1")
    .replace(/server\.service\*? on |'s server\.service\*?/g, "")
    .replace(/\bits server\.service\*?/g, "it");

/** Says what a record means, and names its host. */
export function eventSentence(timeline: Timeline, index: number): string {
  const { store, header } = timeline;
  if (store.type(index) === "end") return "the log ends";
  if (isServiceLog(header)) return timeline.describe(index);
  const words = timeline.withMemberNames(phraseAt(timeline, index));
  const sentence = clientOf(header) === null ? words : withoutUnits(words);
  const host = printable(store.host(index));
  return sentence.includes(host) ? sentence : `${host}: ${sentence}`;
}

/** Says what a record means after the records before it, such as which fault has ended. */
export function phraseAt(timeline: Timeline, index: number): string {
  const { store, names, header } = timeline;
  if (store.type(index) === "checkpoint") return `checkpoint: ${timeline.describe(index)}`;
  const fact = factAt(timeline, index);
  // The machines that only run against real servers have no sentences.
  const isRaw =
    header.kind !== "run" && !isBuiltInKind(fact.kind) && fact.data.source === undefined;
  if (isBookkeeping(store, index) || isRaw) {
    const details = names.inText(fieldsInWords(fieldsOf(store.data(index))));
    return `${printable(store.kind(index))}${details && ` (${details})`}`;
  }
  // The fault has just said that the host lost power.
  if (fact.kind === "host.down" && isCrashedByFault(timeline, fact))
    return `${printable(fact.host)} went down`;
  // The end of a fault has only its number.
  const begin =
    fact.kind === "fault.end" &&
    lastFact(timeline, ["fault.begin"], index, ({ fields }) => fields.id === fact.fields.id);
  return begin ? `the fault ended in which ${phraseOf(timeline, begin)}` : phraseOf(timeline, fact);
}

function isCrashedByFault(timeline: Timeline, { at, host, index }: LoggedFact): boolean {
  const begin = lastFact(timeline, ["fault.begin"], index, ({ fields: { fault } }) => {
    return fault.kind === "crash" && nodeNames(timeline.names, fault, "host").includes(host);
  });
  return begin?.at === at;
}
