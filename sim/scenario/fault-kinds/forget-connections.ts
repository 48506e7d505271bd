import { defineFault } from "./define.js";
import { HOST } from "./targets.js";

/** What clients see of a failover to another address, or of a NAT that drops its entries. New connections work at once. */
export const forgetConnections = defineFault({
  kind: "forget-connections",
  about: "The open connections of a host's programs go silent for ever, as in a failover",
  on: HOST,
  begin({ host }, world) {
    world.connections.forgetPrograms?.(host);
    return () => {};
  },
});
