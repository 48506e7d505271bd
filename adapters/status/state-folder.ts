/** The folder in which a rollout keeps its `note` and `claim` on a host. */
import { z } from "zod";
import type { Claim, Note } from "../../core/rollout/index.js";
import { shellWord } from "../ssh/index.js";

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

const noteSchema: z.ZodType<Note> = z.object({
  phase: z.enum([
    "prepared",
    "installing",
    "installed",
    "rebooting",
    "confirmed",
    "returning",
    "rebooting-back",
    "failed",
  ]),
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
  isOut: z.literal(true).exactOptional(),
});

function parse<Value>(schema: z.ZodType<Value>, text: string): Value | null | undefined {
  try {
    return text === "" ? null : schema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

/** Null for a missing file, undefined for a damaged one. */
export const parseClaim = (text: string): Claim | null | undefined => parse(claimSchema, text);

/** Null for a missing file, undefined for a damaged one. */
export const parseNote = (text: string): Note | null | undefined => parse(noteSchema, text);
