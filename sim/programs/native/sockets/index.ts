/** The families of sockets. TCP and UDP are those of the simulated network, and no real socket is ever made. */

export { describeInterface } from "./interfaces.js";
export { DiagnosticSocket, NetlinkSocket } from "./netlink.js";
export { type Message, type Returned, Socket } from "./socket.js";
export { TcpSocket } from "./tcp.js";
export { UdpSocket } from "./udp.js";
export { SOCKET_BUFFER_BYTES, UnixSocket } from "./unix.js";
