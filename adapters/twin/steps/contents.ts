/** What an image says about itself. Signatures are not checked here, because the hosts have the keys. */
import { spawnSync } from "node:child_process";
import { closeSync, openSync, readSync } from "node:fs";
import { resolve } from "node:path";
import { fieldsOf, listOf, textOf } from "../../../core/view/index.js";
import { shellWord } from "../../clients/ssh/index.js";
import { decodeProtobuf, quotableMessage } from "../status/index.js";
import type { DrivenHost } from "./host.js";
import type { ImageFile } from "./image.js";
import { isSquashfs, type ReadAt, squashedFile } from "./squashfs.js";

/** What an image writes into one slot. A bundle with variants has several for one class. */
export interface Part {
  /** Flatcar's class is "". */
  readonly slotClass: string;
  readonly bytes: number;
  /** As a host records it after the installation; null if none does. */
  readonly sha256: string | null;
}

export type Contents =
  | {
      readonly kind: "read";
      /** Null if it names none. */
      readonly version: string | null;
      /** Null if it names none, or if a hook of the bundle decides. */
      readonly compatible: string | null;
      readonly parts: readonly Part[];
    }
  /** `wrong`: no host would install it. */
  | { readonly kind: "wrong" | "unknown"; readonly reason: string };

function reading<Result>(path: string, use: (read: ReadAt) => Result): Result {
  const file = openSync(path, "r");
  try {
    return use((position, length) => {
      const bytes = Buffer.alloc(length);
      return bytes.subarray(0, readSync(file, bytes, 0, length, position));
    });
  } finally {
    closeSync(file);
  }
}

/** The first byte of a signature in DER. */
const SEQUENCE = 0x30;

/** Reads the manifest of a RAUC bundle. Only one that is not compressed with gzip needs `rauc` here. */
export function readBundle({ path, bytes }: ImageFile): Contents {
  return reading(path, (read): Contents => {
    // A bundle ends with its signature, and the size of that.
    const start = bytes < 8 ? 0 : bytes - 8 - Number(read(bytes - 8, 8).readBigUInt64BE());
    if (start <= 0 || read(start, 1)[0] !== SEQUENCE) {
      const reason = isSquashfs(read) ? "it is cut off, or not signed" : "it is no RAUC bundle";
      return { kind: "wrong", reason };
    }
    if (!isSquashfs(read)) return { kind: "unknown", reason: "it is encrypted" };
    try {
      return ofManifest(squashedFile(read, "manifest.raucm")?.toString() ?? "");
    } catch {
      const words = ["info", "--no-verify", "--output-format=json", resolve(path)];
      const { error, stdout, stderr } = spawnSync("rauc", words, { encoding: "utf8" });
      if (error === undefined) return ofInfo(stderr + stdout);
      return {
        kind: "unknown",
        reason: "it is damaged or not compressed with gzip; install rauc here to read it",
      };
    }
  });
}

/** Lets a host read a bundle at a URL. It also checks the signature. */
export async function askForBundle(host: DrivenHost, url: string): Promise<Contents> {
  const output = await host.ask(`rauc info --output-format=json ${shellWord(url)} 2>&1`);
  return typeof output === "string" ? ofInfo(output) : { kind: "unknown", reason: output.message };
}

function ofManifest(text: string): Contents {
  const sections = text.split(/^\[/m);
  const value = (section: string | undefined, key: string) =>
    new RegExp(`^${key} *= *(.*?)\\s*$`, "m").exec(section ?? "")?.[1] || null;
  const named = (name: string) => sections.find((section) => section.startsWith(`${name}]`));
  const compatible = value(named("update"), "compatible");
  if (compatible === null) return { kind: "wrong", reason: "its manifest is missing or damaged" };
  const hasCheck = value(named("hooks"), "hooks")?.includes("install-check");
  const parts = sections.flatMap((section): Part[] => {
    const slotClass = /^image\.([^.\]]+)/.exec(section)?.[1];
    if (slotClass === undefined) return [];
    return [{ slotClass, bytes: Number(value(section, "size")), sha256: value(section, "sha256") }];
  });
  return {
    kind: "read",
    version: value(named("update"), "version"),
    compatible: hasCheck ? null : compatible,
    parts,
  };
}

function ofInfo(output: string): Contents {
  const lines = output.trim().split("\n");
  try {
    const info = fieldsOf(JSON.parse(lines.findLast((line) => line.startsWith("{")) ?? ""));
    const parts = listOf(info, "images")
      .flatMap((image) => Object.entries(fieldsOf(image)))
      .map(([slotClass, image]) => ({
        slotClass,
        bytes: Number(fieldsOf(image).size),
        sha256: textOf(fieldsOf(image), "checksum") || null,
      }));
    const compatible = listOf(info, "hooks").includes("install-check")
      ? null
      : textOf(info, "compatible");
    return { kind: "read", version: textOf(info, "version") || null, compatible, parts };
  } catch {
    return {
      kind: "unknown",
      reason: quotableMessage(lines.at(-1) || "rauc info printed nothing"),
    };
  }
}

/** Magic, format and the size of the manifest (delta_metadata.h of update_engine 7382641). */
const PAYLOAD_HEADER = 20;

/** What is read of update_metadata.proto. The signatures come last in a payload. */
const MANIFEST = {
  4: ["signaturesOffset", "number"],
  5: ["signaturesSize", "number"],
  9: ["partition", { 1: ["size", "number"] }],
} as const;

/** Reads the header of a payload for update_engine. A payload doesn't name its version. */
export function readPayload({ path, bytes }: ImageFile): Contents {
  return reading(path, (read): Contents => {
    const head = read(0, PAYLOAD_HEADER);
    if (head.length < PAYLOAD_HEADER || head.toString("latin1", 0, 4) !== "CrAU")
      return {
        kind: "wrong",
        reason: "it is no payload for update_engine, such as flatcar_production_update.gz",
      };
    const size = Number(head.readBigUInt64BE(12));
    const cut: Contents = { kind: "wrong", reason: "it is cut off" };
    if (PAYLOAD_HEADER + size > bytes) return cut;
    const manifest = decodeProtobuf(read(PAYLOAD_HEADER, size), MANIFEST);
    const end = Number(manifest.signaturesOffset ?? 0) + Number(manifest.signaturesSize ?? 0);
    if (PAYLOAD_HEADER + size + end > bytes) return cut;
    const written = Number(fieldsOf(manifest.partition).size ?? 0);
    return {
      kind: "read",
      version: null,
      compatible: null,
      parts: [{ slotClass: "", bytes: written, sha256: null }],
    };
  });
}
