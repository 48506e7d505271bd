import { stockUnit } from "../../core/host/index.js";
import {
  compareNames,
  fieldsOf,
  headerHosts,
  isMasked,
  isUnanswered,
  listOf,
  standInWords,
  textOf,
  withoutErrorName,
} from "../../core/view/index.js";
import { explainStuckHosts, sinceOf } from "../analysis/explain/index.js";
import { problemsIn, WAIT_MAX } from "../analysis/incident/index.js";
import {
  type ByKind,
  byKind,
  facts,
  kindsIn,
  type LoggedFact,
  type Timeline,
} from "../analysis/timeline/index.js";
import type { ReportProblem } from "./data.js";

/** Problems by their text, with the hosts that have them. */
class Problems {
  readonly #found = new Map<string, { kind: ReportProblem["kind"]; hosts: Set<string> }>();

  add(kind: ReportProblem["kind"], host: string, text: string): void {
    const known = this.#found.getOrInsert(text, { kind, hosts: new Set<string>() });
    if (host !== "") known.hosts.add(host);
  }

  list(): ReportProblem[] {
    return [...this.#found].map(([text, { kind, hosts }]) => ({
      kind,
      hosts: [...hosts].sort(compareNames),
      text,
    }));
  }
}

/** Returns the problems that a log shows at its end. */
export function problemsOf(timeline: Timeline, neverScheduled: readonly string[]): ReportProblem[] {
  const problems = new Problems();
  cloudConfigs(timeline, problems);
  for (const fact of facts(timeline, kindsIn(DIRECT))) byKind(DIRECT, fact, problems);
  failedUnits(timeline, problems);
  stuckUpdates(timeline, problems);
  const hasFleet = timeline.store.kinds.includes("fleet.registered");
  for (const unit of neverScheduled) {
    const why = hasFleet ? "fleet has found no machine that can run it" : "no host runs fleet";
    const text = `${unit} was started, but ${why}`;
    problems.add("unit", "", text);
  }
  for (const [daemon, unit, fact] of DAEMONS) {
    if (timeline.store.kinds.includes(fact) || !isConfigured(timeline, daemon)) continue;
    const text = `no host has started ${daemon}, although it has settings. A cloud-config starts it with ${unit}`;
    problems.add("nothing-started", "", text);
  }
  return problems.list();
}

/** Daemons that a cloud-config has to start besides giving them settings, each with the fact that shows its start. */
const DAEMONS = [
  ["etcd", "etcd2.service", "etcd.started"],
  ["fleet", "fleet.service", "fleet.registered"],
] as const;

function isConfigured({ header }: Timeline, daemon: string): boolean {
  const section = new RegExp(`^\\s+${daemon}2?:`, "m");
  return headerHosts(header).some((host) => section.test(textOf(host, "cloudConfig")));
}

/** Kinds of facts that are a problem by themselves. */
const DIRECT: ByKind<void, [problems: Problems]> = {
  "host.settings-rejected": ({ host, fields }, problems) => {
    const text = `${fields.unit} rejects its settings: ${fields.message}`;
    problems.add("settings", host, text);
  },
  "etcd.not-listening": ({ host, fields }, problems) => {
    const text = `peers cannot connect to etcd at ${fields.advertised.join(",")}, because it listens on ${fields.listens.join(",")}. Correct --listen-peer-urls`;
    problems.add("settings", host, text);
  },
  "etcd.v2-refused": ({ host }, problems) => {
    const text =
      "etcd answers v2 requests, such as those of locksmithd and fleet, with 404. Start etcd 3.5 or older with --enable-v2";
    problems.add("settings", host, text);
  },
  "host.ignition": ({ host, fields }, problems) => {
    if (fields.result === "applied") return;
    const verb = fields.result === "failed" ? "failed" : "retries for ever";
    problems.add(
      "cloud-config",
      host,
      `Ignition ${verb}, so the boot doesn't finish: ${fields.detail}`,
    );
  },
  "host.data-damaged": ({ host, fields }, problems) => {
    const text = `${fields.unit} cannot read its data: ${fields.message}`;
    problems.add("data-damaged", host, text);
  },
  "host.not-modelled": ({ host, fields }, problems) => {
    const { unit, program } = fields;
    // etcd's container runs without it, and each other client of docker has a line of its own.
    if (program === "dockerd" && fields.instead === "containers") return;
    const runs = {
      containers: `${program}, which does nothing without \`containers:\` in the scenario`,
      flags: `a container without ${program}, which Orrery does not apply`,
      restart: `${program}, which is not modelled. It is stopped and started instead`,
      "unit-file":
        "as a stand-in that does nothing. Its file is unknown, and is assumed to come with the image or with what the config installs",
    }[fields.instead];
    const other = `${program}, which is not modelled. The process runs but does nothing`;
    problems.add(
      "not-modelled",
      host,
      standInWords(fields)?.text ?? `${unit} runs ${runs ?? other}`,
    );
  },
  "image.pull-failed": ({ host, fields }, problems) => {
    if (fields.reason !== "not-found") return;
    const text = `the image ${fields.image} is not declared under containers.images`;
    problems.add("image", host, text);
  },
  "operator.done": ({ fields }, problems) => {
    const { result } = fields;
    if (result.startsWith("failed: ")) {
      problems.add("operator", "", `the operator's ${fields.what} ${result}`);
    }
    if (!isUnanswered(result)) return;
    problems.add("operator", "", `the operator's ${fields.what} got no reply`);
  },
};

const CLOUD_INIT = /-cloudinit\.service$/;

/** Cloud-configs that failed at the last boot of a host, or that are not applied yet. */
function cloudConfigs(timeline: Timeline, problems: Problems): void {
  const last = new Map<string, LoggedFact>();
  for (const fact of facts(timeline, ["host.up", "host.cloud-config", "cloudinit.waiting"])) {
    last.set(fact.host, fact);
  }
  for (const host of timeline.latest.hosts) {
    const fact = last.get(host.name);
    if (fact === undefined || host.power !== "up") continue;
    if (fact.kind === "host.cloud-config") {
      if (fact.fields.result !== "failed") continue;
      const detail = withoutErrorName(fact.fields.detail);
      const text = `cloud-config failed: ${detail}. The remaining steps were skipped`;
      problems.add("cloud-config", host.name, text);
      continue;
    }
    const starting = [...host.units].filter(([, { active }]) => active === "activating");
    const runs = starting.some(([name]) => CLOUD_INIT.test(name));
    const units = starting.map(([name]) => name).filter((name) => !CLOUD_INIT.test(name));
    const awaited = fact.kind === "cloudinit.waiting" ? fact.fields.unit : "";
    const unit = awaited || units.sort(compareNames).join(", ");
    if (!runs || unit === "") continue;
    const text = `cloud-config still waits for ${unit} to start. The remaining steps have not run`;
    problems.add("cloud-config", host.name, text);
  }
}

/** Running hosts that have waited for an update or for their reboot for long. */
function stuckUpdates(timeline: Timeline, problems: Problems): void {
  const { duration } = timeline;
  if (!problemsIn(timeline).some(({ kind }) => kind === "update")) return;
  for (const why of explainStuckHosts(timeline, duration)) {
    const { host } = why;
    const view = timeline.latest.hosts.find(({ name }) => name === host);
    // With `reboot-strategy: off` an operator reboots the host.
    const waitsForOperator = view?.units.get("locksmithd.service")?.active === "inactive";
    if (view?.power !== "up" || waitsForOperator) continue;
    if (why.cause === "" || duration - (sinceOf(why) ?? duration) < WAIT_MAX) continue;
    const isInstalled = view.updateStatus === "UPDATED_NEED_REBOOT";
    const what = isInstalled ? `no reboot into ${view.updateVersion}` : "no update";
    problems.add("update", host, `${what}, because ${why.cause}`);
  }
}

/** Units that have failed on a running host, and units that fleet could not start there. */
function failedUnits(timeline: Timeline, problems: Problems): void {
  // What was switched off or stopped on purpose may be left as failed.
  const missed = new Set(problemsIn(timeline).flatMap(({ names }) => names));
  const errors = new Map<string, LoggedFact<"fleet.task-failed">>();
  for (const fact of facts(timeline, ["fleet.task-failed"])) {
    errors.set(`${fact.host} ${fact.fields.unit}`, fact);
  }
  for (const { name: host, power, units } of timeline.latest.hosts) {
    if (power !== "up") continue;
    for (const [unit, { active, result }] of units) {
      if (active !== "failed" || !missed.has(unit)) continue;
      problems.add("unit", host, `${unit} has failed${result === "" ? "" : ` (${result})`}`);
    }
  }
  for (const { host, fields } of errors.values()) {
    const { unit } = fields;
    const cluster = timeline.latest.units.get(unit);
    if (cluster === undefined || cluster.activeOn.length > 0 || !cluster.wanted) continue;
    const missing = missingUnits(timeline, unit);
    const said = fields.error;
    const error = isMasked(said) ? maskedUnits(timeline, unit) : withoutErrorName(said);
    const why = missing.length === 0 ? error : `there is no ${missing.join(" and no ")}`;
    problems.add("unit", host, `${unit} cannot start: ${why}`);
  }
}

/** systemd does not say which unit is masked: the unit itself or one that it requires. */
function maskedUnits(timeline: Timeline, unit: string): string {
  return `${["it", ...requiredUnits(timeline, unit)].join(" or ")} is masked`;
}

/** Units that a unit of the scenario requires and that neither the scenario, its hosts nor their OS image contain. */
function missingUnits(timeline: Timeline, unit: string): string[] {
  const scenario = fieldsOf(fieldsOf(timeline.header.origin).scenario);
  const named = (name: string) => unitFile(timeline, name);
  const configs = listOf(scenario, "hosts").map((host) => textOf(fieldsOf(host), "cloudConfig"));
  const known = new Set(timeline.latest.hosts.flatMap(({ units }) => [...units.keys()]));
  return requiredUnits(timeline, unit)
    .filter((name) => !known.has(name) && stockUnit(name) === null)
    .filter((name) => named(name) === undefined && !configs.some((each) => each.includes(name)));
}

/** A unit file of the scenario. */
function unitFile(timeline: Timeline, name: string) {
  const scenario = fieldsOf(fieldsOf(timeline.header.origin).scenario);
  const files = listOf(scenario, "units").map(fieldsOf);
  return files.find((file) => textOf(file, "name") === name);
}

/** The units that a unit of the scenario requires, without those whose names have specifiers. */
function requiredUnits(timeline: Timeline, unit: string): string[] {
  const template = unit.replace(/@[^.]*\./, "@.");
  const file = unitFile(timeline, unit) ?? unitFile(timeline, template) ?? {};
  return [...textOf(file, "text").matchAll(/^\s*(?:Requires|BindsTo|Requisite)\s*=(.*)$/gm)]
    .flatMap(([, names = ""]) => names.split(/\s+/))
    .filter((name) => name !== "" && !name.includes("%"));
}
