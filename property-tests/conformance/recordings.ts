import { createReadStream, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { extract } from "tar-stream";
import { unpackXz } from "../../adapters/explain/import/sources/xz.js";

const ARCHIVES = fileURLToPath(new URL("./recordings", import.meta.url));

/** Makes `folder` a data folder with the recordings that come with a checkout. docs/internals/conformance.md has their sources. */
export async function unpackRecordings(folder: string): Promise<void> {
  for (const name of readdirSync(ARCHIVES).filter((file) => file.endsWith(".tar.xz"))) {
    const packed = createReadStream(join(ARCHIVES, name))[Symbol.asyncIterator]();
    const entries = extract();
    entries.end(await buffer(unpackXz(packed, () => {})));
    for await (const entry of entries) {
      const content = await buffer(entry);
      if (entry.header.type !== "file") continue;
      const path = join(folder, entry.header.name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content);
    }
  }
}
