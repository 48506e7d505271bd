/** Tells the life of a lost value. It states only what the tap has seen, and blames a line only if that line removed the value. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { listNames, listOf, type TraceNote, textOf } from "../../../../core/view/index.js";
import { facts as factsOf, type LoggedFact, type Timeline } from "../../timeline/index.js";

import { shortened } from "./clause.js";

import { withoutLeftovers } from "./last-words.js";
import { tellingLines } from "./telling-lines.js";
import {
  asCause,
  asLoss,
  causesOf,
  commandRows,
  damageRows,
  factRow,
  faultRows,
  noteText,
  plainSentence,
  printedRow,
  type Row,
  SHRUNK_FAULTS_MAX,
  shortSite,
  tappedFacts,
} from "./trace.js";
import { changeText, rolloutIn } from "./versions.js";

const MESSAGES_MAX = 4;
const FAULTS_MAX = 3;
const HOSTS_MAX = 3;
/** A removal this soon after a start belongs to the recovery. */
const START: Micros = SECOND;

/** The note with which the last host has lost the value from its disk for good; undefined if none has. */
export const removalIn = (notes: readonly TraceNote[]): TraceNote | undefined =>
  lastStates(notes).findLast(({ holding }) => holding === "gone");

/** The last change on each host that has had the value in a file, in order. */
function lastStates(notes: readonly TraceNote[]): TraceNote[] {
  const changes = notes.filter(({ holding }) => holding !== undefined);
  return [...new Map(changes.map((note) => [note.host, note])).values()].sort(
    (a, b) => a.id - b.id,
  );
}

/** Null if the run has lost no write, or the tap has not seen its value. */
export function lifeOfValue(
  timeline: Timeline,
  notes: readonly TraceNote[],
): { readonly why: string; readonly rows: Row[] } | null {
  const [audit] = factsOf(timeline, ["program.audited"]);
  const write = [...factsOf(timeline, ["program.confirmed"])].find(
    ({ data }) => data.request === audit?.data.request,
  );
  if (audit === undefined || write === undefined || !notes.some(({ value }) => value)) return null;
  const life = new Life(timeline, notes, write, audit);
  return { why: life.why, rows: life.rows.sort((a, b) => a.at - b.at) };
}

class Life {
  readonly #facts: LoggedFact[];
  readonly #removal: TraceNote | undefined;
  /** The files that still have it. */
  readonly #remains: TraceNote[];
  /** The first message with it that each server has got. */
  readonly #arrivals: TraceNote[];

  constructor(
    private readonly timeline: Timeline,
    private readonly notes: readonly TraceNote[],
    private readonly write: LoggedFact,
    private readonly audit: LoggedFact,
  ) {
    this.#facts = withoutLeftovers(
      tappedFacts(timeline, [
        "program.printed",
        "program.started",
        "program.ended",
        "program.struck",
        "host.rebooting",
      ]),
    );
    this.#removal = removalIn(notes);
    this.#remains = lastStates(notes).filter(({ holding }) => holding !== "gone");
    const arrived = notes.filter(
      ({ value, peer, arrivedAt }) =>
        value === "carries" && peer !== write.host && arrivedAt !== undefined,
    );
    // The audit's reads may have the value too.
    const ofServers = arrived.filter(
      (note) =>
        note.at <= write.at ||
        causesOf(notes, note, 1)
          .concat(note)
          .every(({ host, at }) => host !== write.host || at <= write.at),
    );
    this.#arrivals = ofServers.filter(
      (note) => ofServers.find(({ peer }) => peer === note.peer) === note,
    );
  }

  get why(): string {
    const removal = this.#removal;
    const files = [...new Set(this.#remains.flatMap(({ files = [] }) => files))];
    const rest = `it is still in ${listNames(files)} on ${listNames(this.#remains.map(({ host }) => host))}`;
    if (removal !== undefined)
      return this.#removed(removal) + (files.length > 0 ? `; ${rest}` : "");
    const reader = String(listOf(this.audit.data, "servers").at(-1));
    if (files.length > 0) return `${rest}, but ${reader} does not return it`;
    const stored = this.notes.find(
      ({ kind, text, cause }) =>
        kind === "file" && /^p?write/.test(text) && this.#arrivals.some(({ id }) => id === cause),
    );
    const doubt = stored
      ? `, unless "${shortened(stored.text)}"${shortSite(stored)} has compressed or encrypted it`
      : "";
    const holders = this.#arrivals.map(({ peer = "" }) => peer);
    const ends = this.#ends.map((end) =>
      this.#endOf(end).text.replace("began to reboot", "rebooted"),
    );
    return `it reached ${listNames(holders)}, and was never seen on a disk${doubt}${ends.length > 0 ? `; ${ends.join(", then ")}` : ""}`;
  }

  #removed(removal: TraceNote): string {
    const { kind, host, text } = removal;
    if (kind === "event") return text;
    const failed = this.#strikes.findLast(
      (each) => each.host === host && each.data.hasFailed === true,
    );
    if (kind === "power-loss")
      return failed
        ? `${plainSentence(this.timeline, failed)}, went on, and lost that data with its power`
        : noteText(removal);
    const [message] = this.#messages.slice(-1);
    const death = this.#facts.find(
      (fact) => fact.kind === "program.ended" && fact.host === host && fact.at >= removal.at,
    );
    const isCutOff =
      death !== undefined &&
      death.at - removal.at < START &&
      !this.notes.some(
        (each) =>
          each.host === host &&
          each.kind !== "power-loss" &&
          each.id > removal.id &&
          each.at <= death.at,
      );
    const after =
      message && message.host !== this.write.host
        ? `, after ${message.host}'s "${shortened(message.text, 40)}"`
        : "";
    const change = rolloutIn(this.#facts).changes.find(({ fact }) => fact === this.#start);
    const when = this.#start
      ? `, ${change ? `when it ${changeText(change)}` : "at its next start"}`
      : isCutOff
        ? ", and ended before its next file call"
        : "";
    return `${host} removed it by "${shortened(text)}"${shortSite(removal)}${after || when}`;
  }

  /** The start whose recovery has removed it. */
  get #start(): LoggedFact | undefined {
    const { host, at = 0 } = this.#removal ?? {};
    return this.#facts.findLast(
      (fact) =>
        fact.kind === "program.started" &&
        fact.host === host &&
        fact.at > this.write.at &&
        fact.at <= at &&
        at - fact.at < START,
    );
  }

  get #messages(): TraceNote[] {
    return this.#removal?.kind === "file" ? this.#causesOf(this.#removal, MESSAGES_MAX) : [];
  }

  /** A busy server always has a request of the client before it, so that counts only as the direct cause. */
  #causesOf(note: TraceNote, most: number): TraceNote[] {
    return causesOf(this.notes, note, most).filter(
      ({ id, host, peer }) => id === note.cause || ![host, peer].includes(this.write.host),
    );
  }

  /** The first end of each process that had got it. */
  get #ends(): LoggedFact[] {
    return this.#arrivals
      .flatMap(
        ({ peer, at }) =>
          this.#facts.find(
            (fact) => fact.kind === "program.ended" && fact.host === peer && fact.at >= at,
          ) ?? [],
      )
      .sort((a, b) => a.index - b.index);
  }

  /** A reboot or a strike says more than the end that follows from it. */
  #endOf(end: LoggedFact): Row {
    const before = this.#facts.findLast(
      ({ kind, host, index }) =>
        host === end.host && index < end.index && !/printed|started/.test(kind),
    );
    const fact = before?.kind === "host.rebooting" || before?.at === end.at ? before : end;
    return {
      at: fact.at,
      text:
        fact.data.reason === "host-down"
          ? `${end.host} lost power`
          : plainSentence(this.timeline, fact),
    };
  }

  get #until(): Micros {
    return this.#removal?.at ?? this.audit.at;
  }

  get #strikes(): LoggedFact[] {
    return this.#facts.filter(
      ({ kind, at }) => kind === "program.struck" && at <= this.#until + START,
    );
  }

  /** Of many, those that are nearest to the removal, or else to the end of a process that had it, or else to the write. */
  get #nearestFaults(): Row[] {
    const { timeline, write } = this;
    const all = [
      ...faultRows(timeline),
      ...[
        ...this.#strikes,
        ...this.#facts.filter(
          ({ kind, host }) =>
            kind === "host.rebooting" && this.#arrivals.some(({ peer }) => peer === host),
        ),
      ].map((fact) => factRow(timeline, fact)),
    ].filter(({ at }) => at <= this.#until + (this.#removal?.kind === "file" ? START : 0));
    const ends = this.#ends;
    const centres = this.#removal ? [this.#removal] : ends.length > 0 ? ends : [write];
    const distance = (row: Row): Micros =>
      Math.min(...centres.map(({ at }) => Math.abs(row.at - at)));
    return all.sort((a, b) => distance(a) - distance(b)).slice(0, FAULTS_MAX);
  }

  /** The nearest faults, and all others of a shrunk plan, because the loss needs each of them. */
  get #faults(): Row[] {
    const nearest = this.#nearestFaults;
    const { timeline, audit } = this;
    const strikes = this.#facts.filter(({ kind }) => kind === "program.struck");
    const all = [...faultRows(timeline), ...strikes.map((fact) => factRow(timeline, fact))].filter(
      ({ at }) => at <= audit.at,
    );
    const others =
      all.length > SHRUNK_FAULTS_MAX
        ? []
        : all.filter(({ index }) => nearest.every((row) => row.index !== index));
    const removal = this.#removal;
    // A call that removes the value is the cause itself.
    const blamed =
      removal === undefined
        ? nearest
        : nearest
            .filter(({ host }) => removal.kind !== "file" && host === removal.host)
            .slice(0, 1);
    return [...nearest.map((row) => (blamed.includes(row) ? asCause(row) : row)), ...others].sort(
      (a, b) => (a.index ?? 0) - (b.index ?? 0),
    );
  }

  /** The hosts whose lines may explain the loss. Another shard has neither got the value nor talked to a host that kept it. */
  get #involved(): ReadonlySet<string> {
    const reached = this.#arrivals.map(({ peer = "" }) => peer);
    const stored = lastStates(this.notes).map(({ host }) => host);
    // A proxy only passes it on.
    const ends = reached.filter((host) => this.#arrivals.every((note) => note.host !== host));
    const keepers = new Set(stored.length > 0 ? stored : ends);
    const hosts = new Set([...reached, ...stored]);
    hosts.add(String(listOf(this.audit.data, "servers").at(-1)));
    for (const { host, peer } of this.notes) {
      if (peer !== undefined && (keepers.has(host) || keepers.has(peer))) hosts.add(host).add(peer);
    }
    return hosts;
  }

  /** A power loss may have kept the value, and damaged what the recovery reads with it. */
  get #damage(): Row[] {
    return tappedFacts(this.timeline, ["program.file-lost"])
      .filter(
        ({ at, host }) => at > this.write.at && this.#remains.some((each) => each.host === host),
      )
      .slice(0, FAULTS_MAX)
      .map((fact) => ({
        ...factRow(this.timeline, fact),
        text: `at a power loss, ${plainSentence(this.timeline, fact)}`,
      }));
  }

  /** How it came to each disk. A sync before the confirmation says all that its write would. */
  get #storing(): Row[] {
    const first = (host: string, state: string) =>
      this.notes.find((note) => note.host === host && note.holding === state);
    return lastStates(this.notes)
      .slice(0, HOSTS_MAX)
      .flatMap(({ host }) => {
        const [written, durable] = [first(host, "written"), first(host, "durable")];
        const isInTime =
          durable !== undefined &&
          (durable.at <= this.write.at || (written?.at ?? 0) > this.write.at);
        return [isInTime ? undefined : written, durable].flatMap((note) => {
          if (note === undefined) return [];
          const files = shortened(listNames(note.files ?? []));
          const site = note === written || /sync /.test(note.text) ? shortSite(note) : "";
          const row = {
            at: note.at,
            host,
            text: `${host} ${note === written ? "wrote it to" : "had it durably in"} ${files}${site}`,
          };
          const lacksSync =
            this.#removal?.kind === "power-loss" && this.#removal.host === host && !durable;
          return lacksSync ? asCause(row) : row;
        });
      });
  }

  get rows(): Row[] {
    const { timeline, notes, write, audit } = this;
    const [faults, start] = [this.#faults, this.#start];
    const reply = notes.findLast(
      ({ value, peer, at }) => value === "answers" && peer === write.host && at <= write.at,
    );
    // The rows about files show where else it has arrived, but not by which statement.
    const forwarded = this.#arrivals.filter(
      ({ host, peer, statement }) =>
        host !== write.host &&
        (statement !== undefined || lastStates(notes).every((each) => each.host !== peer)),
    );
    const [nearest, involved] = [this.#nearestFaults, this.#involved];
    const from = nearest.length === 0 ? write.at : Math.min(...nearest.map(({ at }) => at));
    const lines = tellingLines(
      this.#facts.filter(({ host }) => involved.has(host)),
      from,
      this.#until + START,
    );
    // What the remover's peer has said last, such as that it leads, often follows the faulty reply.
    const line = lines.findLast(({ host }) => host === this.#messages.at(-1)?.host);
    const said = notes.find(
      ({ kind, at, host }) => kind === "printed" && at === line?.at && host === line.host,
    );
    const votes = said === undefined ? [] : this.#causesOf(said, 2);
    const rowOf = (note: TraceNote): Row => ({
      at: note.at,
      host: note.host,
      text: noteText(note),
    });
    const removals = lastStates(notes)
      .filter(({ holding }) => holding === "gone")
      .slice(-HOSTS_MAX);
    return [
      ...forwarded.slice(0, HOSTS_MAX).map(forwardingRow),
      ...this.#storing,
      ...this.#damage,
      {
        at: reply?.at ?? write.at,
        index: write.index,
        text: `${textOf(write.data, "server")} confirmed it${shortSite(reply ?? {})}`,
      },
      ...faults,
      ...damageRows(timeline),
      ...commandRows(timeline, write.at, this.#until),
      ...(start ? [factRow(timeline, start)] : []),
      ...lines.map(printedRow),
      ...[...new Set([...votes, ...this.#messages])].map(rowOf),
      ...removals.map((note) =>
        note.kind === "file"
          ? asCause({ ...rowOf(note), text: `${noteText(note)}, which removed it` })
          : { ...rowOf(note), text: `${note.host} no longer had it on its disk` },
      ),
      asLoss(factRow(timeline, audit)),
    ];
  }
}

function forwardingRow({ at, host, peer, statement, answer }: TraceNote): Row {
  const how = statement === undefined ? "" : `: ${shortened(statement, 120)}`;
  const outcome = answer === undefined ? "" : ` → ${shortened(answer)}`;
  return { at, text: `${host} sent it to ${peer}${how}${outcome}` };
}
