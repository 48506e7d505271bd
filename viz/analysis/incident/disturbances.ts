import { type Micros, SECOND } from "../../../core/kernel/index.js";
import {
  type Fields,
  fieldsOf,
  formatDuration,
  ITS,
  nodeNames,
  numberOf,
  type Predicate,
  says,
  textOf,
} from "../../../core/view/index.js";
import { cached, facts, type LoggedFact, type Span, type Timeline } from "../timeline/index.js";
import { defectOf } from "./settings.js";

/** A fault, a partition by an operator, or a cut that hosts show, from its beginning to its end. */
export interface Disturbance extends Span {
  /** The kind of the fault; or `defect` of a release, `setup-lost` or `certificate`. */
  readonly kind: string;
  /** The fact with which it began. */
  readonly fact: LoggedFact;
  /** Its parameters. */
  readonly fields: Fields;
  /** Its host, or one side of its links. */
  readonly hosts: readonly string[];
  /** The other side; empty if it affects all links of its hosts, or none. */
  readonly others: readonly string[];
}

/** All disturbances of a run, in order of their beginning. */
export const disturbances = cached((timeline): readonly Disturbance[] => {
  const all: Disturbance[] = [];
  /** By what ends them. */
  const open = new Map<string, Disturbance[]>();
  const begin = (key: string, kind: string, fact: LoggedFact, fields: Fields, from = fact.at) => {
    const named = (field: string) => nodeNames(timeline.names, fields, field);
    const hosts = kind === "defect" ? [fact.host] : [...named("host"), ...named("from")];
    const one: Disturbance = { kind, fact, fields, hosts, others: named("to"), from, to: null };
    all.push(one);
    open.set(key, [...(open.get(key) ?? []), one]);
  };
  const end = (key: string, at: Micros) => {
    for (const one of open.get(key) ?? []) one.to = Math.max(at, one.from);
    open.delete(key);
  };
  for (const fact of facts(timeline, [
    "fault.begin",
    "fault.end",
    "operator.action",
    "host.up",
    "host.down",
    "host.setup-lost",
    "host.setup-restored",
    "etcd.certificate-refused",
    "etcd.peer-reached",
  ])) {
    const { kind, data, fields, host, at } = fact;
    const setup = (name: string) => `host ${host} ${name}`;
    const pair = (peer: string) => `pair ${[host, peer].sort().join(" ")}`;
    if (kind === "fault.begin")
      begin(`#${fields.id}`, textOf(fields.fault, "kind"), fact, fields.fault);
    else if (kind === "fault.end") end(`#${fields.id}`, at);
    else if (kind === "host.down") {
      for (const key of open.keys()) if (`${key} `.startsWith(`host ${host} `)) end(key, at);
    } else if (kind === "host.setup-lost")
      begin(setup(fields.name), "setup-lost", fact, { host, to: data.cuts });
    else if (kind === "host.setup-restored") end(setup(fields.name), at);
    else if (kind === "etcd.peer-reached") end(pair(fields.peer), at);
    else if (kind === "etcd.certificate-refused") {
      // A real log does not show whether the members had another connection that went on.
      if (data.isOwn === false && !("source" in data))
        begin(pair(fields.peer), "certificate", fact, { host: data.peer, to: host });
    } else if (data.do === "partition")
      begin("heal", "partition", fact, { ...data, kind: "partition" });
    else if (data.do === "heal") end("heal", at);
    else if (kind === "host.up") {
      const defect = defectOf(timeline, fields.version, host, "network");
      if (defect !== null)
        begin(`host ${host}`, "defect", fact, defect, Math.max(at, numberOf(defect, "from")));
    }
  }
  return all.filter(({ from, to }) => from <= timeline.duration && from !== to);
});

/** The disturbances that lasted at some time of a span. */
export function disturbancesWithin(
  timeline: Timeline,
  from: Micros,
  to: Micros | null,
): Disturbance[] {
  return disturbances(timeline).filter(
    (one) => (to === null || one.from <= to) && (one.to === null || one.to > from),
  );
}

/** The fault of some kinds that lasted on a host at a time. */
export function faultOn(
  timeline: Timeline,
  host: string,
  at: Micros,
  ...kinds: readonly string[]
): Disturbance | null {
  return (
    disturbancesWithin(timeline, at, at).find(
      (one) => kinds.includes(one.kind) && one.hosts.includes(host),
    ) ?? null
  );
}

const PPM = 1_000_000;

const TOTAL: readonly string[] = ["partition", "pause", "setup-lost", "certificate"];

/** Whether nothing gets through. */
export const isTotal = ({ kind, fields }: Disturbance): boolean =>
  TOTAL.includes(kind) || numberOf(fields, "lossPpm") >= PPM;

/** The least and the most that it adds to each packet or sync. */
export function delayOf({ fields }: Disturbance): { readonly low: Micros; readonly high: Micros } {
  const delay = fieldsOf(fields.delay);
  return { low: numberOf(delay, "low"), high: numberOf(delay, "high") };
}

/** Whether it lies between two nodes. */
export function separates({ hosts, others }: Disturbance, one: string, other: string): boolean {
  if (one === other) return false;
  const isAcross = (a: string, b: string) =>
    hosts.includes(a) && (others.length === 0 || others.includes(b));
  return isAcross(one, other) || isAcross(other, one);
}

/** What the network defect of a release does, such as `loses all packets`. */
export function defectWords(one: Disturbance): Predicate {
  const percent = Math.round((numberOf(one.fields, "lossPpm") / PPM) * 100);
  if (isTotal(one)) return "loses all packets";
  return percent > 0
    ? says`loses ${percent} % of ${ITS} packets`
    : `delays packets by up to ${formatDuration(delayOf(one).high)}`;
}

/** Shorter times in which a host is paused or without a network are no problem by themselves. */
export const NOTICED_MIN: Micros = SECOND;
