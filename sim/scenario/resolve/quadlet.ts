/**
 * podman's generator, which turns the files in /etc/containers/systemd into services (podman-systemd.unit(5), podman 5).
 * A command gets only the flags that the model of a host reads.
 */

import { posix } from "node:path";
import { shortImageName } from "../../../core/models/container/index.js";
import { type FirstBoot, UNITS, UNKNOWN_CONTENTS } from "../../../core/models/ignition/index.js";
import { parseUnitFile, type UnitOption } from "../../../core/models/systemd/index.js";
import { CONTAINER_KEYS, flagOfKey, QUADLET_TYPES, quadletAt } from "./quadlet-format.js";
import { asSystemService, hindranceOf, userUnitsOf } from "./user-services.js";

/** A reason why the generator makes no service. */
export interface QuadletFault {
  /** The quadlet or one of its drop-ins. */
  readonly path: string;
  readonly line: number;
  readonly kind: "unknown-key" | "missing-key" | "missing-quadlet";
  /** Of the key or the other quadlet. */
  readonly name: string;
}

/** A quadlet, and the service that it stands for. */
export interface Quadlet {
  readonly path: string;
  readonly unit: string;
  readonly text: string;
  /** The links that `[Install]` asks for, relative to a folder of units. */
  readonly links: readonly string[];
  /** Whether it is for a user's systemd. */
  readonly isRootless: boolean;
  readonly faults: readonly QuadletFault[];
}

type Files = Readonly<Record<string, string>>;
type Option = UnitOption & { readonly path: string };

/** A quadlet with its drop-ins. */
class Source {
  readonly path: string;
  readonly name: string;
  readonly stem: string;
  readonly section: string;
  readonly suffix: string;
  readonly options: readonly Option[];

  /** @param realImages - those whose code runs */
  constructor(
    path: string,
    files: Files,
    readonly realImages: readonly string[],
  ) {
    const { base, name, ext } = posix.parse(path);
    const type = QUADLET_TYPES[ext.slice(1)];
    this.path = path;
    this.name = base;
    this.stem = name;
    this.section = type?.section ?? "";
    this.suffix = type?.suffix ?? "";
    this.options = [path, ...dropInsOf(path, files)].flatMap((file) =>
      parseUnitFile(files[file] ?? "", base).options.map((option) => ({ ...option, path: file })),
    );
  }

  /** The assignments of a key after the last empty one, which resets it. */
  all(key: string, section = this.section): Option[] {
    const all = this.options.filter((each) => each.section === section && each.key === key);
    return all.slice(all.findLastIndex(({ value }) => value === "") + 1);
  }

  values(key: string, section = this.section): string[] {
    return this.all(key, section).map(({ value }) => value);
  }

  last(key: string, section = this.section): string | undefined {
    return this.values(key, section).at(-1);
  }

  get unit(): string {
    return `${this.last("ServiceName") ?? this.stem + this.suffix}.service`;
  }
}

/** `a-b.container` reads `container.d`, `a-.container.d` and `a-b.container.d`. Of equal names, the last counts. */
function dropInsOf(path: string, files: Files): string[] {
  const { dir, name, ext } = posix.parse(path);
  const prefixes = [...name.matchAll(/[-@]/g)].map(({ index }) => name.slice(0, index + 1) + ext);
  const byName = new Map<string, string>();
  for (const folder of [ext.slice(1), ...prefixes, name + ext]) {
    for (const file of Object.keys(files)) {
      if (file.endsWith(".conf") && posix.dirname(file) === posix.join(dir, `${folder}.d`))
        byName.set(posix.basename(file), file);
    }
  }
  return [...byName.keys()].sort().flatMap((file) => byName.get(file) ?? []);
}

/** Converts the quadlets among some files, by default those in podman's folders. Remote ones with unknown contents are left out. */
export function readQuadlets(
  files: Files,
  paths = Object.keys(files).filter((path) => quadletAt(path)?.isDropIn === false),
  realImages: readonly string[] = [],
): Quadlet[] {
  const sources = paths.map((path) => new Source(path, files, realImages));
  const isRootless = ({ path }: Source) => quadletAt(path)?.isRootless === true;
  return sources
    .filter(({ path }) => !files[path]?.includes(UNKNOWN_CONTENTS))
    .map((source) => {
      const peers = sources.filter((other) => isRootless(other) === isRootless(source));
      const others = new Map(peers.map((other) => [other.name, other]));
      return {
        path: source.path,
        unit: source.unit,
        text: serviceOf(source, others),
        links: linksOf(source),
        isRootless: isRootless(source),
        faults: faultsOf(source, others),
      };
    });
}

/** Adds the services of quadlets, and those of users who linger. A unit or a mask of the same name takes precedence, as it does over a generator. */
export function withQuadlets(
  firstBoot: FirstBoot,
  realImages: readonly string[] = [],
): FirstBoot & { quadlets: Quadlet[] } {
  const files = { ...firstBoot.files };
  const links = { ...firstBoot.links };
  // An instance is a link to its template.
  const linked = Object.entries(links).flatMap(([path, target]) => {
    const text = files[target];
    return text === undefined ? [] : [[path, text] as const];
  });
  const quadlets = readQuadlets({ ...files, ...Object.fromEntries(linked) }, undefined, realImages);
  const valid = quadlets.filter(({ faults }) => faults.length === 0);
  const ofUsers = [...userUnitsOf(firstBoot), ...valid.filter(({ isRootless }) => isRootless)]
    .filter((service) => hindranceOf(service, firstBoot) === null)
    .map(asSystemService);
  const ofRoot = valid.filter(({ isRootless }) => !isRootless);
  for (const { unit, text, links: wanted } of [...ofRoot, ...ofUsers]) {
    const path = `${UNITS}/${unit}`;
    if (links[path] === undefined) files[path] ??= text;
    for (const link of wanted) links[`${UNITS}/${link}`] ??= path;
  }
  return { ...firstBoot, files, links, quadlets };
}

type Others = ReadonlyMap<string, Source>;

/** The keys that can name another quadlet, and where in the value. */
const REFERENCES = {
  Image: /^([^/]+\.(?:image|build))$/,
  Network: /^([^:/]+\.(?:network|container))(?::|$)/,
  Volume: /^([^:/]+\.volume):/,
  Mount: /\b(?:source|src)=([^,/]+\.(?:volume|image))(?:,|$)/,
  Pod: /^(.+\.pod)$/,
} as const;

function referencesOf(source: Source): (Option & { name: string })[] {
  return Object.entries(REFERENCES).flatMap(([key, pattern]) =>
    source.all(key).flatMap((option) => {
      const name = pattern.exec(option.value)?.[1];
      return name === undefined ? [] : { ...option, name };
    }),
  );
}

function faultsOf(source: Source, others: Others): QuadletFault[] {
  const faults: QuadletFault[] = [];
  if (source.section === "Container") {
    for (const { section, key, path, line } of source.options) {
      if (section === "Container" && !CONTAINER_KEYS.has(key))
        faults.push({ path, line, kind: "unknown-key", name: key });
    }
    if ((source.last("Image") ?? source.last("Rootfs")) === undefined)
      faults.push({ path: source.path, line: 1, kind: "missing-key", name: "Image" });
  }
  for (const { name, path, line } of referencesOf(source)) {
    if (!others.has(name)) faults.push({ path, line, kind: "missing-quadlet", name });
  }
  return faults;
}

/** Splits at spaces, and keeps quotes for systemd. */
const wordsOf = (value: string): string[] =>
  value.match(/(?:"(?:\\.|[^"\\])*"|'[^']*'|\S)+/g) ?? [];

const isTrue = (value = ""): boolean => /^(?:1|yes|true|on)$/i.test(value);

function linksOf(source: Source): string[] {
  const words = (key: string) => source.values(key, "Install").flatMap(wordsOf);
  const unit = source.unit.replace("@.", `@${source.last("DefaultInstance", "Install") ?? ""}.`);
  if (unit.includes("@.")) return [];
  return [
    ...words("Alias"),
    ...words("WantedBy").map((target) => `${target}.wants/${unit}`),
    ...words("RequiredBy").map((target) => `${target}.requires/${unit}`),
  ];
}

function serviceOf(source: Source, others: Others): string {
  const own = (section: string) =>
    source.options
      .filter((option) => option.section === section)
      .map(({ key, value }) => `${key}=${value}`);
  const needed = referencesOf(source).flatMap(({ name }) => others.get(name)?.unit ?? []);
  const inPod = [...others.values()].filter(
    (other) => other.last("Pod") === source.name && isTrue(other.last("StartWithPod") ?? "true"),
  );
  const waits = isTrue(source.last("DefaultDependencies", "Quadlet") ?? "true");
  return [
    "[Unit]",
    ...(waits ? ["Wants=network-online.target", "After=network-online.target"] : []),
    ...own("Unit").map((line) =>
      line.replace(/[^\s=]+/g, (word) => others.get(word)?.unit ?? word),
    ),
    ...needed.flatMap((unit) => [`Requires=${unit}`, `After=${unit}`]),
    ...inPod.map(({ unit }) => `Wants=${unit}`),
    "[Service]",
    ...own("Service"),
    ...commandsOf(source, others),
    "",
  ].join("\n");
}

const PODMAN = "/usr/bin/podman";

function commandsOf(source: Source, others: Others): string[] {
  const isOneshot = source.last("Type", "Service") === "oneshot";
  const type = isOneshot ? [] : ["Type=notify", "NotifyAccess=all"];
  if (source.section === "Pod") return [...type, `ExecStart=${PODMAN} pod start systemd-%N`];
  if (source.section === "Kube")
    return [...type, `ExecStart=${PODMAN} kube play ${source.last("Yaml") ?? ""}`];
  if (source.section !== "Container") {
    const verb = `${source.section.toLowerCase()} create`;
    return ["Type=oneshot", "RemainAfterExit=yes", `ExecStart=${PODMAN} ${verb} systemd-%N`];
  }
  const name =
    source.last("ContainerName") ?? (source.stem.includes("@") ? "systemd-%p_%i" : "systemd-%N");
  const notifies = isTrue(source.last("Notify")) || source.last("Notify") === "healthy";
  const detach = isOneshot ? "" : `-d --sdnotify=${notifies ? "container" : "conmon"} `;
  return [
    ...type,
    `ExecStart=${PODMAN} run --name ${name} --replace --rm ${detach}${argumentsOf(source, others).join(" ")}`,
    // The generator writes `rm -f`, which in podman, unlike in docker, begins with such a stop.
    `ExecStop=${PODMAN} stop -i ${name}`,
    `ExecStopPost=-${PODMAN} rm -v -f -i ${name}`,
  ];
}

function argumentsOf(source: Source, others: Others): string[] {
  const flag = (name: string, values: readonly string[]) =>
    values.map((value) => `--${name} ${wordsOf(value).length > 1 ? `"${value}"` : value}`);
  const beside = (path: string) =>
    /^["/%$]/.test(path) ? path : posix.join(posix.dirname(source.path), path);
  const image = source.last("Image") ?? source.last("Rootfs") ?? "";
  const made = others.get(image);
  const name = made?.last("ImageTag") ?? made?.last("Image") ?? image;
  const isReal = source.realImages.map(shortImageName).includes(shortImageName(name));
  const pod = others.get(source.last("Pod") ?? "");
  const shared = (key: string) => [...(pod?.values(key) ?? []), ...source.values(key)];
  const volumes = shared("Volume").map((each) => (each.startsWith(".") ? beside(each) : each));
  // It is a program, or a JSON array of a program and arguments.
  const entrypoint = source.last("Entrypoint") ?? "";
  const [program, ...first] = entrypoint.match(/"(?:\\.|[^"\\])*"|^[^["].*/g) ?? [];
  return [
    ...flag("env", source.values("Environment").flatMap(wordsOf)),
    ...flag("env-file", source.values("EnvironmentFile").flatMap(wordsOf).map(beside)),
    ...(isTrue(source.last("EnvironmentHost")) ? ["--env-host"] : []),
    ...flag("volume", volumes),
    ...flag("mount", source.values("Mount")),
    ...flag("network", shared("Network")),
    ...flag("publish", shared("PublishPort")),
    ...flag("workdir", source.values("WorkingDir")),
    ...flag("entrypoint", program === undefined ? [] : [program]),
    ...source.values("PodmanArgs"),
    ...(isReal ? furtherFlagsOf(source) : []),
    name,
    ...first,
    ...source.values("Exec").slice(-1),
  ];
}

/** A real container gets a flag for every key, so that the host either applies it or names it as untested. */
function furtherFlagsOf(source: Source): string[] {
  const user = [source.last("User"), source.last("Group")].join(":").replace(/:$/, "");
  return [...CONTAINER_KEYS].flatMap((key) => {
    const flag = flagOfKey(key);
    if (flag === null) return [];
    return source.values(key).map((value) => {
      const given = key === "User" ? user : key === "RunInit" ? isTrue(value) : value;
      return JSON.stringify(`--${flag}=${given}`);
    });
  });
}
