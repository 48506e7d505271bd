import { type Model, type Range, rangeOf } from "../../../core/checks/compare/index.js";
import { stockUnit, vendorUnits } from "../../../core/host/index.js";
import { MILLISECOND } from "../../../core/kernel/index.js";
import { embeddedUnits } from "../../../core/models/cloudconfig/index.js";
import { parseSpan, parseUnitFile } from "../../../core/models/systemd/index.js";
import { type HostSpec, readDuration, type Scenario } from "../../../sim/scenario/index.js";

/** systemd's `DefaultRestartSec=`. */
const RESTART_DELAY = 100 * MILLISECOND;

/** Settings in a cloud-config, as keys, flags or variables. */
const OWN = {
  heartbeat: /heartbeat[-_]interval["']?[:= ]+["']?(\d+)/i,
  election: /election[-_]timeout["']?[:= ]+["']?(\d+)/i,
  agentTtl: /agent[-_]ttl["']?[:= ]+["']?([\w.]+)/i,
} as const;

/** The settings of a scenario. A host that it doesn't have by name may be like any of its hosts. */
export function modelOf(scenario: Scenario): Model {
  const { etcd, fleet, safeguards } = scenario;
  const like = (name: string): readonly HostSpec[] => {
    const named = scenario.hosts.filter((host) => host.name === name);
    return named.length > 0 ? named : scenario.hosts;
  };
  const members = scenario.hosts.filter(({ member }) => member);
  /** A setting of these hosts: that of the cloud-config, or else the scenario's, which each seed may draw. */
  const setting = (
    hosts: readonly HostSpec[],
    key: keyof typeof OWN,
    usual: number,
  ): Range | null => {
    const drawn = scenario.draws?.find((draw) => draw.setting.key === key)?.from;
    const values = hosts.flatMap(({ cloudConfig }) => {
      const [, text = ""] = OWN[key].exec(cloudConfig) ?? [];
      const own = /^\d+$/.test(text) ? Number(text) * MILLISECOND : readDuration(text);
      return own ?? (drawn === undefined ? usual : [drawn.low, drawn.high]);
    });
    return rangeOf(values);
  };
  const agentTtl =
    safeguards.agentTtl > 0
      ? rangeOf([safeguards.agentTtl])
      : setting(scenario.hosts, "agentTtl", fleet.agentTtl);
  const isFixed = scenario.timeline.every(
    ({ action }) => !/member|host|terminate|replace/.test(action.kind),
  );
  return {
    heartbeat: setting(members, "heartbeat", etcd.heartbeat),
    election: setting(members, "election", etcd.election),
    voters: isFixed && members.length > 0 ? rangeOf([members.length]) : null,
    lockMax: scenario.timeline.some(({ action }) => action.kind === "set-max")
      ? null
      : rangeOf([safeguards.maxReboots]),
    fleet: agentTtl && { agentTtl, reconcile: fleet.engineReconcile },
    boot: (name) => rangeOf(like(name).flatMap(({ boot }) => [boot.low, boot.high])),
    restartDelay: (name, unit) =>
      rangeOf(like(name).flatMap((host) => restartDelayOf(scenario, host, unit) ?? [])),
  };
}

/** `RestartSec=` of a unit with its drop-ins; null if the scenario says nothing about it, because real images have other units. */
function restartDelayOf(scenario: Scenario, host: HostSpec, unit: string): number | null {
  const names = [unit.replace(/@.*\./, "@."), unit];
  const own = embeddedUnits(host.cloudConfig).filter((one) => names.includes(one.unit));
  const fleet = scenario.units.filter(({ name }) => names.includes(name));
  if (fleet.length === 0 && own.every(({ text }) => text === "")) return null;
  const files = [
    ...names.map(stockUnit),
    ...vendorUnits(false).flatMap(({ name, text }) => (names.includes(name) ? text : [])),
    ...own.flatMap(({ dropIn, text }) => (dropIn === null && text !== "" ? text : [])),
    ...fleet.map(({ text }) => text),
  ];
  const file = files.findLast((text) => text !== null);
  if (file === undefined) return null;
  const last = [file, ...own.flatMap(({ dropIn, text }) => (dropIn === null ? [] : text))]
    .flatMap((text) => parseUnitFile(text, unit).options)
    .findLast(({ key }) => key === "RestartSec");
  return last === undefined ? RESTART_DELAY : parseSpan(last.value);
}
