/**
 * Serves an update service to real hosts on a loopback port, with the Omaha protocol of Nebraska and CoreUpdate, and those
 * of Zincati.
 *
 *     // `service` is an `UpdatePort`; `orrery serve` implements it with a simulated service.
 *     const slots = new RebootSlots(members, new Map([["default", 1]]));
 *     const server = new UpdateServer(service, slots, { port: 8000, orAny: false });
 *     await server.open();
 *     // curl --data-binary @request.xml http://127.0.0.1:8000/v1/update/
 */
export { digestIn } from "./digest.js";
export { answerGraph } from "./graph.js";
export { answerOmaha } from "./omaha.js";
export { readOmahaRequest } from "./omaha-request.js";
export { type AnsweredApp, isKnown, writeOmahaResponse, XML_HEADER } from "./omaha-response.js";
export { measureStream, type Payload, Payloads, payloadFrom } from "./payloads.js";
export { RebootSlots } from "./reboot-slots.js";
export { type UpdatePort, UpdateServer } from "./server.js";
export { type Element, parseXml, writeElement } from "./xml.js";
