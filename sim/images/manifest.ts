/** Finds an image in an archive. See image-layout.md, image-index.md and config.md of the OCI's image-spec. */
import * as z from "zod";
import { sha256 } from "../cache/index.js";
import { type Archive, NO_MANIFEST, type Part } from "./archive.js";
import { beyondLimit, IMAGE_LIMITS, ImageError } from "./refusals.js";

const PLATFORM = "linux/amd64";
const MANIFESTS_MAX = 1_000;
const NAME_KEYS = ["io.containerd.image.name", "org.opencontainers.image.ref.name"];

const [text, texts, number] = [
  z.string().nullish(),
  z.array(z.string()).nullish(),
  z.number().nullish(),
];
const set = z.record(z.string(), z.unknown()).nullish();
export const settingsSchema = z.object({
  Entrypoint: texts,
  Cmd: texts,
  Env: texts,
  User: text,
  WorkingDir: text,
  StopSignal: text,
  Volumes: set,
  ExposedPorts: set,
  Healthcheck: z
    .object({
      Test: texts,
      Interval: number,
      Timeout: number,
      StartPeriod: number,
      StartInterval: number,
      Retries: number,
    })
    .nullish(),
});
export type ImageSettings = z.infer<typeof settingsSchema>;

const configSchema = z.object({
  os: z.string().default("unknown"),
  architecture: z.string().default("unknown"),
  config: settingsSchema.nullish(),
  rootfs: z.object({ diff_ids: texts }).optional(),
});
const savedSchema = z.array(z.object({ Config: z.string(), RepoTags: texts, Layers: texts }));
const descriptor = z.object({
  digest: z.string(),
  annotations: z.record(z.string(), z.string()).nullish(),
});
const ociSchema = z.object({
  manifests: z.array(descriptor).nullish(),
  config: descriptor.optional(),
  layers: z.array(descriptor).nullish(),
});

/** An image, by the names of its parts. */
type Listed = z.infer<typeof savedSchema>[number];

export interface Manifest {
  /** The SHA-256 of its configuration, in hex. */
  readonly id: string;
  readonly settings: ImageSettings;
  readonly layers: readonly { readonly part: Part; readonly diffId: string }[];
}

function needed(archive: Archive, name: string): Part {
  const part = archive(name);
  if (part === undefined) throw new ImageError(`an image without its part ${JSON.stringify(name)}`);
  return part;
}

function bytesOf(archive: Archive, name: string): Buffer {
  const part = needed(archive, name);
  if (part.size > IMAGE_LIMITS.jsonBytes) throw beyondLimit("8 MB in a JSON file");
  return part.read(0, part.size);
}

function jsonOf<Value>(archive: Archive, name: string, schema: z.ZodType<Value>): Value {
  const parsed = schema.safeParse(JSON.parse(new TextDecoder().decode(bytesOf(archive, name))));
  if (parsed.success) return parsed.data;
  throw new ImageError(
    `a wrong ${parsed.error.issues[0]?.path.join(".") || "content"} in ${JSON.stringify(name)}`,
  );
}

function listedIn(archive: Archive): Listed[] {
  if (archive("manifest.json")) return jsonOf(archive, "manifest.json", savedSchema);
  if (!archive("index.json")) throw new ImageError(NO_MANIFEST);
  const blobOf = ({ digest }: { digest: string }): string => `blobs/${digest.replace(":", "/")}`;
  const queue: { name: string; tags: string[] }[] = [{ name: "index.json", tags: [] }];
  const listed: Listed[] = [];
  for (const { name, tags } of queue) {
    if (queue.length > MANIFESTS_MAX) throw beyondLimit(`${MANIFESTS_MAX} manifests`);
    const { manifests, config, layers } = jsonOf(archive, name, ociSchema);
    if (config)
      listed.push({ Config: blobOf(config), RepoTags: tags, Layers: layers?.map(blobOf) });
    // An index also names the platforms that were not pulled.
    for (const inner of manifests?.filter((each) => archive(blobOf(each))) ?? []) {
      const own = NAME_KEYS.flatMap((key) => inner.annotations?.[key] ?? []);
      queue.push({ name: blobOf(inner), tags: [...tags, ...own] });
    }
  }
  return listed;
}

const shortName = (name: string): string =>
  name.replace(/^(?:docker\.io\/|localhost\/)?(?:library\/)?/, "").replace(/:latest$/, "");

/** @param name - only matters if the archive has several images */
export function manifestOf(archive: Archive, name: string): Manifest {
  const all = listedIn(archive).map((listed) => {
    const { os, architecture, ...others } = jsonOf(archive, listed.Config, configSchema);
    return { ...listed, ...others, platform: `${os}/${architecture}` };
  });
  const isNamed = (tag: string): boolean =>
    shortName(tag) === shortName(name) || name.endsWith(`:${tag}`);
  const named = all.filter(({ RepoTags }) => RepoTags?.some(isNamed));
  const candidates = named.length > 0 ? named : all;
  const [image, ...others] = candidates.filter(({ platform }) => platform === PLATFORM);
  if (image === undefined)
    throw new ImageError(
      `an image for ${JSON.stringify(candidates[0]?.platform ?? "no platform")}`,
      `one for ${PLATFORM}`,
      `Pull or build it with --platform ${PLATFORM}.`,
    );
  if (others.some(({ Config }) => Config !== image.Config))
    throw new ImageError(
      `several images in one archive, ${JSON.stringify(all.flatMap(({ RepoTags }) => RepoTags ?? []))}`,
      `one that is named ${name}`,
      "Name one of them, or save it alone.",
    );
  const [names, diffIds] = [image.Layers ?? [], image.rootfs?.diff_ids ?? []];
  if (names.length > IMAGE_LIMITS.layers) throw beyondLimit(`${IMAGE_LIMITS.layers} layers`);
  if (names.length !== diffIds.length)
    throw new ImageError(
      `${names.length} layers in an image whose configuration has ${diffIds.length}`,
    );
  return {
    id: sha256(bytesOf(archive, image.Config)),
    settings: image.config ?? {},
    layers: names.map((layer, i) => ({ part: needed(archive, layer), diffId: String(diffIds[i]) })),
  };
}
