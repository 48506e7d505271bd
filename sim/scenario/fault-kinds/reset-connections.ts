import { SECOND } from "../../../core/kernel/index.js";
import { defineFault } from "./define.js";
import { HOST } from "./targets.js";

/** A host's connections to etcd, and those to its member, are reset once a second, as by a firewall that loses its state. */
export const resetConnections = defineFault({
  kind: "reset-connections",
  about: "The host's etcd connections are reset once a second",
  aboutBudget: "A host's etcd connections are reset once a second",
  on: HOST,
  aims: true,
  silences: true,
  begin({ host }, world) {
    let isOver = false;
    const reset = (): void => {
      if (isOver) return;
      world.connections.reset(host);
      world.schedule(world.at + SECOND, reset);
    };
    reset();
    return () => {
      isOver = true;
    };
  },
});
