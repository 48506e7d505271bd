import type { ContainerSpec, Path, ServiceSpec } from "../../sim/scenario/index.js";
import { hostOf } from "../procfile/index.js";
import type { ComposeFile } from "./file.js";
import { grantsOf } from "./grants.js";
import {
  type ProjectKeys,
  projectSchema,
  type ServiceKeys,
  serviceSchema,
  UNTESTED,
  UNTESTED_OF_DEPLOY,
} from "./keys.js";
import { mountsOf } from "./mounts.js";
import { type Role, reachable, roleOf } from "./roles.js";

/** A service that runs. Its commands and variables have references in place of secrets. */
export interface Service {
  readonly name: string;
  readonly keys: ServiceKeys;
  readonly replicas: number;
  readonly container: Omit<ContainerSpec, "name">;
  readonly args: readonly string[];
  /** With its links. It may name services that are left out. */
  readonly dependencies: NonNullable<ServiceKeys["depends_on"]>;
}

export const hostsOf = ({ name, replicas }: Service): string[] =>
  Array.from({ length: replicas }, (_, i) => hostOf(replicas === 1 ? name : `${name}-${i + 1}`));

export const isBuilt = ({ keys }: Service): boolean => keys.build !== undefined;

export const roleOfService = (service: Service): Role =>
  roleOf(service.name, service.keys.image, isBuilt(service));

/** All that a service waits for, also through others. */
export function servicesBehind(service: Service, all: readonly Service[]): Service[] {
  const direct = ({ dependencies }: Service): Service[] =>
    all.filter(({ name }) => Object.hasOwn(dependencies, name));
  return [...reachable(direct(service), direct)];
}

/** Whether another service waits for its completion. */
export const isJob = ({ name }: Service, all: readonly Service[]): boolean =>
  all.some(
    ({ dependencies }) => dependencies[name]?.condition === "service_completed_successfully",
  );

/** Docker's policy. As in Compose, `deploy.restart_policy` replaces `restart`. */
export function policyOf({ keys }: Service): Pick<ServiceSpec, "policy" | "retries"> {
  const { condition, max_attempts: attempts } = keys.deploy?.restart_policy ?? {};
  const [word = "", count] = (condition ?? keys.restart ?? "no").split(":");
  if (/^(?:always|unless-stopped|any)$/.test(word)) return { policy: "always" };
  if (word !== "on-failure") return { policy: "no" };
  const retries = Number(condition === undefined ? count : attempts);
  return { policy: word, ...(retries > 0 && { retries }) };
}

/** Compose's `getRestartPolicy` drops `restart` even if the `restart_policy` has no condition. */
function withOnePolicy(service: Service): Service {
  if (service.keys.deploy?.restart_policy === undefined) return service;
  const { restart: _, ...keys } = service.keys;
  return { ...service, keys };
}

export const restartOf = (service: Service): ServiceSpec["restart"] =>
  policyOf(service).policy === "always" ? "always" : "on-failure";

/** The services without a profile, and those of `COMPOSE_PROFILES`. */
export function activeNamesOf(file: ComposeFile, services: ProjectKeys["services"]): string[] {
  const profiles = (file.variables.COMPOSE_PROFILES ?? "").split(/\s*,\s*/);
  return Object.keys(services).filter((name) => {
    const own = [file.expand(Object(services[name]).profiles, ["services", name]) ?? []].flat();
    return own.length === 0 || profiles.some((each) => each === "*" || own.includes(each));
  });
}

/** Reads the services of the active profiles. It needs no image. */
export function servicesOf(file: ComposeFile): Service[] {
  const project =
    file.content === undefined ? undefined : file.parse(projectSchema, file.content, []);
  if (project === undefined) return [];
  const { without = [], publish = [] } = file.options;
  const names = Object.keys(project.services);
  // Only one of two versions may have it.
  for (const name of without.filter((each) => !names.includes(each) && !file.options.upgradeTo))
    file.refuse(
      ["services"],
      `no service ${name} to leave out`,
      names.join(" or "),
      "Correct the name.",
    );
  for (const given of publish.filter((each) => !names.includes(each.replace(/:\d+$/, ""))))
    file.refuse(
      ["services"],
      `no service for the port ${given}`,
      names.map((name) => `${name}:PORT`).join(" or "),
      "Correct --publish.",
    );
  const active = activeNamesOf(file, project.services);
  const services = active
    .filter((name) => !without.includes(name))
    .flatMap((name) => serviceOf(file, project, name) ?? [])
    .filter(({ replicas }) => replicas > 0)
    .map(withOnePolicy);
  for (const { name, dependencies } of services)
    for (const [other, { required = true }] of Object.entries(dependencies))
      if (required && !active.includes(other) && !without.includes(other))
        file.refuse(
          ["services", name, "depends_on"],
          `a dependency on ${other}`,
          active.join(" or "),
          "Correct the name, or set COMPOSE_PROFILES.",
        );
  const networks = services.map(({ keys }) => Object.keys(keys.networks ?? { default: null }));
  if (networks.some((own) => networks.some((other) => !own.some((name) => other.includes(name)))))
    file.untested(["networks"], "a separation of networks");
  // On Docker's own bridge, names lead nowhere.
  const bridged = services.find(({ keys }) => keys.network_mode !== undefined);
  if (bridged !== undefined && services.length > 1)
    file.untested(["services", bridged.name, "network_mode"], "a network without names");
  return services;
}

/** Adds the ports of the option `publish` to the keys of a service. */
function withPublished({ options: { publish = [] } }: ComposeFile, name: string, keys: unknown) {
  const added = publish
    .filter((each) => each.startsWith(`${name}:`))
    .map((each) => each.slice(name.length + 1));
  if (added.length === 0) return keys;
  return { ...Object(keys), ports: [Object(keys).ports ?? [], added].flat() };
}

function serviceOf(file: ComposeFile, project: ProjectKeys, name: string): Service | undefined {
  const path = ["services", name];
  const written = withPublished(file, name, file.expand(project.services[name], path));
  const keys = file.parse(serviceSchema, written, path);
  if (keys === undefined) return undefined;
  if (!/^[\w.-]{1,50}$/.test(name))
    file.refuse(path, "an invalid name", "up to 50 letters, digits and _.-", "Rename the service.");
  if ((keys.image ?? keys.build) === undefined)
    file.refuse(path, `no image for ${name}`, "the key image or build", "Add one.");
  const refuseKey = (key: "privileged" | "network_mode", expected: string): void =>
    file.refuseUnsupported(
      [...path, key],
      `the key ${key} with another value than ${expected}`,
      "one that Orrery can simulate",
    );
  if (keys.privileged) refuseKey("privileged", "false");
  if (!/^(?:bridge|default)$/.test(keys.network_mode ?? "bridge"))
    refuseKey("network_mode", "bridge");
  for (const key of UNTESTED) if (key in keys) file.untested([...path, key]);
  for (const key of UNTESTED_OF_DEPLOY)
    if (key in (keys.deploy ?? {})) file.untested([...path, "deploy", key]);
  const { user, group_add, working_dir, stop_signal, init, hostname, healthcheck: health } = keys;
  const { mounts, files } = grantsOf(file, project, name, keys);
  const container = {
    image: keys.image ?? `${file.projectName}-${name}`,
    ...(keys.entrypoint != null && {
      entrypoint: wordsOf(file, keys.entrypoint, [...path, "entrypoint"]),
    }),
    ...(user && { user }),
    ...(group_add && { group_add }),
    ...(working_dir && { working_dir }),
    ...(stop_signal && { stop_signal }),
    ...(init && { init }),
    ...(hostname && { hostname }),
    ...(health && { healthcheck: healthcheckOf(health) }),
    environment: environmentOf(file, keys, path),
    volumes: [...mountsOf(file, project, name, keys), ...mounts],
    ...(files.length > 0 && { files }),
  };
  const links = Object.fromEntries((keys.links ?? []).map((link) => [link.split(":")[0], {}]));
  return {
    name,
    keys,
    container,
    replicas: keys.deploy?.replicas ?? keys.scale ?? 1,
    args: wordsOf(file, keys.command ?? [], [...path, "command"]),
    dependencies: { ...links, ...keys.depends_on },
  };
}

const healthcheckOf = (
  keys: NonNullable<ServiceKeys["healthcheck"]>,
): ContainerSpec["healthcheck"] => ({
  test: keys.disable ? ["NONE"] : (keys.test ?? []),
  interval_ms: keys.interval ?? 0,
  timeout_ms: keys.timeout ?? 0,
  start_period_ms: keys.start_period ?? 0,
  start_interval_ms: keys.start_interval ?? 0,
  retries: keys.retries ?? 0,
});

/** A value of an `env_file` may use the project's variables, else those of `environment`, else the lines and files before it. */
function environmentOf(file: ComposeFile, keys: ServiceKeys, path: Path): Record<string, string> {
  const outer = Object.fromEntries(
    Object.entries(keys.environment ?? {}).flatMap(([name, value]) =>
      value == null ? [] : [[name, value]],
    ),
  );
  const variables = new Map<string, string>();
  for (const [i, { path: given, required = true, format }] of (keys.env_file ?? []).entries()) {
    if (file.hasFile(given)) {
      const around = { outer, earlier: Object.fromEntries(variables), isRaw: format === "raw" };
      for (const entry of Object.entries(file.readVariables(given, path, around)))
        variables.set(...entry);
    } else if (required)
      file.refuse(
        [...path, "env_file", i],
        `no file ${given}`,
        "a file of variables",
        "Create it. Many projects have an example to copy.",
      );
  }
  for (const [name, given] of Object.entries(keys.environment ?? {})) {
    if (/^$|\s|\$\{/.test(name))
      file.refuse(
        [...path, "environment"],
        `the variable "${name}"`,
        "a name without blanks or values of .env",
        "Write NAME=VALUE.",
      );
    if (given == null) file.noteUse(name, [...path, "environment"]);
    const value = given ?? file.referencesAt(path)[name];
    if (typeof value === "string") variables.set(name, value);
    else variables.delete(name);
  }
  return Object.fromEntries(variables);
}

/** Splits a command as Compose does, which knows quotes and no other syntax of the shell. */
function wordsOf(file: ComposeFile, command: string | string[], path: Path): string[] {
  if (typeof command !== "string") return command;
  const { secrets } = file;
  // A secret with blanks or quotes takes part in the splitting, and is concealed again afterwards.
  const revealed = new Set<string>();
  const parts = secrets.split(command).map(({ text, name }) => {
    if (name === undefined || !/[\s"'\\]/.test(secrets.reveal(text))) return text;
    revealed.add(name);
    return secrets.reveal(text);
  });
  const words: string[] = [];
  let word: string | null = null;
  let quote = "";
  let isEscaped = false;
  for (const letter of parts.join("")) {
    if (isEscaped) {
      word = (word ?? "") + letter;
      isEscaped = false;
    } else if (letter === "\\" && quote !== "'") isEscaped = true;
    else if (letter === quote) quote = "";
    else if (quote !== "" || !/[\s"';&|<>]/.test(letter)) word = (word ?? "") + letter;
    else if (/["']/.test(letter)) {
      quote = letter;
      word ??= "";
    } else if (/\s/.test(letter)) {
      if (word !== null) words.push(word);
      word = null;
    } else {
      file.warn(
        path,
        `${letter} in a command`,
        "words",
        "As in Compose, the rest is dropped. Use sh -c for a shell.",
      );
      break;
    }
  }
  if (quote !== "" || isEscaped)
    file.refuse(path, "an open quote or escape", "a whole command", "Close it.");
  return [...words, ...(word === null ? [] : [word])].map((each) =>
    secrets.conceal(each, revealed),
  );
}
