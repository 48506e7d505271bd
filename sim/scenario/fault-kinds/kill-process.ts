import { createGenerator, nameMatches, pick } from "../../../core/kernel/index.js";
import { viewUnit } from "../../../core/systemd/index.js";
import { oneOrMore, unitGlob } from "../fields.js";
import * as json from "../json-fields.js";
import { defineFault } from "./define.js";
import type { Parameter } from "./parameters.js";
import { HOST } from "./targets.js";

const unit: Parameter<string, readonly string[]> = {
  key: "unit",
  budgetKey: "units",
  plan: unitGlob.describe("Unit to kill, such as etcd2.service, or a glob for a running one"),
  budget: oneOrMore(unitGlob).describe(
    "Units from which each fault kills one, such as etcd2.service, or globs for running ones",
  ),
  json: json.text,
  rangeJson: json.texts,
  field: "units",
  draw: pick,
  write: (name) => (/^[\w:.@-]+$/.test(name) ? name : `"${name}"`),
};

/** SIGKILL to the processes of a unit. They cannot start until the fault ends; then systemd restarts them. */
export const killProcess = defineFault({
  kind: "kill-process",
  about: "SIGKILL to the unit's processes, which cannot start until the fault ends",
  aboutBudget: "SIGKILL to the processes of a unit",
  on: HOST,
  parameters: {
    /** Unit name, such as `etcd2.service`; or a glob for one that runs when the fault begins, on any host. */
    unit,
  },
  aims: true,
  halts: true,
  mayLast: true,
  silences: true,
  searches: (fault) => /[*?[]/.test(fault.unit),
  find(fault, { power, systemd }) {
    if (power !== "up") return null;
    const running = [...systemd.units.keys()]
      .filter((name) => nameMatches(fault.unit, name))
      .filter((name) => viewUnit(systemd, name)?.subState === "running")
      .sort();
    return running.length === 0 ? null : { unit: pick(createGenerator(fault.id, "unit"), running) };
  },
  words: (fault, names) => `${fault.unit} on ${names(fault.host)} is killed`,
  begin(fault, world) {
    world.deliver(fault.host, { kind: "hold-unit", unit: fault.unit }, -1);
    return () => world.deliver(fault.host, { kind: "release-unit", unit: fault.unit }, -1);
  },
});
