export {
  /** @deprecated Use `FleetServer`. */
  FleetServer as FleetFront,
} from "./server.js";
export type {
  /** @deprecated Use `FleetTransportOptions`. */
  FleetTransportOptions as FleetWay,
} from "./transport.js";
