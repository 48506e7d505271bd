/** The changes of a Compose file that real Docker and the reader of two versions both judge. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildImage } from "../../../sim/images/testing.js";

/** What `docker compose up` does with the second file. */
export interface Effect {
  /** The services that it starts. */
  readonly started: readonly string[];
  /** By the path of each volume of `web`, where the first version had that volume, or `new`. */
  readonly volumes: Readonly<Record<string, string>>;
}

type Services = Readonly<Record<string, object>>;

/** By the name of an image, the volumes that it declares. Only `plain:1` and `alias:1` have the same content. */
const IMAGES = {
  "plain:1": [],
  "alias:1": [],
  "plain:2": [],
  "data:1": ["/data"],
  "data:2": ["/data"],
  "srv:1": ["/srv"],
} as const;

const NAMED = { volumes: ["one:/data"] };
const ANONYMOUS = { volumes: ["/data"] };
const NEXT = { image: "plain:2" };
const job = { image: "plain:1", command: "web" };
const afterJob = { depends_on: { job: { condition: "service_completed_successfully" } } };

/** The keys that each version adds to `web` and `store`, and further services. */
export const CHANGES: Readonly<Record<string, readonly [Services, Services]>> = {
  nothing: [{}, {}],
  image: [{}, { web: NEXT }],
  tag: [{}, { web: { image: "alias:1" } }],
  variable: [{}, { web: { environment: { A: "1" } } }],
  "form-of-variables": [
    { web: { environment: ["B=2", "A=1"] } },
    { web: { environment: { A: "1", B: "2" } } },
  ],
  restart: [{}, { web: { restart: "always" } }],
  label: [{}, { web: { labels: { a: "1" } } }],
  "depends-on": [{}, { web: { depends_on: [] } }],
  dependency: [{}, { store: NEXT }],
  "dependency-with-restart": [
    { web: { depends_on: { store: { condition: "service_started", restart: true } } } },
    {
      web: { depends_on: { store: { condition: "service_started", restart: true } } },
      store: NEXT,
    },
  ],
  added: [{}, { cache: { image: "plain:1", command: "db" } }],
  job: [
    { job, web: afterJob },
    { job, web: { ...afterJob, ...NEXT } },
  ],
  named: [{ web: NAMED }, { web: { ...NAMED, ...NEXT } }],
  renamed: [{ web: NAMED }, { web: { volumes: ["two:/data"] } }],
  moved: [{ web: NAMED }, { web: { volumes: ["one:/srv"] } }],
  anonymous: [{ web: ANONYMOUS }, { web: { ...ANONYMOUS, ...NEXT } }],
  "anonymous-dropped": [{ web: ANONYMOUS }, { web: NEXT }],
  "named-to-anonymous": [{ web: NAMED }, { web: ANONYMOUS }],
  "anonymous-to-named": [{ web: ANONYMOUS }, { web: NAMED }],
  declared: [{ web: { image: "data:1" } }, { web: { image: "data:2" } }],
  "declared-elsewhere": [{ web: { image: "data:1" } }, { web: { image: "srv:1" } }],
  "named-to-declared": [{ web: { image: "data:1", ...NAMED } }, { web: { image: "data:2" } }],
};

/** Writes both versions, and returns their paths. */
export function writeChange(folder: string, name: string): string[] {
  return (CHANGES[name] ?? []).map((own, version) => {
    const base = { image: "plain:1", command: "db" };
    const services = {
      ...own,
      web: { ...base, depends_on: ["store"], ...own.web },
      store: { ...base, ...own.store },
    };
    const path = join(folder, `${name}.${version}.yaml`);
    writeFileSync(path, JSON.stringify({ name, services, volumes: { one: {}, two: {} } }));
    return path;
  });
}

/** Returns the archives by the names of their images. @param program - the path of the compiled `app.c` */
export async function writeImages(
  folder: string,
  program: string,
): Promise<Record<string, string>> {
  const archives: Record<string, string> = {};
  for (const [name, declared] of Object.entries(IMAGES)) {
    const files = {
      "/app": { content: readFileSync(program) },
      "/data": {},
      "/version": name.replace("alias", "plain"),
    };
    const Volumes = Object.fromEntries(declared.map((path) => [path, {}]));
    const archive = join(folder, `${name.replace(":", "-")}.tar`);
    await buildImage(archive, {
      name,
      layers: [files],
      settings: { Entrypoint: ["/app"], Volumes },
    });
    archives[name] = archive;
  }
  return archives;
}

/** @param mounts - of `web` in each version: the names of its volumes by their paths */
export function effectOf(
  started: readonly string[],
  mounts: readonly Record<string, string>[],
): Effect {
  const [before = [], after = []] = mounts.map((each) => Object.entries(each).sort());
  const formerPath = (volume: string): string =>
    before.find(([, each]) => each === volume)?.[0] ?? "new";
  return {
    started: started.toSorted(),
    volumes: Object.fromEntries(after.map(([path, volume]) => [path, formerPath(volume)])),
  };
}
