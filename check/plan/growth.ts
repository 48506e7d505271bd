import type { JudgedProperty } from "../../core/kernel/index.js";
import type { Growth } from "../../core/operate/capacity/index.js";
import { namesText } from "../../core/view/index.js";
import { growthClaim, periodText, poolTitle } from "../../viz/plan/index.js";
import { property } from "./property.js";

/** Whether each pool keeps its limits until the horizon. */
export function growthProperty(growth: Growth): JudgedProperty {
  const { doubts, pools } = growth;
  const first = Math.min(...pools.map(({ breaks }) => breaks?.period ?? Number.POSITIVE_INFINITY));
  const short = pools.filter(({ breaks }) => breaks?.period === first);
  const titles = namesText(short.map((pool) => poolTitle(pool, growth)));
  const harm = `${titles} ${short.length === 1 ? "runs" : "run"} out ${periodText(growth, first)}`;
  const [doubt] = doubts.map(({ detail, period }) => `${periodText(growth, period)}, ${detail}`);
  const isIdle = pools.every(({ rate }) => rate === null);
  return property("growth", {
    harm: short.length > 0 ? harm : undefined,
    doubt: isIdle ? "no pod has both a controller and requests, so nothing can grow" : doubt,
    claim: growthClaim(growth),
  });
}
