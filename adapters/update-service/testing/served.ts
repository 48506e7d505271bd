import { createHash } from "node:crypto";
import { DAY, MINUTE } from "../../../core/kernel/index.js";
import type { OmahaRequest } from "../../../core/models/update/index.js";
import { FLATCAR_APP_ID, firstChanges } from "../../../core/operate/update-server/index.js";
import { zoneTable } from "../../../sim/scenario/index.js";
import type { WebOptions } from "../../protocols/web/index.js";
import { ADMIN, type Reply, send, serveForTest } from "../../protocols/web/testing/client.js";
import { adminApi } from "../admin/index.js";
import { hostRoutes } from "../hosts/index.js";
import { monitoring } from "../metrics.js";
import { type MemoryPort, memoryPort } from "./memory-port.js";
import { omahaXml } from "./omaha-xml.js";

/** What a new service has for Flatcar. */
export const APP = `/api/apps/${FLATCAR_APP_ID}`;
export const GROUP = `${APP}/groups/9a2deb70-37be-4026-853f-bfdd6b347bbe`;
export const CHANNEL = `${APP}/channels/e06064ad-4414-4904-9a6e-fd465593d1b2`;
export const FLOORS = `${CHANNEL.replace(APP, "/api")}/floors`;

/** An admin's script. Methods return the JSON of the reply, and reject unless its status is 2xx. */
export interface Script {
  api(line: string, body?: unknown): Promise<Reply["json"]>;
  /** Reads an object, changes some fields and writes it back. */
  edit(path: string, changed: object): Promise<Reply["json"]>;
}

export function scriptFor(url: string, token: string): Script {
  const api: Script["api"] = async (line, body) => {
    const { status, text, json } = await send(url, line, { token, body });
    if (status >= 300) throw new Error(`${line}: ${status} ${json?.message ?? text}`);
    return json;
  };
  return {
    api,
    edit: async (path, changed) =>
      api(`PUT ${path}`, { ...(await api(`GET ${path}`)), ...changed }),
  };
}

export const hashOf = (
  kind: "sha1" | "sha256",
  content: string | Uint8Array,
  encoding: "base64" | "hex" = "base64",
): string => createHash(kind).update(content).digest(encoding);

/** The fields with which a running service publishes a release of `FLATCAR.release`, though it has no file of it. */
export const ELSEWHERE = { url: "https://dl.test/", sha256: hashOf("sha256", "") };

/** The body that adds a package. */
export function packageOf(version: string, more: object = {}): object {
  return {
    version,
    arch: 1,
    type: 1,
    url: `https://dl.test/${version}/`,
    filename: "update.gz",
    size: "100",
    hash: hashOf("sha1", version),
    flatcar_action: { sha256: hashOf("sha256", version) },
    extra_files: [
      {
        name: "oem-qemu.gz",
        size: "7",
        hash: hashOf("sha1", "oem"),
        hash256: hashOf("sha256", "oem", "hex"),
      },
    ],
    ...more,
  };
}

export interface Served extends Script {
  readonly port: MemoryPort;
  readonly url: string;
  close(): Promise<void>;
}

/** Serves the routes for hosts, scripts and monitoring on loopback. */
export async function served(port: MemoryPort, more: Partial<WebOptions> = {}): Promise<Served> {
  const { url, close } = await serveForTest({
    before: hostRoutes(port),
    api: adminApi(port),
    open: monitoring(port),
    ...more,
  });
  return { port, url, close, ...scriptFor(url, ADMIN.token) };
}

/** Serves what `orrery update-service` has at its first start. */
export async function servedNew(
  profile: "fixed" | "faithful" = "fixed",
  routes?: (port: MemoryPort) => Partial<WebOptions>,
): Promise<Served> {
  const zones = (name: string, start: number) => zoneTable(name, start, 30 * DAY);
  const port = memoryPort({ profile, epoch: Date.UTC(2026, 0, 5) * 1_000, zones });
  for (const change of firstChanges()) await port.ask({ kind: "change", change, author: "test" });
  return served(port, routes?.(port));
}

/** Adds a release, and publishes it to Flatcar's stable channel. Returns its id. */
export async function publish(
  { api, edit }: Script,
  version: string,
  more?: object,
): Promise<string> {
  const { id } = await api(`POST ${APP}/packages`, packageOf(version, more));
  await edit(CHANNEL, { package_id: id });
  return id;
}

/** Sends a check of a stable Flatcar host on 1.0.0. Returns the XML of the reply. */
export async function checkIn(
  { url }: Pick<Served, "url">,
  machineId: string,
  more: Partial<OmahaRequest> = {},
): Promise<string> {
  const request = {
    appId: FLATCAR_APP_ID,
    version: "1.0.0",
    track: "stable",
    machineId,
    bootId: "1",
    events: [],
    ping: true,
    updateCheck: true,
    ...more,
  };
  const body = omahaXml({
    kind: "omaha",
    request,
    contact: { arch: "amd64", alias: "", address: "" },
  });
  return (await send(url, "POST /v1/update/", { body, headers: { "content-type": "text/xml" } }))
    .text;
}

/** Publishes 2.0.0 and returns its id. It works on the host a and fails on b and c, which halts it before d. */
export async function haltRollout(
  service: Script & Pick<Served, "url"> & Partial<Served>,
): Promise<string> {
  await service.edit(GROUP, {
    policy_max_updates_per_period: 10,
    policy_safe_mode: false,
  });
  const id = await publish(service, "2.0.0");
  for (const host of ["a", "b", "c"]) await checkIn(service, host);
  await checkIn(service, "a", { version: "2.0.0", bootId: "2" });
  const failure = { events: [{ type: 3, result: 0, errorCode: 10 }], updateCheck: false };
  for (const host of ["b", "c"]) await checkIn(service, host, failure);
  await checkIn(service, "d");
  service.port?.advance(MINUTE);
  return id;
}
