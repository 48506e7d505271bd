/** What a check shows while it works. All of it goes to standard error. */

import { faultsFor } from "../../../check/programs/index.js";
import {
  drillCells,
  drillProgress,
  drillReports,
  rowInProgress,
  withoutCommands,
} from "../../../check/report/index.js";
import type { CheckLimits } from "../../../check/subjects/index.js";
import { counted, printable } from "../../../core/view/index.js";
import type { RouteProgress, RunVerdict } from "../../../sim/runs/index.js";
import type { Input } from "../../flags/inputs.js";
import type { LiveScreen } from "../../terminal/live-screen.js";
import { Estimate, timeLeft } from "./estimate.js";
import type { NamedSubject } from "./subjects.js";

/** Prints a line that stays above the screen. */
export const sayAbove = (screen: LiveScreen, line: string): void =>
  screen.above(() => console.error(withoutCommands(printable(line))));

export function announce({ seed, first }: RunVerdict): void {
  const [what = ""] = (first?.detail || first?.name || "").split("\n");
  console.error(withoutCommands(`seed ${seed} fails: ${printable(what)}`));
  console.error("looking for fewer faults; Ctrl+C ends that and prints the report\n");
}

const routeCells = (route: RouteProgress): string[] => drillCells(rowInProgress(route));

/** @param isWhole - whether the sweep goes to its end */
export function progress(
  screen: LiveScreen,
  subjects: readonly NamedSubject[],
  isSuite: boolean,
  { seeds, timeMs }: Input["limits"],
  isWhole: boolean,
): Pick<
  CheckLimits,
  | "onFirstRun"
  | "onSlowDrills"
  | "onDrills"
  | "onTrials"
  | "onRoutes"
  | "onVerdict"
  | "onSmaller"
  | "onSweep"
> {
  const startedMs = Date.now();
  const failures: string[][] = [];
  let drilled: string[][] = [];
  let runs = 0;
  const [ofSeeds, ofSweep] = [new Estimate(), new Estimate()];
  screen.show({ title: "waiting for the first run" });
  return {
    onFirstRun({ serving, room, onlyReads }) {
      if (room !== undefined)
        sayAbove(screen, `${room.reason}, so a run makes at most ${room.maxWrites} writes`);
      else if (serving !== undefined)
        sayAbove(
          screen,
          onlyReads
            ? `the servers are up, and ${serving.join(" and ")} served the request`
            : `the servers are up, and a write to ${serving.join(" and ")} was read back`,
        );
    },
    onSlowDrills(ms) {
      const minutes = counted(Math.round(ms / 60_000), "minute");
      sayAbove(screen, `the service starts slowly, so the other drills may take ${minutes}`);
    },
    onDrills(drills, findings) {
      const [subject] = subjects;
      const reports = subject ? drillReports(drills, subject.scenario, findings) : [];
      const done = reports.filter(({ outcome }) => outcome !== "not-run").length;
      const [last, next] = [reports[done - 1], reports[done]];
      if (!screen.isDrawn && last !== undefined) sayAbove(screen, drillProgress(last));
      drilled = reports.map(drillCells);
      const title = next === undefined ? "the drills are done" : `drill: ${next.name}`;
      screen.show({ title, done, total: drills.length, rows: drilled });
    },
    onTrials(title) {
      if (!screen.isDrawn) sayAbove(screen, title);
      screen.show({
        title: "waiting for the trials",
        ...(screen.isDrawn && { title }),
        rows: drilled,
      });
    },
    onRoutes(all, ended) {
      for (const [mark = "", name, text] of screen.isDrawn ? [] : ended.map(routeCells))
        sayAbove(screen, `route "${name}": ${mark.trim()}, ${text}`);
      const done = all.filter(({ hasEnded }) => hasEnded).length;
      const known = all.filter(({ hasEnded, found }) => hasEnded || found.length > 0);
      screen.show({
        title: `${done} of ${counted(all.length, "route")} tried`,
        done,
        total: all.length,
        rows: [...drilled, ...known.map(routeCells)],
      });
    },
    onVerdict(index, { seed, failed, broken, tested, doubts }, tally) {
      // That run has tested nothing, so it is no seed that has passed.
      if (subjects.length === 1 && tested?.programs.some(({ spins }) => spins !== undefined)) {
        screen.show({ title: "a program waits in a loop without system calls", rows: drilled });
        return;
      }
      // The check ends here, and its report says why.
      if (subjects.length === 1 && doubts !== undefined) return;
      // A check begins again after it has changed an engine or found a spin.
      runs = subjects.length === 1 ? tally.runs : runs + 1;
      const name = subjects[index]?.name ?? "";
      if (failed)
        failures.push([`seed ${seed}`, ...(isSuite ? [name] : []), broken[0] ?? "crashed"]);
      const pastMs = Math.max(Date.now() - startedMs, 1);
      const rate = `${((1000 * runs) / pastMs).toFixed(1)} a second`;
      const leftMs =
        timeMs === undefined
          ? ofSeeds.leftMs(runs, (seeds ?? 0) * subjects.length)
          : timeMs - pastMs;
      screen.show({
        title: `${counted(runs, "seed")}, ${failures.length} failed, ${rate}${isSuite ? `, last ${name}` : ""}${timeLeft(leftMs)}`,
        done: timeMs === undefined ? runs : Math.min(pastMs, timeMs),
        total: timeMs ?? (seeds ?? 0) * subjects.length,
        rows: [...drilled, ...failures],
      });
    },
    onSweep(sweep) {
      const { faults: done, points } = sweep;
      const total = faultsFor(sweep);
      // The seeds pause meanwhile.
      ofSeeds.restart();
      const leftMs = isWhole ? ofSweep.leftMs(done, total) : null;
      screen.show({
        title: `sweeping ${counted(points.length, "file call")}: ${done} of ${total} faults${timeLeft(leftMs)}`,
        done,
        total,
        rows: drilled,
      });
    },
    onSmaller({ faults }, tried) {
      const title = `shrinking: ${counted(faults.length, "fault")} left after ${counted(tried, "run")}`;
      screen.show({ title, rows: failures });
    },
  };
}
