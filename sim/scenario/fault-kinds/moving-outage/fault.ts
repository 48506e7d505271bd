import * as z from "zod";
import { countSpan } from "../../schema/fields.js";
import { defineFault } from "../define.js";
import { amount, flag } from "../parameters.js";
import { HOSTS } from "../targets.js";
import { MovingOutage } from "./outage.js";

const DRAW = "Number from which it draws its moves";
const SKIP = "How many of the drawn moves it leaves out at the beginning";
const MOVES = "After how many moves it ends; 0 for no limit";

const count = (key: string, about: string, usual: string) =>
  amount(
    key,
    z.int().min(0).default(0).describe(about),
    countSpan.prefault(usual).describe(about),
    (value) => (value === 0 ? null : String(value)),
  );

/** It only makes ordinary faults. A check records those, and shrinks and reports them in its place. */
export const movingOutage = defineFault({
  kind: "moving-outage",
  about: "An outage that moves between servers, timed by what their programs do",
  on: HOSTS,
  parameters: {
    draw: count("draw", DRAW, "0..9999"),
    skip: count("skip", SKIP, "0"),
    moves: count("moves", MOVES, "0"),
    keepsRunning: flag(
      "keeps_running",
      "Whether it only cuts off and pauses servers, and ends no process",
      "Probability that it only cuts off and pauses servers, and ends no process",
    ),
  },
  shrinks: [],
  downUntil: (_, __, end) => end,
  begin(fault, world) {
    const outage = new MovingOutage(fault, world);
    return () => outage.end();
  },
});
