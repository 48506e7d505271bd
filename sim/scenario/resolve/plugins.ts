import { createHash } from "node:crypto";
import { dirname, isAbsolute, join, sep } from "node:path";
import { isExecutable } from "../executables.js";
import { RULES } from "../program-rules.js";
import type { PluginSpec, Scenario } from "../scenario.js";
import type { ContainerSpec } from "../schema/programs.js";
import type { RawScenario } from "../schema/schema.js";
import type { Path } from "../yaml/document.js";
import type { Includes } from "../yaml/include.js";
import { programOfImage } from "./containers.js";

/** Describes the module at `path`, whose content is `text`. Its line ends don't count, because checkouts change them. */
export function pluginSpecOf(path: string, text: string): PluginSpec {
  const hash = createHash("sha256").update(text.replaceAll("\r\n", "\n")).digest("hex");
  return { module: path.replaceAll(sep, "/"), hash };
}

/** Its module ends in its name, by which units start it, and is never taken for a real folder. */
export function containerProgramOf(container: ContainerSpec, imageId: string): PluginSpec {
  return { module: `container:/${container.name}`, hash: imageId, engine: "native", container };
}

/** Returns the image of `containers` that a program stands for, if it does. */
export const imageOfProgram = (
  { containers }: Scenario,
  name: string | undefined,
): string | undefined =>
  containers?.images.find(({ program }) => program !== undefined && program === name)?.name;

/** Changes the paths of the real files that a container names. */
export function withRealPaths(
  container: ContainerSpec,
  moved: (path: string) => string,
): ContainerSpec {
  const { file, volumes } = container;
  return {
    ...container,
    ...(file && { file: moved(file) }),
    ...(volumes && {
      volumes: volumes.map((each) =>
        each.type === "bind" ? { ...each, source: moved(each.source) } : each,
      ),
    }),
  };
}

/** Reads the modules of a scenario's plugins and programs, without running them. `file` is the scenario's path. */
export function resolvePlugins(
  raw: RawScenario,
  includes: Includes,
  file: string,
): Pick<Scenario, "plugins" | "programs" | "programRules" | "fileSystem"> {
  const names = new Set<string>();
  const readContainer = (at: Path, entry: ContainerSpec, nameAt: Path = at): PluginSpec[] => {
    if (names.has(entry.name)) includes.duplicate(nameAt, entry.name);
    names.add(entry.name);
    const container = withRealPaths(entry, (path) =>
      isAbsolute(path) ? path : join(dirname(file), path),
    );
    const id = includes.imageId([...at, entry.file === undefined ? "image" : "file"], container);
    return id === null ? [] : [containerProgramOf(container, id)];
  };
  const images = Object.entries(raw.containers?.images ?? {}).flatMap(([image, { file }]) =>
    file === undefined
      ? []
      : readContainer(["containers", "images", image], {
          name: programOfImage(image),
          image,
          file,
        }),
  );
  const read = (key: "plugins" | "programs") => {
    const specs = raw[key].flatMap((entry, i): PluginSpec | PluginSpec[] => {
      if (typeof entry !== "string") return readContainer([key, i], entry, [key, i, "name"]);
      const text = includes.file([key, i], entry);
      if (text === null) return [];
      const spec = pluginSpecOf(join(dirname(file), entry), text);
      return key === "programs" && isExecutable(spec.module) ? { ...spec, engine: "native" } : spec;
    });
    if (key === "programs") specs.push(...images);
    return specs.length === 0 ? {} : { [key]: specs };
  };
  const modules: ReturnType<typeof resolvePlugins> = {
    ...read("plugins"),
    ...read("programs"),
    ...(raw.file_system && { fileSystem: raw.file_system }),
  };
  return "programs" in modules ? { ...modules, programRules: RULES } : modules;
}

/** The same for the module of the built-in client. */
export function clientSpecOf(
  name: string,
  includes: Includes,
  file: string,
): PluginSpec | undefined {
  const text = includes.file(["workload", "client"], name);
  return text === null ? undefined : pluginSpecOf(join(dirname(file), name), text);
}
