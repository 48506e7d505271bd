import type { Micros } from "../../core/kernel/index.js";
import { placeOf, type TimeOptions } from "./containers/index.js";
import { FileReader } from "./file-reader.js";
import { Matchers } from "./matcher.js";
import { PASSES } from "./passes.js";
import type { Finding, Findings, Program } from "./program.js";
import { PROGRAMS } from "./programs/table.js";
import { type Imported, importedOf, type Skipped } from "./records.js";

export interface ImportOptions extends TimeOptions {
  /** Tables that are tried before the built-in ones. */
  readonly programs?: readonly Program[];
}

/** Collects the facts of files, one after the other, and makes one log of them. */
export class Importer {
  readonly skipped: Skipped[] = [];
  readonly #options: ImportOptions;
  readonly #matchers: Matchers;
  readonly #facts: Finding[] = [];
  readonly #hosts = new Set<string>();
  #offset: Micros = 0;

  constructor(options: ImportOptions = {}) {
    this.#options = options;
    this.#matchers = new Matchers([...(options.programs ?? []), ...PROGRAMS]);
  }

  get isEmpty(): boolean {
    return this.#facts.length === 0;
  }

  /** Begins a file. Its reader goes to `close` after the last line. */
  open(file: string, modified: Micros): FileReader {
    return new FileReader(file, modified, this.#options, this.#matchers, (finding) => {
      this.#facts.push(finding);
    });
  }

  close(reader: FileReader): void {
    reader.end();
    const { file } = reader;
    const { host, hostFrom } = placeOf(file);
    if (reader.hosts.size === 0 && hostFrom === "path") this.#hosts.add(host);
    if (!reader.isLog) {
      this.skipped.push({
        file,
        reason: reader.hosts.size === 0 ? "it is empty" : "it is not a log",
      });
      return;
    }
    this.#offset = reader.clock.shown;
    for (const log of reader.hosts.values()) {
      const { host, lines, understood, first, last } = log;
      this.#hosts.add(host);
      const began = {
        kind: "log.began",
        data: { file },
        host,
        at: first.at,
        entry: log.entryOf(first),
      };
      this.#facts.unshift(began);
      this.#facts.push({
        kind: "log.ended",
        data: { file, lines, understood },
        host,
        at: last.at,
        entry: log.entryOf(last),
      });
    }
  }

  finish(): Imported {
    const read: Findings = { facts: this.#facts, hosts: [...this.#hosts], assumed: [] };
    return importedOf(
      PASSES.reduce((findings, pass) => pass(findings), read),
      this.skipped,
      this.#offset,
    );
  }
}

/** Imports texts by their paths, as if they were files written at `modified`. */
export function importTexts(
  texts: Readonly<Record<string, string>>,
  options: ImportOptions = {},
  modified: Micros = Date.now() * 1_000,
): Imported {
  const importer = new Importer(options);
  for (const [file, text] of Object.entries(texts)) {
    const reader = importer.open(file, modified);
    for (const line of text.split(/\r?\n/)) reader.push(line);
    importer.close(reader);
  }
  return importer.finish();
}
