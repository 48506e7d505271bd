import * as z from "zod";
import {
  duration,
  durationSpan,
  keys,
  oneOrMore,
  positiveDuration,
  positiveDurationSpan,
  rate,
  size,
  text,
  version,
} from "./fields.js";

const port = z.int().min(1).max(65_535);

const layerSchema = z.union([
  keys({ id: text.describe("Name that images share"), size: size.describe("Size of the layer") }),
  size,
]);

const imageSchema = keys({
  file: text
    .optional()
    .describe("A file of docker save, or an OCI archive or folder, whose code then really runs"),
  layers: z
    .array(layerSchema)
    .min(1)
    .max(128)
    .optional()
    .describe("Layers by size, or { id, size } for a layer that several images share"),
  present: z.boolean().default(false).describe("Whether every host has the image from the start"),
  listens: z
    .array(port)
    .max(100)
    .default([])
    .describe("Ports that the container serves on the host's network"),
  ready_after: durationSpan.prefault("1s").describe("Time from the start until the ports reply"),
  exits: z
    .union([
      keys({
        after: positiveDurationSpan.describe("Time from the start to the exit"),
        code: z.int().min(0).max(255).default(0).describe("Exit code"),
      }),
      z.literal("never"),
    ])
    .default("never")
    .describe("never, or when the process exits: { after, code }"),
  stop_takes: z
    .union([z.literal("never"), durationSpan])
    .prefault("200ms")
    .describe("Time from SIGTERM to the exit; never: the process ignores SIGTERM"),
  stop_code: z.int().min(0).max(255).default(0).describe("Exit code after SIGTERM"),
});

/** Container engines on every host, the registry and its images. */
export const containersSchema = keys({
  docker: version.default("1.12").describe("Version of docker to model"),
  live_restore: z
    .boolean()
    .default(false)
    .describe("Whether containers continue to run while the docker daemon is stopped"),
  daemon_start: durationSpan
    .prefault("500ms..1500ms")
    .describe("Time from the start of the docker daemon until it serves"),
  flannel: version.default("0.7").describe("Version of flannel to model"),
  registry: keys({
    bandwidth: rate
      .prefault("100MB/s")
      .describe("What the registry can send to all hosts together"),
  })
    .prefault({})
    .describe("The image registry"),
  host_bandwidth: rate.prefault("50MB/s").describe("What one host can receive from the registry"),
  images: z.record(text, imageSchema).default({}).describe("Images in the registry, by name"),
});

/** Users who request a page through the load balancers of some hosts. */
export const usersSchema = keys({
  from: duration.prefault("0").describe("When the first request is made"),
  every: positiveDuration.prefault("500ms").describe("Time between two requests"),
  timeout: positiveDuration.prefault("2s").describe("When a request without a reply has failed"),
  through: oneOrMore(text).describe("Hosts with a load balancer; requests go to each in turn"),
});

export type RawContainers = z.output<typeof containersSchema>;
export type RawUsers = z.output<typeof usersSchema>;
