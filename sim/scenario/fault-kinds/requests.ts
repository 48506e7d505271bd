import * as z from "zod";
import {
  createGenerator,
  MILLISECOND,
  type Micros,
  nextBelow,
  SECOND,
} from "../../../core/kernel/index.js";
import { countSpan } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { drawFrom, type Span } from "../values/span.js";
import { defineFault } from "./define.js";
import { option, type Parameter } from "./parameters.js";
import { HOST } from "./targets.js";

/** After a reset, requests pass for this long, so that a retry can succeed. */
const RESPITE: Micros = 3 * SECOND;

const DRAW = "Number from which it draws the kinds of writes that it strikes. Default: all kinds";

/** Absent unless it is given, so that stored plans stay as they are. */
const draw: Parameter<number | undefined, Span | undefined> = {
  key: "draw",
  plan: z.int().min(0).optional().describe(DRAW),
  budget: countSpan.optional().describe(DRAW),
  json: z.int().optional(),
  rangeJson: json.span.optional(),
  draw: (generator, range) => range && drawFrom(generator, range),
  write: (value) => (value === undefined ? null : String(value)),
  simpler: (value) => (value === undefined ? [] : [undefined]),
};

/** A fault strikes one kind in so many. One that takes the first write would nearly always take the most frequent kind. */
const RARITIES = [1, 2, 4] as const;

/** Whether a fault strikes this write. Writes that differ only in words with digits are of one kind. */
function isTarget(drawn: number | undefined, method: string): boolean {
  if (drawn === undefined) return true;
  const kind = method.replace(/\?.*|[\w-]*\d[\w-]*/g, "");
  return nextBelow(createGenerator(drawn, kind), RARITIES[drawn % RARITIES.length] ?? 1) === 0;
}

/** The server applies a program's write, but the program does not learn it in time. */
export const loseReplies = defineFault({
  kind: "lose-replies",
  about: "Writes of programs are applied, but their replies wait until the fault ends",
  on: HOST,
  parameters: { reset: option("reset", "Whether the connection is reset instead"), draw },
  isEffect: (_, { kind, fields }) => kind === "program.interrupted" && fields.phase === "reply",
  begin({ host, reset, duration, draw }, world) {
    const end = world.at + duration;
    let next = world.at;
    return world.connections.intercept(host, ({ phase, isWrite, method }) => {
      if (phase !== "reply" || !isWrite || world.at < next || !isTarget(draw, method))
        return "pass";
      if (!reset) return end - world.at;
      next = world.at + RESPITE;
      return "reset";
    });
  },
});

/** A program's write arrives when what it has read before may no longer be true. */
export const delayWrites = defineFault({
  kind: "delay-writes",
  about: "Writes of programs arrive only when the fault ends",
  on: HOST,
  parameters: { draw },
  isEffect: (_, { kind, fields }) =>
    kind === "program.interrupted" && fields.phase === "request" && fields.method !== "Watch",
  begin({ host, duration, draw }, world) {
    const end = world.at + duration;
    return world.connections.intercept(host, ({ phase, isWrite, method }) =>
      phase === "request" && isWrite && isTarget(draw, method) ? end - world.at : "pass",
    );
  },
});

/** Time for a watch to come back, and before that for a compaction, unless the fault is short. */
const STEP: Micros = 200 * MILLISECOND;

/** A program's watches are away while keys change, so that it has to catch up. */
export const breakWatches = defineFault({
  kind: "break-watches",
  about: "Connections of programs are reset, and new watches wait until the fault ends",
  on: HOST,
  parameters: {
    compact: option("compact", "Whether etcd's history is compacted just before watches return"),
    again: option("again", "Whether the first new watch is reset as soon as it is created"),
  },
  silences: true,
  isEffect: (_, { kind, fields }) =>
    (kind === "program.interrupted" && fields.method === "Watch") ||
    (kind === "program.disconnected" && fields.why === "reset"),
  begin({ host, compact, again, duration }, world) {
    const step = Math.min(STEP, Math.floor(duration / 3));
    const back = world.at + duration - step;
    let resets = again ? 1 : 0;
    if (compact) world.schedule(back - step, () => world.operator.compact());
    world.connections.reset(host);
    return world.connections.intercept(host, ({ phase, method }) => {
      if (phase === "watching") return resets-- > 0 ? "reset" : "pass";
      const isAway = phase === "request" && method === "Watch" && world.at < back;
      return isAway ? back - world.at : "pass";
    });
  },
});
