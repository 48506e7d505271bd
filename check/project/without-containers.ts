/** Reads a Compose file or a Dockerfile as a Procfile, for a machine that has the project's dependencies but not its images. */
import { basename, dirname, join, relative, resolve } from "node:path";
import type { Diagnostic, Parsed } from "../../core/kernel/index.js";
import { failedIn, type Path, Secrets } from "../../sim/scenario/index.js";
import {
  ComposeFile,
  type ComposeOptions,
  isJob,
  roleOf,
  type Service,
  servicesBehind,
  servicesOf,
} from "../compose/index.js";
import {
  type Entries,
  type Entry,
  exampleFor,
  isExample,
  type ProcfileOptions,
  readCheckouts,
  startsOnlyPages,
  textAt,
} from "../procfile/index.js";
import { databaseOf, initCommandOf, initScriptsOf, kindOfImage } from "./container-databases.js";
import { type Container, entryOf } from "./container-entry.js";
import { emptyStage, readDockerfile, type Stage } from "./dockerfile.js";
import { placesOf } from "./places.js";

/** How the lines of a Procfile run, or those of a file that stands for one. */
export type StartOptions = ProcfileOptions & Pick<ComposeOptions, "without" | "overrides">;

export interface ContainerEntries extends Entries {
  /** Values of `--database`, for the services that are databases. */
  readonly databases: readonly string[];
}

/** Compose cannot tell these from servers unless another service waits for their completion. */
const JOB = /(?:^|[_-])(?:migrat\w*|seed\w*|init|setup|prestart)(?:$|[_-])/;

/** No container runs, so a key that Orrery cannot simulate stops nothing. A missing file of variables is taken from its example. */
class LenientFile extends ComposeFile {
  override pathOf(given: string): string {
    const path = super.pathOf(given);
    return (/env\b/.test(basename(path)) && exampleFor(path)) || path;
  }

  override refuse(path: Path, found: string, expected: string, advice: string): void {
    this.warn(path, found, expected, advice);
  }

  override untested(): void {}
}

function stageOf(file: ComposeFile, build: unknown): Stage & { readonly context: string } {
  const keys = typeof build === "string" ? { context: build } : Object(build);
  const context = resolve(file.pathOf(keys.context ?? "."));
  const text = keys.dockerfile_inline ?? textAt(resolve(context, keys.dockerfile ?? "Dockerfile"));
  const args = Array.isArray(keys.args)
    ? Object.fromEntries(keys.args.map((each: string) => each.split(/=(.*)/s, 2)))
    : keys.args;
  const stage = readDockerfile(text, { context, target: keys.target, args }) ?? emptyStage("");
  // An argument of the build may be a value of `.env`.
  const masked = Object.entries(stage.environment).map(([name, value]) => [
    name,
    file.secrets.mask(value),
  ]);
  return { ...stage, context, environment: Object.fromEntries(masked) };
}

function containerOf(file: ComposeFile, service: Service, all: readonly Service[]): Container {
  const { name, keys, container, args } = service;
  // A worker often names the image that another service builds.
  const build =
    keys.build ??
    all.find((other) => other.keys.build && other.keys.image === keys.image)?.keys.build;
  const stage =
    build === undefined
      ? { ...emptyStage(container.image), context: undefined }
      : stageOf(file, build);
  const mounts = container.volumes ?? [];
  const bound = mounts.flatMap((mount) =>
    mount.type === "bind" ? placesOf(mount.target, resolve(mount.source)) : [],
  );
  const aliases = Object.values(keys.networks ?? {}).flatMap((each) => each?.aliases ?? []);
  const isReplaced = keys.command != null || container.entrypoint !== undefined;
  return {
    ...stage,
    name,
    names: [name, keys.container_name ?? [], keys.hostname ?? [], aliases].flat(),
    workdir: keys.working_dir ?? stage.workdir,
    entrypoint: container.entrypoint ?? stage.entrypoint,
    command: isReplaced ? args : stage.command,
    environment: { ...stage.environment, ...container.environment },
    places: [...stage.places, ...bound],
    volumes: [
      ...stage.volumes,
      // A mount with a dot in its name is probably a file.
      ...mounts
        .filter(({ type, target }) => type !== "bind" || !basename(target).includes("."))
        .map(({ target }) => target),
    ],
    port: keys.ports?.[0]?.target.first,
  };
}

const skippedScript = (script: string): readonly [string, string, string] => [
  `the entrypoint ${script}, which is not run`,
  "only a command",
  "If it makes the tables, give that command as --prepare.",
];

/** The application comes first: the service that uses a database, and has a published port. */
function applicationFirst(services: readonly Service[], stores: readonly string[]): Service[] {
  const score = ({ keys, dependencies, container }: Service): number => {
    const words = [...Object.keys(dependencies), ...Object.values(container.environment ?? {})]
      .join(" ")
      .split(/[^\w.-]+/);
    return (stores.some((name) => words.includes(name)) ? 2 : 0) + (keys.ports?.length ? 1 : 0);
  };
  return services.toSorted((a, b) => score(b) - score(a));
}

function entriesOfCompose(
  text: string,
  path: string,
  options: StartOptions,
): Parsed<ContainerEntries> {
  const { environment, without, overrides } = options;
  const file = new LenientFile(text, path, { environment, without, overrides });
  const services = servicesOf(file);
  const { secrets, folder: root } = file;
  const stores = services.filter((service) => {
    const { name, base, context } = containerOf(file, service, services);
    return roleOf(context === undefined ? name : "", base, false) === "store";
  });
  const servers: Entry[] = [];
  const inits: Entry[] = [];
  const jobs: { readonly entry: Entry; readonly waitsFor: number }[] = [];
  const databases = new Map<string, string>();
  const storeNames = stores.map(({ name }) => name);
  for (const service of applicationFirst(services, storeNames)) {
    const container = containerOf(file, service, services);
    const { name, base } = container;
    const warn = (...parts: readonly [string, string, string]): void =>
      file.warn(["services", name], ...parts);
    const kind = stores.includes(service) ? kindOfImage(base) : undefined;
    if (kind !== undefined && !databases.has(kind)) {
      databases.set(kind, databaseOf(kind, container));
      for (const script of initScriptsOf(container)) {
        const command = initCommandOf(kind, container, script, root);
        if (command === undefined)
          warn(
            `the script ${relative(root, script)}, which is not run`,
            "SQL for PostgreSQL or MySQL",
            "If it makes the tables, give a command for that as --prepare.",
          );
        else inits.push(jobOf(name, command, secrets));
      }
      continue;
    }
    const isOwn = !stores.includes(service) && roleOf("", base, false) === "own";
    const entry = isOwn ? entryOf(container, root, secrets) : undefined;
    if (
      entry === undefined ||
      startsOnlyPages(entry.command ?? entry.usual ?? "", join(root, entry.folder))
    ) {
      const why = entry === undefined ? "needs its image" : "only serves pages";
      warn(
        `the service ${name}, which ${why}`,
        "a server in the project's folder",
        "It is left out.",
      );
      continue;
    }
    if (entry.skipped !== undefined) warn(...skippedScript(entry.skipped));
    if (isJob(service, services) || (JOB.test(name) && !service.keys.ports?.length))
      jobs.push({
        entry: { ...entry, usual: undefined },
        waitsFor: servicesBehind(service, services).length,
      });
    // A worker shares the folder of its application, but not its usual command.
    else if (servers.some(({ folder }) => folder === entry.folder))
      servers.push({ ...entry, usual: undefined });
    else servers.push(entry);
  }
  for (const { module } of file.dotenvs.filter((spec) => isExample(spec.module)))
    file.warn([], `no copy of ${module}`, "a file of variables", "The example is used.");
  const read = file.result(null);
  if (!read.ok) return read;
  const value = {
    servers,
    jobs: [...inits, ...jobs.sort((a, b) => a.waitsFor - b.waitsFor).map(({ entry }) => entry)],
    databases: [...databases.values()],
    dotenv: file.dotenvs,
    warnings: read.warnings,
  };
  return { ok: true, value, warnings: [] };
}

const jobOf = (name: string, command: string, secrets: Secrets): Entry => ({
  name,
  folder: "",
  command: secrets.reveal(command),
  secrets: secrets.split(command).flatMap((part) => part.name ?? []),
  environment: {},
  before: [],
  names: [],
});

function entriesOfDockerfile(text: string, path: string): Parsed<ContainerEntries> {
  const context = resolve(dirname(path));
  const stage = readDockerfile(text, { context });
  // Platforms that take a Dockerfile set this variable.
  const environment = { PORT: "5000", ...stage?.environment };
  const container = stage && { ...stage, environment, name: "web", names: [], context };
  const entry = container && entryOf(container, context, new Secrets([]));
  const warnings = [entry?.skipped ?? []].flat().map((script): Diagnostic => {
    const [found, expected, advice] = skippedScript(script);
    const position = { file: path, line: 1, column: 1 };
    return { code: "E_PROGRAM", severity: "warning", position, found, expected, advice };
  });
  const value = { servers: entry ? [entry] : [], jobs: [], databases: [], warnings };
  return { ok: true, value, warnings: [] };
}

/** Undefined for a Procfile, and for any other file that describes no containers. */
export function entriesIn(
  path: string,
  options: StartOptions,
): Parsed<ContainerEntries> | undefined {
  const text = textAt(path);
  if (/\.ya?ml$/.test(path) && /^(?:services|include):\s*(?:$|[#{[])/m.test(text))
    return entriesOfCompose(text, path, options);
  if ((options.without ?? options.overrides) !== undefined)
    return failedIn(
      path,
      "no Compose file",
      "one, for --without or --override",
      "Remove the option.",
      "E_PROGRAM",
    );
  return /(?:Docker|Container)file/.test(basename(path))
    ? entriesOfDockerfile(text, path)
    : undefined;
}

/** `readCheckouts`, also for a Compose file or a Dockerfile. */
export function readStart(path: string, options: StartOptions): ReturnType<typeof readCheckouts> {
  const entries = entriesIn(path, options);
  if (entries?.ok === false) return entries;
  return readCheckouts(path, options, entries?.value);
}
