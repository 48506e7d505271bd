import * as z from "zod";
import { keys, longText, text } from "./fields.js";

/** The keys of a host group for Butane and Ignition. */
export const ignitionFields = {
  butane: longText.optional().describe("Butane config, applied once, at the first boot"),
  butane_file: text.optional().describe("File with it, in the scenario's folder or below"),
  files_dir: text
    .optional()
    .describe("Folder for Butane's `local` files and trees. Default: that of the config"),
  ignition: longText.optional().describe("Ignition config, instead of butane"),
  ignition_file: text.optional().describe("File with it, in the scenario's folder or below"),
  sources: z
    .record(
      text,
      keys({
        text: longText.optional().describe("Contents"),
        file: text.optional().describe("File with the contents, in the scenario's folder or below"),
        status: z.int().min(400).max(599).optional().describe("HTTP status instead of contents"),
        unreachable: z.literal(true).optional().describe("The server never answers"),
      }).refine(
        (source) => Object.keys(source).length === 1,
        "one of text, file, status and unreachable",
      ),
    )
    .optional()
    .describe("What Ignition gets from remote sources, by URL"),
};

/** The scenario's key `butane`. */
export const butaneAdditions = z
  .record(text, longText.min(1))
  .default({})
  .describe("Butane configs that are merged into those of hosts, by host, group, glob or label");

/** `FirstBoot`, as logs have it. */
export const firstBootJson = z.strictObject({
  files: z.record(z.string(), z.string()),
  links: z.record(z.string(), z.string()),
  presets: z.record(z.string(), z.boolean()),
  assumedUnits: z
    .array(z.strictObject({ name: z.string(), text: z.string(), isStarted: z.boolean() }))
    .exactOptional(),
  isDoubtful: z.literal(true).exactOptional(),
  stop: z
    .strictObject({ result: z.enum(["failed", "waiting"]), detail: z.string() })
    .exactOptional(),
});
