import { basename } from "node:path";
import type { ContainerSpec, Path } from "../../../sim/scenario/index.js";
import type { ComposeFile } from "./file.js";
import {
  type ProjectKeys,
  projectSchema,
  type ServiceKeys,
  serviceSchema,
  UNTESTED,
  UNTESTED_OF_DEPLOY,
} from "./keys.js";
import { checkSharing, mountsOf } from "./mounts.js";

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

/** Reads the services of the active profiles. It needs no image. */
export function servicesOf(file: ComposeFile): Service[] {
  const project =
    file.content === undefined ? undefined : file.parse(projectSchema, file.content, []);
  if (project === undefined) return [];
  const { without = [] } = file.options;
  const names = Object.keys(project.services);
  for (const name of without.filter((each) => !names.includes(each)))
    file.refuse(
      ["services"],
      `no service ${name} to leave out`,
      names.join(" or "),
      "Correct the name.",
    );
  const profiles = (file.variables.COMPOSE_PROFILES ?? "").split(/\s*,\s*/);
  const active = names.filter((name) => {
    const own = [
      file.expand(Object(project.services[name]).profiles, ["services", name]) ?? [],
    ].flat();
    return own.length === 0 || profiles.some((each) => each === "*" || own.includes(each));
  });
  const services = active
    .filter((name) => !without.includes(name))
    .flatMap((name) => serviceOf(file, project, name) ?? [])
    .filter(({ replicas }) => replicas > 0);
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
  checkSharing(file, services);
  return services;
}

function serviceOf(file: ComposeFile, project: ProjectKeys, name: string): Service | undefined {
  const path = ["services", name];
  const keys = file.parse(serviceSchema, file.expand(project.services[name], path), path);
  if (keys === undefined) return undefined;
  if (!/^[\w.-]{1,50}$/.test(name))
    file.refuse(path, "an invalid name", "up to 50 letters, digits and _.-", "Rename the service.");
  if ((keys.image ?? keys.build) === undefined)
    file.refuse(path, `no image for ${name}`, "the key image or build", "Add one.");
  for (const key of UNTESTED) if (key in keys) file.untested([...path, key]);
  for (const key of UNTESTED_OF_DEPLOY)
    if (key in (keys.deploy ?? {})) file.untested([...path, "deploy", key]);
  if (keys.restart?.includes(":") || keys.deploy?.restart_policy?.max_attempts)
    file.untested([...path, "restart"], "a limit of restarts");
  const { user, working_dir, stop_signal, init, hostname, healthcheck: health } = keys;
  const container = {
    image: keys.image ?? `${projectNameOf(file, project)}-${name}`,
    ...(keys.entrypoint != null && {
      entrypoint: wordsOf(file, keys.entrypoint, [...path, "entrypoint"]),
    }),
    ...(user && { user }),
    ...(working_dir && { working_dir }),
    ...(stop_signal && { stop_signal }),
    ...(init && { init }),
    ...(hostname && { hostname }),
    ...(health && { healthcheck: healthcheckOf(health) }),
    environment: environmentOf(file, keys, path),
    volumes: mountsOf(file, project, name, keys),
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

function projectNameOf(file: ComposeFile, { name }: ProjectKeys): string {
  const given =
    file.variables.COMPOSE_PROJECT_NAME || file.expand(name, ["name"]) || basename(file.folder);
  return String(given)
    .toLowerCase()
    .replace(/[^\w-]/g, "")
    .replace(/^[_-]+/, "");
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

function environmentOf(file: ComposeFile, keys: ServiceKeys, path: Path): Record<string, string> {
  const ofFiles = (keys.env_file ?? []).flatMap(({ path: given, required = true }, i) => {
    if (file.hasFile(given)) return Object.entries(file.readVariables(given));
    if (required)
      file.refuse(
        [...path, "env_file", i],
        `no file ${given}`,
        "a file of variables",
        "Create it. Many projects have an example to copy.",
      );
    return [];
  });
  const variables = new Map(ofFiles);
  for (const [name, given] of Object.entries(keys.environment ?? {})) {
    if (/^$|\s|\$\{/.test(name))
      file.refuse(
        [...path, "environment"],
        `the variable "${name}"`,
        "a name without blanks or values of .env",
        "Write NAME=VALUE.",
      );
    const value = given ?? file.references[name];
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
