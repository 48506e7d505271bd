import * as z from "zod";
import { parseVersion } from "../../../core/models/update/index.js";
import {
  type Arch,
  FLATCAR_APP_ID,
  type ReleaseSpec,
} from "../../../core/operate/update-server/index.js";
import { type Element, parseXml, writeElement } from "../../protocols/etcd/index.js";
import { fields, read } from "../../protocols/web/index.js";

/** The processors for which Flatcar is built, as a request names them. */
export const BOARDS: Readonly<Partial<Record<Arch, readonly [arch: string, board: string]>>> = {
  amd64: ["x64", "amd64-usr"],
  aarch64: ["arm", "arm64-usr"],
};

/** Asks what follows `version`. */
export interface Check {
  readonly track: string;
  readonly arch: Arch;
  readonly version: string;
  readonly machineId: string;
  /** Only a server is told which releases are floors, and only a host gets the URL of a floor. */
  readonly as: "server" | "host";
}

/** The first release of a reply. */
export interface Offer {
  readonly release: Pick<
    ReleaseSpec,
    "version" | "url" | "filename" | "sizeBytes" | "sha1" | "sha256" | "extraFiles"
  >;
  /** Null if it is no floor. */
  readonly floorReason: string | null;
  /** The upstream channel points to it. */
  readonly isTarget: boolean;
}

/** Nebraska recognises another server by this version of the updater. */
const SYNCER = "CoreOSUpdateEngine-0.1.0.0";

/** Writes the body of a request. */
export function writeCheck({ track, arch, version, machineId, as }: Check): string {
  const [processor = null, board = null] = BOARDS[arch] ?? [];
  const updater = as === "server" ? SYNCER : "orrery";
  const app = {
    appid: `{${FLATCAR_APP_ID}}`,
    version,
    track,
    board,
    machineid: machineId,
    bootid: machineId,
  };
  return writeElement(
    "request",
    { protocol: "3.0", version: updater, installsource: "scheduler", ismachine: 1 },
    writeElement("os", { platform: "CoreOS", version: "Chateau", arch: processor }),
    writeElement(
      "app",
      { ...app, multi_manifest_ok: as === "server" },
      writeElement("updatecheck", {}),
    ),
  );
}

const hash = fields.text(128).default("");
const file = z.object({
  name: fields.name,
  size: fields.digits(fields.bytes),
  hash,
  hash_sha256: hash,
});

const manifestSchema = z.object({
  version: fields.name.refine((text) => parseVersion(text) !== null, {
    error: "a semantic version",
  }),
  codebase: fields.webUrl,
  package: file,
  extra: fields.list(file, 256),
  // Without it, hosts refuse the update.
  sha256: fields.text(128, 1),
  floor_reason: fields.text(500).default(""),
});

/** Returns the elements at a path of names. */
function below(parent: Element | undefined, ...path: readonly string[]): readonly Element[] {
  return path.reduce(
    (found, step) => found.flatMap(({ children }) => children.filter(({ name }) => name === step)),
    parent === undefined ? [] : [parent],
  );
}

const attributesOf = (element: Element | undefined): Partial<Record<string, string>> =>
  Object.fromEntries(element?.attributes ?? []);

/** Returns null if there is no update. @throws Error if the reply is a denial, or invalid */
export function readOffer(body: Uint8Array): Offer | null {
  const root = parseXml(body);
  if (root?.name !== "response") {
    throw new Error("found no Omaha response; expected a URL that hosts could use as SERVER");
  }
  const [app] = below(root, "app");
  const [check] = below(app, "updatecheck");
  for (const { status = "" } of [app, check].map(attributesOf)) {
    if (status === "noupdate") return null;
    if (status !== "ok")
      throw new Error(`found the status ${JSON.stringify(status.slice(0, 80))}; expected "ok"`);
  }
  const [manifest, second] = below(check, "manifest");
  const stated = attributesOf(manifest);
  const [first, ...others] = below(manifest, "packages", "package").map(attributesOf);
  const actions = below(manifest, "actions", "action").map(attributesOf);
  const {
    version,
    codebase,
    package: payload,
    extra,
    sha256,
    floor_reason,
  } = read(manifestSchema, {
    ...stated,
    codebase: attributesOf(below(check, "urls", "url")[0]).codebase,
    package: first,
    extra: others,
    sha256: actions.find(({ event }) => event === "postinstall")?.sha256,
  });
  const extraFiles = extra.map((each) => ({
    // Our own offers add a fragment to a name with a query.
    name: each.name.replace(/(\?.*)#.*/s, "$1"),
    sizeBytes: each.size,
    sha1: each.hash,
    sha256: each.hash_sha256,
  }));
  const { name: filename, size: sizeBytes, hash: sha1 } = payload;
  const isFloor = stated.is_floor === "true";
  return {
    release: { version, url: codebase, filename, sizeBytes, sha1, sha256, extraFiles },
    floorReason: isFloor ? floor_reason : null,
    // A server that knows no floors marks no target.
    isTarget: stated.is_target === "true" || (!isFloor && second === undefined),
  };
}
