import type { Dialect, ExtraFile } from "../../../core/models/update/index.js";
import {
  type Answer,
  type Change,
  hasSameDownloads,
  type Question,
  type ReleaseSpec,
  type ServerState,
} from "../../../core/operate/update-server/index.js";
import { digestIn } from "../../protocols/etcd/index.js";
import type { OperatorPort } from "../port.js";
import { type Downloads, filesOf, mismatchOf, offeredName } from "./files.js";
import { ownFolderOf, type PayloadFolder } from "./payload-folder.js";

/**
 * Returns a port that refuses to approve or offer a release with flaws that the machine cannot see, because it reads no files and no
 * URLs. An edit of a release's downloads takes its approval, unless they are the service's own files and have passed that check.
 */
export function refusingUnusable(
  port: OperatorPort,
  payloads: PayloadFolder | undefined,
): OperatorPort {
  const ask = async (question: Question): Promise<Answer> => {
    if (question.kind !== "change") return port.ask(question);
    const { change } = question;
    const spec = toCheck(port.state, change);
    const send = (isVerified: boolean): Promise<Answer> =>
      port.ask({ ...question, change: isVerified ? change : unverified(port.state, change) });
    if (spec === undefined) return send(false);
    const dialect = "appId" in change ? port.state.apps.get(change.appId)?.spec.dialect : undefined;
    const flaw =
      dialect === "zincati"
        ? flawOfImage(spec)
        : (flawOf(spec) ??
          (await flawOfHashes(spec, payloads)) ??
          (await glanceAt(spec, dialect, payloads)));
    if (flaw !== null && !flaw.isTolerated) {
      const message = `No host could use ${spec.version}, because ${flaw.what}. ${flaw.advice}.`;
      return { ok: false, problem: "invalid", message };
    }
    // Somebody may have edited the release while its files were read.
    if (toCheck(port.state, change) !== spec) return ask(question);
    return send(dialect !== "zincati" && ownFilesOf(spec).length > 0);
  };
  return {
    get state() {
      return port.state;
    },
    now: () => port.now(),
    ask: ask as OperatorPort["ask"],
  };
}

/** Returns the release that a change approves, or whose files hosts would be sent to after it, and are not now. */
function toCheck({ apps, service }: ServerState, change: Change): ReleaseSpec | undefined {
  const app = "appId" in change ? apps.get(change.appId) : undefined;
  if (app === undefined) return undefined;
  const channels = service.applications.get(app.spec.id)?.channels;
  const specOf = (id: string | null): ReleaseSpec | undefined => app.releases.get(id ?? "")?.spec;
  switch (change.kind) {
    case "approve-release": {
      const release = app.releases.get(change.releaseId);
      return release?.approvedBy === null ? release.spec : undefined;
    }
    case "publish":
      return specOf(change.releaseId);
    case "put-channel": {
      const isKept = channels?.get(change.channel.id)?.packageId === change.releaseId;
      return isKept ? undefined : specOf(change.releaseId);
    }
    case "set-floor": {
      const isFloor = app.channels.get(change.channelId)?.floors.has(change.releaseId);
      return isFloor || change.reason === null ? undefined : specOf(change.releaseId);
    }
    case "put-release": {
      const { release } = change;
      const before = specOf(release.id);
      const isOffered = [...(channels?.values() ?? [])].some(
        ({ packageId, floors }) => packageId === release.id || floors.includes(release.id),
      );
      return isOffered && before && !hasSameDownloads(before, release) ? release : undefined;
    }
    default:
      return undefined;
  }
}

/** An approval was given for certain downloads, so it does not outlast an edit of them. */
function unverified({ apps }: ServerState, change: Change): Change {
  if (change.kind !== "put-release") return change;
  const before = apps.get(change.appId)?.releases.get(change.release.id);
  if (before === undefined || before.approvedBy === null) return change;
  return hasSameDownloads(before.spec, change.release)
    ? change
    : { ...change, losesApproval: true };
}

/** Why no host could use a release, as a clause, and what to do about it. */
interface Flaw {
  readonly what: string;
  readonly advice: string;
  /** It is offered anyway, with a warning. */
  readonly isTolerated?: boolean;
}

/** The longest name of a file on Linux, in bytes. */
const NAME_MAX = 255;

/** Only a release with a SHA-256 is for Flatcar's clients. Those of other applications read hashes and URLs in their own ways. */
export function flawOf(spec: Downloads): Flaw | null {
  const { url, filename } = spec;
  if (spec.sha256 === "") return null;
  const flaw = (what: string, advice = "Edit the release first"): Flaw => ({ what, advice });
  if (url.includes("#")) return flaw("the # in its URL hides the names of its files");
  if (filename !== "" && url.endsWith(`/${filename}`))
    return flaw(
      "its URL is that of the file, and hosts append the file's name",
      "Enter the URL of the folder",
    );
  if (url.includes("?") && spec.extraFiles.length > 0)
    return flaw("download_sysext drops the query of its URL when it fetches an extra file");
  if (spec.extraFiles.some(({ name }) => Buffer.byteLength(offeredName(spec, name)) > NAME_MAX))
    return flaw(
      `download_sysext stores an extra file under its name and query, which may have ${NAME_MAX} bytes`,
      "Use a shorter signature, or end each extra file's name with ? if it needs none",
    );
  for (const { name, sha1, sha256 } of filesOf(spec)) {
    if (/[\s#\\\p{Cc}]/u.test(name))
      return flaw(
        `hosts append the name ${JSON.stringify(name)} to the URL without escaping it`,
        "Rename the file",
      );
    // download_sysext rejects a whole reply for one such hash, and skips a file that has none.
    if (sha1 !== "" && digestIn("hex", "sha1", sha1) === null)
      return flaw(`the SHA-1 of ${name} is neither 40 hex digits nor 28 characters of base64`);
    if (sha256 !== "" && digestIn("hex", "sha256", sha256) === null)
      return flaw(`the SHA-256 of ${name} is neither 64 hex digits nor 44 characters of base64`);
    if (sha1 + sha256 === "") return flaw(`${name} has no hash`);
  }
  return null;
}

/** A reference of the OCI distribution spec. Zincati cannot deploy one without a digest. */
const IMAGE =
  /^(?:(?:[\w.-]+|\[[\da-f:]+\])(?::\d+)?\/)?[a-z\d][a-z\d._/-]*(?::\w[\w.-]*)?@(?:sha256:[\da-f]{64}|sha512:[\da-f]{128})$/;

function flawOfImage({ image = "" }: ReleaseSpec): Flaw | null {
  if (image === "" || IMAGE.test(image)) return null;
  return {
    what: `${JSON.stringify(image)} is not the name of an image with its digest`,
    advice: "Write it as REGISTRY/NAME@sha256: and 64 hex digits",
  };
}

const COPY_AGAIN = "Copy the file again, or edit the release";

/** Reads the release's own files whole. */
async function flawOfHashes(
  spec: ReleaseSpec,
  payloads: PayloadFolder | undefined,
): Promise<Flaw | null> {
  for (const [path, stated] of ownFilesOf(spec)) {
    const found = await payloads?.measure(path);
    const mismatch = found && mismatchOf(found, stated);
    if (mismatch) return { what: `payloads/${path} has ${mismatch}`, advice: COPY_AGAIN };
  }
  return null;
}

/** The files of a release that the service serves itself, with their paths. */
function ownFilesOf(spec: ReleaseSpec): (readonly [path: string, ExtraFile])[] {
  const folder = ownFolderOf(spec.url);
  if (folder === null || spec.filename === "") return [];
  return filesOf(spec).map((file) => [folder + file.name, file]);
}

/** Looks for the flaws of a release's own files that show without reading them whole. */
export async function glanceAt(
  spec: ReleaseSpec,
  dialect: Dialect | undefined,
  payloads: PayloadFolder | undefined,
): Promise<Flaw | null> {
  let ofContent: Flaw | null = null;
  for (const [path, { name, sizeBytes }] of dialect === "zincati" ? [] : ownFilesOf(spec)) {
    if (payloads === undefined)
      return {
        what: "its URL is a path, and the service has no payloads",
        advice: "Start it with --payloads",
      };
    const found = await payloads.peek(path);
    if (found === null)
      return {
        what: `the service has no file payloads/${path} that it can read`,
        advice: "Copy it there, or mount the folder",
      };
    if (sizeBytes > 0 && found.sizeBytes !== sizeBytes)
      return {
        what: `payloads/${path} has ${found.sizeBytes} bytes instead of ${sizeBytes}`,
        advice: COPY_AGAIN,
      };
    if (dialect === "flatcar" && name === spec.filename)
      ofContent = flawOfContent(path, found.start);
  }
  return ofContent;
}

/** What a download leaves behind that has gone wrong, or that was of the wrong file. */
const NO_PAYLOADS: readonly (readonly [start: RegExp, what: string])[] = [
  [/^(?:\xef\xbb\xbf)?\s*[<{][\s -~]{5}/, "a web page or a server's message"],
  [/^(?:.\x8b[\b]|BZh|\xfd7zXZ|\x28\xb5\x2f\xfd|PK[^ -~]{2})/s, "a compressed file"],
  [/^(?:QFI\xfb|hsqs|.{512}EFI PART)/s, "a disk image"],
  [/^version https:\/\/git-lfs/, "a pointer of Git LFS"],
];

/** Despite its name, a payload is no gzip file. Content of an unknown kind is tolerated, because tests of scripts use placeholders. */
function flawOfContent(path: string, start: string): Flaw | null {
  if (start.startsWith("CrAU")) return null;
  const [, kind] = NO_PAYLOADS.find(([form]) => form.test(start)) ?? [];
  return {
    what: `payloads/${path} is ${kind === undefined ? "" : `${kind}, and `}no payload of update_engine, which begins with CrAU`,
    advice: "Use the release's flatcar_production_update.gz as it was downloaded",
    isTolerated: kind === undefined,
  };
}
