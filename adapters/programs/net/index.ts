/**
 * The network of users' programs: TCP over the simulator's links, and on it `node:net`, `node:http`, `fetch`, and the
 * channels and servers of grpc-js.
 */

export { acceptedStream, type ByteStream, connectStream } from "./byte-stream.js";
export { type ClusterNetwork, LOOPBACK, ProgramNetwork } from "./network.js";
export { isDatagramPortOpen } from "./node-dgram.js";
export { network } from "./part.js";
export type { Address, ConnectionWatcher, Delivery, End, Receiver, TcpError } from "./tcp.js";
