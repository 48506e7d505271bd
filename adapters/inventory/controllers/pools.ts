import { ascending } from "../../../core/kernel/index.js";
import { CONTROLLERS, ONE_POOL, type Pool } from "../../../core/models/drain-controller/index.js";
import type { Field } from "../field.js";
import { readSelector } from "../kubernetes/index.js";
import { type FoundController, NO_NODE, type NodeNotes, nameOf } from "./found.js";

/** Reads OpenShift's MachineConfigPools. A node belongs to `master`, else to a custom pool, else to `worker`. */
export function readMachinePools(
  objects: readonly Field[],
  nodes: readonly NodeNotes[],
): FoundController {
  const rank = ({ name }: Pool): number => (name === "master" ? 0 : name === "worker" ? 2 : 1);
  const pools = objects.map((object): Pool => {
    const field = object.get("spec", "maxUnavailable");
    const [, digits, percent] = /^(\d{1,9})(%?)$/.exec(field.text() || "1") ?? [];
    if (digits === undefined) field.refuse("a number or a percentage", "Correct it.");
    const selector = readSelector(object.get("spec", "nodeSelector"));
    return {
      ...ONE_POOL,
      name: nameOf(object),
      selector: selector === null || selector.length === 0 ? NO_NODE : selector,
      max: { value: Number(digits ?? 1) || 1, isPercent: percent === "%" },
      isPaused: object.get("spec", "paused").flag(),
    };
  });
  const isBusy = ({ marks }: NodeNotes): boolean =>
    /^(Working|Degraded)$/.test(marks.get("machineconfiguration.openshift.io/state") ?? "");
  return {
    source: `MachineConfigPool ${pools.map(({ name }) => name).join(", ")}`,
    settings: {
      ...CONTROLLERS.mco,
      pools: pools.sort((a, b) => rank(a) - rank(b)),
      listed: nodes.toSorted((a, b) => ascending(a.created, b.created)).map(({ name }) => name),
      holders: nodes.filter(isBusy).map(({ name }) => name),
    },
    timeZones: {},
    doubts: [],
  };
}
