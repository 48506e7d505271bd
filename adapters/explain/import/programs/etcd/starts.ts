import { type Micros, SECOND } from "../../../../../core/kernel/index.js";
import { numberOf } from "../../../../../core/view/index.js";
import type { Finding, Pass } from "../../program.js";
import { IDENTITY, isOfEtcd } from "./row.js";

/** Reading a large database takes a while between the first line of a start and the last. */
const START_MAX = 120 * SECOND;

const WITHIN_START = [IDENTITY, "etcd.certificate-refused", "etcd.member-added", "etcd.listening"];

const isWait = ({ data }: Finding): boolean => data.isWaiting === true;

/** Makes one `etcd.started` of the lines with which a process begins: its version, its settings and its ID. */
export const joinStarts: Pass = (findings) => {
  const facts: Finding[] = [];
  const withdrawn = new Set<Finding>();
  const open = new Map<string, { readonly place: number; readonly part: number }>();
  for (const fact of findings.facts) {
    const stream = `${fact.host}\n${fact.entry.file}`;
    if (fact.kind !== "etcd.started") {
      if (isOfEtcd(fact) && !WITHIN_START.includes(fact.kind) && !isWait(fact)) open.delete(stream);
      facts.push(fact);
      continue;
    }
    const { part: _, ...data } = fact.data;
    const part = numberOf(fact.data, "part");
    const last = open.get(stream);
    const first = last && facts[last.place];
    const isNext = last !== undefined && (part > last.part || (part === last.part && part > 0));
    if (isNext && first !== undefined && fact.at - first.at < START_MAX) {
      // A process that goes on was only slow to open its database.
      for (const wait of facts.slice(last.place).filter(isWait))
        if (wait.host === fact.host) withdrawn.add(wait);
      // The line that forces a new cluster is the one to show.
      const entry = data.forced === true ? fact.entry : first.entry;
      facts[last.place] = { ...first, entry, data: { ...first.data, ...data } };
      open.set(stream, { place: last.place, part });
    } else open.set(stream, { place: facts.push({ ...fact, data }) - 1, part });
  }
  return { ...findings, facts: facts.filter((fact) => !withdrawn.has(fact)) };
};

/**
 * etcd 3.4 writes the lines of raft with whole seconds, between lines with microseconds. They get the middle of the time in
 * which they can have been written.
 */
export const centreRaftLines: Pass = (findings) => {
  const next = new Map<string, Micros>();
  const facts = findings.facts.toReversed().map((fact) => {
    const { at, entry } = fact;
    const stream = `${fact.host}\n${entry.file}`;
    if (!isOfEtcd(fact)) return fact;
    if (at % SECOND !== 0 || !/^raft\d{4}\//.test(entry.original)) {
      next.set(stream, at);
      return fact;
    }
    const latest = Math.min(at + SECOND, Math.max(at, next.get(stream) ?? at + SECOND));
    return { ...fact, at: Math.floor((at + latest) / 2) };
  });
  return { ...findings, facts: facts.reverse() };
};
