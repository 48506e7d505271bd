import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { extract } from "tar-stream";
import xz from "xz-decompress";

const ARCHIVES = fileURLToPath(new URL("./recordings", import.meta.url));

/** Makes `folder` a data folder with the recordings that come with a checkout. docs/internals/conformance.md has their sources. */
export async function unpackRecordings(folder: string): Promise<void> {
  for (const name of readdirSync(ARCHIVES).filter((file) => file.endsWith(".tar.xz"))) {
    const packed = new Blob([readFileSync(join(ARCHIVES, name))]).stream();
    const entries = extract();
    entries.end(await buffer(new xz.XzReadableStream(packed)));
    for await (const entry of entries) {
      const content = await buffer(entry);
      if (entry.header.type !== "file") continue;
      const path = join(folder, entry.header.name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content);
    }
  }
}
