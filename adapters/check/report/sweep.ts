import { counted, printable } from "../../../core/view/index.js";
import {
  SWEPT_KINDS,
  type Sweep,
  type SweptKind,
  type Tested,
} from "../../../sim/campaign/index.js";
import { limited } from "./tested.js";

const WORDS: Readonly<Record<SweptKind, string>> = {
  "crash-at-call": "a power loss",
  "fail-at-call": "an error",
  "kill-at-call": "a kill",
};

/** Says how much of the sweep was done, and where it has failed. */
export function sweepLines({ points, unvisited, runs }: Sweep): string[] {
  const unknown =
    unvisited.length === 0 ? [] : [`the file calls of ${unvisited.join(", ")} were not swept`];
  if (points.length === 0)
    return unvisited.length > 0
      ? unknown
      : ["swept no point, because no file changed after a restart"];
  const done = points.filter(
    ({ passed, failed }) => passed.length + failed.length === SWEPT_KINDS.length,
  );
  const share = `swept ${done.length} of ${counted(points.length, "point")}`;
  const hasFailed = points.some(({ failed }) => failed.length > 0);
  if (done.length === points.length && !hasFailed)
    return [`${share}, each with a power loss, an error and a kill`, ...unknown];
  const needed = SWEPT_KINDS.length * points.length;
  const kinds = SWEPT_KINDS.flatMap((kind) => {
    const passes = points.filter(({ passed }) => passed.includes(kind)).length;
    const failures = points.filter(({ failed }) => failed.some((each) => each.kind === kind));
    const places = failures.map(
      ({ number, host, point, frames: [frame] }) =>
        `point ${number} of ${host}: "${point}"${frame ? ` at ${frame}` : ""}`,
    );
    if (passes + failures.length === 0) return [];
    return [
      `  ${WORDS[kind]}: ${passes} passed${failures.length === 0 ? "" : `, and ${failures.length} failed`}`,
      ...limited(places).map((line) => `    ${line}`),
    ];
  });
  const partial = hasFailed
    ? `the sweep of ${counted(points.length, "point")} ended after ${runs} of ${needed} runs`
    : `${share}; all need --seeds ${needed}${unvisited.length > 0 ? " or more" : ""}`;
  return [runs < needed ? partial : share, ...kinds, ...unknown].map(printable);
}

/** The counts of the seeds, in which the points that the sweep has struck are no longer missed. */
export function withSwept(tested: Tested, sweep: Sweep | undefined): Tested {
  const struck = new Set(
    sweep?.points.flatMap(({ point, passed }) => (passed.length > 0 ? point : [])),
  );
  const programs = tested.programs.map((program) => {
    const points = program.points?.map((each) => ({
      ...each,
      struck: each.struck + Number(struck.has(each.name)),
    }));
    return { ...program, ...(points && { points }) };
  });
  return { ...tested, programs };
}
