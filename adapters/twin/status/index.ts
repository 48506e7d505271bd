/**
 * Reads the status of real hosts: one script of `sh` that changes nothing, and one small parser for each update system.
 *
 *     const reading = await readStatus(shell, "h1");
 *     console.log(reading.status === null ? reading.error : reading.status.version);
 */

export { decodeProtobuf } from "./grpc-reply.js";
export { IS_INHIBITED } from "./inhibitors.js";
export { quotableMessage } from "./look.js";
export { type ReadOptions, readStatus } from "./read.js";
export { type Reached, readAll } from "./read-all.js";
export { HostRecorder } from "./recorder.js";
export { moveLeaderScript } from "./script.js";
export { parseClaim, parseNote, preamble } from "./state-folder.js";
