import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import {
  capitalised,
  type Fields,
  fieldsOf,
  numberOf,
  textOf,
} from "../../../../core/view/index.js";
import { type Collected, collected } from "./collected.js";
import { isoStamp, type Stamp } from "./stamp.js";

/** What tables get of an event, beside its text. */
interface EventFields {
  readonly reason: string;
  readonly type: string;
  /** The object that it is about. */
  readonly kind: string;
  readonly name: string;
  readonly namespace: string;
  readonly component: string;
  readonly count: number;
  /** From when it was first seen until it was last seen. */
  readonly lasted: Micros;
}

/** The hash of a ReplicaSet's template, the suffix of its pod, or the ordinal of a StatefulSet's. They have no vowels. */
const GENERATED = /(?:-[b-df-hj-np-tv-z\d]{5,10}){1,2}$|-\d+$/;

function event(text: string, stamp: Stamp | null, sender: string, fields: EventFields): Collected {
  const { kind, name, namespace } = fields;
  // A node is the host of its events. The message of any other object seldom names it.
  const isNamed = kind !== "Node" && name !== "";
  const object = `${kind.toLowerCase() || "object"} ${namespace && `${namespace}/`}${name}`;
  return {
    ...collected(
      isNamed ? `${object}: ${text}` : text,
      stamp === null ? null : { ...stamp, isCoarse: false },
    ),
    host: fields.kind === "Node" ? fields.name : sender,
    origin: "events",
    program: "kubernetes-event",
    level: fields.type === "Warning" ? "warning" : "info",
    fields: { ...fields, ...(isNamed && { workload: object.replace(GENERATED, "") }) },
  };
}

const first = (fields: Fields, ...names: readonly string[]): string =>
  names.map((name) => textOf(fields, name)).find((text) => text !== "") ?? "";

/** Reads an Event of the API `v1` or `events.k8s.io/v1`; null for another object. */
export function eventOf(item: Fields): Collected | null {
  const about = item.involvedObject ?? item.regarding;
  if (about === undefined) return null;
  const [object, series] = [fieldsOf(about), fieldsOf(item.series)];
  const source = fieldsOf(item.source ?? item.deprecatedSource);
  const last =
    textOf(series, "lastObservedTime") || first(item, "lastTimestamp", "deprecatedLastTimestamp");
  const stamp = isoStamp(
    first(item, "firstTimestamp", "eventTime", "deprecatedFirstTimestamp") ||
      last ||
      textOf(fieldsOf(item.metadata), "creationTimestamp"),
  );
  const component =
    textOf(source, "component") || first(item, "reportingComponent", "reportingController");
  const sender =
    textOf(source, "host") || (component === "kubelet" ? textOf(item, "reportingInstance") : "");
  return event(first(item, "message", "note"), stamp, sender, {
    reason: textOf(item, "reason"),
    type: textOf(item, "type"),
    kind: textOf(object, "kind"),
    name: textOf(object, "name"),
    namespace: textOf(object, "namespace"),
    component,
    count:
      numberOf(series, "count") ||
      numberOf(item, "count") ||
      numberOf(item, "deprecatedCount") ||
      1,
    lasted: stamp === null ? 0 : Math.max(0, (isoStamp(last) ?? stamp).clock - stamp.clock),
  });
}

const AGE = String.raw`(?:\d{1,4}[ydhms]){1,3}|<unknown>|<invalid>`;
const SEEN = String.raw`(?<last>${AGE})(?: \(x(?<count>\d{1,9}) over (?<first>${AGE})\))?`;
const WHAT = String.raw`(?<type>Normal|Warning) {1,99}(?<reason>\w{1,99})`;
const FROM = String.raw`(?<component>[\w./-]{1,99})(?:, (?<host>[\w.-]{1,253}))?`;

/** A row of `kubectl describe`, and one of `kubectl get events` or `kubectl events`. */
const DESCRIBED = new RegExp(`^ {0,8}${WHAT} {1,99}${SEEN} {1,99}${FROM} {1,99}`);
const LISTED = new RegExp(
  String.raw`^(?:(?<namespace>[a-z][\w-]{0,62}) {1,99})?${SEEN} {1,99}${WHAT} {1,99}(?<kind>\w{1,63})/(?<name>\S{1,253}) +`,
);

/** The further columns of `-o wide`. */
const WIDE = new RegExp(
  String.raw`^(?:spec\.\S{1,99} {2,300})?${FROM} {2,300}(?<text>\S.{0,2000}?\S) {2,2000}(?<first>${AGE}) {2,20}(?<count>\d{1,9}) {2,20}\S{1,300}$`,
);

const SECONDS: Readonly<Record<string, number>> = {
  y: 31_536_000,
  d: 86_400,
  h: 3_600,
  m: 60,
  s: 1,
};

function readAge(text = ""): Micros {
  const parts = text.matchAll(/(\d+)(\w)/g);
  const seconds = parts.reduce(
    (sum, [, n, unit = ""]) => sum + Number(n) * (SECONDS[unit] ?? 0),
    0,
  );
  return Math.min(seconds, 1e9) * SECOND;
}

/** Reads the tables of events that kubectl prints. */
export class EventTable {
  /** The object that `kubectl describe` is at. */
  #described = { kind: "", name: "", namespace: "", node: "" };

  /** Returns the event in a line; null if it is no row. */
  read(line: string): Collected | null {
    const [, key, value = ""] = /^(Name|Namespace|Node|Roles): +([^\s/]+)/.exec(line) ?? [];
    if (key === "Name") this.#described = { kind: "", name: value, namespace: "", node: "" };
    else if (key === "Namespace") this.#described.namespace = value;
    else if (key === "Node")
      Object.assign(this.#described, { kind: "Pod", node: value === "<none>" ? "" : value });
    else if (key === "Roles") this.#described.kind = "Node";
    const found = DESCRIBED.exec(line) ?? LISTED.exec(line);
    if (found === null) return null;
    const rest = line.slice(found[0].length);
    const row = { text: rest, ...found.groups, ...WIDE.exec(rest)?.groups } as Readonly<
      Record<string, string | undefined>
    >;
    const { kind, name, namespace, node } =
      row.kind === undefined ? this.#described : { ...this.#described, node: "" };
    const age = readAge(row.first ?? row.last);
    const stamp: Stamp = {
      clock: -age,
      lacks: "present",
      offset: 0,
      isCoarse: false,
    };
    return event(row.text ?? "", stamp, row.host ?? node, {
      reason: row.reason ?? "",
      type: row.type ?? "",
      kind: row.kind === undefined ? kind : capitalised(row.kind),
      name: row.name ?? name,
      namespace: row.namespace ?? namespace,
      component: row.component ?? "",
      count: Number(row.count ?? 1),
      lasted: Math.max(0, age - readAge(row.last)),
    });
  }
}
