import { printable } from "../../../core/view/index.js";
import { problemsIn, storyOf } from "../../../viz/analysis/incident/index.js";
import {
  clockOf,
  type ServiceHistory,
  type Timeline,
} from "../../../viz/analysis/timeline/index.js";
import { serviceLines, serviceReport } from "../../../viz/report/index.js";
import { refuseIn } from "../../terminal/refuse.js";
import { hostNamed, some } from "./place.js";
import { printStory } from "./print.js";

/** Entries of each list. The report has more. */
const ROWS_MAX = 5;

/** Prints the worst problem of an update service, and then its rollouts, hosts and latest changes. */
export function explainService(timeline: Timeline, history: ServiceHistory): void {
  const service = serviceReport(timeline, history);
  // The steps say how the problem ended.
  printStory(timeline, {
    ...storyOf(timeline),
    problem: null,
    notKnown: [...new Set([...storyOf(timeline).notKnown, ...service.notKnown])],
  });
  const rest = problemsIn(timeline).length - 1 - ROWS_MAX;
  if (service.answers.length > 1) console.log("\nalso");
  for (const answer of service.answers.slice(1, 1 + ROWS_MAX))
    console.log(`  ${printable(answer)}.`);
  if (rest > 0) console.log(`  and ${rest} more (--json has all)`);
  for (const line of serviceLines(service, clockOf(timeline.header).format, ROWS_MAX))
    console.log(line);
  const { format, date } = clockOf(timeline.header);
  console.log(
    `\nThe log was read up to ${format(timeline.duration)} ${date(timeline.duration).slice(11)}.`,
  );
}

/** Returns the id of the host that an argument names by id or alias. A reinstalled host has its alias under a new id. */
export function servedHostNamed(history: ServiceHistory, target: string): string {
  const name = target.replace(/^host\//, "");
  if (history.histories.has(name)) return name;
  const all = history.ids.flatMap((id) => history.host(id) ?? []);
  const named = all.filter((host) => host.name === name);
  const present = named.filter(({ isGone }) => !isGone).map(({ id }) => id);
  if (present.length > 1)
    refuseIn(
      target,
      `${present.length} hosts with this alias`,
      "one host",
      `Use one of their ids: ${some(present)}.`,
    );
  if (all.length === 0) refuseIn(target, `no host ${name}`, "host/NAME", "No host is in the log.");
  return (
    present[0] ??
    named.at(-1)?.id ??
    hostNamed(
      target,
      all.map((host) => host.name),
    )
  );
}
