import type { OmahaEvent, OmahaRequest } from "../../../../core/models/update/index.js";
import type { Arch } from "../../../../core/operate/update-server/index.js";
import { type Element, parseXml } from "./xml.js";

/** One `<app>` of a request. */
export interface AppRequest {
  /** The application's id as the client wrote it; the reply repeats it. */
  readonly appId: string;
  readonly request: OmahaRequest;
  readonly arch: Arch;
  /** "" without one. */
  readonly alias: string;
  /** The attributes `oem` and `alephversion`. */
  readonly platform?: string;
  readonly firstVersion?: string;
}

/** By the board of CoreOS, or by Omaha's name. Nebraska takes every other host for amd64. */
const ARCH_NAMES: ReadonlyMap<string | undefined, Arch> = new Map([
  ["amd64-usr", "amd64"],
  ["arm64-usr", "aarch64"],
  ["arm", "aarch64"],
  ["x86", "x86"],
]);

/** Groups that CoreOS hosts name by the id they had at CoreUpdate. */
const OLD_GROUPS: ReadonlyMap<string, string> = new Map([
  ["5b810680-e36a-4879-b98a-4f989e80b899", "alpha"],
  ["3fe10490-dd73-4b49-b72a-28ac19acfcdc", "beta"],
  ["9a2deb70-37be-4026-853f-bfdd6b347bbe", "stable"],
  ["72834a2b-ad86-4d6d-b498-e08a19ebe54e", "edge"],
  ["e641708d-fb48-4260-8bdf-ba2074a1147a", "alpha"],
  ["d112ec01-ba34-4a9e-9d4b-9814a685f266", "beta"],
  ["11a585f6-9418-4df0-8863-78b2fd3240f8", "stable"],
  ["b4b2fa22-c1ea-498c-a8ac-c1dc0b1d7c17", "edge"],
]);

/** Attributes that go-omaha reads as numbers or as truth values. A request with another value is malformed. */
const TYPED: Readonly<Record<string, Readonly<Record<string, RegExp>>>> = (() => {
  const number = /^\s*([+-]?\d+)?\s*$/;
  const flag = /^\s*(1|t|T|TRUE|true|True|0|f|F|FALSE|false|False)?\s*$/;
  return {
    request: { ismachine: number },
    app: { delta_okay: flag, multi_manifest_ok: flag },
    ping: { active: number, a: number, r: number },
    event: { eventtype: number, eventresult: number, errorcode: number },
  };
})();

/** Reads the body of a request, or returns null if it is malformed. Source: go-omaha protocol.go. */
export function readOmahaRequest(body: Uint8Array): readonly AppRequest[] | null {
  const root = parseXml(body);
  if (root?.name !== "request" || !isTyped(root)) return null;
  const apps = root.children.filter(({ name }) => name === "app");
  if (!apps.every((app) => isTyped(app) && app.children.every(isTyped))) return null;
  return apps.map((app) => readApp(root, app));
}

function isTyped({ name, attributes }: Element): boolean {
  const types = Object.hasOwn(TYPED, name) ? TYPED[name] : undefined;
  return Object.entries(types ?? {}).every(([key, type]) => type.test(attributes.get(key) ?? ""));
}

function readApp(root: Element, app: Element): AppRequest {
  const text = (name: string): string => app.attributes.get(name) ?? "";
  const has = (name: string): boolean => app.children.some((child) => child.name === name);
  const track = text("track");
  const updateCheck = has("updatecheck");
  // Nebraska recognises another Nebraska by these two.
  const isSyncer =
    root.attributes.get("installsource") === "scheduler" &&
    root.attributes.get("version") === "CoreOSUpdateEngine-0.1.0.0";
  const takesAll = /^\s*(1|t)/i.test(text("multi_manifest_ok"));
  const request: OmahaRequest = {
    appId: plainId(text("appid")).toLowerCase(),
    version: text("version"),
    track: OLD_GROUPS.get(track) ?? track,
    machineId: text("machineid"),
    bootId: plainId(text("bootid")),
    events: app.children.filter(({ name }) => name === "event").map(readEvent),
    ping: has("ping"),
    updateCheck,
    ...(isSyncer && updateCheck && { syncer: takesAll ? "all-releases" : "one-release" }),
  };
  const os = root.children.find(({ name }) => name === "os");
  const arch =
    ARCH_NAMES.get(text("board")) ?? ARCH_NAMES.get(os?.attributes.get("arch")) ?? "amd64";
  return {
    appId: text("appid"),
    request,
    arch,
    alias: text("machinealias"),
    platform: text("oem"),
    firstVersion: text("alephversion"),
  };
}

function readEvent({ attributes }: Element): OmahaEvent {
  const number = (name: string): number => Number(attributes.get(name) ?? "");
  return {
    type: number("eventtype"),
    result: number("eventresult"),
    errorCode: number("errorcode"),
    previousVersion: attributes.get("previousversion") ?? "",
  };
}

/** Removes the braces that may surround an id. */
function plainId(text: string): string {
  const id = text.trim();
  return /^\{.+\}$/s.test(id) ? id.slice(1, -1).trim() : id;
}
