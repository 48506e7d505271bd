import { defineFault } from "./define.js";
import { CLUSTER } from "./targets.js";

export const updateDown = defineFault({
  kind: "update-down",
  about: "The update service does not reply",
  on: CLUSTER,
  needs: "update",
  begin(_, { services }) {
    services.setUp("update", false);
    return () => services.setUp("update", true);
  },
});

export const discoveryDown = defineFault({
  kind: "discovery-down",
  about: "The discovery service does not reply",
  on: CLUSTER,
  needs: "discovery",
  begin(_, { services }) {
    services.setUp("discovery", false);
    return () => services.setUp("discovery", true);
  },
});

/** The image registry closes all connections and refuses new ones. */
export const registryDown = defineFault({
  kind: "registry-down",
  about: "The image registry refuses connections",
  on: CLUSTER,
  needs: "registry",
  begin(_, { registry }) {
    registry?.setUp(false);
    return () => registry?.setUp(true);
  },
});
