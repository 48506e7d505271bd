import { isIP } from "node:net";
import { DAY, type Micros, SECOND } from "../../../core/kernel/index.js";
import { counted, groupBy, listNames, textsOf } from "../../../core/view/index.js";
import { withoutSecrets } from "../../../sim/secrets/index.js";
import { type Guess, inYear, nearestYear, yearOf, zoneText } from "./containers/index.js";
import type { Finding } from "./program.js";
import type { Kept } from "./series.js";

/** A file that was read. */
export interface ReadFile {
  readonly file: string;
  /** The host that its path names; "" if it names none. */
  readonly pathHost: string;
  /** `log.began` and `log.ended` of each of its hosts. */
  readonly began: readonly Kept[];
  readonly ended: readonly Kept[];
  /** The zone in which it is written, or was taken to be. */
  readonly offset: Micros;
  /** What was guessed about its lines, with `FILES` for its name. */
  readonly assumed: readonly string[];
}

const timeOf = ({ finding, guess }: Kept): Micros => guess.corrected(finding.at);
const startOf = ({ began }: ReadFile): Micros => Math.min(...began.map(timeOf));
const endOf = ({ ended }: ReadFile): Micros => Math.max(...ended.map(timeOf));
const latestOf = (files: readonly ReadFile[]): Micros =>
  files.reduce((at, file) => Math.max(at, endOf(file)), 0);

/** What is still guessed when a file has ended. */
const guessOf = ({ ended }: ReadFile): Guess | undefined => ended[0]?.guess;

const isDated = (file: ReadFile): boolean => /^(?:nothing|zone)$/.test(guessOf(file)?.lacks ?? "");

/** Corrects what each file had to guess by what the others show. Returns sentences on what remains assumed. */
export function settleTimes(files: readonly ReadFile[], asked?: Micros): string[] {
  const notes = new Map<string, string[]>();
  const note = (file: ReadFile, sentence: string): void => {
    notes.getOrInsert(sentence, []).push(file.file);
  };
  const dated = files.filter(isDated);
  const zoned = dated.filter((file) => guessOf(file)?.isZoneOpen === false);
  const [end, zonedEnd] = [latestOf(dated), latestOf(zoned)];
  const offsets = new Set(zoned.map(({ offset }) => offset));
  for (const file of files) {
    for (const sentence of file.assumed) note(file, withoutSecrets(sentence));
    const guess = guessOf(file);
    if (guess?.lacks === "year") {
      if (dated.length > 0) guess.years += nearestYear(endOf(file), end) - yearOf(endOf(file));
      // The first line could not show that the file is long enough to reach the asked time from the year before.
      else if (asked !== undefined && inYear(endOf(file), yearOf(endOf(file)) - 1) > asked - DAY)
        guess.years -= Number(startOf(file) > asked + DAY);
      const source = asked === undefined ? "the date of the file" : "the asked time";
      const from = dated.length > 0 ? "as in the other files" : `by ${source} (--year sets it)`;
      note(file, `the year of FILES is ${yearOf(startOf(file))}, ${from}`);
    }
    if (guess?.isZoneOpen === true) {
      // Logs are collected at about the same time, so their ends are near each other.
      const apart = (offset: Micros): Micros =>
        Math.abs(endOf(file) + file.offset - offset - zonedEnd);
      const offset = [...offsets].reduce(
        (best, each) => (apart(each) < apart(best) ? each : best),
        file.offset,
      );
      guess.shift += file.offset - offset;
      note(file, `the time zone of FILES is ${zoneText(offset)} (--zone sets it)`);
    }
  }
  const placed = files.filter((file) => isDated(file) || guessOf(file)?.lacks === "year");
  const placedEnd = latestOf(placed);
  for (const file of files) {
    const guess = guessOf(file);
    const what = UNPLACED[guess?.lacks ?? ""];
    if (guess === undefined || what === undefined) continue;
    if (placed.length > 0) guess.shift += placedEnd - endOf(file);
    else if (guess.lacks === "date") guess.shift += startOf(file) - endOf(file);
    note(
      file,
      `the lines of FILES, which have ${what}, end ${placed.length > 0 ? "with the other logs" : "at the date of the file"}`,
    );
  }
  return [...notes].map(([sentence, names]) => {
    const which = names.length > 3 ? counted(names.length, "file") : listNames(names);
    return sentence.replace("FILES", () => which);
  });
}

const UNPLACED: Readonly<Record<string, string>> = {
  date: "only times since the boot",
  present: "only ages",
  time: "no times",
};

/** The files whose lines have no times of day. */
export const unplacedFiles = (files: readonly ReadFile[]): Set<string> =>
  new Set(files.filter((one) => (guessOf(one)?.lacks ?? "") in UNPLACED).map(({ file }) => file));

/** Labels of files that always belong to one whole host. */
const OF_ONE_HOST = /^(?:dmesg.*|console|serial|kern(?:el)?|journal.*|syslog|messages|status)$/i;

/** Finds the names that mean the same host, and returns the one to use for each of the others. */
export function aliasesOf(files: readonly ReadFile[]): Map<string, string> {
  const entries = files.flatMap(({ began }) => began.map(({ finding }) => finding.entry));
  const all = new Set(entries.map(({ host }) => host));
  const inLines = new Set(
    entries.filter(({ hostFrom }) => hostFrom === "line").map(({ host }) => host),
  );
  const aliases = new Map<string, string>();
  const shortOf = (host: string): string => host.split(".", 1)[0] ?? "";
  const byShort = groupBy(
    [...all].filter((host) => /^[a-z][^.]*\./i.test(host)),
    shortOf,
  );
  for (const [short, [long = "", other]] of byShort) {
    if (all.has(short) && other === undefined) aliases.set(long, short);
  }
  const resolved = (host: string): string => aliases.get(host) ?? host;
  for (const [pathHost, group] of groupBy(files, (file) => file.pathHost)) {
    const hosts = group.flatMap(({ began }) => began.map(({ finding }) => finding.host));
    const [only, other] = new Set(hosts.filter((host) => inLines.has(host)).map(resolved));
    const host = other === undefined ? (only ?? `etcd-${pathHost}`) : "";
    if (all.has(pathHost) && all.has(host) && host !== pathHost && !inLines.has(pathHost))
      aliases.set(pathHost, host);
  }
  const [only, other] = new Set(
    entries.filter(({ hostFrom }) => hostFrom !== "none").map(({ host }) => resolved(host)),
  );
  for (const { host, hostFrom } of entries) {
    if (only !== undefined && other === undefined && hostFrom === "none" && OF_ONE_HOST.test(host))
      aliases.set(host, only);
  }
  return aliases;
}

/**
 * The host of each file whose label is not one: docker compose calls its container `etcd-1` on every host. Such files have the
 * same single label at the same time, and different hosts in their paths.
 */
function namedByPath(files: readonly ReadFile[]): Map<string, string> {
  const labelOf = ({ began: [only, other], pathHost }: ReadFile): string => {
    const { host = "", hostFrom } = other === undefined ? (only?.finding.entry ?? {}) : {};
    return hostFrom === "line" || pathHost === "" || host === pathHost ? "" : host;
  };
  const hosts = new Map<string, string>();
  for (const [label, group] of groupBy(files, labelOf)) {
    const [first] = group;
    if (label === "" || first === undefined) continue;
    const isBeside = (file: ReadFile): boolean =>
      file.pathHost !== first.pathHost &&
      startOf(file) < endOf(first) &&
      startOf(first) < endOf(file);
    // talosctl labels lines with an address. A file with a number, such as `cp-1.log`, has the name for it.
    const isAddress =
      isIP(label) !== 0 &&
      /^[a-z][a-z-]*\d{1,3}$/.test(first.pathHost) &&
      group.every(({ pathHost }) => pathHost === first.pathHost);
    if (isAddress || group.some(isBeside))
      for (const { file, pathHost } of group) hosts.set(file, pathHost);
  }
  return hosts;
}

/** The node of each log in a kubelet's `pods` or `containers`: the only host that the lines of the files beside that folder name. */
function nodesOfPods(files: readonly ReadFile[]): [file: string, node: string][] {
  const firsts = files.flatMap(({ began }) => began.map(({ finding }) => finding));
  const named = firsts.filter(({ entry }) => entry.hostFrom === "line");
  const byFolder = groupBy(named, ({ entry }) => entry.file.replace(/[^/]+$/, ""));
  return firsts.flatMap(({ entry: { file, hostFrom }, data }) => {
    const folder = /^(.*\/|)(?:pods|containers)\/[^/_]+_[^/_]+_/.exec(file)?.[1];
    // Members of etcd that share a node must stay apart.
    if (folder === undefined || hostFrom !== "none" || textsOf(data, "programs").includes("etcd"))
      return [];
    const [node, other] = new Set(byFolder.get(folder)?.map(({ host }) => host));
    return node !== undefined && other === undefined ? [[file, node]] : [];
  });
}

/** The facts with their final times and hosts, file by file. The oldest file comes first, however rotated files are named. */
export function settledFacts(
  files: readonly ReadFile[],
  facts: readonly Kept[],
  aliases: ReadonlyMap<string, string>,
): Finding[] {
  const byFile = groupBy(facts, ({ finding }) => finding.entry.file);
  const starts = new Map(files.map((file) => [file, startOf(file)]));
  const byPath = new Map([...namedByPath(files), ...nodesOfPods(files)]);
  const named = (host: string, file: string): string => {
    const own = byPath.get(file) ?? host;
    return aliases.get(own) ?? own;
  };
  return files
    .toSorted((a, b) => (starts.get(a) ?? 0) - (starts.get(b) ?? 0))
    .flatMap(({ file, began, ended }) => [...began, ...(byFile.get(file) ?? []), ...ended])
    .map(({ finding: { kind, data, host, at, entry }, guess, repeats }) => ({
      kind,
      data: repeats === 0 ? data : { ...data, repeats },
      host: named(host, entry.file),
      at: guess.corrected(at),
      entry: {
        ...entry,
        hostFrom: byPath.has(entry.file) ? "path" : entry.hostFrom,
        host: named(entry.host, entry.file),
        at: guess.corrected(entry.at),
      },
    }));
}

/** Bundles have the same lines in several files. A line that one file has twice in a second stays twice. */
export function withoutDuplicates(facts: readonly Finding[]): Finding[] {
  const seen = new Map<string, { file: string; inFile: number; most: number }>();
  return facts.filter(({ kind, host, at, entry: { file, message } }) => {
    if (kind === "log.began" || kind === "log.ended") return true;
    const key = `${host} ${kind} ${Math.floor(at / SECOND)} ${message}`;
    const count = seen.getOrInsert(key, { file, inFile: 0, most: 0 });
    count.inFile = count.file === file ? count.inFile + 1 : 1;
    count.file = file;
    if (count.inFile <= count.most) return false;
    count.most = count.inFile;
    return true;
  });
}
