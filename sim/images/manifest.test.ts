/** The archives follow `ExportImage` in moby's daemon/containerd/image_exporter.go, and containerd's images/archive/exporter.go. */

import { expect, test } from "vitest";
import { sha256 } from "../cache/index.js";
import type { Archive } from "./archive.js";
import { manifestOf } from "./manifest.js";
import { ARCHITECTURE } from "./platform.js";

interface Descriptor {
  readonly digest: string;
  readonly platform?: object;
  readonly annotations?: object;
}

const blobs = new Map<string, string>();
const pathOf = ({ digest }: Descriptor): string => `blobs/${digest.replace(":", "/")}`;

function blob(value: unknown): Descriptor {
  const descriptor = { digest: `sha256:${sha256(JSON.stringify(value))}` };
  blobs.set(pathOf(descriptor), JSON.stringify(value));
  return descriptor;
}

/** One platform of an image. Its command is its label. */
function build(label: string, architecture: string, variant?: string) {
  const platform = { os: "linux", architecture, variant };
  const layer = blob(`the layer of ${label}`);
  const config = blob({ ...platform, config: { Cmd: [label] }, rootfs: { diff_ids: ["a"] } });
  return { config, layer, entry: { ...blob({ config, layers: [layer] }), platform } };
}
type Build = ReturnType<typeof build>;

const image = (name: string, ...builds: Build[]): Descriptor => ({
  ...blob({ manifests: builds.map(({ entry }) => entry) }),
  annotations: { "io.containerd.image.name": `docker.io/library/${name}` },
});

/** @param saved - what `manifest.json` has, by name @param missing - parts that were not pulled */
function archiveOf(
  manifests: Descriptor[],
  saved?: Record<string, Build>,
  missing: Descriptor[] = [],
): Archive {
  const parts = new Map(blobs).set("index.json", JSON.stringify({ manifests }));
  const listed = Object.entries(saved ?? {}).map(([name, { config, layer }]) => ({
    Config: pathOf(config),
    RepoTags: [name],
    Layers: [pathOf(layer)],
  }));
  if (saved !== undefined) parts.set("manifest.json", JSON.stringify(listed));
  for (const part of missing) parts.delete(pathOf(part));
  return (name) => {
    const text = parts.get(name);
    if (text === undefined) return undefined;
    return { size: text.length, read: (at, size) => Buffer.from(text).subarray(at, at + size) };
  };
}

const FOREIGN = ARCHITECTURE === "amd64" ? "arm64" : "amd64";
const [own, foreign, v3] = [
  build("own", ARCHITECTURE),
  build("foreign", FOREIGN),
  build("v3", ARCHITECTURE, "v3"),
];
const second = build("second", ARCHITECTURE);
const [both, other] = [image("app:1", foreign, own), image("other:1", second)];

test.each<[string, Archive, string, string]>([
  ["an archive from a Mac", archiveOf([both], { "app:1": foreign }), "app:1", "own"],
  ["the same under another name", archiveOf([both], { "app:1": foreign }), "web", "own"],
  [
    "a foreign platform without its parts",
    archiveOf([both], undefined, [foreign.config]),
    "a",
    "own",
  ],
  [
    "the same in manifest.json",
    archiveOf([both], { "app:1": foreign }, [foreign.config]),
    "app:1",
    "own",
  ],
  ["variants", archiveOf([image("app:1", v3, own)]), "web", "own"],
  ["variants without a name", archiveOf([v3.entry, own.entry]), "web", "own"],
  [
    "a variant without layers",
    archiveOf([image("app:1", own, v3)], undefined, [own.layer]),
    "a",
    "v3",
  ],
  ["equal entries", archiveOf([image("app:1", second, own)]), "app:1", "second"],
  ["a tag and a digest", archiveOf([other, both]), `app:1@${both.digest}`, "own"],
  ["a digest alone", archiveOf([both, other]), `other@${other.digest}`, "second"],
  ["a digest whose tag has moved", archiveOf([both, other]), `app:1@${other.digest}`, "second"],
  [
    "a digest in an archive of tags",
    archiveOf([], { "other:1": second, "app:1": own }),
    `app:1@${both.digest}`,
    "own",
  ],
])("the image is found: %s", (_, archive, name, label) => {
  expect(manifestOf(archive, name).settings.Cmd).toEqual([label]);
});

test.each<[string, Archive, string]>([
  ["several images", archiveOf([both, other]), "web"],
  [`linux/${FOREIGN}`, archiveOf([image("app:1", foreign), other]), "app:1"],
  [`linux/${FOREIGN}`, archiveOf([both], { "app:1": foreign }, [own.entry]), "app:1"],
  ["without its part", archiveOf([both], undefined, [own.layer]), "app:1"],
])("a refusal says %s", (text, archive, name) => {
  expect(() => manifestOf(archive, name)).toThrow(text);
});

test("the only image of an archive tells its name if that is another one", () => {
  expect(manifestOf(archiveOf([both]), "app:2").otherName).toBe("app:1");
  expect(manifestOf(archiveOf([both]), "app:1").otherName).toBeNull();
});
