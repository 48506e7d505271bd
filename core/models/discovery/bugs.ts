/** Deliberate bugs of the discovery protocol, with descriptions. */
export const DISCOVERY_BUGS = {
  "discovery-order-by-name":
    "members are counted in the order of their IDs, not of their registration",
  "discovery-watch-too-late": "the first registration after the list is missed",
  "discovery-late-members-join": "members beyond the size of the cluster become part of it",
  "discovery-gives-up": "a member gives up when the discovery service doesn't reply twice in a row",
} as const;

export type DiscoveryBug = keyof typeof DISCOVERY_BUGS;
