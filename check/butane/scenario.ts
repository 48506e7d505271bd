import { basename, dirname, join, normalize } from "node:path";
import type { Diagnostic, Parsed } from "../../core/kernel/index.js";
import { SECOND } from "../../core/kernel/index.js";
import { imageReference } from "../../core/models/container/index.js";
import type { FirstBoot } from "../../core/models/ignition/index.js";
import {
  containerProgramOf,
  ignitionFormat,
  parseScenario,
  plainHost,
  programFaults,
  programOfImage,
  readBeside,
  readClient,
  readIn,
  readVerbatim,
  type Scenario,
  startsIn,
  unitsOfFirstBoot,
  withClient,
  withRollout,
  writeDuration,
} from "../../sim/scenario/index.js";
import type { Settings } from "../cluster/index.js";
import { type FoundImage, findImages, type Remark, stemOf } from "./images.js";

export interface ConfigOptions {
  /** By the name of an image or of its unit, a file of `docker save`. */
  readonly images: Readonly<Record<string, string>>;
  /** The folder of Butane's `local` files. Default: that of the config. */
  readonly filesDir?: string | undefined;
  /** Units that are masked. */
  readonly without?: readonly string[] | undefined;
  /** The number of hosts, 3. */
  readonly copies?: number | undefined;
  /** The policy file of a rollout. */
  readonly policy?: string | undefined;
  /** Its limits, as in `cluster().rollout()`. */
  readonly outage?: string | undefined;
  readonly failures?: number | undefined;
  /** The keys of `workload` in a scenario file. */
  readonly workload?: (Settings & { readonly client?: string }) | undefined;
  readonly faults: Settings | "default" | "none";
}

const GROUP = "node";
const DURATION = 70 * SECOND;
/** The file name in diagnostics about the scenario that is written here. */
const WRITTEN = "scenario";

/** The version that the hosts have and the next one, and the units that would reboot a host by themselves. */
const SYSTEMS = {
  flatcar: { version: "4230.2.0", release: "4230.2.1", rebooter: "locksmithd.service" },
  "fedora-coreos": {
    version: "42.20250705.3.0",
    release: "42.20250721.3.0",
    rebooter: "zincati.service",
  },
} as const;

type Family = keyof typeof SYSTEMS;

/** What the scenario of a config consists of, besides its options. */
interface Plan {
  readonly family?: Family;
  readonly masked: readonly string[];
  readonly images: readonly FoundImage[];
  /** Further keys of the scenario. */
  readonly keys?: Settings;
}

/** Makes equal hosts of a Butane or Ignition config, on which its containers really run. */
export function scenarioOfConfig(path: string, options: ConfigOptions): Parsed<Scenario> {
  const text = readVerbatim(path, "a Butane or Ignition config");
  if (!text.ok) return text;
  const config = new Config(path, text.value, options);
  // Which images and units there are is only known after the first boot.
  const bare = config.parse({ masked: [], images: [] });
  if (!bare.ok) return bare;
  const { osFamily, ignition } = bare.value.hosts[0] ?? {};
  if (ignition === undefined) throw new Error(`the hosts of ${path} have no first boot`);
  const family =
    osFamily === "fedora-coreos" || looksLikeFedora(ignition) ? "fedora-coreos" : "flatcar";
  const without = (options.without ?? []).map((name) => `${stemOf(name)}.service`);
  const starts = startsIn(ignition).filter(({ unit }) => !without.includes(unit));
  const { images, remarks } = findImages(starts, options.images, without.length > 0);
  const told = [...remarksOnUnits(ignition, without, starts.length), ...remarks].map((remark) =>
    config.place(remark),
  );
  // A rootless quadlet that cannot run explains why no container starts.
  const hints = starts.length === 0 ? bare.warnings : [];
  if (told.some(({ severity }) => severity === "error"))
    return { ok: false, diagnostics: [...hints, ...told] };
  const units = [...new Set(starts.map(({ unit }) => unit.replace(/@\.service$/, "@")))];
  const { faults, policy } = options;
  const parsed = config.parse({
    family,
    masked: [...without, SYSTEMS[family].rebooter],
    images,
    keys: {
      ...(faults !== "none" && {
        faults: faults === "default" ? faultsOn(units) : faults,
      }),
      ...(policy !== undefined && {
        releases: [{ version: SYSTEMS[family].release, size: "1MB" }],
      }),
    },
  });
  if (!parsed.ok) return parsed;
  const programs = images.map(({ id, image, file }) =>
    containerProgramOf({ name: programOfImage(image), image, ...(file && { file }) }, id),
  );
  const scenario = { ...parsed.value, name: basename(path), programs };
  const whole =
    policy === undefined
      ? ({ ok: true, value: scenario, warnings: [] } as const)
      : rehearsed(scenario, policy, SYSTEMS[family].release, options);
  return whole.ok
    ? { ...whole, warnings: [...told, ...parsed.warnings, ...whole.warnings] }
    : whole;
}

/**
 * The default faults of programs, with fewer kills. These units have systemd's limit of five starts in ten seconds, so a fault that
 * kills each new process would keep any of them down for good.
 */
function faultsOn(units: readonly string[]): Settings {
  const budget = Object(programFaults(DURATION, units, false, [GROUP]).budget);
  const changes = {
    "kill-process": { count: "1..2", for: "1ms" },
    "kill-at-call": { count: 1, times: 1 },
    "stop-unit": { count: 1 },
  };
  const kinds = Object.entries(changes).map(([kind, own]) => [kind, { ...budget[kind], ...own }]);
  return { budget: { ...budget, ...Object.fromEntries(kinds) } };
}

/** An Ignition config does not name its OS. Flatcar has these folders only with an extension. */
function looksLikeFedora({ files }: FirstBoot): boolean {
  const has = (pattern: RegExp): boolean => Object.keys(files).some((path) => pattern.test(path));
  return has(/^\/etc\/(?:zincati|containers)\//) && !has(/^\/etc\/(?:flatcar|extensions)\//);
}

function remarksOnUnits(
  firstBoot: FirstBoot,
  without: readonly string[],
  starts: number,
): Remark[] {
  const units = [...new Set(unitsOfFirstBoot(firstBoot).map(({ unit }) => unit))];
  const unknown = without.filter((unit) => !units.includes(unit));
  const remarks = unknown.map(
    (unit): Remark => ({
      severity: "error",
      found: `no unit ${unit}`,
      expected: units.join(" or ") || "a config with units",
      advice: "Correct --without.",
    }),
  );
  if (starts > 0) return remarks;
  return [
    ...remarks,
    {
      severity: "error",
      found: "a config that starts no container",
      expected: "a quadlet, or a unit with docker run or podman run",
      advice: "Check the config itself with orrery lint, or name it as butane_file in a scenario.",
    },
  ];
}

function rehearsed(
  scenario: Scenario,
  file: string,
  release: string,
  { outage, failures }: ConfigOptions,
): Parsed<Scenario> {
  const hosts = scenario.hosts.filter(({ group }) => group === GROUP);
  const units = new Map(hosts.map(({ name }) => [name, null]));
  return withRollout(scenario, { file, units, release, outage, failures });
}

/** A config file, which is read as part of a scenario. */
class Config {
  constructor(
    private readonly path: string,
    private readonly text: string,
    private readonly options: ConfigOptions,
  ) {}

  parse(plan: Plan): Parsed<Scenario> {
    const { workload, policy } = this.options;
    const client = readClient(workload?.client);
    if (!client.ok) return client;
    const imageId = ({ image }: { image: string }): string =>
      plan.images.find((each) => imageReference(each.image) === image)?.id ?? "";
    const parsed = parseScenario(JSON.stringify(this.#rawOf(plan)), {
      file: WRITTEN,
      client: client.value,
      isRehearsal: policy !== undefined,
      readFile: Object.assign(this.#reader, { imageId }),
    });
    if (!parsed.ok) return { ...parsed, diagnostics: parsed.diagnostics.map(this.#moved) };
    // The scenario only knows images by their literal names, and findImages has judged them all.
    const warnings = parsed.warnings.filter(({ found }) => !found.startsWith("the image "));
    return { ...parsed, warnings: warnings.map(this.#moved) };
  }

  /** Only the config itself comes from its own folder. */
  get #reader(): ReturnType<typeof readBeside> {
    const beside = readBeside(this.path);
    const { filesDir } = this.options;
    if (filesDir === undefined) return beside;
    const files = readIn(filesDir);
    const read = (path: string) => (normalize(path) === basename(this.path) ? beside : files)(path);
    return Object.assign(read, files);
  }

  place({ word, ...remark }: Remark): Diagnostic {
    const lines = this.text.split("\n");
    const index = lines.findIndex((line) => word && line.includes(word) && !/^\s*#/.test(line));
    const position = { file: this.path, line: Math.max(index, 0) + 1, column: 1 };
    return { code: "E_IGNITION", position, ...remark };
  }

  /** The user has no scenario, so each position is in the config or beside it. */
  readonly #moved = (diagnostic: Diagnostic): Diagnostic => {
    const { position } = diagnostic;
    return {
      ...diagnostic,
      position:
        position.file === WRITTEN
          ? { file: this.path, line: 1, column: 1 }
          : { ...position, file: join(dirname(this.path), position.file) },
    };
  };

  #rawOf({ family, masked, images, keys }: Plan): Settings {
    const { copies = 3, workload } = this.options;
    const format = ignitionFormat(this.text) ?? (/\.ign$/i.test(this.path) ? "ignition" : "butane");
    const masks = {
      ignition: { version: "3.0.0" },
      systemd: { units: masked.map((name) => ({ name, mask: true })) },
    };
    const nodes = {
      ...plainHost(0, []),
      group: GROUP,
      count: copies,
      os: { version: SYSTEMS[family ?? "flatcar"].version, family },
      cloud_config: undefined,
      [`${format}_file`]: basename(this.path),
    };
    const servers = {
      orrery: 1,
      name: GROUP,
      duration: writeDuration(DURATION),
      without_etcd: true,
      network: { transport: "tcp" },
      hosts: [nodes],
      butane: { [GROUP]: JSON.stringify(masks) },
      containers: {
        // The file only marks the image as real here. Its program gets the true source.
        images: Object.fromEntries(
          images.map(({ image }) => [imageReference(image), { file: image }]),
        ),
      },
      ...keys,
    };
    return workload === undefined || images.length === 0
      ? servers
      : withClient(servers, workload, { position: 1 });
  }
}
