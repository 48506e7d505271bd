/** Stands for fflate in the quick scripts. Its tables take a tenth of the time of `lint`, and few files are compressed. */
import type * as fflate from "fflate";

/** Is called with `new`, and returns the real thing. */
export function Gunzip(handler: fflate.FlateStreamHandler): fflate.Gunzip {
  const loaded: typeof fflate = require("fflate");
  return new loaded.Gunzip(handler);
}
