/**
 * Serves an etcd member to real clients on a loopback port: gRPC, the JSON gateway, the v2 API, health and metrics.
 *
 *     // `member` is a `MemberPort`; `orrery serve` implements it with a simulated member.
 *     const server = new MemberServer(member, 2379);
 *     await server.open();
 *     // etcdctl --endpoints 127.0.0.1:2379 put greeting hello
 *     await server.close();
 *
 * `UpdateServer` does the same for an update service. `HttpService`, `LoopbackService`, `httpPort` and `v2KeysOf` are the parts that other
 * HTTP servers of Orrery share.
 */

export type { HttpAccess } from "./access.js";
export { encoderOf, readMessage } from "./grpc.js";
export { Exchange } from "./http.js";
export type { HttpServerOptions } from "./http-server.js";
export { HttpService, LoopbackService } from "./http-service.js";
export { resetSocket, type WantedPort } from "./loopback.js";
export type { MemberCall, MemberCallOptions, MemberPort } from "./port.js";
export { listenProblem, PortTaken, reservePorts } from "./ports.js";
export { MemberServer, memberHttpServer } from "./server.js";
export { MemberService } from "./service.js";
export type { CallFailure } from "./status.js";
export { failureOf, type StreamHandle } from "./stream.js";
export { cleanPath, escapePath, readTarget } from "./target.js";
export {
  type AnsweredApp,
  answerGraph,
  answerOmaha,
  digestIn,
  type Element,
  isKnown,
  measureStream,
  type Payload,
  Payloads,
  parseXml,
  payloadFrom,
  RebootSlots,
  readOmahaRequest,
  type UpdatePort,
  UpdateServer,
  writeElement,
  writeOmahaResponse,
  XML_HEADER,
} from "./updates/index.js";
export { type V2Port, v2KeysOf } from "./v2-keys.js";
