import { crc32 } from "node:zlib";
import {
  type Entry,
  fromBufferPromise,
  getFileNameLowLevel,
  openPromise,
  type ZipFile,
} from "yauzl";
import type { Content, Member } from "./walk.js";

/** The bits of a Unix mode that give the type of a file, and the type of a link. */
const [TYPE, LINK] = [0o170000, 0o120000];

/** Lists the files of a ZIP archive, given as a path or as its bytes. */
export async function* membersOfZip(
  archive: string | Buffer,
): AsyncGenerator<Member & { readonly packedSize: number }> {
  // Nothing is written to disk, so a name such as `../a` is harmless, but yauzl would stop at it if it decoded the names.
  const options = { decodeStrings: false, autoClose: false };
  const zip = await (typeof archive === "string"
    ? openPromise(archive, options)
    : fromBufferPromise(archive, options));
  try {
    for await (const entry of zip.eachEntry()) {
      const { generalPurposeBitFlag, fileNameRaw, extraFields } = entry;
      const name = getFileNameLowLevel(generalPurposeBitFlag, fileNameRaw, extraFields, false);
      if (name.endsWith("/") || ((entry.externalFileAttributes >>> 16) & TYPE) === LINK) continue;
      yield {
        name,
        size: entry.uncompressedSize,
        packedSize: entry.compressedSize,
        modified: entry.getLastModDate(),
        ...contentOf(zip, entry),
      };
    }
  } finally {
    zip.close();
  }
}

function contentOf(zip: ZipFile, entry: Entry): Content {
  if (entry.isEncrypted()) return { problem: "it is encrypted; unpack the archive with `unzip`" };
  if (entry.canDecodeFileData()) return { bytes: bytesOf(zip, entry) };
  return { problem: "it is compressed with another method than deflate; unpack it with `7z x`" };
}

/** yauzl leaves the checksum to its caller. */
async function* bytesOf(zip: ZipFile, entry: Entry): AsyncGenerator<Buffer> {
  let sum = 0;
  for await (const chunk of (await zip.openReadStreamPromise(entry)) as AsyncIterable<Buffer>) {
    sum = crc32(chunk, sum);
    yield chunk;
  }
  if (sum !== entry.crc32) throw new Error("its checksum is wrong");
}
