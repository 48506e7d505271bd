/**
 * Omaha 3.0 messages of CoreOS hosts as typed values. Attributes have their names in the XML, which
 * an adapter encodes and decodes. Sources: go-omaha codes.go and packages.go, update_engine
 * omaha_request_action.cc.
 */

/** The application id of Container Linux and Flatcar. */
export const FLATCAR_APP_ID = "e96281a6-d1af-4bde-9a0a-97b76e56dc57";

/** Event types that a CoreOS host sends (eventtype). */
export const EVENT_TYPE = {
  updateComplete: 3,
  downloadStarted: 13,
  downloadFinished: 14,
  installed: 800,
} as const;

/** Event results (eventresult). */
export const EVENT_RESULT = {
  error: 0,
  success: 1,
  successReboot: 2,
  deferred: 9,
} as const;

/** update_engine's exit codes (action_processor.h) that the model produces. */
export const ERROR_CODE = {
  success: 0,
  postinstallRunner: 5,
  downloadTransfer: 9,
  payloadHashMismatch: 10,
  payloadSizeMismatch: 11,
  payloadVerification: 12,
  newRootfsVerification: 15,
  newKernelVerification: 16,
  omahaResponseInvalid: 34,
  omahaUpdateIgnoredPerPolicy: 35,
  omahaUpdateDeferredPerPolicy: 36,
  omahaUpdateDeferredForBackoff: 40,
  /** Newer versions only: the host returned to the version that it had updated from. */
  rolledBack: 44,
  /** 2000 + HTTP status. */
  httpBase: 2000,
} as const;

/** The codes of an update check without a readable reply. */
export const FAILED_CHECKS: readonly number[] = [2, 30, 31, 37];

/** Added to reported codes (OR) if the host asks a server other than the vendor's. */
export const ERROR_FLAG_TEST_SERVER = 1 << 28;

/** Added to reported codes (OR) if the download was resumed. */
export const ERROR_FLAG_RESUMED = 1 << 30;

export interface OmahaEvent {
  readonly type: number;
  readonly result: number;
  readonly errorCode?: number;
  readonly previousVersion?: string;
}

/** One `<app>` of a request. */
export interface OmahaRequest {
  readonly appId: string;
  readonly version: string;
  /** Name of the update group. */
  readonly track: string;
  readonly machineId: string;
  readonly bootId: string;
  readonly events: readonly OmahaEvent[];
  readonly ping: boolean;
  readonly updateCheck: boolean;
  /**
   * Set by another update server that copies releases, which can read one or several manifests (MultiManifestOK). Such a
   * request has installsource `scheduler` and the version `CoreOSUpdateEngine-0.1.0.0`.
   */
  readonly syncer?: "one-release" | "all-releases";
}

/** A file that a host fetches from the same folder as the payload, such as a system extension. */
export interface ExtraFile {
  readonly name: string;
  readonly sizeBytes: number;
  /** Both in base64 or in hex. */
  readonly sha1: string;
  readonly sha256: string;
}

export interface OmahaManifest {
  readonly version: string;
  /** URLs of the payload, best first. */
  readonly urls: readonly string[];
  readonly packageName: string;
  readonly sizeBytes: number;
  /** SHA-1 of the payload, in base64. Simulated hosts do without. */
  readonly sha1?: string;
  /** SHA-256 of the payload, in base64. */
  readonly sha256: string;
  readonly extraFiles?: readonly ExtraFile[];
  readonly isDelta: boolean;
  readonly disablePayloadBackoff: boolean;
  /** Failed downloads from one URL before the next one is tried. Null for the default, 10. */
  readonly maxFailureCountPerUrl: number | null;
}

/** A manifest for another server, with the attributes IsFloor and IsTarget. */
export interface OmahaRelease extends OmahaManifest {
  readonly isFloor: boolean;
  readonly isTarget: boolean;
}

export type OmahaUpdateCheck =
  | { readonly status: "noupdate" }
  | { readonly status: "ok"; readonly manifest: OmahaManifest }
  /** For another server: `ok` with several manifests, and the URLs of the last one for all of them. */
  | { readonly status: "releases"; readonly releases: readonly OmahaRelease[] }
  /** `error-internal` and similar values, which make the reply invalid for the host. */
  | { readonly status: "error-internal" };

/** One `<app>` of a response. */
export interface OmahaResponse {
  readonly appId: string;
  /** `ok`, or `error-…`. */
  readonly appStatus: string;
  /** Null if the request contained no update check. */
  readonly updateCheck: OmahaUpdateCheck | null;
  /** Seconds until the next check, if the server sets them. */
  readonly pollIntervalSeconds: number | null;
}

/** The outcome of a request: a reply, an HTTP error, or no reply. */
export type OmahaReply =
  | { readonly ok: true; readonly response: OmahaResponse }
  /** `status` is null if no HTTP response arrived. */
  | { readonly ok: false; readonly status: number | null };
