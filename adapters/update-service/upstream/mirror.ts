import type { ExtraFile } from "../../../core/models/update/index.js";
import type { ReleaseSpec } from "../../../core/operate/update-server/index.js";
import { digestIn } from "../../protocols/etcd/index.js";
import { codebaseOf, type Downloads, filesOf } from "../hosts/index.js";
import { type Copier, NoSuchFile } from "./copy.js";

export interface Mirror {
  readonly copier: Copier;
  /** The URL of the upstream. Its login also applies to files on the same server. */
  readonly upstream: URL;
  /** Names of files beside the payload that the upstream may not list, such as `oem-qemu.gz`. */
  readonly extras: readonly string[];
  readonly signal: AbortSignal;
}

/**
 * Copies all files of a release, and returns it with the service's own URL. A host finds an extension only if the offer lists it
 * with a hash; else it asks Flatcar's release server (flatcar-postinst of update_engine). So each file gets the hashes that it lacks.
 *
 * @param isFloor - it may be older than one of the `extras`
 */
export async function mirrored<Release extends Downloads & Pick<ReleaseSpec, "version" | "arch">>(
  { copier, upstream, extras, signal }: Mirror,
  release: Release,
  isFloor: boolean,
): Promise<Release> {
  const folder = `upstream/${release.arch}/${release.version}`;
  const source = new URL(codebaseOf(release.url, release.filename, ""));
  if (source.origin === upstream.origin && source.username === "")
    Object.assign(source, { username: upstream.username, password: upstream.password });
  const listed = filesOf(release);
  // Hosts match the end of a name, because a Nebraska that hosts files gives them a prefix.
  const unlisted = extras
    .filter((extra) => !listed.some(({ name }) => name.endsWith(extra)))
    .map((name) => ({ name, sizeBytes: 0, sha1: "", sha256: "" }));
  const files: ExtraFile[] = [];
  for (const stated of [...listed, ...unlisted]) {
    try {
      const { sizeBytes, sha1, sha256 } = await copier.copy(source.href, stated, folder, signal);
      files.push({
        name: stated.name,
        sizeBytes,
        sha1,
        sha256: digestIn("hex", "sha256", sha256) ?? "",
      });
    } catch (error) {
      if (!(error instanceof NoSuchFile && isFloor && unlisted.includes(stated))) throw error;
    }
  }
  const [{ sizeBytes, sha1 } = release, ...extraFiles] = files;
  return { ...release, url: `/payloads/${folder}/`, sizeBytes, sha1, extraFiles };
}
