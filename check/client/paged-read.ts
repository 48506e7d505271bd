/** A list with pages drops old writes without any fault, as the last page of a forum does. A short run must not call those lost. */
import { type Micros, SECOND } from "../../core/kernel/index.js";
import type { Client } from "./client.js";
import { isEvasive, shows } from "./protocols.js";
import { valuesIn } from "./room.js";

/** From the last read before the faults to the first of them. Writes must follow it, because a read may make the latest one durable. */
const LAST_LOOK: Micros = SECOND;

/**
 * Reads the oldest write that the client leaves unchanged, just before the first fault. Returns a sentence if the read shows other
 * values but not that one, and otherwise null.
 */
export async function whyReadIsPaged(client: Client, firstFault: Micros): Promise<string | null> {
  await client.sleep(firstFault - LAST_LOOK - client.now);
  const write = client.firstUnchangedWrite;
  if (write === null || client.now - write.at < SECOND) return null;
  const read = await client.read(write.server, write);
  const isClear = read.at < firstFault && read.outcome === "ok" && !isEvasive(read);
  if (!isClear || shows(read, write.value) || valuesIn(read) === 0) return null;
  return `"${client.hide(read.request)}" lacked a write even before the fault; read one entry at a time`;
}
