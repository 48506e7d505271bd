/** `cluster().during(…)`: the body of a test as a property, faults that fit its length, and the steps that repeat its failure. */
import {
  beginOfTest,
  type Property,
  PropertyMistake,
  type Subject,
  type TestProperty,
  THIS_THREAD,
  testAmong,
} from "../../sim/runs/index.js";
import {
  type Action,
  type FaultPlan,
  groupOfDaemon,
  isGoProgram,
  NO_FAULTS,
  type Scenario,
} from "../../sim/scenario/index.js";
import type { Additions } from "./additions.js";
import { unitOfDaemon } from "./daemons.js";
import type { ClusterOptions } from "./options.js";
import { groupOf } from "./programs.js";
import { scenarioOf } from "./scenario-file.js";
import { readAction } from "./words.js";
import { World, type WorldSetup } from "./world.js";

/** The seed of the run that measures a test. It is the same in every check, so that a printed call draws the same faults. */
const MEASURED_SEED = 1;

/** @throws TypeError if the cluster has other work that decides when a run ends */
export function testOf(
  body: (world: World) => unknown,
  options: ClusterOptions,
  additions: Additions,
): TestProperty {
  if ((additions.workload ?? additions.rollout) !== undefined)
    throw new TypeError("during: a run ends with its test, so remove workload() or rollout()");
  const setup = setupOf(options, additions);
  return {
    kind: "sometimes",
    name: "the test reaches its end",
    holds: () => false,
    within: 0,
    body: async (run) => body(new World(run, setup)),
  };
}

function setupOf(options: ClusterOptions, additions: Additions): WorldSetup {
  const { programs, daemons = [], timeline } = additions;
  const resolved = new Map<string, Action>();
  const read = (action: Parameters<WorldSetup["resolve"]>[0], call: string): Action => {
    const entry = {
      at: "0s",
      action: typeof action === "string" ? readAction(action) : action,
      call,
    };
    // Only a whole scenario knows the names that an action may have. The entry is the last one of its time.
    const file = scenarioOf(options, { ...additions, timeline: [...timeline, entry] });
    if (file.isUpdateImplied && !scenarioOf(options, additions).isUpdateImplied)
      throw new TypeError(`${call}: the cluster has no update service; give it the option update`);
    const found = file.scenario.timeline.findLast(({ at }) => at === 0);
    if (found === undefined) throw new TypeError(`${call}: remove the key at`);
    return found.action;
  };
  return {
    resolve: (action) =>
      resolved.getOrInsertComputed(JSON.stringify(action), (key) =>
        read(action, `world.do(${key})`),
      ),
    codeOn(group) {
      const program = programs.find((each) => groupOf(each) === group);
      if (program !== undefined)
        return {
          unit: program.unit,
          isNative: program.engine !== undefined || isGoProgram(program.path),
        };
      const daemon = daemons.find(({ definition }) => groupOfDaemon(definition) === group);
      return daemon && { unit: unitOfDaemon(daemon), program: daemon.definition.program };
    },
  };
}

/**
 * Lets the default faults begin while the test runs, which a run without faults measures. They keep their lengths, because an outage
 * must still outlast a lease. A subject without a test, or with faults of the user's own, stays as it is.
 */
export async function withFittedFaults(subject: Subject): Promise<Subject> {
  const { scenario, properties } = subject;
  const test = testAmong(properties?.list);
  if (test === undefined || scenario.faults.kind !== "budget") return subject;
  const { budget } = scenario.faults;
  if (budget.optional !== true) return subject;
  const { script, at } = await THIS_THREAD.run({
    ...subject,
    seed: MEASURED_SEED,
    plan: NO_FAULTS,
    ends: "failure",
  });
  const from = Math.min(budget.from, beginOfTest(scenario));
  const beginWithin = Math.max(0, (script?.at(-1)?.at ?? at) - from);
  const window = Math.max(budget.until - budget.from, beginWithin);
  const allowances = budget.allowances.map((each) =>
    each.kind === "nemesis" ? { ...each, duration: { low: window, high: window } } : each,
  );
  const fitted = { ...budget, from, until: from + window, beginWithin, allowances };
  return { ...subject, scenario: { ...scenario, faults: { kind: "budget", budget: fitted } } };
}

/**
 * Adds the steps of the test in a failed run to its scenario, with which stories and logs repeat the run.
 *
 * @throws PropertyMistake if the run does not fail again
 */
export async function withScript(
  subject: Subject,
  seed: number,
  plan: FaultPlan,
): Promise<Scenario> {
  const { failed, script } = await THIS_THREAD.run({ ...subject, seed, plan, ends: "failure" });
  if (failed) return { ...subject.scenario, script };
  throw new PropertyMistake(
    `during: seed ${seed} failed, but not when that run was repeated. The test runs once for each run, so create its variables and models inside it, and use neither Math.random() nor the real time`,
  );
}

/** Says how often the loss of a call has ended a test, if that is most of the runs. */
export function cutShortWarnings(reached: ReadonlyMap<Property, number>, runs: number): string[] {
  const test = testAmong([...reached.keys()]);
  const ended = test && reached.get(test);
  if (!ended || 2 * ended >= runs) return [];
  return [
    `the test reached its end in only ${ended} of ${runs} runs, because a process ended during world.call(); catch the error CallLost, and go on`,
  ];
}
