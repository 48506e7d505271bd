/** How many writes a run may make, if the read has pages or the server has a rate limit. */
import type { Room } from "../../sim/runs/index.js";
import type { Reply } from "./protocols.js";

/** How many of the client's values a reply shows. */
export const valuesIn = ({ body }: Reply): number => new Set(body.match(/vq\d{6}/g)).size;

/** One write before a fault, one during it, and one for the audit. */
const WRITES_MIN = 3;

/** The limit may count the reads and the audit's new writes too, so a run gets a third of the writes that the server took. */
export const roomUnderRateLimit = (accepted: number): Room => ({
  maxWrites: Math.max(WRITES_MIN, Math.floor(accepted / 3)),
  reason: `the server took only ${accepted} writes before its rate limit`,
});
