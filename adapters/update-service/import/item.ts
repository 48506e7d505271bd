import * as z from "zod";
import { fields } from "../../protocols/web/index.js";

const common = {
  /** What people call it, such as `Flatcar: package 4152.2.0 (amd64)`. */
  label: fields.text(1_024),
  appId: fields.id,
  id: fields.id,
};

/** As Nebraska's API has it. */
const json = z.record(z.string(), z.unknown());

export const item = z.discriminatedUnion("kind", [
  /** `ids` are those of its packages, channels and groups, and of its floors as `CHANNEL/PACKAGE`. */
  z.object({ ...common, kind: z.literal("application"), json, ids: z.array(z.string()) }),
  /** It `isOffered` by a channel, as its package or as a floor. */
  z.object({ ...common, kind: z.literal("package"), json, isOffered: fields.flag }),
  /** The files of the package `id`, which Nebraska serves itself at `codebase`. */
  z.object({ ...common, kind: z.literal("payload"), codebase: fields.webUrl }),
  /** Its floors come with it, so that no host is offered its package without them. */
  z.object({
    ...common,
    kind: z.literal("channel"),
    json,
    floors: z.array(z.object({ id: fields.id, floor_reason: z.unknown() })),
  }),
  z.object({ ...common, kind: z.literal("group"), json }),
]);

/** One object of a Nebraska. */
export type Item = z.infer<typeof item>;

export const result = z.object({
  outcome: z.enum(["added", "changed", "unchanged", "refused"]),
  /** Sentences: why it was refused, or what of it was not taken over. */
  problems: z.array(z.string()),
  /** Sentences about differences that lose nothing. */
  notes: z.array(z.string()),
});

/** What became of an item. */
export type Result = z.infer<typeof result>;

/** Takes items over in their order, and returns a result for each. */
export type Taker = (items: readonly Item[]) => Promise<Result[]>;
