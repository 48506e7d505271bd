/** Finds an image in an archive. See image-layout.md, image-index.md and config.md of the OCI's image-spec. */
import * as z from "zod";
import { sha256 } from "../cache/index.js";
import { type Archive, NO_MANIFEST, type Part } from "./archive.js";
import { ARCHITECTURE, PLATFORM } from "./platform.js";
import { beyondLimit, IMAGE_LIMITS, ImageError } from "./refusals.js";

/** Some builders write the name that `uname` has. */
const OWN_ARCHITECTURE = { amd64: /^(?:amd64|x86[_-]64)$/, arm64: /^(?:arm64|aarch64)$/ }[
  ARCHITECTURE
];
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

const platformSchema = z.object({
  os: z.string().default("unknown"),
  architecture: z.string().default("unknown"),
  variant: text,
});
type Platform = z.infer<typeof platformSchema>;

const configSchema = platformSchema.extend({
  config: settingsSchema.nullish(),
  rootfs: z.object({ diff_ids: texts }).optional(),
});
const savedSchema = z.array(z.object({ Config: z.string(), RepoTags: texts, Layers: texts }));
const descriptor = z.object({
  digest: z.string(),
  platform: platformSchema.nullish(),
  annotations: z.record(z.string(), z.string()).nullish(),
});
const ociSchema = z.object({
  manifests: z.array(descriptor).nullish(),
  config: descriptor.optional(),
  layers: z.array(descriptor).nullish(),
});

/** One platform of an image, by the names of its parts. */
interface Listed {
  /** Null if only an index tells of it, because it is for another platform or was not pulled. */
  readonly config: string | null;
  readonly layers: readonly string[];
  readonly names: readonly string[];
  /** Those of its manifest, and of the indexes above that. */
  readonly digests: readonly string[];
  /** Null if only its configuration says it. */
  readonly platform: Platform | null;
}

export interface Manifest {
  /** The SHA-256 of its configuration, in hex. */
  readonly id: string;
  readonly settings: ImageSettings;
  /** Its name in the archive, if that is not the one that was asked for. */
  readonly otherName: string | null;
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

const isOurs = ({ os, architecture }: Platform): boolean =>
  os === "linux" && OWN_ARCHITECTURE.test(architecture);

const savedIn = (archive: Archive): Listed[] =>
  jsonOf(archive, "manifest.json", savedSchema).map(({ Config, RepoTags, Layers }) => ({
    config: Config,
    layers: Layers ?? [],
    names: RepoTags ?? [],
    digests: [],
    platform: null,
  }));

function indexedIn(archive: Archive): Listed[] {
  const blobOf = ({ digest }: { digest: string }): string => `blobs/${digest.replace(":", "/")}`;
  const top: Listed = { config: null, layers: [], names: [], digests: [], platform: null };
  const queue = [{ part: "index.json", above: top }];
  const listed: Listed[] = [];
  for (const { part, above } of queue) {
    if (queue.length > MANIFESTS_MAX) throw beyondLimit(`${MANIFESTS_MAX} manifests`);
    const { manifests, config, layers } = jsonOf(archive, part, ociSchema);
    if (config)
      listed.push({ ...above, config: blobOf(config), layers: layers?.map(blobOf) ?? [] });
    // An index also names the platforms that were not pulled.
    for (const inner of manifests?.filter((each) => archive(blobOf(each))) ?? []) {
      const names = [...above.names, ...NAME_KEYS.flatMap((key) => inner.annotations?.[key] ?? [])];
      const platform = inner.platform ?? null;
      const entry = { ...top, names, digests: [...above.digests, inner.digest], platform };
      // containerd leaves out the parts of a platform that it has only partly.
      if (platform === null || isOurs(platform)) queue.push({ part: blobOf(inner), above: entry });
      else listed.push(entry);
    }
  }
  return listed;
}

/** With containerd's store, `manifest.json` names only the platform of the machine that saved the archive. */
function listedIn(archive: Archive): Listed[] {
  if (!archive("manifest.json")) {
    if (!archive("index.json")) throw new ImageError(NO_MANIFEST);
    return indexedIn(archive);
  }
  const saved = savedIn(archive);
  try {
    return archive("index.json") ? [...saved, ...indexedIn(archive)] : saved;
  } catch {
    // Docker's classic store loads such an archive, because it never reads the index.
    return saved;
  }
}

const shortName = (name: string): string =>
  name.replace(/^(?:docker\.io\/|localhost\/)?(?:library\/)?/, "").replace(/:latest$/, "");

/** The entries that fit a name best. A digest decides, but an archive of the classic store has only tags. */
function namedIn(all: readonly Listed[], reference: string): Listed[] {
  const [tagged = "", digest] = reference.split("@");
  const withTag = /:[^/]*$/.test(tagged) ? tagged : `${tagged}:latest`;
  const matches: ((listed: Listed) => boolean)[] = [
    ({ digests, names }) =>
      digest !== undefined &&
      (digests.includes(digest) || names.some((name) => name.endsWith(`@${digest}`))),
    ({ names }) => names.some((name) => shortName(name) === shortName(tagged)),
    // The name in an OCI layout is often only the tag.
    ({ names }) => names.length > 0 && names.every((name) => withTag.endsWith(`:${name}`)),
  ];
  return matches.map((fits) => all.filter(fits)).find((found) => found.length > 0) ?? [];
}

type Candidate = Listed & { readonly platform: Platform };

function withPlatform(archive: Archive, listed: Listed): Candidate[] {
  const { config, platform } = listed;
  if (config === null || !archive(config)) return platform ? [{ ...listed, platform }] : [];
  const own = jsonOf(archive, config, platformSchema);
  return [{ ...listed, platform: { ...own, variant: platform?.variant ?? own.variant } }];
}

/** Lower is better. Every CPU runs the plain variant, so it comes before v2 and v3, and a whole image comes before both. */
function rankOf(archive: Archive, { config, layers, platform }: Candidate): number {
  const isWhole = [config, ...layers].every((part) => part !== null && archive(part));
  return (Number(platform.variant?.slice(1)) || 1) + (isWhole ? 0 : 100);
}

/** The entries for our platform, the best first. Equal ones keep their order, as in containerd. @throws ImageError if there is none */
function rankedOf(archive: Archive, listed: readonly Listed[]): Candidate[] {
  const candidates = listed.flatMap((each) => withPlatform(archive, each));
  const ours = candidates.filter(({ platform }) => isOurs(platform));
  if (ours.length > 0) return ours.sort((a, b) => rankOf(archive, a) - rankOf(archive, b));
  for (const { config } of listed) if (config !== null) needed(archive, config);
  const { os, architecture } = candidates[0]?.platform ?? {};
  throw new ImageError(
    `an image for ${JSON.stringify(os ? `${os}/${architecture}` : "no platform")}`,
    `one for ${PLATFORM}`,
    `Pull or build it with --platform ${PLATFORM}.`,
  );
}

/** Whether two entries are the same image, or variants of one. */
function areOfOneImage(a: Candidate, b: Candidate): boolean {
  if (a.config === b.config) return true;
  if (a.digests[0] !== undefined && a.digests[0] === b.digests[0]) return true;
  const [first, second] = [a, b].map(({ names }) => shortName(names[0] ?? ""));
  return first === second && (first !== "" || a.platform.variant !== b.platform.variant);
}

/** @param name - only matters if the archive has several images */
export function manifestOf(archive: Archive, name: string): Manifest {
  const all = listedIn(archive);
  const named = namedIn(all, name);
  const [image, ...others] = rankedOf(archive, named.length > 0 ? named : all);
  if (image?.config == null) throw new Error("an entry of our platform has a configuration");
  if (named.length === 0 && !others.every((other) => areOfOneImage(image, other)))
    throw new ImageError(
      `several images in one archive, ${JSON.stringify([...new Set(all.flatMap(({ names }) => names.map(shortName)))])}`,
      `one that is named ${name}`,
      "Name one of them, or save it alone.",
    );
  const { config, rootfs } = jsonOf(archive, image.config, configSchema);
  const [parts, diffIds] = [image.layers, rootfs?.diff_ids ?? []];
  if (parts.length > IMAGE_LIMITS.layers) throw beyondLimit(`${IMAGE_LIMITS.layers} layers`);
  if (parts.length !== diffIds.length)
    throw new ImageError(
      `${parts.length} layers in an image whose configuration has ${diffIds.length}`,
    );
  const [ownName] = named.length > 0 ? [] : image.names;
  return {
    id: sha256(bytesOf(archive, image.config)),
    settings: config ?? {},
    otherName: ownName === undefined ? null : shortName(ownName),
    layers: parts.map((layer, i) => ({ part: needed(archive, layer), diffId: String(diffIds[i]) })),
  };
}
