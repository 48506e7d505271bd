import { parseAddress } from "../../../viz/tui/index.js";
import { parsePlace } from "../explain/place.js";

/** Splits the argument into its path and the place to start. It takes each form of `orrery explain`, and `LOG#50%`. */
export function startOf(address: string): ReturnType<typeof parseAddress> {
  const { path, time } = parsePlace(address);
  return time === null ? parseAddress(address) : { path, start: `@${time}` };
}
