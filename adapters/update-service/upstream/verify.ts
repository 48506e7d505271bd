import type { ExtraFile } from "../../../core/models/update/index.js";
import type { ChangeResult, ReleaseSpec } from "../../../core/operate/update-server/index.js";
import { reasonOf } from "../../live/index.js";
import { measureStream } from "../../protocols/etcd/index.js";
import { codebaseOf, filesOf, mismatchOf, offeredName, ownFolderOf } from "../hosts/index.js";
import type { ProxiedClient } from "./client.js";
import { BYTES_MAX, bounded } from "./copy.js";

/**
 * Downloads the files that another server has of a release, from the URLs that hosts will request, and compares their sizes and
 * hashes. It stores nothing. `refusingUnusable` checks the service's own files.
 */
export async function verifyDownloads(
  release: ReleaseSpec,
  client: ProxiedClient,
  signal: AbortSignal,
): Promise<ChangeResult> {
  if (ownFolderOf(release.url) !== null) return { ok: true };
  const codebase = codebaseOf(release.url, release.filename, "");
  for (const file of filesOf(release)) {
    const name = file.name === release.filename ? file.name : offeredName(release, file.name);
    const message = await problemOf(codebase + name.replace(/#.*/s, ""), file, client, signal);
    if (message !== null) return { ok: false, problem: "invalid", message };
  }
  return { ok: true };
}

async function problemOf(
  url: string,
  stated: ExtraFile,
  client: ProxiedClient,
  signal: AbortSignal,
): Promise<string | null> {
  const unreachable = (reason: string): string =>
    `The service cannot download ${url}: ${reason}. Edit the release, or approve it without the download if only hosts can reach it.`;
  try {
    const { statusCode, body } = await client.get(new URL(url), { signal, followsRedirects: true });
    if (statusCode !== 200) {
      await body.dump();
      return unreachable(`its server replies with status ${statusCode}`);
    }
    const mismatch = mismatchOf(await measureStream(bounded(body, 0, BYTES_MAX)), stated);
    return mismatch && `No host could verify ${url}, because it has ${mismatch}. Edit the release.`;
  } catch (error) {
    return unreachable(reasonOf(error));
  }
}
