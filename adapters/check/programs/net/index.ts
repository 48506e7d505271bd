/**
 * The network of users' programs: TCP over the simulator's links, and on it `node:net`, `node:http`, `fetch`, and the
 * channels and servers of grpc-js. All other I/O is refused.
 */

export { network } from "./part.js";
export { refuseIf } from "./refusals.js";
