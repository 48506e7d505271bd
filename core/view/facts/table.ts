import { printable } from "../../text/words/index.js";
import { fieldsOf } from "../fields.js";
import { HostNames } from "../host-names.js";
import { describeFields, fieldsInWords } from "../words.js";
import { CONTAINERS } from "./containers.js";
import { ETCD } from "./etcd.js";
import { ETCD_HEALTH } from "./etcd-health.js";
import { FLEET } from "./fleet.js";
import { HOST } from "./host.js";
import { API, KUBELET } from "./kubelet.js";
import { KUBERNETES } from "./kubernetes.js";
import { PROGRAM_NETWORK } from "./program-network.js";
import { PROGRAMS } from "./programs.js";
import { RAFT } from "./raft.js";
import { REAL_HOSTS } from "./real-hosts.js";
import { ROLLOUT } from "./rollout.js";
import { type MachineFactKind, type Reader, type Row, readerOf } from "./row.js";
import { CHECKPOINT, SIMULATOR, VERDICTS } from "./simulator.js";
import { AGENTS, UPDATE } from "./update.js";
import { UPDATE_SERVER } from "./update-server.js";

/** The kinds of facts in the log of a run, without those of plugins. */
export type FactKind =
  | Exclude<MachineFactKind, keyof typeof UPDATE_SERVER>
  | keyof typeof ETCD_HEALTH
  | keyof typeof KUBELET
  | keyof typeof API
  | keyof typeof PROGRAMS
  | keyof typeof PROGRAM_NETWORK
  | keyof typeof SIMULATOR
  | keyof typeof VERDICTS;

/** The kinds of facts in any log. `(other)` stands for those of plugins and of later releases, which no reader names. */
export type LoggedKind =
  FactKind | keyof typeof REAL_HOSTS | keyof typeof UPDATE_SERVER | "outside.packet" | "(other)";

/** The type makes the compiler report a kind without a row. */
const FACTS: Readonly<Record<FactKind, Row>> = {
  ...HOST,
  ...RAFT,
  ...ETCD,
  ...ETCD_HEALTH,
  ...FLEET,
  ...CONTAINERS,
  ...UPDATE,
  ...AGENTS,
  ...ROLLOUT,
  ...KUBERNETES,
  ...KUBELET,
  ...API,
  ...PROGRAMS,
  ...PROGRAM_NETWORK,
  ...SIMULATOR,
  ...VERDICTS,
};

/** No run has these, so plugins may use their kinds. */
const OUTSIDE_RUNS: Readonly<Record<string, Row>> = { ...REAL_HOSTS, ...UPDATE_SERVER };

const ROWS: ReadonlyMap<string, Row> = new Map(
  Object.entries({ ...OUTSIDE_RUNS, ...FACTS, checkpoint: CHECKPOINT }),
);

/** What each kind of fact means, in alphabetical order of the kinds. */
export const FACT_DESCRIPTIONS: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(FACTS)
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([kind, { about }]) => [kind, about]),
);

/** The kinds of facts that an expectation can count. */
export const FACT_KINDS: readonly string[] = Object.keys(FACT_DESCRIPTIONS).filter(
  (kind) => !Object.hasOwn(VERDICTS, kind),
);

/** Whether a kind has a row, and can occur in a run. */
export function isBuiltInKind(kind: string): boolean {
  return ROWS.has(kind) && !Object.hasOwn(OUTSIDE_RUNS, kind);
}

/**
 * Describes a record in one line, without its kind. Records of unknown kinds are shown with all fields.
 *
 * @param names - replaces machine IDs and node numbers with names of hosts
 */
export function describe(kind: string, data: unknown, names: HostNames = new HostNames()): string {
  const fields = fieldsOf(data);
  const line = ROWS.get(kind)?.line?.(readerOf("", fields, names));
  return names.inText(line ?? describeFields(fields));
}

/** A record, as far as its words depend on it. */
interface Told {
  readonly kind: string;
  readonly host: string;
  readonly data: unknown;
}

/** Says what happened, in the past tense and without a full stop. */
export function factSentence({ kind, host, data }: Told, names: HostNames): string {
  const row = ROWS.get(kind);
  if (row === undefined)
    return `${printable(`${host && `${host}: `}${kind}`)} ${describe(kind, data, names)}`.trim();
  const reader = readerOf(host, fieldsOf(data), names);
  return row.sentence?.(reader) ?? sentenceFromMeaning(row, reader);
}

/** The subjects in `about` that stand for the host of the record. */
const OWN_HOST =
  /^(?:A (?:member|host|machine|follower|candidate)|An agent|The leader)\b(?! that)|\ba (?:real )?host\b/;

/** Makes a sentence of what a kind means, for a row without one of its own. */
function sentenceFromMeaning({ about, line }: Row, reader: Reader): string {
  const { host, data, names } = reader;
  const meaning = about.replace(/ \(.*\)$/, "");
  const named = host === "" ? meaning : meaning.replace(OWN_HOST, () => host);
  const clause = named.replace(/^(?:An?|The|All|More) /, (word) => word.toLowerCase());
  const details = names.inText(line?.(reader) ?? fieldsInWords(data));
  return `${host !== "" && named === meaning ? `on ${host}, ` : ""}${clause}${details && `: ${details}`}`;
}

/** Whether a short story skips a fact, because it is routine or another fact says the same. */
export function isMinorFact({ kind, host, data }: Told, names: HostNames): boolean {
  return ROWS.get(kind)?.isMinor?.(readerOf(host, fieldsOf(data), names)) ?? false;
}
