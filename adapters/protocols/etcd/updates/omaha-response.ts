import type {
  OmahaManifest,
  OmahaRelease,
  OmahaResponse,
  OmahaUpdateCheck,
} from "../../../../core/models/update/index.js";
import { digestIn } from "./digest.js";
import type { AppRequest } from "./omaha-request.js";
import { writeElement } from "./xml.js";

/** What Nebraska answers to a malformed request, and begins each answer with. */
export const XML_HEADER = '<?xml version="1.0" encoding="UTF-8"?>\n';

/** The application or its group is unknown. Nebraska then reads neither events nor further applications. */
const UNKNOWN = "error-failedToRetrieveUpdatePackageInfo";

/** An `<app>` with the service's answer. */
export interface AnsweredApp {
  readonly app: AppRequest;
  readonly response: OmahaResponse;
}

/** Whether the service knows the application and the group, so that it goes on with the next one. */
export function isKnown({ response }: AnsweredApp): boolean {
  return response.appStatus !== UNKNOWN;
}

/** Writes a response, with the elements and attributes in Nebraska's order. Source: go-omaha protocol.go. */
export function writeOmahaResponse(apps: readonly AnsweredApp[]): string {
  return `${XML_HEADER}${writeElement(
    "response",
    { protocol: "3.0", server: "nebraska" },
    writeElement("daystart", { elapsed_seconds: 0 }),
    ...apps.map(writeApp),
  )}`;
}

function writeApp(answered: AnsweredApp): string {
  const { app, response } = answered;
  const { appStatus, updateCheck } = response;
  const { events, ping } = app.request;
  const ok = { status: "ok" };
  const known = isKnown(answered);
  return writeElement(
    "app",
    { appid: app.appId || null, status: appStatus },
    known && ping ? writeElement("ping", ok) : "",
    updateCheck === null ? "" : writeUpdateCheck(updateCheck),
    ...(known ? events.map(() => writeElement("event", ok)) : []),
  );
}

function writeUpdateCheck(check: OmahaUpdateCheck): string {
  const { status } = check;
  if (status === "noupdate" || status === "error-internal") {
    return writeElement("updatecheck", { status }, writeElement("urls", {}));
  }
  const manifests = status === "ok" ? [check.manifest] : check.releases;
  const urls = manifests.at(-1)?.urls ?? [];
  return writeElement(
    "updatecheck",
    { status: "ok" },
    writeElement("urls", {}, ...urls.map((codebase) => writeElement("url", { codebase }))),
    ...manifests.map(writeManifest),
  );
}

/** update_engine and ue-rs (omaha/src/response.rs) accept each hash in one encoding only. */
function writeManifest(manifest: OmahaManifest | OmahaRelease): string {
  const { version, packageName, sizeBytes, sha1 = "", sha256 } = manifest;
  const isFloor = "isFloor" in manifest && manifest.isFloor;
  // Only Flatcar's releases have a SHA-256. Other clients get no action, and their hashes as they were entered.
  const hash: typeof digestIn = (encoding, kind, text) =>
    (sha256 && digestIn(encoding, kind, text)) || text || null;
  // As in Nebraska, the payload has no hash_sha256: ue-rs reads that attribute as hex, and go-omaha as base64.
  const file = {
    name: packageName,
    hash: hash("base64", "sha1", sha1),
    size: sizeBytes,
    required: true,
  };
  const extras = (manifest.extraFiles ?? []).map((extra) => ({
    name: extra.name,
    hash: hash("base64", "sha1", extra.sha1),
    hash_sha256: hash("hex", "sha256", extra.sha256),
    size: extra.sizeBytes,
    required: false,
  }));
  const action = {
    event: "postinstall",
    sha256: hash("base64", "sha256", sha256),
    IsDeltaPayload: manifest.isDelta || null,
    DisablePayloadBackoff: manifest.disablePayloadBackoff || null,
    MaxFailureCountPerUrl: manifest.maxFailureCountPerUrl || null,
  };
  return writeElement(
    "manifest",
    {
      version,
      is_floor: isFloor || null,
      floor_reason: isFloor ? "Required intermediate version" : null,
      is_target: ("isTarget" in manifest && manifest.isTarget) || null,
    },
    writeElement("packages", {}, ...[file, ...extras].map((each) => writeElement("package", each))),
    writeElement("actions", {}, sha256 && writeElement("action", action)),
  );
}
