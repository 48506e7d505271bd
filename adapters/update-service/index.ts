/** The update service for real hosts: its log, its routes for hosts and scripts, and its upstream server. */
export { type ServicePort, Unavailable, type ZoneLookup } from "./port.js";
