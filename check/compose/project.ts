import { normalize } from "node:path";
import type { Parsed } from "../../core/kernel/index.js";
import { quoteWord } from "../../core/models/shell/index.js";
import {
  ImageError,
  imageIdOf,
  NotInEngine,
  needsArchive,
  PLATFORM,
  shortNameOf,
} from "../../sim/images/index.js";
import {
  containerProgramOf,
  type DotenvSpec,
  type PluginSpec,
  readText,
  type ServiceSpec,
} from "../../sim/scenario/index.js";
import { hostOf } from "../procfile/index.js";
import { ComposeFile, type ComposeOptions } from "./file.js";
import { DEFAULT_NAMES } from "./overrides.js";
import { frontPortsOf, portsOf } from "./ports.js";
import { withPrepare } from "./prepare.js";
import { secretFilesOf } from "./secret-files.js";
import { hostsOf, policyOf, restartOf, type Service, servicesOf } from "./services.js";
import { startMsOf } from "./start.js";

/** One replica of a service. */
export interface Container {
  readonly service: ServiceSpec;
  readonly program: PluginSpec;
  readonly args: readonly string[];
  readonly stopMs: number;
  /** Whether the project builds its image. */
  readonly isBuilt: boolean;
  /** As its service is written. */
  readonly keys: Service["keys"];
}

export interface ComposeProject {
  readonly containers: readonly Container[];
  readonly dotenv: readonly DotenvSpec[];
  readonly startMs: number;
  /** The default of the client's ports. */
  readonly ports: readonly number[];
  /** Of all services, also those that do not run. */
  readonly names: readonly string[];
}

const CONTAINERS_MAX = 50;
/** Docker's default. */
const STOP_MS = 10_000;

export function readCompose(path: string, options: ComposeOptions = {}): Parsed<ComposeProject> {
  const text = readText(path, "a Compose file");
  if (!text.ok) return text;
  const file = new ComposeFile(text.value, path, options);
  const nothing = { containers: [], dotenv: [], startMs: 0, ports: [], names: [] };
  const read = servicesOf(file);
  const count = read.reduce((sum, { replicas }) => sum + replicas, 0);
  if (!file.hasProblems && (count === 0 || count > CONTAINERS_MAX))
    file.refuse(
      ["services"],
      `${count} containers`,
      `1 to ${CONTAINERS_MAX}`,
      "Choose services with --without or COMPOSE_PROFILES.",
    );
  if (file.hasProblems) return file.result(nothing);
  const services = withImageFiles(file, withPrepare(file, read));
  const ids = imageIdsOf(file, services);
  const containers = services.flatMap((service) =>
    containersOf(file, service, services, ids.get(service) ?? ""),
  );
  if (file.hasProblems) return file.result(nothing);
  const startMs = startMsOf(file, services);
  const dotenv = [...file.dotenvs, ...secretFilesOf(file)];
  const names = Object.keys(Object(file.content).services ?? {});
  return file.result({ containers, dotenv, startMs, ports: frontPortsOf(services), names });
}

function withImageFiles(file: ComposeFile, services: readonly Service[]): Service[] {
  const files = new Map(
    Object.entries(file.options.images ?? {}).map(([name, path]) => [shortNameOf(name), path]),
  );
  const known = new Set(
    services.flatMap(({ name, container }) => [name, shortNameOf(container.image)]),
  );
  // After a typing error, the engine's image would be tested in place of the file.
  const unknown = [...files.keys()].filter((each) => !known.has(each));
  for (const name of file.options.upgradeTo === undefined ? unknown : [])
    file[file.options.without?.length ? "warn" : "refuse"](
      ["services"],
      `no use for the image ${name}`,
      [...known].join(" or "),
      "Correct --image.",
    );
  return services.map((service) => {
    const path = files.get(service.name) ?? files.get(shortNameOf(service.container.image));
    return path === undefined
      ? service
      : { ...service, container: { ...service.container, file: path } };
  });
}

/** What the command `compose` needs to find these files. */
function fileFlagsOf({ path, options }: ComposeFile): string {
  const files = [path, ...(options.overrides ?? [])];
  const isImplied = files.length === 1 && DEFAULT_NAMES.includes(normalize(path));
  return isImplied ? "" : files.map((each) => ` -f ${quoteWord(each)}`).join("");
}

/** The commands that make an archive of a service's image on another machine. */
function adviceOnArchive(file: ComposeFile, { name, container, keys }: Service): string {
  const image = quoteWord(container.image);
  const get =
    keys.build === undefined
      ? `docker pull --platform ${PLATFORM} ${image}`
      : `DOCKER_DEFAULT_PLATFORM=${PLATFORM} docker compose${fileFlagsOf(file)} build ${name}`;
  return `Orrery pulls and builds nothing. Add --image ${name}=${name}.tar after you have run: ${get} && docker save -o ${name}.tar ${image}`;
}

/** One error for all images that a running engine lacks. */
function refuseLacking(file: ComposeFile, engine: string, lacking: readonly Service[]): void {
  const built = lacking.filter(({ keys }) => keys.build !== undefined);
  // A worker often names the image that another service builds.
  const pulled = lacking.filter(({ container }) =>
    built.every((other) => other.container.image !== container.image),
  );
  const commands = Object.entries({ build: built, pull: pulled })
    .filter(([, services]) => services.length > 0)
    .map(([verb, services]) => {
      const names = services.map(({ name }) => quoteWord(name)).join(" ");
      return `${engine} compose${fileFlagsOf(file)} ${verb} ${names}`;
    });
  const images = new Set(lacking.map(({ container }) => container.image));
  file.refuse(
    ["services"],
    `no image ${[...images].join(" or ")} in ${engine}`,
    "images that are on this machine",
    `Orrery pulls and builds nothing. Run: ${commands.join(" && ")}`,
  );
}

/** Refuses the services whose image cannot be used, and leaves them out. */
function imageIdsOf(file: ComposeFile, services: readonly Service[]): Map<Service, string> {
  const ids = new Map<Service, string>();
  const lacking: Service[] = [];
  let engine: string | undefined;
  for (const service of services) {
    const { name, container } = service;
    try {
      ids.set(service, imageIdOf(container));
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      if (error instanceof NotInEngine) {
        lacking.push(service);
        engine = error.engine;
        continue;
      }
      const advice = needsArchive(container, error) ? adviceOnArchive(file, service) : error.advice;
      file.refuse(["services", name, "image"], error.found, error.expected, advice);
    }
  }
  if (engine !== undefined) refuseLacking(file, engine, lacking);
  return ids;
}

function containersOf(
  file: ComposeFile,
  service: Service,
  all: readonly Service[],
  imageId: string,
): Container[] {
  const { name, keys, container, args, dependencies } = service;
  const path = ["services", name];
  const hosts = hostsOf(service);
  const twin = all
    .slice(0, all.indexOf(service))
    .find(
      (other) =>
        hostOf(other.name) === hostOf(name) || hostsOf(other).some((host) => hosts.includes(host)),
    );
  if (twin !== undefined)
    file.refuse(path, `${name} and ${twin.name}`, "names that give different hosts", "Rename one.");
  const program = containerProgramOf({ name: hostOf(name), ...container }, imageId);
  const stopMs = keys.stop_grace_period ?? STOP_MS;
  const [restart, ports] = [restartOf(service), portsOf(service)];
  const needs = all
    .filter((other) => Object.hasOwn(dependencies, other.name))
    .flatMap((other) =>
      hostsOf(other).map((host) => ({
        host,
        condition: dependencies[other.name]?.condition ?? "service_started",
      })),
    );
  return hosts.map((host, replica) => ({
    service: {
      host,
      names: [...namesOf(service, all), ...namesOfEngine(file, service, replica)],
      ports: ports[replica] ?? [],
      needs,
      restart,
      ...policyOf(service),
      stop_ms: stopMs,
    },
    program,
    args,
    stopMs,
    isBuilt: keys.build !== undefined,
    keys,
  }));
}

/** The name that Compose gives a container, and its names with that of the default network. */
function namesOfEngine({ projectName }: ComposeFile, service: Service, replica: number): string[] {
  const { container_name: own = `${projectName}-${service.name}-${replica + 1}` } = service.keys;
  const qualified = [service.name, own].map((name) => `${name}.${projectName}_default`);
  return [...(service.keys.container_name ? [] : [own]), ...qualified].map((name) =>
    name.toLowerCase(),
  );
}

function namesOf({ name, keys }: Service, all: readonly Service[]): string[] {
  const links = all.flatMap((other) => other.keys.links ?? []).map((link) => link.split(":"));
  const names = [
    name,
    keys.container_name,
    keys.hostname,
    ...Object.values(keys.networks ?? {}).flatMap((network) => [
      ...(network?.aliases ?? []),
      network?.ipv4_address,
    ]),
    ...links.filter(([target]) => target === name).map(([, alias]) => alias),
  ];
  return [...new Set(names.flatMap((each) => each?.toLowerCase() || []))];
}
