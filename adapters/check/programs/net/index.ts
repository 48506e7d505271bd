/**
 * The network of users' programs: TCP over the simulator's links, and on it `node:net`, `node:http`, `fetch`, and the
 * channels and servers of grpc-js.
 */

export { network } from "./part.js";
