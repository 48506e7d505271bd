/** The files of `--manifests`, and the objects in them. */
import { type Dirent, readdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Parsed } from "../../core/kernel/index.js";
import {
  type DotenvSpec,
  failedIn,
  KUBERNETES_SECRET,
  keepDotenv,
  readObjects,
  secretsAmong,
  type WrittenObject,
} from "../../sim/scenario/index.js";

/** A file of a folder that kubectl would apply. */
const MANIFEST = /^(?!kustomization\.).*\.(?:ya?ml|json)$/i;

export interface Sources {
  readonly files: readonly string[];
  readonly objects: readonly WrittenObject[];
  readonly dotenv: readonly DotenvSpec[];
}

/** As `kubectl apply -f` without `-R`, it takes only the files directly in a folder. */
function filesOf(path: string): Parsed<string[]> {
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory())
    return { ok: true, value: [path], warnings: [] };
  const names = readdirSync(path).sort();
  const renderer = names.includes("Chart.yaml")
    ? "helm template"
    : names.some((name) => /^kustomization\.ya?ml$/.test(name)) && "kubectl kustomize";
  if (renderer)
    return failedIn(
      path,
      "a folder that must be rendered",
      "plain manifests",
      `Run: ${renderer} ${path} | orrery check --manifests -`,
      "E_PROGRAM",
    );
  const files = names.filter((name) => MANIFEST.test(name)).map((name) => join(path, name));
  if (files.length > 0) return { ok: true, value: files, warnings: [] };
  return failedIn(
    path,
    "no file of YAML or JSON",
    "manifests",
    "Give --manifests for each folder that has some.",
    "E_PROGRAM",
  );
}

/** The manifests at any depth below a folder. Hidden folders, packages, links and folders that cannot be listed have none. */
function manifestsBelow(folder: string): string[] {
  const own = entriesOf(folder).filter(
    (entry) => !entry.isDirectory() && MANIFEST.test(entry.name),
  );
  return [
    ...own.map(({ name }) => resolve(folder, name)),
    ...subfoldersOf(folder).flatMap(manifestsBelow),
  ];
}

function entriesOf(path: string): Dirent[] {
  try {
    return readdirSync(path, { withFileTypes: true });
  } catch {
    return [];
  }
}

const subfoldersOf = (path: string): string[] =>
  entriesOf(path)
    .filter((entry) => entry.isDirectory() && !/^\.|^node_modules$/.test(entry.name))
    .map(({ name }) => join(path, name))
    .sort();

/** The subfolders of these paths that have manifests beside the `files` that were read. */
export function skippedFolders(paths: readonly string[], files: readonly string[]): string[] {
  const read = new Set(files.map((file) => resolve(file)));
  return paths
    .flatMap(subfoldersOf)
    .filter((folder) => manifestsBelow(folder).some((file) => !read.has(file)));
}

export function readSources(paths: readonly string[]): Parsed<Sources> {
  const sources = {
    files: [] as string[],
    objects: [] as WrittenObject[],
    dotenv: [] as DotenvSpec[],
  };
  for (const path of paths) {
    const files = filesOf(path);
    if (!files.ok) return files;
    for (const file of files.value.filter((each) => !sources.files.includes(each))) {
      const objects = readObjects(file);
      if (!objects.ok) return objects;
      const secrets = secretsAmong(objects.value);
      sources.files.push(file);
      sources.objects.push(...objects.value);
      if (Object.keys(secrets).length > 0)
        sources.dotenv.push(keepDotenv(file, KUBERNETES_SECRET, secrets));
    }
  }
  return { ok: true, value: sources, warnings: [] };
}
