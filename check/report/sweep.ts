import { counted, printable } from "../../core/view/index.js";
import type { Tested } from "../../sim/runs/index.js";
import { faultsFor, kindsFor, SWEPT_KINDS, type Sweep, type SweptKind } from "../programs/index.js";
import { limited } from "./tested.js";

const WORDS: Readonly<Record<SweptKind, string>> = {
  "crash-at-call": "a power loss",
  "fail-at-call": "an error",
  "crash-after-call": "a later power loss",
  "kill-at-call": "a kill",
};

/** Says how much of the sweep was done, and where it has failed. @param hasFailed - whether the check has failed, and so needs no advice to sweep more */
export function sweepLines(sweep: Sweep, hasFailed: boolean): string[] {
  const { points, unvisited, faults } = sweep;
  const unknown =
    unvisited.length === 0 ? [] : [`the file calls of ${unvisited.join(", ")} got no faults`];
  if (points.length === 0)
    return unvisited.length > 0
      ? unknown
      : ["no file call got a fault, because no file changed after a restart"];
  const calls = counted(points.length, "file call");
  const isDone = points.every((point) => point.passed.length === kindsFor(point).length);
  if (isDone) return [`${calls} survived a power loss, an error and a kill each`, ...unknown];
  const needed = faultsFor(sweep);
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
  const advice = faults < needed && !hasFailed ? "; --whole-sweep tries all" : "";
  return [
    `${faults} of ${needed} faults were tried at ${calls}${advice}`,
    ...kinds,
    ...unknown,
  ].map(printable);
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
