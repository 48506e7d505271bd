import type { Micros } from "../../core/kernel/index.js";
import type { ServerState } from "../../core/operate/update-server/index.js";

/** Writes a time of the machine's clock as in RFC 3339. */
export function utcOf({ service }: ServerState, at: Micros): string {
  return new Date((service.config.epoch + at) / 1_000).toISOString();
}
