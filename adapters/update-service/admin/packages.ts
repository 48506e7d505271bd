import { randomUUID } from "node:crypto";
import type { Response } from "express";
import * as z from "zod";
import { compareNebraskaVersions } from "../../../core/models/update/index.js";
import {
  ARCHES,
  type ReleaseRecord,
  type ReleaseSpec,
} from "../../../core/operate/update-server/index.js";
import {
  type DashboardSource,
  fields,
  HttpProblem,
  read,
  verifyRelease,
} from "../../protocols/web/index.js";
import { type App, type Call, type Json, lookUp, type Route } from "./call.js";
import { anyText, arch, orEmpty } from "./values.js";

const error = 'a number of bytes in quotes, such as "1024"';
const size = orEmpty(z.string({ error }).regex(/^\d{0,15}$/, { error }), "").transform(Number);
const hash = orEmpty(fields.text(128), "");

const extraFile = z.object({ name: fields.name, size, hash, hash256: hash }).transform((file) => ({
  name: file.name,
  sizeBytes: file.size,
  sha1: file.hash,
  sha256: file.hash256,
}));

const config = z.object({
  version: fields.name,
  arch,
  type: fields.count,
  description: orEmpty(fields.description, ""),
  url: fields.payloadFolder,
  filename: anyText,
  size,
  hash,
  flatcar_action: z.object({ sha256: hash }).nullish(),
  extra_files: orEmpty(fields.list(extraFile, 256), []),
  channels_blacklist: orEmpty(fields.list(fields.id, 256), []),
  // Nebraska has none of these.
  commit: fields.text(128).exactOptional(),
  image: fields.text(1_024).exactOptional(),
});

const approval = z.object({ approved: fields.flag.optional() });

const verification = z.object({ verify: fields.flag.optional() });

const filter = z.object({ searchVersion: anyText, approved: z.enum(["true", "false"]).optional() });

/** The path of a package. */
export const PACKAGE = "/apps/:app/packages/:package";

/** Releases, which Nebraska calls packages. */
export const PACKAGES: readonly Route[] = [
  ["get", "/apps/:app/packages", list],
  ["post", "/apps/:app/packages", add],
  ["get", PACKAGE, (call) => packageJson(call, call.app(), releaseOf(call))],
  ["delete", PACKAGE, (call) => call.change({ kind: "delete-release", ...idsOf(call) })],
];

function idsOf(call: Call): { readonly appId: string; readonly releaseId: string } {
  return { appId: call.app().id, releaseId: call.part("package") };
}

/** @throws HttpProblem */
export function releaseOf(call: Call, id: string = call.part("package")): ReleaseRecord {
  return lookUp(call.app().releases, "package", id);
}

/** All releases, the highest version first. */
export function newestReleases({ releases }: App): ReleaseRecord[] {
  return [...releases.values()].sort((left, right) =>
    compareNebraskaVersions(right.spec.version, left.spec.version),
  );
}

/** A size that was left out comes back empty, or Terraform would plan a change forever. */
const sizeText = (bytes: number): string => (bytes === 0 ? "" : String(bytes));

/** Nebraska's `package`. */
export function packageJson(call: Call, app: App, release: ReleaseRecord): Json {
  const { spec, createdAt, approvedBy } = release;
  const { id, type, version, url, filename, description, sha256, commit, image } = spec;
  const created = { created_ts: call.time(createdAt) };
  const action = {
    id,
    event: "postinstall",
    chromeos_version: "",
    sha256,
    needs_admin: false,
    is_delta: false,
    disable_payload_backoff: app.service.packages.get(id)?.disablePayloadBackoff ?? true,
    metadata_signature_rsa: "",
    metadata_size: "",
    deadline: "",
    ...created,
  };
  return {
    id,
    type,
    version,
    url,
    filename,
    description,
    size: sizeText(spec.sizeBytes),
    hash: spec.sha1,
    ...created,
    channels_blacklist: spec.channelsBlacklist,
    application_id: app.id,
    ...(sha256 !== "" && { flatcar_action: action }),
    arch: ARCHES.indexOf(spec.arch),
    extra_files: spec.extraFiles.map((file, index) => ({
      id: index + 1,
      package_id: id,
      name: file.name,
      size: sizeText(file.sizeBytes),
      hash: file.sha1,
      hash256: file.sha256,
      ...created,
    })),
    floor_reason: null,
    approved: approvedBy !== null,
    approved_by: approvedBy,
    found_on: spec.foundOn ?? null,
    commit,
    image,
  };
}

function list(call: Call): Json {
  const app = call.app();
  const { searchVersion, approved } = call.query(filter);
  const found = newestReleases(app)
    .filter(({ spec }) => spec.version.toLowerCase().includes(searchVersion.toLowerCase()))
    .filter(({ approvedBy }) => approved === undefined || approved === String(approvedBy !== null));
  return call.page("packages", found, (release) => packageJson(call, app, release));
}

async function add(call: Call): Promise<Json> {
  const release = releaseFrom(call.body(z.unknown()), randomUUID(), undefined);
  // Nebraska's scripts publish a package right after they have added it.
  const isApproved = call.body(approval).approved ?? true;
  await call.change({ kind: "put-release", appId: call.app().id, release, isApproved });
  return packageJson(call, call.app(), releaseOf(call, release.id));
}

/** An edit of an approved release's downloads takes its approval, and gives it back if the service can verify them. */
export async function edit(
  source: Pick<DashboardSource, "verify">,
  call: Call,
  response: Response,
): Promise<Json> {
  const { spec: old, approvedBy } = releaseOf(call);
  const wasApproved = approvedBy !== null;
  const release = releaseFrom(call.body(z.unknown()), old.id, old);
  // A script sends back the `approved` that it has read, which says nothing about its new files.
  const isApproved = call.body(approval).approved === true && !wasApproved;
  await call.change({ kind: "put-release", appId: call.app().id, release, isApproved });
  // The service cannot download the images of Zincati.
  const hasFiles = call.app().spec.dialect !== "zincati";
  let problem: string | undefined;
  if (wasApproved && hasFiles && releaseOf(call).approvedBy === null) {
    try {
      await verifyRelease(source, idsOf(call), response);
      await call.change({ kind: "approve-release", ...idsOf(call) });
    } catch (error) {
      if (!(error instanceof HttpProblem)) throw error;
      problem = error.message;
    }
  }
  return { ...packageJson(call, call.app(), releaseOf(call)), approval_problem: problem };
}

/** Reads Nebraska's `package`. As there, it keeps its processor, and also its SHA-256 if it has no action. @throws HttpProblem */
export function releaseFrom(json: unknown, id: string, old: ReleaseSpec | undefined): ReleaseSpec {
  const { size, hash, flatcar_action, extra_files, channels_blacklist, ...given } = read(
    config,
    json,
  );
  return {
    ...old,
    ...given,
    id,
    arch: old?.arch ?? given.arch,
    sizeBytes: size,
    sha1: hash,
    sha256: flatcar_action?.sha256 ?? old?.sha256 ?? "",
    ...(old?.typedInHex && { typedInHex: [] }),
    extraFiles: extra_files,
    channelsBlacklist: channels_blacklist,
  };
}

/** With `verify`, the service first downloads the files that another server has. */
export async function approve(
  source: Pick<DashboardSource, "verify">,
  call: Call,
  response: Response,
): Promise<Json> {
  if (call.body(verification).verify) await verifyRelease(source, idsOf(call), response);
  await call.change({ kind: "approve-release", ...idsOf(call) });
  return packageJson(call, call.app(), releaseOf(call));
}
