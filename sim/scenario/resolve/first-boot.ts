import { createHash } from "node:crypto";
import { FLATCAR_UPDATE_CONF } from "../../../core/host/index.js";
import type { FilesDir } from "../../../core/models/butane/index.js";
import { fromUtf8 } from "../../../core/models/cloudconfig/index.js";
import {
  type FirstBoot,
  fedoraImage,
  flatcarImage,
  type IgnitionConfig,
  type Image,
  type Network,
  provision,
  UNITS,
} from "../../../core/models/ignition/index.js";
import { parseEnvironmentFile } from "../../../core/models/systemd/index.js";
import type { ReadFile } from "../yaml/include.js";
import { FILE_BYTES_MAX } from "../yaml/text.js";

/** What servers answer, by URL: contents, an HTTP status, or nothing. */
export type Sources = ReadonlyMap<string, ReturnType<Network["fetch"]>>;

/** Runs Ignition on a new host of an OS. Other systems than Flatcar are taken to have the files of Fedora CoreOS. */
export function provisionHost(
  config: IgnitionConfig,
  os: { readonly family: string; readonly version?: string | undefined },
  sources: Sources = new Map(),
  additions: readonly IgnitionConfig[] = [],
): ReturnType<typeof provision> & { readonly image: Image } {
  const network: Network = {
    fetch: (url) => sources.get(url),
    digest: (algorithm, bytes) =>
      createHash(algorithm).update(Uint8Array.from(bytes)).digest("hex"),
  };
  const stock = os.family === "flatcar" ? flatcarImage(os.version) : fedoraImage();
  const image =
    os.family === "fedora-coreos" ? stock : { ...stock, fixedRoot: null, unmountable: new Map() };
  return { ...provision(config, image, network, additions), image };
}

/** Returns a folder as Butane's `--files-dir`. Files may be binary. */
export function filesDirOf(readFile: ReadFile, folder = "."): FilesDir {
  return {
    read(path) {
      const read = readFile(`${folder}/${path}`);
      if (!read.ok) return `open ${path}: ${read.reason}`;
      if (read.bytes.length <= FILE_BYTES_MAX) return { text: fromUtf8([...read.bytes]) };
      return `open ${path}: Orrery reads at most ${FILE_BYTES_MAX} bytes of a file`;
    },
    list: (path) =>
      readFile.list?.(`${folder}/${path}`) ?? `open ${path}: folders cannot be read here`,
  };
}

/** Returns the unit files and drop-ins that Ignition has written. */
export function unitsOfFirstBoot({
  files,
}: FirstBoot): { unit: string; path: string; text: string }[] {
  return Object.entries(files).flatMap(([path, text]) => {
    const unit = /^([^/]+?\.[a-z]+)(?:\.d\/[^/]+\.conf)?$/.exec(path.replace(`${UNITS}/`, ""))?.[1];
    return unit === undefined ? [] : [{ unit, path, text }];
  });
}

/** Returns locksmithd's and update_engine's variables as Ignition has set them: in update.conf, or else in a drop-in. */
export function updateVariables(firstBoot: FirstBoot | undefined): ReadonlyMap<string, string> {
  if (firstBoot === undefined) return new Map();
  const dropIns = unitsOfFirstBoot(firstBoot).filter(({ unit }) => unit === "locksmithd.service");
  const assignments = dropIns.flatMap(({ text }) =>
    [...text.matchAll(/^\s*Environment=(.*)/gm)].flatMap(
      ([, line = ""]) => line.match(/"[^"]*"|\S+/g) ?? [],
    ),
  );
  const lines = assignments.map((assignment) => assignment.replace(/^"(.*)"$/, "$1"));
  return new Map(
    parseEnvironmentFile([...lines, firstBoot.files[FLATCAR_UPDATE_CONF] ?? ""].join("\n")),
  );
}
