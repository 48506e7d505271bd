import { counted, plural } from "../../../../core/view/index.js";
import type { Timeline } from "../../timeline/index.js";
import type { Problem, ToldTest } from "../problems/problem.js";
import type { Suspect } from "./suspects.js";

/** What running a scenario again has shown about the cause of a problem. */
export type CauseTest =
  | {
      /** Why nothing was shown. */
      readonly failure: string;
      readonly runs: number;
    }
  | {
      /**
       * The suspects of each list bring about the problem, or a part of it, without any of the others. Empty if it needs no
       * suspect at all.
       */
      readonly needed: readonly (readonly Suspect[])[];
      /** Those that it does not need. */
      readonly refuted: readonly Suspect[];
      /** The share of the problem that is left without all that are needed. */
      readonly left: number;
      /** If the rules blamed a suspect although none is needed: the problem in the run without any. */
      readonly unprovoked?: { readonly timeline: Timeline; readonly problem: Problem };
      readonly runs: number;
    };

/** The tests of some problems of a log. */
export type CauseTests = ReadonlyMap<Problem, CauseTest>;

export function toldTest(test: CauseTest): ToldTest {
  const { runs } = test;
  if ("failure" in test)
    return { isTested: false, text: test.failure, runs, needed: [], refuted: [] };
  const needed = test.needed.map((group) => group.map(({ name }) => name));
  const refuted = test.refuted.map(({ name }) => name);
  const all = [...new Set(test.needed.flat())].map(({ name }) => name);
  const percent = Math.round(100 * test.left);
  const gone = percent === 0 ? "it does not happen" : `${percent} % of it is left`;
  const how =
    needed.length > 1 ? `, but it does with only ${needed.map(some).join(", or only ")}` : "";
  const without = needed.length > 1 ? `${plural(all.length - 1, "both", "all")} of these` : "";
  const parts = [
    needed.length === 1 && all.length > 1
      ? `it takes ${some(all)} together${percent === 0 ? "" : `; without them ${gone}`}`
      : all.length > 0 && `${gone} without ${without || some(all)}${how}`,
    refuted.length > 0 && `it happens without ${some(refuted)}`,
  ];
  const text = `${parts.filter((part) => part !== false).join("; ")} (${counted(runs, "run")})`;
  return { isTested: true, text, runs, needed, refuted };
}

/** `tested: it does not happen without …` */
export const testLine = ({ isTested, text }: ToldTest): string =>
  `${isTested ? "" : "not "}tested: ${text}`;

const NAMES_MAX = 3;

function some(names: readonly string[]): string {
  const more = names.length - NAMES_MAX;
  const shown = more > 0 ? [...names.slice(0, NAMES_MAX), `${more} more`] : names;
  return [shown.slice(0, -1).join(", "), ...shown.slice(-1)].filter(Boolean).join(" and ");
}
