/** The objects of Linux that Go and native programs share. None blocks, and a negative result is an errno. */

export { DatagramSocket, type Endpoint, PAYLOAD_BYTES_MAX, QUEUED_MAX } from "./datagram-socket.js";
export { ERRNO, failure, LOCK, OPEN_FLAGS, SIGNALS } from "./numbers.js";
export { type SocketOption, StreamSocket } from "./stream-socket.js";
