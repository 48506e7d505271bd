import { writeFileSync } from "node:fs";
import { unreadable } from "../../../sim/scenario/index.js";
import { refuse } from "../shared.js";

/** Writes a page to a file, and replaces an earlier one. Ends the program if that fails. */
export function writePage(path: string, html: string): void {
  try {
    writeFileSync(path, html);
  } catch (error) {
    refuse([unreadable(path, error, "a file that can be written")]);
  }
}
