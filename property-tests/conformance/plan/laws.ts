import { DAY, HOUR, MINUTE } from "../../../core/kernel/index.js";
import { digestsOf, type RolloutPlan } from "../../../sim/plan/index.js";
import type { Report, Suite } from "../suite.js";
import { openPlan } from "./staged-plan.js";

const QUESTIONS = { foundAfter: HOUR, failures: null };

/** Planned rollouts, compared with what follows from arithmetic. */
export const planLaws: Suite = {
  name: "plan-laws",
  about: "planned rollouts, against order statistics, closed forms and OpenShift's documentation",
  run(_, report) {
    for (const hosts of [20, 100]) oneAnHour(hosts, report);
    takes("6 hosts of 5 min, one at a time", openPlan(6, 5 * MINUTE, rolling(1)), 30, report);
    takes("6 hosts of 5 min, two at a time", openPlan(6, 5 * MINUTE, rolling(2)), 15, report);
    const [nights] = digestsOf(
      openPlan(100, 8 * MINUTE, rolling(1, { windowStart: "02:00", windowLength: "4h" })),
      QUESTIONS,
      1,
      1,
    );
    const name = "100 hosts of 8 min in windows of 4 h";
    report.compare(name, () => name, "4 windows", `${nights?.windows} windows`);
    lostQuorums(report);
  },
};

function rolling(
  max: number,
  window: Partial<RolloutPlan["reboots"]> = {},
): Parameters<typeof openPlan>[2] {
  return { staged: true, reboots: { strategy: "rolling", max, ...window } };
}

function takes(name: string, plan: RolloutPlan, minutes: number, report: Report): void {
  const [digest] = digestsOf(plan, QUESTIONS, 1, 1);
  const actual = `${(digest?.all ?? 0) / MINUTE} min`;
  report.compare(name, () => name, `${minutes} min`, actual);
}

/**
 * One update an hour: after each hour the next host that checks gets it. Checks are 45 min apart, so with k hosts left the
 * first of them comes after 45 / (k + 1) min on average.
 */
function oneAnHour(hosts: number, report: Report): void {
  const reboot = 5.3 * MINUTE;
  const plan = openPlan(hosts, reboot, {
    policy: { maxUpdatesPerPeriod: 1, periodInterval: HOUR },
  });
  const digests = digestsOf(plan, QUESTIONS, 1, 300);
  const mean = digests.reduce((sum, { all }) => sum + all, 0) / digests.length;
  let harmonic = 0;
  for (let i = 1; i <= hosts + 1; i++) harmonic += 1 / i;
  const expected = ((hosts - 1) * 60 + 5.3 + 45 * (harmonic - 1)) * MINUTE;
  within(
    `${hosts} hosts, one an hour`,
    { expected: expected / MINUTE, actual: mean / MINUTE, tolerance: (0.02 * expected) / MINUTE },
    report,
  );
}

/**
 * Three members reboot one after the other, and each also fails by itself. If failures are rare, the quorum is lost with
 * the probability n · (n − 1) · λ · (r + d).
 */
function lostQuorums(report: Report): void {
  const [members, reboot, repair, every] = [3, 5 * MINUTE, HOUR, 100 * DAY];
  const base = openPlan(members, reboot, rolling(1));
  const plan = { ...base, hosts: base.hosts.map((host) => ({ ...host, isMember: true })) };
  const futures = 10_000;
  const digests = digestsOf(plan, { foundAfter: HOUR, failures: { every, repair } }, 1, futures);
  const lost = digests.filter(({ margin }) => margin < 0).length / futures;
  const expected = (members * (members - 1) * (reboot + repair)) / every;
  const tolerance = 2.576 * Math.sqrt((expected * (1 - expected)) / futures);
  within("quorum lost by failures", { expected, actual: lost, tolerance }, report);
}

function within(
  name: string,
  value: { readonly expected: number; readonly actual: number; readonly tolerance: number },
  report: Report,
): void {
  const { actual, expected, tolerance } = value;
  if (Math.abs(actual - expected) <= tolerance) report.pass();
  else {
    const range = `${expected} ± ${tolerance}`;
    report.fail({ name, input: name, expected: range, actual: String(actual) });
  }
}
