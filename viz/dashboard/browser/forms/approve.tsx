import type { ReactNode } from "react";
import type { AppView } from "../../../../core/dashboard/index.js";
import type { ReleaseSpec } from "../../../../core/operate/update-server/index.js";
import { hashAsTyped } from "../../../../core/operate/update-server/index.js";
import { formatCount } from "../../../../core/view/index.js";
import { Dialog, type Step } from "../parts/dialog.js";
import { Field } from "../parts/fields.js";
import { Facts } from "../parts/layout.js";
import { useSession } from "../session.js";
import { isRemote, requestedBy } from "./download.js";

interface ApprovalProps {
  readonly app: AppView;
  readonly release: ReleaseSpec;
}

const code = (text: string | undefined): ReactNode => text && <code>{text}</code>;

/** What hosts download, and how they verify it. Simulated hosts download nothing. */
export function PayloadFacts({ app, release }: ApprovalProps): ReactNode {
  if (useSession().overview.mode !== "service") return null;
  const { image, commit, sizeBytes, extraFiles } = release;
  if (app.dialect === "zincati")
    return <Facts of={{ Image: code(image), "OSTree commit": code(commit) }} />;
  return (
    <Facts
      of={{
        [`URL for ${release.arch}`]: code(requestedBy(release)),
        Size: sizeBytes > 0 ? `${formatCount(sizeBytes)} bytes` : "not stated",
        "SHA-256": code(hashAsTyped(release, "sha256")) || "not stated",
        "SHA-1": code(hashAsTyped(release, "sha1")),
        "Extra files": extraFiles.map(({ name }) => name).join(", "),
      }}
    />
  );
}

/** The part of a form that approves a release. The service always checks the files that it has itself. */
export function Approval({ app, release }: ApprovalProps): ReactNode {
  const { mode } = useSession().overview;
  return (
    <>
      <PayloadFacts app={app} release={release} />
      {mode === "service" && app.dialect !== "zincati" && isRemote(release) && (
        <Field
          type="checkbox"
          label="Download and verify it first"
          hint="Switch this off if only the hosts can reach the server."
          name="verifies"
          defaultChecked
        />
      )}
    </>
  );
}

export function approvalSteps(appId: string, releaseId: string, verifies: boolean): Step[] {
  const approve = { kind: "approve-release", appId, releaseId } as const;
  return verifies ? [{ kind: "verify", appId, releaseId }, approve] : [approve];
}

/** Shows the payload of a release, and approves it. */
export function ApproveDialog({ about, ...props }: ApprovalProps & { about: string }): ReactNode {
  const { app, release } = props;
  return (
    <Dialog
      name="approve"
      title={`Approve ${about}?`}
      submit={{
        label: "Approve",
        done: `Approved ${about}. It can be published now.`,
        changes: (form) => approvalSteps(app.id, release.id, form.has("verifies")),
      }}
    >
      <p>{release.description || "No host gets it until you publish it."}</p>
      <Approval {...props} />
    </Dialog>
  );
}
