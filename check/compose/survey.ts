/** A first look at a Compose file, which needs no images. It reads loosely, because the services that it leaves out may have any keys. */
import { relative } from "node:path";
import { readText } from "../../sim/scenario/index.js";
import { ComposeFile, type ComposeOptions } from "./file.js";
import { isNamedAsProxy, type Role, reachable, roleOf } from "./roles.js";
import { activeNamesOf, servicesOf } from "./services.js";

export interface ComposeSurvey {
  /** False if all services are known databases, caches or tools, so that the application must run elsewhere. */
  readonly hasApplication: boolean;
  /** The services to leave out. The application does not need them, and they do not use it or cannot be simulated. */
  readonly unrelated: string[];
  /** The files that `docker compose up` would merge into this one, from the working directory. */
  readonly overrides: string[];
}

interface Outline {
  readonly name: string;
  readonly role: Role;
  readonly image: string;
  readonly isBuilt: boolean;
  readonly isPublished: boolean;
  /** Whether it needs what Orrery cannot simulate, such as Docker's socket. */
  readonly isUnsupported: boolean;
  /** The names by which others reach it, in lower case. */
  readonly names: readonly string[];
  readonly dependencies: readonly string[];
  /** The words of its variables and commands, in lower case. */
  readonly words: ReadonlySet<string>;
  readonly volumes: readonly string[];
}

const listOf = (value: unknown): unknown[] => [value ?? []].flat();
const textsOf = (value: unknown): string[] => listOf(value).map(String);
const keysOf = (value: unknown): string[] =>
  Array.isArray(value) ? textsOf(value) : Object.keys(value ?? {});

function outlineOf(file: ComposeFile, name: string, written: unknown): Outline {
  const place = ["services", name];
  const keys = Object(file.expand(written, place));
  const references = file.referencesAt(place);
  const isBuilt = keys.build !== undefined;
  const environment = Array.isArray(keys.environment)
    ? textsOf(keys.environment).map((entry) => entry.split(/=(.*)/s, 2))
    : Object.entries(keys.environment ?? {});
  const ofFiles = listOf(keys.env_file)
    .map((entry) => String(Object(entry).path ?? entry))
    .filter((path) => file.hasFile(path))
    .flatMap((path) => Object.values(file.readVariables(path, place)));
  const texts = [
    ...environment.map(([variable, value]) => value ?? references[variable ?? ""] ?? ""),
    ...ofFiles,
    ...[keys.command, keys.entrypoint].flatMap(textsOf),
  ];
  const text = file.secrets.reveal(texts.join(" ")).toLowerCase();
  const aliases = Object.values(keys.networks ?? {}).flatMap((each) => Object(each).aliases);
  return {
    name,
    role: roleOf(name, keys.image && String(keys.image), isBuilt),
    image: String(keys.image ?? name),
    isBuilt,
    isPublished: listOf(keys.ports).length > 0,
    isUnsupported: file.unsupported.has(name),
    names: [name, keys.container_name, keys.hostname, ...aliases]
      .flatMap(textsOf)
      .map((each) => each.toLowerCase()),
    dependencies: [
      ...keysOf(keys.depends_on),
      ...[keys.links, keys.volumes_from].flatMap(textsOf).map((each) => each.replace(/:.*/, "")),
      ...textsOf(keys.network_mode).map((mode) => mode.replace(/^service:/, "")),
    ],
    words: new Set(text.match(/\w[\w.-]*/g)),
    volumes: listOf(keys.volumes)
      .map((each) => String(Object(each).source ?? each).replace(/:.*/, ""))
      .filter((source) => /^\w/.test(source)),
  };
}

const needs = (service: Outline, other: Outline): boolean =>
  service.dependencies.includes(other.name) || other.names.some((name) => service.words.has(name));

const OF_TESTS = /(?<![a-z])(?:tests?|e2e|playwright|cypress|selenium|puppeteer)(?![a-z])/i;

/** The services that cannot run, except the application's own, whose error the user must see. */
function unableAmong(services: readonly Outline[]): Set<Outline> {
  const own = services.filter(({ role, name }) => role === "own" && !isNamedAsProxy(name));
  if (own.every(({ isUnsupported }) => isUnsupported)) return new Set();
  const hasBuilt = own.some(({ isBuilt }) => isBuilt);
  const usesStore = (service: Outline): boolean =>
    services.some((other) => other.role === "store" && needs(service, other));
  const weightOf = (service: Outline): number =>
    2 * Number(usesStore(service)) + Number(service.isPublished);
  const able = own.filter(({ isUnsupported }) => !isUnsupported);
  // A dashboard may have a port of its own, so it is the application only if no other service looks as much like that.
  const isRivalled = (service: Outline): boolean =>
    able.every(({ image }) => image !== service.image) &&
    able.some((other) => other.isPublished && weightOf(other) >= weightOf(service));
  // A runner of tests is built from the project too, but only calls the application.
  const isCaller = (service: Outline): boolean => {
    if (services.some((other) => other !== service && needs(other, service))) return false;
    const called = able.filter((other) => other !== service && needs(service, other));
    const isOfTests = OF_TESTS.test(`${service.name} ${service.image}`);
    // Its own port may be that of its report.
    if (service.isPublished) return isOfTests && called.length > 0;
    return isOfTests || (!usesStore(service) && called.length > 0);
  };
  const application = own.filter(
    (service) =>
      !isCaller(service) &&
      (hasBuilt ? service.isBuilt : weightOf(service) > 0 && !isRivalled(service)),
  );
  const others = services.filter((service) => !application.includes(service));
  // Traefik may reach Docker's socket through another container.
  return reachable(
    others.filter(({ isUnsupported }) => isUnsupported),
    (unable) => others.filter((each) => each.role === "proxy" && needs(each, unable)),
  );
}

/** In doubt a service stays, because the application's own files may name it. That is why each known database does. */
function relatedOf(all: readonly Outline[]): Set<Outline> {
  const unable = unableAmong(all);
  const services = all.filter((service) => !unable.has(service));
  const own = services.filter(({ role }) => role === "own");
  const built = own.filter(({ isBuilt }) => isBuilt);
  const stores = services.filter(({ role }) => role === "store");
  const proxies = services.filter(({ role }) => role === "proxy");
  const application = [built, own, proxies].find((each) => each.length > 0) ?? [];
  // An unknown image that uses a database may be a migration, or another part of the application.
  const writers = own.filter((service) => stores.some((store) => needs(service, store)));
  const entrances = application.some(({ isPublished }) => isPublished) ? [] : proxies;
  // A tool that merely shares the application's env_file does not depend on it.
  const dependsOn = (service: Outline, other: Outline): boolean =>
    service.role === "tool"
      ? service.dependencies.includes(other.name)
      : needs(service, other) || service.volumes.some((name) => other.volumes.includes(name));
  const users = reachable([...application, ...writers, ...entrances], (other) =>
    services.filter((service) => service.role !== "store" && dependsOn(service, other)),
  );
  return reachable([...users, ...stores], (service) =>
    all.filter((other) => needs(service, other)),
  );
}

/** It reports no problem of the file, because `readCompose` does. */
export function surveyCompose(
  path: string,
  { environment }: Pick<ComposeOptions, "environment"> = {},
): ComposeSurvey {
  const text = readText(path, "a Compose file");
  if (!text.ok) return { hasApplication: true, unrelated: [], overrides: [] };
  const alone = new ComposeFile(text.value, path, { environment });
  const [first, ...rest] = alone.filesOfProject;
  const overrides = alone.content !== undefined && first === relative(".", path) ? rest : [];
  const file =
    overrides.length === 0 ? alone : new ComposeFile(text.value, path, { environment, overrides });
  const written: unknown = Object(file.content).services;
  const all = typeof written === "object" && !Array.isArray(written) ? Object(written) : {};
  // Only the strict reading finds out which services are unsupported.
  servicesOf(file);
  const services = activeNamesOf(file, all).map((name) => outlineOf(file, name, all[name]));
  if (services.length === 0) return { hasApplication: true, unrelated: [], overrides };
  if (services.every(({ role }) => role === "store" || role === "tool"))
    return { hasApplication: false, unrelated: [], overrides };
  const related = relatedOf(services);
  const unrelated = services.filter((each) => !related.has(each)).map(({ name }) => name);
  return { hasApplication: true, unrelated, overrides };
}
