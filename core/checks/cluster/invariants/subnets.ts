import { factFields, wording } from "../../../view/index.js";
import type { Invariant } from "./invariant.js";

/** The detail of a violation. */
export const SHARED_SUBNET = wording("two hosts have {subnet}");

/** A host that lost its lease still uses its subnet, because docker's bridge has it. */
export const uniqueSubnet: Invariant = {
  about: "every host has its own subnet of the overlay network",
  watch({ violate }) {
    const subnets = new Map<string, string>();
    return {
      on: {
        "flannel.leased"({ host, fields }) {
          const { subnet } = factFields("flannel.leased", fields);
          if (subnet === "") return;
          subnets.set(host, subnet);
          for (const [other, used] of subnets) {
            if (other !== host && used === subnet)
              violate(SHARED_SUBNET.write({ subnet }), [other, host]);
          }
        },
        "host.down": ({ host }) => void subnets.delete(host),
      },
    };
  },
};
