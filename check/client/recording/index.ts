/** Passes the requests of a command on to the servers, one at a time, so that each can be sent again. */
export { type Call, lineOf, sendCall } from "./call.js";
export { runTests } from "./command.js";
export { Recorder } from "./recorder.js";
