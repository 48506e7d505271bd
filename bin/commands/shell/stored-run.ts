/** Reads from a log what a shell needs, and says why a log has no shell. */

import { existsSync, statSync } from "node:fs";
import { isAbsolute, relative, resolve } from "node:path";
import {
  describeVersions,
  isOfOtherVersion,
  originOf,
} from "../../../adapters/explain/rerun/index.js";
import { type LogReader, openLog } from "../../../adapters/files/orlog/index.js";
import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { fieldsOf, formatTime, printable, textOf } from "../../../core/view/index.js";
import type { RunOrigin } from "../../../sim/runs/index.js";
import type { Scenario } from "../../../sim/scenario/index.js";
import { type Arrival, programFilesOf } from "../../../sim/simulation/index.js";
import { commandOfRun, locateCode } from "../../input/log-code.js";
import { checkLog } from "../../input/open-log.js";
import { EXIT, endWith } from "../../terminal/exit.js";
import { accept, refuseIn } from "../../terminal/refuse.js";
import { COMPARED, keyOf } from "../log/trace.js";

/** More changed files than this are only counted. */
const NAMED_MAX = 5;

export interface StoredRun {
  readonly path: string;
  readonly reader: LogReader;
  readonly origin: Required<RunOrigin>;
  /** Those that show what the programs did. */
  readonly facts: readonly LogRecord[];
  readonly endsAt: Micros;
}

/** It builds no timeline, because that would write an index beside a large log. */
export function readStoredRun(path: string): StoredRun {
  const expected = "a simulated run of your programs";
  const opened = openLog(path);
  if (!opened.ok && existsSync(path))
    refuseIn(
      path,
      "no log of Orrery",
      expected,
      "Give the log of run --out, or the folder of check --out. Logs of real hosts have no shell.",
    );
  const reader = accept(opened);
  if (reader.header.kind !== "run")
    refuseIn(
      path,
      "a log of real hosts or processes",
      expected,
      "No process of that time exists any more, so there is no shell. Read the log with orrery replay.",
    );
  const origin = accept(originOf(reader, path));
  if (origin.scenario.programs === undefined)
    refuseIn(
      path,
      "a run of modelled hosts",
      expected,
      "Such hosts have no processes or files, so there is no shell. orrery replay shows their state at any moment.",
    );
  const facts: LogRecord[] = [];
  let endsAt = 0;
  for (const record of reader.records()) {
    endsAt = record.at;
    if (record.type === "fact" && COMPARED.includes(record.kind)) facts.push(record);
  }
  checkLog(path, reader.status);
  return { path, reader, origin, facts, endsAt };
}

/** The names of the hosts and the pods, and of their servers as `pod/container` or `host/unit`. */
export function placesOf({ origin: { scenario }, facts }: StoredRun): string[] {
  const containers = facts.flatMap(({ host, data }) => {
    const unit = textOf(fieldsOf(data), "unit");
    if (unit === "") return [];
    return unit.includes("/") ? unit : `${host}/${unit}`;
  });
  const pods = containers.map((unit) => unit.slice(0, unit.lastIndexOf("/")));
  return [...new Set([...scenario.hosts.map(({ name }) => name), ...pods, ...containers])];
}

/** What the user has allowed. */
export interface Consent {
  readonly plugin?: readonly string[];
  readonly tests?: string;
}

/** The missing options for what a log may not start by itself: installed programs, those in other folders, and a command. */
export function consentWords(
  scenario: Scenario,
  log: string,
  { plugin = [], tests }: Consent = {},
): string[] {
  const names = [...(scenario.plugins ?? []), ...programFilesOf(scenario)].flatMap((spec) => {
    const file = spec.container?.file ?? spec.module;
    const isOfEngine = spec.container !== undefined && spec.container.file === undefined;
    const name = isOfEngine ? spec.container.image : file.startsWith("..") ? resolve(file) : file;
    const needsName = !locateCode(spec, log, plugin).ok && locateCode(spec, log, [name]).ok;
    return needsName ? name : [];
  });
  const command = commandOfRun(scenario);
  return [
    ...[...new Set(names)].flatMap((name) => ["--plugin", name]),
    ...(command === undefined || command === tests ? [] : ["--tests", command]),
  ];
}

/** Imports and data have no hash in a log, so only their times can show an edit. */
function editedFiles(log: string, files: readonly string[]): string {
  const writtenMs = statSync(log).mtimeMs;
  const edited = files
    .filter((file) => isAbsolute(file) && file !== resolve(log))
    .filter((file) => (statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0) > writtenMs)
    .map((file) => printable(relative(".", file)));
  const more = edited.length > NAMED_MAX ? ` and ${edited.length - NAMED_MAX} more` : "";
  return edited.slice(0, NAMED_MAX).join(", ") + more;
}

/** Ends the program unless the run has repeated the facts of the log before `at`. Returns how many they are. */
export function checkSameRun(
  { path, reader, facts }: StoredRun,
  arrival: Arrival,
  at: Micros,
): number {
  const logged = facts.filter((fact) => fact.at < at);
  const again = arrival.facts.filter((fact) => fact.at < at);
  const index = (logged.length > again.length ? logged : again).findIndex(
    (_, i) => keyOf(logged[i]) !== keyOf(again[i]),
  );
  const edited = editedFiles(path, arrival.files);
  if (index < 0) {
    if (edited !== "")
      console.error(
        `warning: changed after the log was written: ${edited}. The run has the same facts so far, but the shell shows today's files`,
      );
    return logged.length;
  }
  const time = formatTime(Math.min(logged[index]?.at ?? Infinity, again[index]?.at ?? Infinity));
  const isOfOther = edited === "" && isOfOtherVersion(reader);
  let why = `Changed after the log was written: ${edited}. Put the earlier version back, or run the check again`;
  if (isOfOther) why = `The log was ${describeVersions(reader)}`;
  else if (edited === "")
    why = "Has a file or an installed program changed, or was the run started in another folder?";
  console.error(
    `error: ${path}: the run differs from the log at ${time}, so there is no shell after that.\n  ${why}`,
  );
  endWith(isOfOther ? "unknown" : EXIT.badInput);
  process.exit();
}
