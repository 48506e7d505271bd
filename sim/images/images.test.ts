import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, afterEach, beforeEach, expect, test, vi } from "vitest";
import { describeImage, type ImageEntry, imageIdOf, openImage, unpackImage } from "./index.js";
import { buildImage, type Layer, tarOf } from "./testing.js";

const top = fs.mkdtempSync(join(tmpdir(), "orrery-images-"));
let [folder, file] = ["", ""];

beforeEach(() => {
  folder = fs.mkdtempSync(join(top, "test-"));
  file = join(folder, "image.tar");
  vi.stubEnv("XDG_CACHE_HOME", folder);
});
afterEach(() => void vi.restoreAllMocks());
afterAll(() => {
  vi.unstubAllEnvs();
  fs.rmSync(top, { recursive: true });
});

/** The contents of the regular files, by path. */
async function filesOf(source: { image: string; file?: string } = { image: "test:1", file }) {
  const image = openImage(await unpackImage(source, imageIdOf(source)));
  const below = (path: string, { entries, target, number }: ImageEntry): string[][] => {
    if (entries) return [...entries].flatMap(([name, entry]) => below(`${path}/${name}`, entry));
    return target ? [] : [[path, fs.readFileSync(join(image.folder, `${number}`), "utf8")]];
  };
  return Object.fromEntries(below("", image.root));
}

test.each<[string, Layer[], object]>([
  [
    "a whiteout hides only lower layers",
    [
      { a: "1", "b/c": "1" },
      { a: "2", ".wh.a": "", ".wh.b": "" },
    ],
    { "/a": "2" },
  ],
  [
    "an opaque folder keeps its own files",
    [{ "d/a": "1" }, { "d/b": "2", "d/.wh..wh..opq": "" }],
    { "/d/b": "2" },
  ],
  ["a repeated folder keeps its entries", [{ "d/a": "1" }, { d: {} }], { "/d/a": "1" }],
  [
    "a folder in place of a link spares its target",
    [
      { "d/a": "1", l: { link: "d" } },
      { l: {}, "l/.wh..wh..opq": "" },
    ],
    { "/d/a": "1" },
  ],
  [
    "a hard link outlives its first name",
    [{ a: "1", b: { hardLink: "a" } }, { a: "2" }],
    { "/a": "2", "/b": "1" },
  ],
  [
    "dots and links stay inside",
    [{ "../a": "1", l: { link: "../d" }, "l/entries": "2" }],
    { "/a": "1", "/d/entries": "2" },
  ],
])("%s", async (_, layers, files) => {
  await buildImage(file, { layers, format: "oci" });
  expect(await filesOf()).toEqual(files);
});

test("an archive in gzip has the same ID, and another image is refused", async () => {
  const id = await buildImage(file, { layers: [{ a: "1" }] });
  fs.writeFileSync(file, gzipSync(fs.readFileSync(file)));
  expect(imageIdOf({ image: "x", file })).toBe(id);
  await buildImage(file, { layers: [{ a: "2" }] });
  await expect(unpackImage({ image: "x", file }, id)).rejects.toThrow("x with the ID");
});

test.each<[string, () => unknown]>([
  ["linux/arm64", () => buildImage(file, { layers: [], architecture: "arm64" })],
  ["a loop of links", () => buildImage(file, { layers: [{ l: { link: "l" }, "l/a": "" }] })],
  ["200 nested folders", () => buildImage(file, { layers: [{ [`${"d/".repeat(300)}a`]: "" }] })],
  [
    "4096 bytes in a path",
    () => buildImage(file, { layers: [{ ["a".repeat(5000)]: "1", b: "2" }] }),
  ],
  [
    "a damaged layer",
    () =>
      fs.writeFileSync(file, fs.readFileSync(file, "latin1").replace("right", "wrong"), "latin1"),
  ],
  ["cut off", () => fs.truncateSync(file, 2000)],
  ["no tar archive", () => fs.writeFileSync(file, "FROM scratch")],
  ["docker export", async () => fs.writeFileSync(file, await tarOf({ a: "" }))],
])("a refusal says %s, and leaves no files", async (text, spoil) => {
  await buildImage(file, { layers: [{ a: "right" }] });
  await spoil();
  await expect(filesOf()).rejects.toThrow(text);
  expect(
    fs
      .readdirSync(folder, { recursive: true })
      .filter((path) => /(work|unpacked)./.test(`${path}`)),
  ).toEqual([]);
});

const cachedFiles = (): string[] =>
  fs
    .readdirSync(join(folder, "orrery"), { recursive: true })
    .map((path) => join(folder, "orrery", `${path}`))
    .filter((path) => fs.statSync(path).isFile());

test.each<[string, (path: string) => void]>([
  ["empty", (path) => fs.truncateSync(path)],
  ["full of zeros", (path) => fs.writeFileSync(path, Buffer.alloc(fs.statSync(path).size))],
  ["missing", (path) => fs.rmSync(path)],
])("an image is whole again after any file of the cache was %s", async (_, spoil) => {
  await buildImage(file, { layers: [{ a: "first", b: "second" }] });
  const source = { image: "test:1", file };
  await filesOf();
  for (const path of cachedFiles()) {
    fs.chmodSync(path, fs.statSync(path).mode | 0o200);
    spoil(path);
    expect(await filesOf()).toEqual({ "/a": "first", "/b": "second" });
    const index = join(await unpackImage(source, imageIdOf(source)), "index.json");
    expect(JSON.parse(fs.readFileSync(index, "utf8"))).toHaveProperty("root");
  }
});

test("a cache whose files have only new times is not unpacked again", async () => {
  await buildImage(file, { layers: [{ a: "1" }] });
  await filesOf();
  const inodes = (): number[] => cachedFiles().map((path) => fs.statSync(path).ino);
  const before = inodes();
  for (const path of cachedFiles()) fs.utimesSync(path, 1, 1);
  await filesOf();
  expect(inodes()).toEqual(before);
});

test.each([
  ["writeFileSync", "ENOSPC", "is full"],
  ["accessSync", "EACCES", "does not allow execution"],
] as const)(
  "if %s fails with %s, the cache is named and not the image",
  async (call, code, text) => {
    await buildImage(file, { layers: [{ a: "1" }] });
    imageIdOf({ image: "test:1", file });
    vi.spyOn(fs, call).mockImplementation(() => {
      throw Object.assign(new Error(code), { code });
    });
    await expect(filesOf()).rejects.toMatchObject({
      found: expect.stringContaining(`${join(folder, "orrery", "images")}, that ${text}`),
      advice: expect.stringContaining("XDG_CACHE_HOME"),
    });
    expect(fs.readdirSync(join(folder, "orrery", "images", "work"))).toEqual([]);
  },
);

// Docker with containerd's store takes an ID only as it has printed it.
test.skipIf(process.platform === "win32").each([
  ["docker", `sha256:${"a".repeat(64)}`, "docker: unknown; podman is not installed"],
  ["podman", "b".repeat(64), "docker is not installed; podman: unknown"],
])("%s saves an image once, and pulls none", async (engine, id, complaints) => {
  await buildImage(file, { layers: [{ a: "1" }], settings: { Cmd: ["serve"] } });
  const script = `#!/bin/sh
echo $2 >>${folder}/calls
case "$2 $5" in "inspect test:1") echo ${id} 9;; "save ${id}") /bin/cp ${file} $4;; *) echo unknown >&2; exit 1;; esac`;
  fs.writeFileSync(join(folder, engine), script, { mode: 0o755 });
  vi.stubEnv("PATH", folder);
  for (const _ of [1, 2]) expect(await filesOf({ image: "test:1" })).toEqual({ "/a": "1" });
  expect(describeImage({ image: "test:1" }).settings.Cmd).toEqual(["serve"]);
  expect(() => imageIdOf({ image: "other" })).toThrow(complaints);
  expect(fs.readFileSync(join(folder, "calls"), "utf8").replaceAll("inspect\n", "")).toBe("save\n");
});
