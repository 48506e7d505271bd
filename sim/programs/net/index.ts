/**
 * The network of users' programs: TCP over the simulator's links, and on it `node:net`, `node:http`, `fetch`, and the
 * channels and servers of grpc-js.
 */

export { acceptedStream, type ByteStream, connectStream } from "./byte-stream.js";
export { CLIENT_PORT, type EtcdServers } from "./etcd-servers.js";
export { type Frame, mayWrite, methodOf, sendFrame } from "./grpc-frames.js";
export { intercept } from "./intercept.js";
export { type ClusterNetwork, LOOPBACK, ProgramNetwork, type SeenSocket } from "./network.js";
export { isDatagramPortOpen } from "./node-dgram.js";
export { networkWith } from "./part.js";
export { acceptSocket } from "./socket.js";
export type {
  Address,
  ConnectionWatcher,
  Delivery,
  End,
  Listener,
  Receiver,
  TcpError,
} from "./tcp.js";
