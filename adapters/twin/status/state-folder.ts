/** The folder in which a rollout keeps its `note` and `claim` on a host. */
import * as z from "zod";
import { parseJson, SECOND } from "../../../core/kernel/index.js";
import { type Claim, lateFailureIn, type Note } from "../../../core/operate/rollout/index.js";
import type { RolloutTrace } from "../../../core/operate/status/index.js";
import { shellWord } from "../../clients/ssh/index.js";
import type { Look } from "./look.js";

/**
 * Sets `$d` to a folder that all slots share: the one that was asked for, RAUC's own, or one in `/var` unless that is a part of
 * a RAUC slot. It is "" if there is none. `$R` is the root folder.
 */
export function preamble(stateDir: string | null, root: string): string {
  const start = `export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"; R=${shellWord(root)}`;
  if (stateDir !== null) return `${start}; d=$R${shellWord(stateDir)}\n`;
  return `${start}; d=$R/var/lib/orrery
for f in "$R"/etc/rauc/system.conf "$R"/run/rauc/system.conf "$R"/usr/lib/rauc/system.conf; do
  [ -e "$f" ] || continue
  own=$(sed -n -e 's,^data-directory *= *\\(/.*\\),\\1,p' -e 's,^statusfile *= *\\(/.*\\)/.*,\\1,p' "$f" | head -n 1)
  if [ -n "$own" ]; then d=$R$own/orrery
  elif [ "$(stat -L -c %d "$R/var/lib")" = "$(stat -c %d "$R/")" ] || [ "$(stat -f -c %T "$R/var/lib/")" = tmpfs ]; then d=
  fi
  break
done
`;
}

const claimSchema: z.ZodType<Claim> = z.object({
  driver: z.string(),
  beat: z.int(),
  expires: z.int().positive(),
  rolloutAt: z.int().exactOptional(),
});

const failureSchema = z.object({
  cause: z.enum([
    "install-failed",
    "install-interrupted",
    "wrong-version",
    "fell-back",
    "unhealthy",
    "step-failed",
    "taken-back",
  ]),
  detail: z.string(),
});

const phaseSchema = z.enum([
  "prepared",
  "installing",
  "installed",
  "rebooting",
  "confirmed",
  "returning",
  "rebooting-back",
  "failed",
]);

const noteSchema: z.ZodType<Note> = z.object({
  phase: phaseSchema,
  version: z.string(),
  from: z.string(),
  bootId: z.string(),
  driver: z.string(),
  isMember: z.boolean(),
  oldError: z.string(),
  rolloutAt: z.int(),
  hostAt: z.int(),
  failure: failureSchema.nullable(),
  earlier: z.array(failureSchema.extend({ version: z.string() })).exactOptional(),
  cordoned: z.string().exactOptional(),
  residents: z.array(z.string()).exactOptional(),
  isOut: z.literal(true).exactOptional(),
  spoiled: z.array(z.string()).exactOptional(),
  patch: z.string().exactOptional(),
  owesReboot: z.literal(true).exactOptional(),
  baseline: z
    .object({
      required: z.array(z.string()),
      optional: z.array(z.string()),
      ephemeralFrom: z.int().exactOptional(),
    })
    .exactOptional(),
  stopped: z.array(z.string()).exactOptional(),
  staysOn: z.string().exactOptional(),
  lastUpdate: z
    .object({ phase: phaseSchema, version: z.string(), from: z.string(), hostAt: z.int() })
    .exactOptional(),
  isLeftOut: z.literal(true).exactOptional(),
  verdict: z
    .union([
      z.object({ state: z.enum(["unhealthy", "failed"]), detail: z.string() }),
      z.object({ state: z.literal("recovered"), at: z.int() }),
    ])
    .exactOptional(),
});

function parse<Value>(schema: z.ZodType<Value>, text: string): Value | null | undefined {
  return text === "" ? null : schema.safeParse(parseJson(text)).data;
}

/** Null for a missing file, undefined for a damaged one. */
export const parseClaim = (text: string): Claim | null | undefined => parse(claimSchema, text);

/** Null for a missing file, undefined for a damaged one. */
export const parseNote = (text: string): Note | null | undefined => parse(noteSchema, text);

/** The part of the status script that reads the folder. Only root may enter it. */
export const TRACE_SCRIPT = `if [ -n "$d" ] && [ -e "$d" ]; then
  part rollout-folder ls "$d"
  any "$d/note" && part rollout-note cat "$d/note"
  any "$d/claim" && { part rollout-claim cat "$d/claim"; part rollout-renewed stat -c %Y "$d/claim"; }
fi`;

/** What the output of `TRACE_SCRIPT` shows; null if there is nothing. */
export function traceOf(look: Look): RolloutTrace | null {
  const [note, claim] = [
    parseNote(look.text("rollout-note")),
    parseClaim(look.text("rollout-claim")),
  ];
  if (look.output("rollout-folder") !== look.text("rollout-folder")) {
    look.miss("rollout", "rollout-folder");
  } else if (note === undefined || claim === undefined) {
    look.doubt("rollout", `its ${note === undefined ? "note" : "claim"} is damaged`);
  }
  // Both times are of the host's clock, in whole seconds.
  const age = (look.ago(Number(look.text("rollout-renewed"))) ?? Infinity) - SECOND;
  const trace: RolloutTrace = {
    ...(claim && { claim: { driver: claim.driver, isAlive: age <= claim.expires } }),
    ...(note &&
      (note.phase !== "confirmed" || note.isOut || lateFailureIn(note)) && {
        update: updateOf(note, look.text("boot")),
      }),
  };
  return Object.keys(trace).length === 0 ? null : trace;
}

function updateOf(note: Note, bootId: string): NonNullable<RolloutTrace["update"]> {
  const { version, phase, failure, cordoned } = note;
  const late = lateFailureIn(note);
  const isOut = note.isOut ?? note.isLeftOut;
  return {
    version,
    phase: late === null ? phase : "failed",
    hasRebooted: note.bootId !== bootId,
    failure: failure ?? late,
    ...(cordoned !== undefined && { cordoned }),
    ...(isOut && { isOut }),
  };
}
