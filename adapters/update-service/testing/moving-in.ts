/** What the tests with Nebraska, Terraform and ue-rs share with those that replay their recordings. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { onTestFinished } from "vitest";
import { FLATCAR_APP_ID } from "../../../core/operate/update-server/index.js";
import { send } from "../../protocols/web/testing/client.js";
import { PayloadFolder } from "../hosts/index.js";
import { listening } from "./loopback.js";
import { checkIn, hashOf } from "./served.js";

/** Files in base64, by their names. */
export type Files = Readonly<Record<string, string>>;

interface Recordings {
  readonly nebraska: {
    /** The replies to an import, by path and query. */
    readonly replies: Readonly<Record<string, string>>;
    /** What it hosts. */
    readonly files: Files;
    /** Requests of hosts, and what each was offered. */
    readonly checks: readonly (readonly [request: string, offer: string | null])[];
  };
  /** The requests with which the provider has made its objects, and the ids that they got. */
  readonly terraform: readonly {
    readonly line: string;
    readonly body: object;
    readonly id: string;
  }[];
  /** Signed payloads, and the reply with which download_sysext has fetched and verified one. */
  readonly sysext: { readonly files: Files; readonly reply: string };
}

const fileOf = (name: string): URL => new URL(`recorded/${name}.json.gz`, import.meta.url);

export function recorded<Name extends keyof Recordings>(name: Name): Recordings[Name] {
  return JSON.parse(gunzipSync(readFileSync(fileOf(name))).toString());
}

/** Does nothing without ORRERY_RECORD=1. */
export function record<Name extends keyof Recordings>(name: Name, value: Recordings[Name]): void {
  if (process.env.ORRERY_RECORD === "1")
    writeFileSync(fileOf(name), gzipSync(JSON.stringify(value)));
}

/** The fields of a package with these files, of which the first is the payload. */
export function downloadsOf(files: Files): object {
  const [payload, ...extras] = Object.entries(files).map(([name, base64]) => {
    const bytes = Buffer.from(base64, "base64");
    return { name, size: String(bytes.length), hash: hashOf("sha1", bytes), bytes };
  });
  return {
    filename: payload?.name,
    size: payload?.size,
    hash: payload?.hash,
    flatcar_action: { sha256: hashOf("sha256", payload?.bytes ?? "") },
    extra_files: extras.map(({ bytes, ...file }) => ({
      ...file,
      hash256: hashOf("sha256", bytes, "hex"),
    })),
  };
}

/** It is deleted when the test ends. */
export function newFolder(): PayloadFolder {
  const path = mkdtempSync(join(tmpdir(), "orrery-payloads-"));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return new PayloadFolder(path);
}

/** Serves files in every folder. */
export const servingFiles = (files: Files): ReturnType<typeof listening> =>
  listening(({ url = "" }, response) => {
    const file = files[url.replace(/.*\//, "")];
    response.writeHead(file === undefined ? 404 : 200).end(Buffer.from(file ?? "", "base64"));
  });

/** Returns first checks of different hosts. @param tracks - by the id of the application, as hosts write it */
export async function variedChecks(
  tracks: Readonly<Record<string, readonly string[]>>,
  versions: readonly string[],
  count: number,
): Promise<string[]> {
  const places = Object.entries(tracks).flatMap(([app, all]) =>
    all.map((track) => ({ app, track })),
  );
  const host = fc.record({
    place: fc.constantFrom(...places),
    version: fc.constantFrom(...versions),
    board: fc.constantFrom("amd64-usr", "amd64-usr", "arm64-usr", ""),
    arch: fc.constantFrom("", "x64", "arm", "x86"),
    more: fc.constantFrom(
      "",
      '<ping active="1"></ping><event eventtype="3" eventresult="2" previousversion=""></event>',
    ),
  });
  const hosts = await fc.sample(fc.noBias(host), { numRuns: count });
  return hosts.map(
    ({ place, version, board, arch, more }, index) =>
      `<request protocol="3.0" version="update_engine-0.4.10"><os platform="CoreOS" arch="${arch}"></os>` +
      `<app appid="${place.app}" version="${version}" track="${place.track}" board="${board}" machineid="host-${index}" bootid="{1}">` +
      `<updatecheck></updatecheck>${more}</app></request>`,
  );
}

/** Returns the whole `<updatecheck>` of a reply if it has an offer. */
export async function offerFor(url: string, body: string, suffix = ""): Promise<string | null> {
  const { status, text } = await send(url, `POST /v1/update/${suffix}`, {
    body,
    headers: { "content-type": "text/xml" },
  });
  if (status !== 200) throw new Error(`a check got status ${status}`);
  return /<updatecheck status="ok">.*<\/updatecheck>/s.exec(text)?.[0] ?? null;
}

/**
 * Lets hosts on 1.0.0 check until none gets an offer. All check before the first reports, which is the worst order. Each that has an
 * offer installs it, and comes back with its old version. Returns how many hosts got one.
 */
export async function failEverywhere(
  service: { readonly url: string },
  tracks: readonly string[],
  hosts: number,
): Promise<number> {
  const reached = new Set<number>();
  const ask = (host: number, more = {}): Promise<string> =>
    checkIn(service, `host-${host}`, {
      appId: FLATCAR_APP_ID,
      track: tracks[host % tracks.length] ?? "",
      bootId: reached.has(host) ? "2" : "1",
      ...more,
    });
  for (;;) {
    const offered: number[] = [];
    for (let host = 0; host < hosts; host++)
      if ((await ask(host)).includes("<manifest") && !reached.has(host)) offered.push(host);
    if (offered.length === 0) return reached.size;
    for (const host of offered) {
      for (const type of [13, 14, 3])
        await ask(host, { events: [{ type, result: 1 }], updateCheck: false });
      reached.add(host);
    }
  }
}
