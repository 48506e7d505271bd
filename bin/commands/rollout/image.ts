import { createHash } from "node:crypto";
import { createReadStream, existsSync, statSync } from "node:fs";
import { basename } from "node:path";
import { readStatus } from "../../../adapters/twin/status/index.js";
import {
  type Image,
  type ImageFile,
  isInRegistry,
  type Pin,
  resolveImage,
} from "../../../adapters/twin/steps/index.js";
import type { Hosts } from "../../flags/hosts.js";
import { refuse } from "../../flags/live.js";
import { keepInput } from "../../output/index.js";

/** A URL, a ref of ostree, or an image in a registry with its tag or digest, perhaps after a transport of ostree. */
const REFERENCE = /^(?:https?:\/\/\S+|\w[\w.:/-]*(?::[\w.-][\w./-]*|@sha256:[0-9a-f]{64}))$/;

/** The names that flatcar-update takes. */
const EXTENSION = /^(?:flatcar|oem).*gz$/;

/** So many hosts that answer are asked for the digest of an image. */
const ASKED_MAX = 3;

/** Reads `--image` and `--extension`. @throws FlagError */
export async function readImage(
  source: string | undefined,
  version: string,
  paths: readonly string[] = [],
): Promise<Image | null> {
  const isFile = source !== undefined && (existsSync(source) || !REFERENCE.test(source));
  if (paths.length > 0 && !isFile)
    refuse(
      "E_FLAG",
      "--extension",
      "no file as --image",
      "the payload that it belongs to",
      "Add --image",
    );
  if (source === undefined) return null;
  if (version === "")
    refuse("E_FLAG", "--image", "no --to", "the version of the image", "Add --to");
  if (!isFile) return { kind: "reference", reference: source };
  const file = await readFile(
    "--image",
    source,
    "a file, a URL, or an image such as quay.io/example/os:2",
  );
  const extensions: ImageFile[] = [];
  for (const path of paths) {
    if (!EXTENSION.test(basename(path)))
      refuse(
        "E_FLAG",
        "--extension",
        path,
        "a file named oem-ID.gz or flatcar-NAME.gz",
        "Keep the name that it has in the release",
      );
    extensions.push(await readFile("--extension", path, "a file"));
  }
  return { kind: "file", ...file, ...(extensions.length > 0 && { extensions }) };
}

async function readFile(flag: string, path: string, expected: string): Promise<ImageFile> {
  keepInput(path);
  const hash = createHash("sha256");
  try {
    const status = statSync(path);
    if (!status.isFile() || status.size === 0)
      throw new Error(`${path}, which is empty or no file`);
    for await (const chunk of createReadStream(path)) hash.update(chunk);
    return { path, bytes: status.size, sha256: hash.digest("hex") };
  } catch (error) {
    const found = error instanceof Error ? error.message : String(error);
    return refuse("E_FILE_UNREADABLE", flag, found, expected, "Check the path");
  }
}

/** Resolves a container image to its digest, if the hosts boot such images. @throws FlagError if none of them can */
export async function pinImage(
  image: Image | null,
  version: string,
  list: Hosts,
  lookTimeoutMs: number,
): Promise<Image | null> {
  if (image?.kind !== "reference" || /^https?:/.test(image.reference)) return image;
  const { reference } = image;
  const answers: { readonly host: string; readonly pin: Pin }[] = [];
  for (const host of list.hosts) {
    const shell = list.shellOf(host, false);
    const { status } = await readStatus(shell, host.name, { timeoutMs: lookTimeoutMs });
    if (status === null) continue;
    const isContainer =
      status.system === "bootc" || (status.system === "rpm-ostree" && isInRegistry(reference));
    if (!isContainer) return image;
    const pin = await resolveImage(shell, reference, version);
    if (pin.error === "") return { ...image, pin };
    if (answers.push({ host: host.name, pin }) === ASKED_MAX) break;
  }
  const [first] = answers;
  if (first === undefined) return image;
  if (first.pin.digest !== "") return { ...image, pin: first.pin };
  return refuse(
    "E_CONNECT",
    "--image",
    `that ${first.host} cannot resolve ${reference} (${first.pin.error})`,
    "its digest, because images that are built from one base have the same version",
    `Nothing was changed. Check the name, or write it as ${first.pin.repository}@sha256:DIGEST`,
  );
}
