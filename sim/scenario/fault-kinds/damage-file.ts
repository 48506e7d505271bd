import * as z from "zod";
import { type HostState, programCommandOf } from "../../../core/host/index.js";
import { countSpan, oneOrMore } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { defineFault } from "./define.js";
import { amount, choice, oneOf } from "./parameters.js";
import { HOST } from "./targets.js";

const FILE =
  "Glob for the end of the file's path, such as *.wal or snap/db. Without it, any file that the run has written";
const DAMAGE = "Whether it flips one bit of the file, or cuts its end off";
const DAMAGES = ["flip", "truncate"] as const;
const DRAW = "Number from which it draws the file and the offset";

/** The units in which the user's programs run. */
function unitsOf(host: HostState | undefined): string[] {
  const daemons = host?.power === "up" ? [...host.daemons.values()] : [];
  const units = daemons.filter((each) => programCommandOf(each) !== null).map(({ unit }) => unit);
  return [...new Set(units)].sort();
}

/**
 * A disk that has changed a file in silence. This row only kills the programs of a host, and lets them start again. The runtime of
 * programs damages the file in between, and records `program.file-damaged`.
 */
export const damageFile = defineFault({
  kind: "damage-file",
  about: "A server is killed, one of its files is damaged, and it starts when the fault ends",
  on: HOST,
  parameters: {
    file: {
      ...oneOf("file", json.text, (glob) => (glob === "" ? null : JSON.stringify(glob))),
      plan: z.string().default("").describe(FILE),
      budget: oneOrMore(z.string()).prefault("").describe(FILE),
    },
    damage: {
      ...choice("damage", DAMAGES, DAMAGE),
      budget: oneOrMore(z.literal(DAMAGES))
        .prefault([...DAMAGES])
        .describe(`${DAMAGE}; each fault draws one`),
    },
    draw: amount(
      "draw",
      z.int().min(0).default(0).describe(DRAW),
      countSpan.prefault("0..9999").describe(DRAW),
      (draw) => (draw === 0 ? null : String(draw)),
    ),
  },
  // Another draw is another damage, and no simpler one.
  shrinks: [],
  halts: true,
  silences: true,
  searches: () => true,
  find: (_, host) => (unitsOf(host).length > 0 ? {} : null),
  isEffect: ({ id }, { kind, fields }) => kind === "program.file-damaged" && fields.fault === id,
  begin({ host }, world) {
    const units = unitsOf(world.hosts[host]);
    for (const unit of units) world.deliver(host, { kind: "hold-unit", unit }, -1);
    return () => {
      for (const unit of units) world.deliver(host, { kind: "release-unit", unit }, -1);
    };
  },
});
