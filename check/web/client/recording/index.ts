/** Passes the requests of a command on to the servers, one at a time, so that each can be sent again. */
export { type Call, lineOf, sendCall } from "./call.js";
export { runCommand } from "./command.js";
export { DROPPED, Recorder } from "./recorder.js";
