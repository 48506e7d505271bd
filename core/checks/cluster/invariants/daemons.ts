import { factFields } from "../../../view/index.js";
import type { Invariant } from "./invariant.js";

export const daemonsWork: Invariant = {
  about: "no daemon of a plugin throws, or breaks the rules for reducers",
  watch: ({ violate }) => ({
    on: {
      "host.daemon-threw": ({ host, fields }) => {
        const { program, message } = factFields("host.daemon-threw", fields);
        violate(`the daemon ${program} failed, ${message}`, [host]);
      },
    },
  }),
};
