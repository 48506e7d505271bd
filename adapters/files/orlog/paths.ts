import { readlinkSync, readSync, realpathSync } from "node:fs";
import { basename, dirname, isAbsolute, join, sep } from "node:path";
import { textOfBytes } from "../../../core/text/words/index.js";
import { openFile } from "../../../sim/cache/index.js";

/** As many as Linux follows. */
const LINKS_MAX = 40;

/** The file that opening a path would reach or create. A path that leads nowhere is returned, so that using it says why. */
export function followLinks(path: string): string {
  let current = path;
  for (let links = 0; links < LINKS_MAX && !current.endsWith(sep); links++) {
    try {
      current = join(realpathSync.native(dirname(current)), basename(current));
      const target = readlinkSync(current);
      // Joining them would remove `..` before the links in front of it are followed.
      current = isAbsolute(target) ? target : `${dirname(current)}${sep}${target}`;
    } catch {
      return current;
    }
  }
  // With a separator at its end, a loop of links cannot be replaced by a file.
  return current.endsWith(sep) ? current : `${current}${sep}`;
}

/** The first 64 KiB of a file; "" if it can't be read. */
export function startOfFile(path: string): string {
  try {
    using file = openFile(path);
    const bytes = Buffer.alloc(65_536);
    return textOfBytes(bytes.subarray(0, readSync(file.fd, bytes, 0, bytes.length, 0)));
  } catch {
    return "";
  }
}
