import { gunzipSync } from "node:zlib";
import { openLogBytes } from "../../../files/orlog/index.js";
import { type Archive, fileName, type Part, type Storage } from "../storage.js";

/** Downloads what a recovery reads: the newest intact snapshot, and the log from there. @param place - of the database */
export async function download(storage: Storage, place: string): Promise<Archive> {
  const listed = await storage.list();
  const numbers = (part: Part): number[] =>
    listed.flatMap((file) => (file.part === part ? file.number : [])).sort((a, b) => a - b);
  const file = (part: Part, number: number): string =>
    `${storage.name} ${part}/${fileName(part, number)}`;
  const files = new Map<string, Buffer | null>();
  const fetch = async (part: Part, number: number): Promise<Buffer | null> => {
    const bytes = await storage.get(part, number);
    files.set(file(part, number), bytes);
    return bytes;
  };
  let first = 0;
  for (const number of numbers("snapshots").toReversed()) {
    if (!isIntact(await fetch("snapshots", number))) continue;
    first = number;
    break;
  }
  const logs = numbers("log");
  // The newest file names its place, even if a snapshot follows it.
  for (const number of logs)
    if (number >= first || number === logs.at(-1)) await fetch("log", number);
  const bytesOf = (part: Part, number: number): Buffer =>
    files.get(file(part, number)) ?? Buffer.alloc(0);
  return {
    file,
    numbers,
    log: (number) => openLogBytes(file("log", number), bytesOf("log", number)),
    snapshot: (number) => bytesOf("snapshots", number),
    isAt: (_, named) => named === place,
  };
}

function isIntact(snapshot: Buffer | null): boolean {
  try {
    return snapshot !== null && gunzipSync(snapshot).length > 0;
  } catch {
    return false;
  }
}
