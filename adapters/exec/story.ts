import type { LogRecord } from "../../core/kernel/index.js";
import {
  factSentence,
  fieldsOf,
  formatDuration,
  formatTime,
  numberOf,
  printable,
  textOf,
} from "../../core/view/index.js";
import { Timeline } from "../../viz/timeline/index.js";
import { type Broken, sentenceOf } from "../cluster/index.js";
import type { RealRun } from "./run.js";

/** Lines of each sort before the violation that a story has at most. */
const LINES_MAX = { fault: 8, etcd: 8, claim: 10, printed: 6 } as const;

/** Tells a violation: the last faults, and the program's lines beside those of etcd. */
export function storyOf({ header, records }: RealRun, broken: Broken, seed: number): string[] {
  const { names } = Timeline.of(header, records);
  const facts = records.filter(({ type, at }) => type === "fact" && at <= broken.at);
  const faults = facts.filter(({ kind }) => kind === "fault.begin").length;
  const sorted = facts.flatMap((record) => {
    const sort = sortOf(record);
    return sort === null ? [] : [{ sort, record }];
  });
  const told = Object.entries(LINES_MAX)
    .flatMap(([name, most]) => sorted.filter(({ sort }) => sort === name).slice(-most))
    .sort((a, b) => a.record.seq - b.record.seq);
  const words = (record: LogRecord): string => {
    const { kind, host } = record;
    const data = fieldsOf(record.data);
    switch (kind) {
      case "fault.begin": {
        const duration = numberOf(fieldsOf(data.fault), "duration");
        return `${factSentence(record, names)} for ${formatDuration(duration)}`;
      }
      case "program.said":
        return `say ${textOf(data, "what")} ${textOf(data, "value")}`.trimEnd();
      case "program.printed":
        return textOf(data, "text");
      case "etcd.lease-expired":
      case "program.ended":
        return factSentence(record, names);
      default:
        return `${host} leads, term ${textOf(data, "term")}`;
    }
  };
  return [
    `${sentenceOf(broken)} (seed ${seed})`,
    ...(broken.detail === "" ? [] : [`  ${printable(broken.detail)}`]),
    "",
    `What happened before (${counted(faults, "fault")} in this run):`,
    ...told.map(({ sort, record }) => {
      const who = sort === "fault" || sort === "etcd" ? sort : record.host;
      return `  ${formatTime(record.at)}  ${who.padEnd(5)}  ${printable(words(record).slice(0, 200))}`;
    }),
  ];
}

function sortOf({ kind, data }: LogRecord): keyof typeof LINES_MAX | null {
  if (kind === "fault.begin") return "fault";
  if (kind === "program.said") return "claim";
  if (kind === "program.printed" || kind === "program.ended") return "printed";
  const isElection = kind === "etcd.role" && fieldsOf(data).role === "leader";
  const isLoss = kind === "etcd.lease-expired" && fieldsOf(data).keyCount !== 0;
  return isElection || isLoss ? "etcd" : null;
}

export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}
