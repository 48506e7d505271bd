/** Reads two versions of a Compose project, and finds the containers that `docker compose up` creates for the second. */
import { existsSync, statSync } from "node:fs";
import { basename, dirname, join, posix, relative } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Diagnostic, Parsed } from "../../core/kernel/index.js";
import { printable } from "../../core/view/index.js";
import { describeImage, shortNameOf } from "../../sim/images/index.js";
import { ANONYMOUS_VOLUME } from "../../sim/runs/index.js";
import {
  type ContainerSpec,
  containerProgramOf,
  failedIn,
  jobsOf,
  type NextVersion,
  secretsOf,
  withNextSecrets,
} from "../../sim/scenario/index.js";
import type { ComposeOptions } from "./file.js";
import { UNTESTED } from "./keys.js";
import type { Mount } from "./mounts.js";
import { DEFAULT_NAMES } from "./overrides.js";
import { type ComposeProject, type Container, readCompose } from "./project.js";

export interface ComposeVersions extends ComposeProject {
  readonly upgrade?: {
    /** Its drop-ins are added once all programs are known. */
    readonly version: NextVersion;
    /** The containers that are new or have changed, and the jobs. */
    readonly created: readonly Container[];
  };
}

const specOf = ({ program }: Container): ContainerSpec => program.container as ContainerSpec;

/**
 * Gives each anonymous volume a name, also those that the image declares. A new container gets whatever its predecessor had mounted at
 * such a path (`buildContainerMountOptions` in Compose 2).
 */
export function withLastingVolumes(
  { volumes = [] }: ContainerSpec,
  declared: readonly string[],
  inherited: readonly Mount[],
): Mount[] {
  const isAnonymous = (mount: Mount): boolean =>
    mount.type === "volume" && mount.source.startsWith(ANONYMOUS_VOLUME);
  const named = volumes.filter((mount) => !isAnonymous(mount));
  const targets = [...volumes.filter(isAnonymous).map(({ target }) => target), ...declared];
  const anonymous = [...new Set(targets.map((target) => posix.resolve(target)))]
    .filter((target) => named.every((mount) => mount.target !== target))
    .map((target): Mount => {
      const source = ANONYMOUS_VOLUME + target.slice(-100).replace(/\W/g, "-");
      const former = inherited.find((mount) => mount.target === target && mount.type !== "tmpfs");
      return former ?? { type: "volume", source, target };
    });
  return [...named, ...anonymous];
}

/** @param suffix - of the name of its program, which differs between the versions */
function asVersion(container: Container, suffix: string, former?: Container): Container {
  const spec = specOf(container);
  const declared = Object.keys(describeImage(spec).settings.Volumes ?? {});
  const volumes = withLastingVolumes(spec, declared, (former && specOf(former).volumes) ?? []);
  const own = { ...spec, name: spec.name + suffix, volumes };
  return { ...container, program: containerProgramOf(own, container.program.hash) };
}

/** No run needs these keys, but Compose replaces a container if one changes. */
const HASHED = new Set(["annotations", "expose", "labels", "logging", ...UNTESTED]);

/** What Compose hashes. `depends_on` is no part of it, and the names contain that of the folder. */
function settingsOf(container: Container, project: ComposeProject): unknown {
  const { service, program, args, keys } = container;
  const secrets = secretsOf({ procfile: { hosts: [], folders: [], dotenv: project.dotenv } });
  const hashed = Object.fromEntries(Object.entries(keys).filter(([key]) => HASHED.has(key)));
  const all = [{ ...service, needs: [], names: [] }, program.hash, specOf(container), args, hashed];
  return JSON.parse(JSON.stringify(all), (key, value) =>
    key === "file" ? undefined : typeof value === "string" ? secrets.reveal(value) : value,
  );
}

/** A folder stands for a second checkout, with its own file and overrides. */
function filesOfNext(
  path: string,
  given: string,
  overrides: readonly string[],
): { file: string; overrides: readonly string[]; missing: readonly string[] } {
  if (!statSync(given, { throwIfNoEntry: false })?.isDirectory())
    return { file: given, overrides, missing: [] };
  const names = [basename(path), ...DEFAULT_NAMES].map((name) => join(given, name));
  const own = overrides.map((each) => join(given, relative(dirname(path), each)));
  return {
    file: names.find((each) => existsSync(each)) ?? join(given, basename(path)),
    overrides: own.filter((each) => existsSync(each)),
    missing: own.filter((each) => !existsSync(each)),
  };
}

/** Only one of two versions may have a name, so neither reading can refuse it. @param names - those of both versions */
export const warningsOnWithout = (
  without: readonly string[] | undefined,
  names: readonly string[],
  file: string,
): Diagnostic[] =>
  (without ?? [])
    .filter((name) => !names.includes(name))
    .map((name) => ({
      code: "E_PROGRAM",
      severity: "warning",
      position: { file, line: 1, column: 1 },
      found: printable(`nothing named ${name} to leave out`),
      expected: "a name that one of the two versions has",
      advice: "Correct --without.",
    }));

export function readComposeVersions(
  path: string,
  options: ComposeOptions,
): Parsed<ComposeVersions> {
  const { upgradeTo, rollback = true, images = {} } = options;
  const first = readCompose(path, options);
  if (!first.ok || upgradeTo === undefined) return first;
  const { file, overrides, missing } = filesOfNext(path, upgradeTo, options.overrides ?? []);
  const second = readCompose(file, { ...options, overrides });
  if (!second.ok) return second;
  const [old, next] = [first.value, second.value];
  const specs = [...old.containers, ...next.containers].map(specOf);
  // After a typing error, the engine's image would be tested in place of the file.
  const [unused] =
    Object.entries(images).find(([, archive]) => specs.every((each) => each.file !== archive)) ??
    [];
  if (unused !== undefined) {
    const known = [...new Set(specs.map(({ image }) => shortNameOf(image)))].join(" or ");
    return failedIn(file, `no use for the image ${unused}`, known, "Correct --image.", "E_PROGRAM");
  }
  const formerOf = ({ service }: Container, all = old.containers): Container | undefined =>
    all.find((each) => each.service.host === service.host);
  const isEdited = (container: Container): boolean => {
    const former = formerOf(container);
    return !former || !isDeepStrictEqual(settingsOf(former, old), settingsOf(container, next));
  };
  const edited = next.containers.filter(isEdited).map(({ service }) => service);
  // Compose only restarts a container whose `depends_on` says so. Here it is replaced too.
  const isChanged = ({ service, keys }: Container): boolean =>
    edited.includes(service) ||
    Object.entries(keys.depends_on ?? {}).some(
      ([name, { restart }]) =>
        restart && edited.some(({ names }) => names.includes(name.toLowerCase())),
    );
  const services = next.containers.map(({ service }) => service);
  const hosts = services.map(({ host }) => host);
  const differs = next.containers.some(isChanged) || hosts.length !== old.containers.length;
  const containers = old.containers.map((each) => asVersion(each, ""));
  const [created, dotenv] = withNextSecrets(
    next.containers
      .filter(
        (each) => isChanged(each) || (differs && jobsOf({ services }).includes(each.service.host)),
      )
      .map((each) => asVersion(each, "-next", formerOf(each, containers))),
    next.dotenv,
  );
  // Git often ignores an override, so a new checkout lacks it although the deploy would have it.
  const gaps = missing.map(
    (each) =>
      `the next version ran without ${each}, which is missing; copy that of the first version, or give it only the line "services: {}"`,
  );
  const version = {
    hosts,
    folders: [dirname(file)],
    services,
    units: {},
    rollback,
    ...(gaps.length > 0 && { gaps }),
  };
  return {
    ok: true,
    value: {
      ...old,
      containers,
      dotenv: [...old.dotenv, ...dotenv],
      startMs: Math.max(old.startMs, next.startMs),
      upgrade: { version, created },
    },
    warnings: [
      ...first.warnings,
      ...second.warnings,
      ...warningsOnWithout(options.without, [...old.names, ...next.names], file),
    ],
  };
}
