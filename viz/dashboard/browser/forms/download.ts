import type { ReleaseSpec } from "../../../../core/operate/update-server/index.js";

/** Hosts append `filename` to `url` as it is, so a query that must follow the file's name is a part of `filename`. */
export type Download = Pick<ReleaseSpec, "url" | "filename">;

/** A query that ends like `file=` or `path=releases/`. A signature may end in a slash too. */
const AWAITS_NAME = /[?&](?:[^=&]+=|(?![^=&]*(?:sig|token))[^=&]+=[^&]*\/)$/i;

/** A folder is often named after its version, such as `4152.2.0` or `v2.1.0-rc1`. */
const VERSION = /^v?\d+(?:\.\d+)+(?:[-+][\w+-]*(?:\.\d+)*)?$/;

/** The last part of a version is no extension. */
const EXTENSION = /\.\d*[a-z][a-z\d]*$/i;

/** Whether another server than the service has the files. */
export const isRemote = ({ url }: Download): boolean => /^https?:/i.test(url);

/**
 * Turns what somebody has entered into what hosts need. The URL may be that of the file or of its folder, with or without a
 * query. A slash at the end of its path always means a folder. Without that and an extension, only a version or a file name that
 * was typed shows a folder.
 *
 * @param suggested - the file name with which the form began
 */
export function downloadOf(entered: Download, suggested: string): Download {
  const [whole = ""] = entered.url.split("#");
  const url = isRemote(entered) ? whole.replaceAll(" ", "%20") : whole;
  if (AWAITS_NAME.test(url)) return { url, filename: entered.filename };
  const [, origin = "", path = "", query = ""] = /^(\w+:\/\/[^/?]*)?([^?]*)(.*)$/s.exec(url) ?? [];
  const last = path.slice(path.lastIndexOf("/") + 1);
  const [name = ""] = entered.filename.split("?");
  const mayBeFolder = name !== "" && name !== last && !EXTENSION.test(last);
  const showsFolder = VERSION.test(last) || entered.filename !== suggested;
  const isFile = last !== "" && !(mayBeFolder && showsFolder);
  if (isFile) return { url: origin + path.slice(0, -last.length) || "/", filename: last + query };
  return {
    url: (origin + path).replace(/[^/]$/, "$&/"),
    filename: query === "" || name === "" ? entered.filename : name + query,
  };
}

/** What hosts request, as the service's `codebaseOf` tells them. */
export function requestedBy({ url, filename }: Download): string {
  return filename === "" || /\/$|\?/.test(url) ? url + filename : `${url}/${filename}`;
}
