import type { Micros } from "../../core/kernel/index.js";
import { compareNames, counted, listNames, printable, textOf } from "../../core/view/index.js";
import { servedWords } from "../analysis/explain/index.js";
import { hostsBy, problemsIn, storyOf } from "../analysis/incident/index.js";
import { phraseOf, type ServiceHistory, type Timeline } from "../analysis/timeline/index.js";
import type { ReportService } from "./data.js";
import { paragraph, ROWS_MAX, type Toner } from "./layout.js";

/** Returns what the log of an update service says, up to its last record. */
export function serviceReport(timeline: Timeline, history: ServiceHistory): ReportService {
  const hosts = hostsBy(history.hosts(), (host) =>
    servedWords(history, host, Infinity).join(", because "),
  );
  const problems = problemsIn(timeline);
  return {
    answers: (problems.length === 0 ? [null] : problems).map(
      (each) => storyOf(timeline, each).sentence,
    ),
    rollouts: history.rollouts.toReversed().map((rollout) => {
      const { id, group, version, start, phases } = rollout;
      return {
        id,
        group,
        version,
        author: start?.author ?? null,
        startedAt: start?.at ?? null,
        status: phases.at(-1)?.status ?? "",
        statusAt: phases.at(-1)?.doneAt ?? phases.at(-1)?.at ?? 0,
        counts: history.isBlind ? null : history.counts(rollout),
      };
    }),
    hosts: hosts.map(([state, some]) => ({
      state,
      names: some.map(({ name }) => name).sort(compareNames),
    })),
    changes: history.changes.toReversed().map((fact) => {
      const { seq, at, data } = fact;
      return { seq, at, author: textOf(data, "author"), text: phraseOf(timeline, fact) };
    }),
    notKnown: [
      ...(history.gap === "" ? [] : [history.gap]),
      "how etcd and the units fared, which hosts don't tell an update service",
    ],
  };
}

/** `3 done, 1 failed`. */
export function countsText(counts: ReportService["rollouts"][number]["counts"]): string {
  if (counts === null) return "hosts unknown";
  const some = Object.entries(counts).filter(([, hosts]) => hosts > 0);
  return some.map(([standing, hosts]) => `${hosts} ${standing}`).join(", ") || "no hosts";
}

type Row = readonly [label: string, text: string];

/** The lists that the text, the page and Markdown show. Their texts are printable. */
export function serviceLists(
  { rollouts, hosts, changes }: ReportService,
  time: (at: Micros) => string,
  rowsMax: number,
): { readonly title: string; readonly rows: readonly Row[] }[] {
  const lists = {
    Rollouts: rollouts.map(
      ({ version, group, author, startedAt, status, statusAt, counts }): Row => [
        startedAt === null ? "earlier" : time(startedAt),
        `${version} to ${group}${author === null ? "" : `, by ${author}`}: ${status} since ${time(statusAt)}; ${countsText(counts)}`,
      ],
    ),
    Hosts: hosts.map(
      ({ state, names }): Row => [counted(names.length, "host"), `${listNames(names)}: ${state}`],
    ),
    Changes: changes.map(({ at, text }): Row => [time(at), text]),
  };
  return Object.entries(lists).flatMap(([title, all]) => {
    const rows = all.slice(0, rowsMax).map(([label, text]): Row => [label, printable(text)]);
    if (all.length > rowsMax)
      rows.push(["", `and ${all.length - rowsMax} more (report --json lists all)`]);
    return rows.length === 0 ? [] : [{ title, rows }];
  });
}

/** The same lists for a terminal. */
export function serviceLines(
  service: ReportService,
  time: (at: Micros) => string,
  rowsMax = ROWS_MAX,
  tone: Toner = (text) => text,
): string[] {
  return serviceLists(service, time, rowsMax).flatMap(({ title, rows }) => [
    "",
    tone(title.toLowerCase(), "bold"),
    ...rows.flatMap(([label, text]) => paragraph(`${label.padStart(16)}  ${text}`, 18)),
  ]);
}
