import type { Blocker } from "./blockers.js";
import { changesFor } from "./changes.js";
import { type DrainForecast, drainForecast } from "./drain-forecast.js";
import type { NodeDrain } from "./node-drain.js";
import type { Snapshot } from "./objects.js";

/** Each try indexes the whole cluster, so a large one gets fewer. They are counted, so that every machine gives the same answer. */
const triesFor = (pods: number): number => Math.max(6, Math.min(300, Math.floor(200_000 / pods)));

/** What a blocker is about, so that its removal can be seen while others stay. */
function subjectOf(blocker: Blocker): string {
  if (blocker.cause === "two-budgets") return blocker.budgets.join(" ");
  return "budget" in blocker ? blocker.budget : blocker.pod;
}

/** Gives each drain that hangs, or may hang, the commands after which it ends in the simulation, if there are any. */
export function withRemedies(forecast: DrainForecast, snapshot: Snapshot): DrainForecast {
  let tries = triesFor(forecast.pods + 1);
  const numbers = new Map(snapshot.nodes.map(({ name }, id) => [name, id]));

  /** Removes one blocker after another, each by the first change that does. */
  function remedyOf(stuck: NodeDrain): NodeDrain["remedy"] {
    const nodes = stuck.nodes.map((name) => numbers.get(name) as number);
    const commands: (readonly string[])[] = [];
    let [changed, drain] = [snapshot, stuck];
    for (let [blocker] = drain.blockers; blocker !== undefined; [blocker] = drain.blockers) {
      // A program may steer this budget, and a patch would void its protection.
      if (
        "doubt" in blocker &&
        changed.budgets.some(
          ({ doubt, limit, name }) =>
            name === blocker.budget && doubt !== null && limit.kind !== "allowed",
        )
      )
        return undefined;
      const subject = subjectOf(blocker);
      const isRemoved = changesFor(changed, nodes, blocker).some(({ apply, command }) => {
        if (tries-- <= 0) return false;
        const next = apply(changed);
        const after = drainForecast(next, [nodes], forecast.options).drains[0] as NodeDrain;
        if (after.blockers.some((each) => subjectOf(each) === subject)) return false;
        [changed, drain] = [next, after];
        return commands.push(command) > 0;
      });
      if (!isRemoved) return undefined;
    }
    const { homeless, interrupted, verdict } = drain;
    return verdict === "unknown" ? undefined : { commands, homeless, interrupted };
  }

  const drains = forecast.drains.map((drain) => {
    const isStuck = drain.verdict === "blocked" || drain.verdict === "depends";
    // A refusal by the real server is in no snapshot.
    const isInSnapshot = !("refusedEvictions" in drain);
    const remedy = isStuck && isInSnapshot && tries > 0 ? remedyOf(drain) : undefined;
    return remedy === undefined ? drain : { ...drain, remedy };
  });
  return { ...forecast, drains };
}
