import { isEligible } from "../../../models/update/index.js";
import { factFields, type SlotView } from "../../../view/index.js";
import type { Invariant } from "./invariant.js";

export const bootableSlot: Invariant = {
  about: "one of the root slots can always boot",
  watch: ({ view, violate }) => ({
    on: {
      "update.slots"({ host }) {
        const slots = view.host(host)?.slots ?? [];
        const eligible = slots.filter(isEligible);
        if (slots.length === 0 || preferred(eligible)?.complete === true) return;
        const names = eligible.map(({ name }) => name).join(", ");
        violate(`no slot can boot (eligible: ${names || "none"})`, [host]);
      },
      "host.down"({ host, fields }) {
        const { reason } = factFields("host.down", fields);
        if (reason !== "no-bootable-slot" && reason !== "broken-image") return;
        violate(`the loader found: ${reason}`, [host]);
      },
    },
  }),
};

/** The first slot with the highest priority, which the boot loader selects. */
function preferred(slots: readonly SlotView[]): SlotView | undefined {
  return slots.find(({ priority }) => slots.every((other) => other.priority <= priority));
}

export const runningSlot: Invariant = {
  about: "the running slot is never written",
  watch: ({ view, violate }) => ({
    on: {
      "update.slots"({ host }) {
        const { slot, slots = [] } = view.host(host) ?? {};
        if (slots.find(({ name }) => name === slot)?.complete !== false) return;
        violate(`${slot} was written while it was running`, [host]);
      },
    },
  }),
};
