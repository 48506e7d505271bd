import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { formatDuration } from "../../../core/view/index.js";
import { ServiceForecaster } from "../../../sim/plan/index.js";
import { CASES, type Comparison, compareCase } from "./cases.js";
import { compareServed } from "./served.js";

const PROGRAM = fileURLToPath(new URL("../../../dist/bin/orrery.js", import.meta.url));

/** This share of all rollouts must end inside their bands. A served one's band must be narrower than that of its median. */
const INSIDE_MIN = 0.8;
const WIDTH_MAX = 0.25;

export interface ForecastRuns {
  readonly hosts: number;
  readonly seed: number;
  readonly seeds: number;
  readonly speed: number;
}

export interface ForecastReport {
  readonly cases: Readonly<Record<string, readonly Comparison[]>>;
  readonly difference: { readonly expected: string } | null;
  readonly skipped: null;
}

const isInside = ({ actual, band }: Comparison): boolean =>
  band.low <= actual && actual <= band.high;
const widthOf = ({ band }: Comparison): number => (band.high - band.low) / band.middle;
const errorOf = ({ actual, band }: Comparison): number => Math.abs(actual / band.middle - 1);
const percent = (share: number): string => `${(share * 100).toFixed(1)} %`;

/** Compares forecasts with rollouts against the served process. */
export async function servedOracle(
  { hosts, seed, seeds, speed }: ForecastRuns,
  log: (line: string) => void,
): Promise<ForecastReport> {
  if (!existsSync(PROGRAM)) throw new Error(`${PROGRAM} is missing. Run npm run build first.`);
  const served: Comparison[] = [];
  for (let each = seed; each < seed + seeds; each++) {
    const result = await compareServed(PROGRAM, hosts, each, speed);
    const { actual, band, failed, lag, requests } = result;
    const time = formatDuration;
    served.push(result);
    log(
      `seed ${each}: ${time(actual)}, ${isInside(result) ? "inside" : "OUTSIDE"} ${time(band.low)} to ${time(band.high)}`,
    );
    log(
      `  ${requests} requests, ${failed} failed; lag on the scaled clock: median ${time(lag.median)}, 99 % ${time(lag.p99)}, most ${time(lag.max)}`,
    );
  }
  const report = reportOf({ served });
  if (served.every((each) => widthOf(each) < WIDTH_MAX)) return report;
  return { ...report, difference: { expected: `bands narrower than ${percent(WIDTH_MAX)}` } };
}

/** Compares forecasts with rollouts under several policies, on a virtual clock. */
export async function virtualOracle({ hosts, seed, seeds }: ForecastRuns): Promise<ForecastReport> {
  const forecaster = new ServiceForecaster();
  const cases: Record<string, Comparison[]> = {};
  for (const [name, each] of Object.entries(CASES)) {
    cases[name] = [];
    for (let i = 0; i < seeds; i++)
      cases[name].push(await compareCase(forecaster, each, hosts, seed + i));
  }
  forecaster.close();
  return reportOf(cases);
}

function reportOf(cases: ForecastReport["cases"]): ForecastReport {
  const all = Object.values(cases).flat();
  const holds = all.filter(isInside).length / all.length >= INSIDE_MIN;
  const expected = `at least ${percent(INSIDE_MIN)} inside their bands`;
  return { cases, difference: holds ? null : { expected }, skipped: null };
}

export function describeForecasts({ cases, difference }: ForecastReport): string {
  const lines = Object.entries(cases).map(([name, all]) => {
    const most = (read: (each: Comparison) => number) => percent(Math.max(...all.map(read)));
    return `${name}: ${all.filter(isInside).length} of ${all.length} inside the band; widest band ${most(widthOf)}, largest error ${most(errorOf)} of the median`;
  });
  return [...lines, ...(difference ? [`FAILED: expected ${difference.expected}`] : [])].join("\n");
}
