/**
 * Lets the workloads of a cluster grow, and finds when each pool runs out or which nodes it needs by then.
 *
 *     const { forecast, growth } = growthForecast(inventory, question, asked, judge, prices);
 *
 * In each period, `demand.ts` chooses the new replicas, `replicas.ts` schedules them, `shortages.ts` asks the ordinary forecast
 * what breaks, and `supply.ts` chooses nodes for the pods without a place.
 */
export { growthForecast, poolNames } from "./growth-forecast.js";
export { HISTORY_DAYS_MIN, type Sample, trendOf } from "./trend.js";
