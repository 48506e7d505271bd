import { textOf } from "../../view/index.js";
import type { Invariant } from "./invariant.js";

/** A host that lost its lease still uses its subnet, because docker's bridge has it. */
export const uniqueSubnet: Invariant = {
  about: "every host has its own subnet of the overlay network",
  watch({ violate }) {
    const subnets = new Map<string, string>();
    return {
      on: {
        "flannel.leased"({ host, fields }) {
          const subnet = textOf(fields, "subnet");
          if (subnet === "") return;
          subnets.set(host, subnet);
          for (const [other, used] of subnets) {
            if (other !== host && used === subnet)
              violate(`two hosts have ${subnet}`, [other, host]);
          }
        },
        "host.down": ({ host }) => void subnets.delete(host),
      },
    };
  },
};
