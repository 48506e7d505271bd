import { type ReactNode, useState } from "react";
import type { AppView, FoundPayload, ReleaseView } from "../../../../core/dashboard/index.js";
import type { ExtraFile } from "../../../../core/models/update/index.js";
import {
  type Arch,
  hashAsTyped,
  hasSameDownloads,
  type ReleaseSpec,
} from "../../../../core/operate/update-server/index.js";
import { pathOf } from "../client.js";
import { Dialog, type Step } from "../parts/dialog.js";
import { Choice, Field, Lines, linesIn, newId, textIn } from "../parts/fields.js";
import { Notice } from "../parts/layout.js";
import { useAnswer } from "../polling.js";
import { useSession } from "../session.js";
import { channelName } from "../words.js";
import { approvalSteps } from "./approve.js";
import { ArchChoice, archIn } from "./catalog.js";
import { type Download, downloadOf, requestedBy } from "./download.js";

/** The version in a path such as `amd64-usr/4152.2.0/update.gz`. Only the name of a folder can show where a suffix ends. */
const VERSION = /(\d+\.\d+\.\d+(?:[-+][\w.+-]+(?=\/))?)/;

function archOf(path: string): Arch | undefined {
  if (/arm64|aarch64/.test(path)) return "aarch64";
  return /amd64|x86_64/.test(path) ? "amd64" : undefined;
}

/** Adds a release, or edits one. */
export function ReleaseDialog({
  app,
  release,
}: {
  app: AppView;
  release?: ReleaseView;
}): ReactNode {
  const { can, overview } = useSession();
  const [id] = useState(release?.id ?? newId);
  const isReal = overview.mode === "service";
  const asksApproval = can("approve-release") && release === undefined;
  const hasFiles = isReal && app.dialect !== "zincati";
  // A failed verification takes the approval while the dialog is still open.
  const [wasApproved] = useState(isReal && release !== undefined && release.approvedBy !== null);
  const paths = useAnswer<readonly string[]>(hasFiles ? pathOf("payloads") : null).value ?? [];
  const [path, setPath] = useState("");
  const [version, setVersion] = useState(release?.version ?? "");
  const arch = release?.arch ?? archOf(path) ?? app.releases[0]?.arch ?? app.channels[0]?.arch;
  const choose = (chosen: string) => {
    setPath(chosen);
    if (release === undefined) setVersion(VERSION.exec(chosen)?.[1] ?? version);
  };
  const changes = (form: FormData): Step[] => {
    if (form.has("payload") && !form.has("url"))
      throw new Error("The payload has not been read yet.");
    const spec: ReleaseSpec = {
      type: app.dialect === "flatcar" ? 1 : 4,
      ...payloadIn(form, app, release),
      ...release,
      ...(form.has("url") && payloadIn(form, app, release)),
      ...(form.has("commit") && { commit: textIn(form, "commit"), image: textIn(form, "image") }),
      id,
      version: textIn(form, "version"),
      arch: archIn(form),
      description: textIn(form, "description"),
      channelsBlacklist: form.getAll("barred").map(String),
    };
    const staysApproved = release && release.approvedBy !== null && hasSameDownloads(release, spec);
    const approves = form.has("approved") && !staysApproved;
    const approval = approves ? approvalSteps(app.id, id, hasFiles) : [];
    return [{ kind: "put-release", appId: app.id, release: spec, isApproved: false }, ...approval];
  };
  return (
    <Dialog
      name="release"
      title={release ? `Release ${release.version}` : `Add a release of ${app.name}`}
      submit={{
        label: "Save release",
        changes,
        done: release
          ? "Saved the release."
          : "Added the release. No host gets it until you publish it.",
      }}
    >
      {hasFiles && (
        <Choice
          label="Payload"
          name="payload"
          value={path}
          onChange={({ target }) => choose(target.value)}
          options={[["", "Enter it by hand"], ...paths]}
          hint="Files in the service's payload folder are listed here. The version and the hashes are filled in."
        />
      )}
      <div className="fields">
        <Field
          label="Version"
          name="version"
          required
          value={version}
          onChange={({ target }) => setVersion(target.value)}
          readOnly={release !== undefined}
        />
        {isReal && <ArchChoice key={arch} initial={arch} />}
      </div>
      {hasFiles && <Payload app={app} release={release} path={path} />}
      {isReal && app.dialect === "zincati" && (
        <>
          <Field label="Image" name="image" hint="NAME@sha256:…" defaultValue={release?.image} />
          <Field
            label="OSTree commit"
            name="commit"
            hint="For hosts that don't update from images."
            defaultValue={release?.commit}
          />
        </>
      )}
      <Field label="Description" name="description" defaultValue={release?.description} />
      <details hidden={!isReal}>
        <summary>Channels that must not offer it</summary>
        {app.channels.map((channel) => (
          <Field
            key={channel.id}
            type="checkbox"
            label={channelName(app, channel)}
            name="barred"
            value={channel.id}
            defaultChecked={release?.channelsBlacklist.includes(channel.id)}
          />
        ))}
      </details>
      {asksApproval && (
        <Field
          type="checkbox"
          label="Approve it now"
          name="approved"
          hint={
            hasFiles
              ? "The service first reads and verifies the files. If that fails, it saves the release unapproved."
              : undefined
          }
        />
      )}
      {wasApproved && hasFiles && (
        <Field
          type="checkbox"
          label="Verify changed files, and approve them"
          name="approved"
          hint="Otherwise, or if that fails, a change of the files takes the approval, and no host gets the release."
          defaultChecked
        />
      )}
      {wasApproved && !hasFiles && (
        <small>
          Another image or commit takes the approval. No host gets the release until you approve it
          again.
        </small>
      )}
    </Dialog>
  );
}

interface PayloadProps {
  readonly app: AppView;
  readonly release: ReleaseView | undefined;
  /** In the service's payload folder; "" if none is chosen. */
  readonly path: string;
}

function Payload({ app, release, path }: PayloadProps): ReactNode {
  const found = useAnswer<FoundPayload>(path === "" ? null : pathOf("payloads", { path }));
  const payload = path === "" ? release : found.isCurrent && !found.error ? found.value : null;
  const isFlatcar = app.dialect === "flatcar";
  const extras = payload?.extraFiles.map(
    (file) => `${file.name} ${file.sizeBytes} ${file.sha1 || "-"} ${file.sha256 || "-"}`,
  );
  return (
    <>
      {payload === null && (
        <Notice tone="plain">
          {(found.isCurrent && found.error?.message) || "Computing the hashes…"}
        </Notice>
      )}
      {payload !== null && (
        <div key={path}>
          <DownloadFields before={payload ?? newDownload(app)} />
          <div className="fields">
            <Field
              label="Size in bytes"
              name="sizeBytes"
              type="number"
              min={0}
              required
              defaultValue={payload?.sizeBytes}
            />
          </div>
          <div className="fields">
            <Field
              label="SHA-256"
              name="sha256"
              placeholder="hex or base64"
              required={isFlatcar}
              defaultValue={payload && hashAsTyped(payload, "sha256")}
            />
            <Field
              label="SHA-1"
              name="sha1"
              placeholder="optional"
              defaultValue={payload && hashAsTyped(payload, "sha1")}
            />
          </div>
          <details open={Boolean(extras?.length)}>
            <summary>Extra files</summary>
            <Lines
              label="One a line: name, size, SHA-1 and SHA-256"
              name="extras"
              defaultValue={extras?.join("\n")}
            />
          </details>
        </div>
      )}
    </>
  );
}

const newDownload = ({ dialect }: AppView): Download => ({
  url: "",
  filename: dialect === "flatcar" ? "flatcar_production_update.gz" : "",
});

/** What a script has written stays as it is, unless it is edited. */
function downloadAfter(entered: Download, before: Download): Download {
  const isKept = entered.url === before.url && entered.filename === before.filename;
  return isKept ? entered : downloadOf(entered, before.filename);
}

/** Shows what hosts will request, because a URL may be that of a file or of a folder. */
function DownloadFields({ before }: { before: Download }): ReactNode {
  const [entered, setEntered] = useState({ url: before.url, filename: before.filename });
  const download = downloadAfter(
    { url: entered.url.trim(), filename: entered.filename.trim() },
    before,
  );
  return (
    <>
      <Field
        label="URL of the file or its folder"
        name="url"
        required
        value={entered.url}
        onChange={({ target }) => setEntered({ ...entered, url: target.value })}
        hint={download.url && `Hosts request ${requestedBy(download)}`}
      />
      <Field
        label="File name"
        name="filename"
        required={download.filename === ""}
        value={entered.filename}
        onChange={({ target }) => setEntered({ ...entered, filename: target.value })}
        hint="Needed only for the URL of a folder. End that URL with a slash."
      />
    </>
  );
}

const HEX = /^[\da-f]+$/i;

/** Hosts want base64, but `sha256sum` prints hex. */
function inBase64(hash: string, bytes: number): string {
  if (hash.length === 2 * bytes && HEX.test(hash)) {
    return btoa(hash.replace(/../g, (pair) => String.fromCharCode(Number.parseInt(pair, 16))));
  }
  const length = 4 * Math.ceil(bytes / 3);
  if (hash === "" || (hash.length === length && /^[a-z\d+/]+=$/i.test(hash))) return hash;
  throw new Error(
    `Found the hash "${hash}"; expected ${2 * bytes} hex digits, or ${length} characters of base64.`,
  );
}

function extraFile(line: string): ExtraFile {
  const words = /^(.+?)\s+(\d+)\s+(?:-|(\S+))\s+(?:-|([\da-f]{64}|[\w+/]{43}=))$/.exec(line);
  if (words === null)
    throw new Error(`Found the extra file "${line}"; expected its name, size, SHA-1 and SHA-256.`);
  const [, name = "", size, sha1 = "", sha256 = ""] = words;
  return { name, sizeBytes: Number(size), sha1, sha256 };
}

function payloadIn(
  form: FormData,
  app: AppView,
  before: ReleaseSpec | undefined,
): FoundPayload & Pick<ReleaseSpec, "typedInHex"> {
  // A hash in another encoding would be a change for the script that has written it.
  const hashIn = (name: "sha1" | "sha256", bytes: number): string =>
    textIn(form, name) === before?.[name] ? before[name] : inBase64(textIn(form, name), bytes);
  const entered = { url: textIn(form, "url"), filename: textIn(form, "filename") };
  return {
    ...downloadAfter(entered, before ?? newDownload(app)),
    sizeBytes: Number(textIn(form, "sizeBytes")),
    sha1: hashIn("sha1", 20),
    sha256: hashIn("sha256", 32),
    typedInHex: (["sha1", "sha256"] as const).filter((name) => HEX.test(textIn(form, name))),
    extraFiles: linesIn(form, "extras").map(extraFile),
  };
}
