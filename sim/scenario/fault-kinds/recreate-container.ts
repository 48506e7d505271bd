import { defineFault } from "./define.js";
import { find, isGlob, stopForAWhile, unit } from "./kill-process.js";
import { HOST } from "./targets.js";

/** `docker compose down` and `up` of one container. The runtime of programs removes its files when it has stopped. */
export const recreateContainer = defineFault({
  kind: "recreate-container",
  about: "A container is stopped, and created again with only its named volumes and bind mounts",
  on: HOST,
  parameters: {
    unit: {
      ...unit,
      plan: unit.plan.describe("Unit of the container, or a glob for a running one"),
      budget: unit.budget.describe("Units of containers, or globs for running ones"),
    },
  },
  halts: true,
  silences: true,
  isGracePeriod: true,
  extra: "containers",
  searches: isGlob,
  find,
  isEffect: ({ id }, { kind, fields }) => kind === "program.removing" && fields.fault === id,
  begin: stopForAWhile,
});
