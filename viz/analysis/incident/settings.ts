import { type Micros, nameMatches, SECOND } from "../../../core/kernel/index.js";
import { embeddedUnits } from "../../../core/models/cloudconfig/index.js";
import { parseUnitFile, type UnitOption } from "../../../core/models/systemd/index.js";
import {
  type Fields,
  fieldsOf,
  headerHosts,
  listOf,
  numberOf,
  textOf,
} from "../../../core/view/index.js";
import { cached, facts, type LoggedFact, type Timeline } from "../timeline/index.js";

/** The scenario in the header of a run; empty for other logs. */
export const scenarioOf = ({ header }: Timeline): Fields => fieldsOf(header.origin.scenario);

const specs = cached(
  ({ header }) => new Map(headerHosts(header).map((host) => [textOf(host, "name"), host])),
);

/** What the header says about a host. */
export const specOf = (timeline: Timeline, host: string): Fields => specs(timeline).get(host) ?? {};

export const electionTimeout = (timeline: Timeline): Micros =>
  numberOf(fieldsOf(scenarioOf(timeline).etcd), "election", SECOND);

/** The mean round trip between two hosts of a run, without faults. */
export function roundTrip(timeline: Timeline, ...hosts: readonly [string, string]): Micros {
  const network = fieldsOf(scenarioOf(timeline).network);
  const zones = hosts.map((host) => specOf(timeline, host).zone);
  const named = listOf(network, "links")
    .map(fieldsOf)
    .find((link) => zones.every((zone) => listOf(link, "zones").includes(zone)));
  const link = zones[0] === zones[1] ? network.default : (named?.link ?? network.betweenZones);
  const latency = fieldsOf(fieldsOf(link).latency);
  return numberOf(latency, "low") + numberOf(latency, "high");
}

/** Whether an entry of the scenario applies to a host: it lists the host, or none. */
function appliesTo(timeline: Timeline, entry: Fields, host: string): boolean {
  return entry.hosts === undefined || listOf(entry, "hosts").includes(specOf(timeline, host).index);
}

/** The defect of one kind that a release has on a host; null if it has none. */
export function defectOf(
  timeline: Timeline,
  version: string,
  host: string,
  kind: string,
): Fields | null {
  const releases = listOf(scenarioOf(timeline), "releases").map(fieldsOf);
  const release = releases.find((one) => one.version === version) ?? {};
  const defects = listOf(release, "defects").map(fieldsOf);
  return defects.find((one) => one.kind === kind && appliesTo(timeline, one, host)) ?? null;
}

/** The release that a host must have skipped if all defects of its release need that; otherwise "". */
export function skippedFloor(timeline: Timeline, version: string, host: string): string {
  const releases = listOf(scenarioOf(timeline), "releases").map(fieldsOf);
  const floors = listOf(releases.find((one) => one.version === version) ?? {}, "defects")
    .map(fieldsOf)
    .filter((one) => appliesTo(timeline, one, host))
    .map((one) => textOf(one, "skipping"));
  return floors.includes("") ? "" : (floors[0] ?? "");
}

/** The entry of `processes` that describes the main process of a unit; empty if there is none. */
export function processOf(timeline: Timeline, host: string, unit: string): Fields {
  const [command = ""] = unitSetting(timeline, host, unit, "ExecStart");
  const program = command.split(/\s/)[0]?.split("/").at(-1) ?? "";
  const names = [unit, unit.replace(/\.[a-z]+$/, ""), program];
  const entries = listOf(scenarioOf(timeline), "processes").map(fieldsOf);
  const isIt = (entry: Fields) => names.some((name) => nameMatches(textOf(entry, "match"), name));
  return entries.find((entry) => isIt(entry) && appliesTo(timeline, entry, host)) ?? {};
}

interface UnitText {
  readonly unit: string;
  readonly options: readonly UnitOption[];
}

const parsed = (unit: string, text: string): UnitText => ({
  unit,
  options: parseUnitFile(text, unit).options,
});

/** The parsed units of each cloud-config, by its text, since hosts share them. */
const configs = cached(() => new Map<string, readonly UnitText[]>());

function unitsIn(timeline: Timeline, config: string): readonly UnitText[] {
  const known = configs(timeline);
  return known.getOrInsertComputed(config, () =>
    embeddedUnits(config).map(({ unit, text }) => parsed(unit, text)),
  );
}

const fleetUnits = cached((timeline) =>
  listOf(scenarioOf(timeline), "units")
    .map(fieldsOf)
    .map((file) => parsed(textOf(file, "name"), textOf(file, "text"))),
);

const edits = cached((timeline) =>
  [...facts(timeline, ["operator.action"])].flatMap((fact) => {
    const { fields } = fact;
    if (fields.do === "systemctl-edit") return [{ fact, ...parsed(fields.unit, fields.content) }];
    return fields.do === "set-cloud-config"
      ? unitsIn(timeline, fields.cloudConfig).map((unit) => ({ fact, ...unit }))
      : [];
  }),
);

/** The actions with which operators changed a unit on a host. */
export function editsOf(
  timeline: Timeline,
  host: string,
  unit: string,
): LoggedFact<"operator.action">[] {
  return edits(timeline).flatMap((edit) =>
    edit.unit === unit && edit.fact.fields.hosts.includes(host) ? edit.fact : [],
  );
}

/** The unit files and drop-ins that a host has from the scenario, without those of the OS. */
export function unitTexts(timeline: Timeline, host: string): readonly UnitText[] {
  const spec = specOf(timeline, host);
  return [
    ...fleetUnits(timeline),
    ...["oemConfig", "cloudConfig"].flatMap((key) => unitsIn(timeline, textOf(spec, key))),
    ...Object.entries(fieldsOf(fieldsOf(spec.ignition).files)).flatMap(([path, text]) => {
      const unit = /^\/etc\/systemd\/system\/([^/]+?)(?:\.d\/[^/]+)?$/.exec(path)?.[1];
      return unit === undefined ? [] : parsed(unit, String(text));
    }),
    ...edits(timeline).filter(({ fact }) => fact.fields.hosts.includes(host)),
  ];
}

/** The values of a setting of a unit, such as `ExecStart`, as of the end of the log. An empty value resets the list. */
export function unitSetting(timeline: Timeline, host: string, unit: string, key: string): string[] {
  const template = unit.replace(/@.*\./, "@.");
  const instance = /@(.*)\./.exec(unit)?.[1] ?? "";
  const values = unitTexts(timeline, host)
    .flatMap((text) => (text.unit === unit || text.unit === template ? text.options : []))
    .flatMap((option) => (option.key === key ? option.value.replaceAll("%i", instance) : []));
  return values.slice(values.lastIndexOf("") + 1);
}

/** The units that some settings of a unit name, such as `Requires`. */
export function unitsNamed(
  timeline: Timeline,
  host: string,
  unit: string,
  ...keys: readonly string[]
): string[] {
  return keys
    .flatMap((key) => unitSetting(timeline, host, unit, key))
    .flatMap((value) => value.split(/\s+/));
}

/** Whether the scenario has the unit as a file for fleet. */
export const isFleetFile = (timeline: Timeline, unit: string): boolean =>
  fleetUnits(timeline).some(
    (text) => text.unit === unit || text.unit === unit.replace(/@.*\./, "@."),
  );
