import type { ReactNode } from "react";
import type { HostRow } from "../../../../core/dashboard/index.js";
import type { ReleaseProgress } from "../../../../core/operate/update-server/index.js";
import { capitalised } from "../../../../core/view/index.js";
import { addressOf } from "../address.js";
import { useSession } from "../session.js";
import type { Tone } from "../verdict.js";
import { Badge, type ColumnSort, Empty, Table } from "./layout.js";
import { Time } from "./time.js";

const TONES: Readonly<Record<ReleaseProgress, Tone>> = {
  done: "good",
  updating: "active",
  failed: "bad",
  waiting: "plain",
  silent: "warn",
};

export const badge = ({ standing }: HostRow) => <Badge tone={TONES[standing]}>{standing}</Badge>;
export const heard = ({ heardAt }: HostRow) =>
  heardAt === null ? "never" : <Time at={heardAt} form="distance" />;
export const why = ({ sentence, until }: HostRow) => (
  <>
    {capitalised(sentence)}.
    {until !== null && (
      <>
        {" "}
        At least until <Time at={until} form="both" />.
      </>
    )}
  </>
);

export const keyOfHost = ({ appId, id }: HostRow): string => `${appId} ${id}`;

interface HostTableProps {
  readonly hosts: readonly HostRow[];
  readonly hasGroups?: boolean;
  readonly sortOf?: (column: string) => ColumnSort | undefined;
  /** With it, each row has a checkbox. */
  readonly selection?: { has(host: HostRow): boolean; toggle(host: HostRow): void };
}

export function HostTable({
  hosts,
  hasGroups = false,
  sortOf,
  selection,
}: HostTableProps): ReactNode {
  const { mode } = useSession().overview;
  return (
    <Table
      rows={hosts}
      keyOf={keyOfHost}
      sortOf={sortOf}
      columns={{
        Host: (host) => (
          <div className="selectable">
            {selection && (
              <input
                type="checkbox"
                aria-label={`Select ${host.name}`}
                checked={selection.has(host)}
                onChange={() => selection.toggle(host)}
              />
            )}
            <div>
              <div className="row">
                <a href={addressOf("host", { app: host.appId, id: host.id })}>{host.name}</a>
                {host.isShared && <Badge tone="warn">shared id</Badge>}
              </div>
              <small>{host.address}</small>
            </div>
          </div>
        ),
        State: badge,
        Why: why,
        Version: ({ version, firstVersion }) => (
          <>
            {version || "unknown"}{" "}
            {firstVersion && firstVersion !== version && <small>first {firstVersion}</small>}
          </>
        ),
        Platform: mode === "service" && (({ platform }) => platform),
        Group: hasGroups && (({ group }) => group),
        "Last heard": heard,
      }}
    />
  );
}

/** Says how hosts come to be listed. */
export function NoHosts({
  track = "stable",
  isFlatcar = true,
}: {
  track?: string;
  isFlatcar?: boolean;
}): ReactNode {
  const { mode, apps } = useSession().overview;
  if (mode === "simulation" && apps.length === 0)
    return <Empty>This scenario has no update service.</Empty>;
  return (
    <Empty>
      <p>
        Hosts appear when they first check for an update.
        {mode === "simulation" && " A higher speed gets you there sooner."}
      </p>
      {mode === "service" && isFlatcar && (
        <>
          <p>
            On a Flatcar host, put this into <code>/etc/flatcar/update.conf</code>, with an address
            that the host can reach:
          </p>
          <pre>{`SERVER=${new URL("v1/update/", location.href)}\nGROUP=${track}`}</pre>
          <p>
            If the service has a secret suffix, append it. Then restart <code>update-engine</code>,
            and run <code>update_engine_client -check_for_update</code>.
          </p>
        </>
      )}
    </Empty>
  );
}
