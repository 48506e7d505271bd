import {
  adviceOnMissing,
  describeImage,
  ImageError,
  needsArchive,
  shortNameOf,
} from "../images/index.js";
import { type ApiSpec, containerProgramOf, type PluginSpec } from "../scenario/index.js";
import type { Item } from "./item.js";

/** An image as a container uses it. */
interface Used {
  /** Its index among the programs. */
  readonly program: number;
  /** Its `USER`; undefined if the image is missing. */
  readonly user: string | undefined;
}

const repositoryOf = (short: string): string => short.replace(/(?::[^/@]*)?(?:@.*)?$/, "");

/** The most exact one comes first. */
function namesOfImage(image: string): string[] {
  const short = shortNameOf(image);
  return [short, shortNameOf(short.replace(/@.*/, "")), repositoryOf(short)];
}

/** Whether a name of `--image` is that of an image, a workload or a container of these objects, even if that does not run. */
export function mayMeanContainer(name: string, objects: readonly { value: unknown }[]): boolean {
  return objects.some(({ value }) => {
    const text = JSON.stringify(value) ?? "";
    const images = [...text.matchAll(/"image":"([^"]+)"/g)].map(([, image = ""]) => image);
    const isOwner = images.length > 0 && text.includes(`"name":${JSON.stringify(name)}`);
    return isOwner || images.flatMap(namesOfImage).includes(name);
  });
}

type Table = NonNullable<ApiSpec["images"]>;

/** Chooses as {@link Images.of} does, for a pod that is made during a run. */
export function imageIn(
  table: Table | undefined,
  image: string,
  owners: readonly string[],
): Used | undefined {
  const at = (map: Table["given"] = {}, name: string): Used[] =>
    Object.hasOwn(map, name) ? [map[name] as Used] : [];
  const names = [...namesOfImage(image), ...owners.toReversed()];
  return [
    ...names.flatMap((name) => at(table?.given, name)),
    ...at(table?.found, shortNameOf(image)),
  ][0];
}

/** The images of all containers. Each is one program of the scenario. */
export class Images {
  readonly programs: PluginSpec[] = [];
  /** All names by which `--image` could have meant a container. */
  readonly names = new Set<string>();
  readonly #files: ReadonlyMap<string, string>;
  readonly #used = new Map<string, Used>();
  readonly #table: Table = { given: {}, found: {} };

  /** @param files - by the name of an image, a workload or a container */
  constructor(files: Readonly<Record<string, string>>) {
    this.#files = new Map(Object.entries(files).map(([name, file]) => [shortNameOf(name), file]));
  }

  /** Whether some image has come from an engine. */
  get hasFound(): boolean {
    return Object.keys(this.#table.found).length > 0;
  }

  /** After a typing error, the engine's image would be tested in place of the file. */
  get unusedNames(): string[] {
    return [...this.#files.keys()].filter((name) => !this.names.has(name));
  }

  /** All images, also those of `--image` that no container has yet. @param item - gets the mistakes of those */
  tableFor(item: Item): Table {
    for (const [name, file] of this.#files) {
      if (Object.hasOwn(this.#table.given, name)) continue;
      const { program, user = "" } = this.#add(item, name, repositoryOf(name), file);
      this.#table.given[name] = { program, user };
    }
    return this.#table;
  }

  /** @param owners - the names of its workload and its container */
  of(item: Item, owners: readonly string[]): Used {
    const image = item.text();
    const short = shortNameOf(image);
    const names = [...namesOfImage(image), ...owners.toReversed()];
    for (const name of names) this.names.add(name);
    const given = names.find((name) => this.#files.has(name));
    const file = this.#files.get(given ?? "");
    const key = `${short} ${file}`;
    const used = this.#used.getOrInsertComputed(key, () =>
      this.#add(item, image, repositoryOf(short), file),
    );
    this.#table[given ? "given" : "found"][given ?? short] = {
      program: used.program,
      user: used.user ?? "",
    };
    return used;
  }

  #add(item: Item, image: string, repository: string, file: string | undefined): Used {
    const program = this.programs.length;
    const stem = repository.replace(/.*\//, "").replace(/[^\w-]/g, "_") || "image";
    const isTaken = this.programs.some(({ container }) => container?.name === stem);
    const container = {
      name: isTaken ? `${stem}-${program + 1}` : stem,
      image,
      ...(file && { file }),
    };
    try {
      const { id, settings } = image === "" ? { id: "", settings: {} } : describeImage(container);
      this.programs.push(containerProgramOf(container, id));
      return { program, user: settings.User ?? "" };
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      const advice = needsArchive(container, error) ? adviceOnMissing(image) : error.advice;
      item.refuse(error.found, error.expected, advice);
      this.programs.push(containerProgramOf(container, ""));
      return { program, user: undefined };
    }
  }
}
