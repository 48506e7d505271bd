import { capacityProperties } from "../../../check/plan/index.js";
import {
  growthForecast,
  type Inventory,
  poolNames,
  withFixedPools,
} from "../../../core/operate/capacity/index.js";
import { growthText } from "../../../viz/plan/index.js";
import { accept } from "../../terminal/refuse.js";
import {
  type Answer,
  answerOf,
  type CapacityFlags,
  type Origin,
  readQuestion,
} from "./capacity-answer.js";
import { openPrices, refuseUnsearchable, withSearchDefaults } from "./capacity-find.js";
import { readGrowth } from "./growth-flags.js";

/** Answers `orrery plan capacity --growth`. Ends the program if an option or a file is invalid. */
export function planGrowth(whole: Inventory, given: CapacityFlags, origin: Origin): Answer {
  const buys = given.find !== undefined;
  const inventory = buys || given.fixedPools ? withFixedPools(whole) : whole;
  const flags = buys ? withSearchDefaults(given) : given;
  const question = accept(readQuestion(inventory, flags));
  refuseUnsearchable("--growth", inventory, question);
  const growth = readGrowth(flags.growth ?? [], flags.horizon, poolNames(inventory, question));
  const prices = flags.prices === undefined ? null : openPrices(flags.prices, inventory);
  const forecast = growthForecast(
    inventory,
    question,
    { ...growth, buys },
    (each) =>
      capacityProperties(each, inventory).filter(({ name }) => !flags.accept?.includes(name)),
    prices,
  );
  return answerOf(inventory, forecast, flags, origin, () => growthText(forecast, forecast.growth));
}
