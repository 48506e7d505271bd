import { type Element, parseXml, writeElement } from "../../../adapters/protocols/etcd/index.js";
import type { OmahaRequest, OmahaResponse } from "../../../core/models/update/index.js";

/** Writes a request as update_engine does. */
export function writeRequest(request: OmahaRequest): string {
  const { appId, bootId, events, machineId, ping, track, updateCheck, version } = request;
  return writeElement(
    "request",
    { protocol: "3.0", version: "update_engine-0.4.10", installsource: "scheduler", ismachine: 1 },
    writeElement("os", { version: "Chateau", platform: "CoreOS", sp: `${version}_x86_64` }),
    writeElement(
      "app",
      {
        appid: `{${appId}}`,
        version,
        track,
        bootid: `{${bootId}}`,
        machineid: machineId,
        board: "amd64-usr",
      },
      ping ? writeElement("ping", { active: 1 }) : "",
      updateCheck ? writeElement("updatecheck", {}) : "",
      ...events.map(({ errorCode = null, previousVersion = null, result, type }) =>
        writeElement("event", {
          eventtype: type,
          eventresult: result,
          errorcode: errorCode,
          previousversion: previousVersion,
        }),
      ),
    ),
  );
}

const flatten = (element: Element): Element[] => [element, ...element.children.flatMap(flatten)];

/** Reads a response for one application. @throws Error if it is none */
export function readResponse(body: Buffer): OmahaResponse {
  const root = parseXml(body);
  if (root?.name !== "response") throw new Error(`expected an Omaha response, found ${body}`);
  const elements = flatten(root);
  const text = (element: string, attribute: string): string =>
    elements.find(({ name }) => name === element)?.attributes.get(attribute) ?? "";
  const manifest = {
    version: text("manifest", "version"),
    urls: [text("url", "codebase")],
    packageName: text("package", "name"),
    sizeBytes: Number(text("package", "size")),
    sha256: text("action", "sha256"),
    isDelta: false,
    disablePayloadBackoff: text("action", "DisablePayloadBackoff") === "true",
    maxFailureCountPerUrl: null,
  };
  const checks: Record<string, OmahaResponse["updateCheck"]> = {
    ok: { status: "ok", manifest },
    noupdate: { status: "noupdate" },
  };
  return {
    appId: text("app", "appid"),
    appStatus: text("app", "status"),
    updateCheck: checks[text("updatecheck", "status")] ?? null,
    pollIntervalSeconds: null,
  };
}
