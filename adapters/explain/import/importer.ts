import type { Micros } from "../../../core/kernel/index.js";
import { CUT_LIST, type Fields, NO_LOG, USER_JOURNAL } from "../../../core/view/index.js";
import { changeFacts, type Writers } from "./changes/index.js";
import { addStates, Listing, placeLogs, placePeers } from "./cluster/index.js";
import { ComplaintStore } from "./complaints.js";
import type { Guess, Listed, TimeOptions } from "./containers/index.js";
import { FileReader } from "./file-reader.js";
import type { HostLog, Timed } from "./host-log.js";
import { fencingFacts, lifeFacts } from "./lives/index.js";
import { type Matchers, matchersOf } from "./matcher.js";
import type { SettledLogs } from "./merge.js";
import type { SettledHost } from "./near-lines.js";
import { PASSES } from "./passes.js";
import type { Finding, Findings, Program } from "./program.js";
import { PROGRAMS } from "./programs/table.js";
import { type Imported, importedOf, type Skipped, startOf } from "./records.js";
import { copiedEntry, FactStore, type Kept, keptOf } from "./series.js";
import {
  aliasesOf,
  type ReadFile,
  settledFacts,
  settleTimes,
  unplacedFiles,
  withoutDuplicates,
} from "./settle.js";
import { type FileSink, type Name, uniqueName } from "./sources/index.js";

export interface ImportOptions extends TimeOptions {
  /** Tables that are tried before the built-in ones. */
  readonly programs?: readonly Program[];
  /** From how many facts the repeated ones are thinned. */
  readonly factsMax?: number;
}

/** Collects the facts of files, one after the other, and makes one log of them. */
export class Importer implements FileSink<FileReader> {
  readonly #options: ImportOptions;
  readonly #matchers: Matchers;
  readonly #store: FactStore;
  readonly #files: ReadFile[] = [];
  readonly #complaints = new ComplaintStore();
  readonly #templates: [host: string, Writers][] = [];
  readonly #room = { templates: 0, mentions: 0, isFull: false };
  readonly #listed: Listed[] = [];
  readonly #names = new Set<string>();
  readonly #skipped: Skipped[] = [];
  /** The hosts whose file is empty. */
  readonly #silent: string[] = [];
  readonly #logs = new Map<
    string,
    { guesses: readonly Guess[]; hosts: Map<string, SettledHost> }
  >();
  /** What was assumed about the times. */
  #settled: readonly string[] = [];
  /** Set in a second reading, which stops at a time. */
  #cut: { readonly whole: Importer; readonly end: Micros } | null = null;

  constructor(options: ImportOptions = {}) {
    const { programs = [] } = options;
    this.#options = options;
    this.#matchers = matchersOf(programs.length === 0 ? PROGRAMS : [...programs, ...PROGRAMS]);
    this.#store = new FactStore(options.factsMax);
  }

  /** After `finish`, an importer for the same files that leaves out the lines after `end`, which is since 1970. */
  until(end: Micros): Importer {
    const importer = new Importer(this.#options);
    importer.#cut = { whole: this, end };
    return importer;
  }

  open(name: Name): FileReader {
    const file = uniqueName(this.#names, name.file);
    const cut = this.#cut;
    const guesses = cut === null ? undefined : cut.whole.#logs.get(file)?.guesses;
    return new FileReader(
      { ...name, file },
      this.#options,
      this.#matchers,
      (finding, guess) => this.#store.add(finding, guess),
      cut && guesses ? { guesses, end: cut.end } : undefined,
      this.#room,
    );
  }

  close(reader: FileReader): void {
    reader.end();
    this.#store.endFile();
    const { file } = reader.name;
    const pathHost = reader.place.hostFrom === "path" ? reader.place.host : "";
    for (const one of reader.listed) this.#listed.push(one);
    if (reader.lacksItems) this.skip(file, CUT_LIST);
    if (reader.lacksSystem) this.skip(file, USER_JOURNAL);
    if (!reader.isLog) {
      if (reader.listed.length > 0 || reader.lacksItems || reader.lacksSystem) return;
      this.skip(file, reader.isEmpty ? NO_LOG.empty : NO_LOG.otherText);
      if (reader.isEmpty && pathHost !== "" && /\.(?:log|json)$/.test(file))
        this.#silent.push(pathHost);
      return;
    }
    this.#logs.set(file, { guesses: reader.guesses, hosts: new Map() });
    const logs = [...reader.hosts.values()].filter(({ previous }) => previous !== null);
    if (this.#cut !== null && logs.length === 0) {
      this.skip(file, NO_LOG.later);
      return;
    }
    const began = logs.map((log) =>
      mark("log.began", log, log.first, { programs: [...log.programs].sort() }),
    );
    const ended = logs.map((log) =>
      mark("log.ended", log, log.last, { lines: log.lines, understood: log.understood }),
    );
    for (const log of logs) {
      this.#complaints.add(log.complaints());
      this.#templates.push([log.host, log.templates.end(log.programs.size > 0)]);
    }
    const { assumed, clock } = reader;
    this.#files.push({ file, pathHost, began, ended, offset: clock.shown, assumed });
  }

  skip(file: string, reason: string): void {
    this.#skipped.push({ file, reason });
  }

  finish(): Imported {
    const files = this.#files;
    const cut = this.#cut;
    // Years and zones follow from the ends of the files, which only the first reading has seen.
    const whole = cut?.whole ?? this;
    if (cut === null) this.#settled = settleTimes(files, this.#options.asked);
    const assumed = [...whole.#settled];
    if (this.#room.isFull)
      assumed.push(
        "there are too many kinds of lines to count all, so unusual ones may be missing",
      );
    const aliases = aliasesOf(files);
    for (const [alias, host] of [...aliases].slice(0, 10)) {
      if (!alias.startsWith(`${host}.`)) assumed.push(`the lines of ${alias} are those of ${host}`);
    }
    const { dropped } = this.#store;
    if (dropped > 0)
      assumed.push(
        `${dropped} facts that repeat others were left out; the first and last of each burst are kept`,
      );
    const logs = this.#templates.map(
      ([host, table]) => [aliases.get(host) ?? host, table] as const,
    );
    const kept = [
      ...this.#store.facts(),
      ...this.#complaints.facts(),
      ...changeFacts(logs, cut?.end),
      ...lifeFacts(logs, this.#silent),
      ...fencingFacts(logs),
    ];
    const facts = withoutDuplicates(settledFacts(files, kept, aliases));
    const named = facts.filter(({ kind }) => kind === "log.began").map(({ host }) => host);
    const read: Findings = { facts, hosts: [...new Set([...named, ...this.#silent])], assumed };
    const [offset = 0, ...others] = new Set(whole.#files.map((file) => file.offset));
    const listing = new Listing(this.#listed);
    const passes =
      this.#listed.length === 0 ? PASSES : [placeLogs, ...PASSES, placePeers, addStates];
    let findings = read;
    for (const pass of passes) findings = pass(findings, listing);
    const zone = others.length === 0 ? offset : (this.#options.offset ?? 0);
    const known = cut === null ? findings : withoutLaterStates(findings, cut.end);
    const imported = importedOf(
      known,
      this.#skipped,
      zone,
      unplacedFiles(whole.#files),
      this.#room.templates,
    );
    this.#settleHosts(findings.facts, startOf(imported));
    return cut === null ? imported : { ...imported, isCut: true };
  }

  /** After `finish`. It does not keep the facts alive. */
  get settled(): SettledLogs {
    return { options: this.#options, matchers: this.#matchers, files: this.#logs };
  }

  /** Aliases and lists rename hosts, and etcd's lines correct their clocks. The first line of a log shows both. */
  #settleHosts(facts: readonly Finding[], start: Micros): void {
    // The items of a list may share their line. The host is no key, because it is renamed in the entry too.
    const keyOf = ({ entry }: Finding): string => `${entry.line} ${entry.file} ${entry.message}`;
    const firsts = new Map(
      facts.filter(({ kind }) => kind === "log.began").map((fact) => [keyOf(fact), fact]),
    );
    for (const { file, began } of this.#files) {
      for (const { finding, guess } of began) {
        const own = guess.corrected(finding.at);
        const { host, at } = firsts.get(keyOf(finding)) ?? { host: finding.host, at: own };
        this.#logs.get(file)?.hosts.set(finding.host, { host, shift: at - own - start });
      }
    }
  }
}

/** Of a list that was saved after `end`, only the states count that had begun by then. */
function withoutLaterStates(findings: Findings, end: Micros): Findings {
  const listed = findings.facts.find(({ kind }) => kind === "cluster.listed")?.at ?? end;
  const facts = findings.facts.filter(({ at }) => at <= end);
  if (listed <= end) return { ...findings, facts };
  const shorten = (fact: Finding): Finding =>
    fact.kind === "pod.not-ready" || fact.data.isListed === true
      ? { ...fact, data: { ...fact.data, lasted: Number(fact.data.lasted) - (listed - end) } }
      : fact;
  const note = "the lists of nodes and pods are later, so only states that had begun by then count";
  return { ...findings, facts: facts.map(shorten), assumed: [...findings.assumed, note] };
}

function mark(kind: string, log: HostLog, timed: Timed, fields: Fields): Kept {
  const { file, host } = log;
  const finding = {
    kind,
    data: { file, ...fields },
    host,
    at: timed.at,
    entry: copiedEntry(log.entryOf(timed)),
  };
  return keptOf(finding, timed.guess);
}
