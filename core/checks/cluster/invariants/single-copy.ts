import { type Micros, SECOND } from "../../../kernel/index.js";
import { factFields, wording } from "../../../view/index.js";
import type { Invariant, SeenFact } from "./invariant.js";

/** The detail of a violation. */
export const SEVERAL_COPIES = wording("{count} copies of {unit}");

/** Longest overlap of two copies of a unit while one is being stopped: one pass of the agent, plus the stop. */
const HANDOVER_MAX: Micros = 20 * SECOND;

export const singleCopy: Invariant = {
  about: "a non-global unit runs at most once, unless a fault lasts longer than fleet's TTL",
  watch({ view, violate, isExcused }) {
    /** The hosts that run each unit that an engine has scheduled, which excludes global ones. */
    const copies = new Map<string, Set<string>>();
    const overlapSince = new Map<string, Micros>();
    const note = ({ host, at }: SeenFact, unit: string): void => {
      const hosts = copies.get(unit);
      if (hosts === undefined) return;
      const active = view.host(host)?.units.get(unit)?.active;
      if (active === "active" || active === "deactivating") hosts.add(host);
      else hosts.delete(host);
      if (hosts.size < 2) overlapSince.delete(unit);
      else if (!overlapSince.has(unit)) overlapSince.set(unit, at);
    };
    return {
      on: {
        "fleet.scheduled"({ fields }) {
          const { unit } = factFields("fleet.scheduled", fields);
          if (!copies.has(unit)) copies.set(unit, new Set());
        },
        "systemd.unit": (fact) => note(fact, factFields("systemd.unit", fact.fields).unit),
        // Recordings of etcd have only the states that fleet publishes.
        "fleet.unit-state"(fact) {
          const { unit } = factFields("fleet.unit-state", fact.fields);
          const instance = view.host(fact.host)?.units.get(unit);
          if (instance?.published === true) note(fact, unit);
        },
        "host.down"({ host }) {
          for (const hosts of copies.values()) hosts.delete(host);
        },
      },
      elapse(at) {
        for (const [unit, since] of overlapSince) {
          const hosts = [...(copies.get(unit) ?? [])];
          if (hosts.length < 2) overlapSince.delete(unit);
          else if (hosts.some((host) => isExcused(host, at))) overlapSince.set(unit, at);
          else if (at - since > HANDOVER_MAX) {
            overlapSince.delete(unit);
            violate(SEVERAL_COPIES.write({ count: hosts.length, unit }), hosts);
          }
        }
        return overlapSince.size > 0;
      },
    };
  },
};
