/** A program that is a container. Files and logs have its keys in the same form, which is that of Compose. */
import * as z from "zod";

const text = z.string().min(1).max(4_096);
const name = z.string().regex(/^\w[\w.-]{0,127}$/, "a name of letters, digits and _.-");
const path = text.regex(/^\//, "an absolute path");
const place = {
  target: path.regex(/[^/.]/, "a path below /").describe("Its path in the container"),
  read_only: z.boolean().optional().describe("Whether changes fail with EROFS"),
};

const mountSchema = z.discriminatedUnion("type", [
  z.strictObject({
    type: z.literal("volume").describe("A folder of the host that begins with the image's files"),
    source: name.describe("The name of the volume"),
    nocopy: z.boolean().optional().describe("Whether it begins empty instead"),
    shared_with: text
      .optional()
      .describe("Who else has it, on another host. A write then ends the run without a verdict"),
    ...place,
  }),
  z.strictObject({
    type: z.literal("bind").describe("The host's copy of a real file or folder"),
    source: text.describe("Its path, from the scenario's folder"),
    ...place,
  }),
  z.strictObject({
    type: z.literal("tmpfs").describe("A folder that each start empties"),
    ...place,
  }),
]);

const setting = z.int().min(0).optional();
const textFileSchema = z.strictObject({
  target: place.target,
  content: z.string().describe("Its text"),
  mode: z.int().min(0).max(0o7777).optional().describe("Its permissions. Default: 0444"),
  uid: setting.describe("Its owner. Default: root"),
  gid: setting.describe("Its group. Default: root"),
});

const healthcheckSchema = z.strictObject({
  test: z.array(z.string()).optional().describe("CMD and words, CMD-SHELL and a line, or NONE"),
  interval_ms: setting.describe("The time between two tests"),
  timeout_ms: setting.describe("A longer test fails"),
  start_period_ms: setting.describe("Failures do not count for so long after a start"),
  start_interval_ms: setting.describe("The interval within that period"),
  retries: setting.describe("So many failures in a row make it unhealthy"),
});

export const containerSchema = z.strictObject({
  name: name.describe(
    "A unit starts it with ExecStart=/any/folder/NAME. Arguments replace the image's command",
  ),
  image: text.describe("The name of its image, such as redis:7"),
  file: text
    .optional()
    .describe(
      "A file of docker save, or an OCI archive or folder. Default: ask the local Docker or Podman",
    ),
  entrypoint: z
    .array(z.string())
    .optional()
    .describe("Replaces the image's entry point, and drops its command"),
  user: text.optional().describe("USER or USER:GROUP, by name or number. Default: the image's"),
  group_add: z.array(text).optional().describe("Further groups of that user, by name or number"),
  working_dir: path.optional().describe("Where it starts. Default: the image's"),
  stop_signal: text.optional().describe("What it gets in place of SIGTERM. Default: the image's"),
  init: z
    .boolean()
    .optional()
    .describe("Whether an init is process 1, which reaps orphans and passes signals on"),
  read_only: z
    .boolean()
    .optional()
    .describe("Whether changes outside of its mounts fail with EROFS"),
  hostname: text.max(64).optional().describe("Default: the name of its host"),
  environment: z
    .record(z.string(), z.string())
    .optional()
    .describe("Variables in addition to the image's"),
  healthcheck: healthcheckSchema.optional().describe("Changes the image's health check"),
  volumes: z.array(mountSchema).max(100).optional().describe("Its mounts"),
  files: z.array(textFileSchema).max(100).optional().describe("Texts that it can read as files"),
  prepare: z
    .string()
    .min(1)
    .optional()
    .describe("A line for its sh that runs before each start, until it has succeeded on that host"),
});

/** In a resolved scenario, the paths of real files are seen from the working directory. */
export type ContainerSpec = z.infer<typeof containerSchema>;
