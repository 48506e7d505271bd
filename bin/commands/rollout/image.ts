import { createHash } from "node:crypto";
import { createReadStream, existsSync, statSync } from "node:fs";
import { BACKENDS, type Image } from "../../../adapters/rollout/index.js";
import type { HostLook, Preview } from "../../../core/rollout/index.js";
import { refuse } from "../../flags/live.js";
import { keepInput } from "../../output/index.js";

/** A URL, or an image in a registry with its tag or digest, perhaps after a transport of ostree. */
const REFERENCE = /^(?:https?:\/\/\S+|\w[\w.:/-]*(?::[\w.-]+|@sha256:[0-9a-f]{64}))$/;

/** Reads `--image`. @throws FlagError */
export async function readImage(
  source: string | undefined,
  version: string,
): Promise<Image | null> {
  if (source === undefined) return null;
  if (version === "")
    refuse("E_FLAG", "--image", "no --to", "the version of the image", "Add --to");
  if (!existsSync(source) && REFERENCE.test(source))
    return { kind: "reference", reference: source };
  keepInput(source);
  const hash = createHash("sha256");
  try {
    const status = statSync(source);
    if (!status.isFile() || status.size === 0)
      throw new Error(`${source}, which is empty or no file`);
    for await (const chunk of createReadStream(source)) hash.update(chunk);
    return { kind: "file", path: source, bytes: status.size, sha256: hash.digest("hex") };
  } catch (error) {
    const found = error instanceof Error ? error.message : String(error);
    const expected = "a file, a URL, or an image such as quay.io/example/os:2";
    return refuse("E_FILE_UNREADABLE", "--image", found, expected, "Check the path");
  }
}

const WORDS = { file: "a file", reference: "a URL or reference", none: "no --image" } as const;

/** Refuses an image that a host which needs it can't install. @throws FlagError */
export function checkImage(image: Image | null, looks: readonly HostLook[], steps: Preview): void {
  if (steps.ended !== null) return;
  const done = new Set(
    steps.hosts.filter(({ standing }) => standing === "done").map(({ host }) => host),
  );
  for (const { name, status } of looks.map(({ reading }) => reading)) {
    const images = status === null || done.has(name) ? undefined : BACKENDS[status.system]?.images;
    if (images === undefined || images.includes(image?.kind ?? null)) continue;
    const expected = `${images.map((kind) => WORDS[kind ?? "none"]).join(" or ")}, because ${name} has ${status?.system}`;
    refuse("E_FLAG", "--image", WORDS[image?.kind ?? "none"], expected, "Nothing was changed");
  }
}

/** Names an image without secrets: a URL may have a token. */
export function imageName(image: Image | null): string {
  if (image === null) return "";
  if (image.kind === "file") return `sha256:${image.sha256}`;
  return image.reference.replace(/(:\/\/)[^/]*@/, "$1").replace(/\?.*/, "");
}
