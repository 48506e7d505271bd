import type { ReactNode } from "react";
import type { StrayView } from "../../../../core/dashboard/index.js";
import { formatCount, plural } from "../../../../core/view/index.js";
import { addressOf } from "../address.js";
import { AppDialog, RebootGroupDialog } from "../forms/catalog.js";
import { GroupDialog } from "../forms/group.js";
import { useSession } from "../session.js";
import { Opener } from "./dialog.js";
import { Time } from "./time.js";

/** Refused requests, each with its hosts and its fix. */
export function Strays({ strays }: { strays: readonly StrayView[] }): ReactNode {
  return strays.map((stray) => (
    <article
      key={JSON.stringify([stray.reason, stray.appId, stray.track, stray.arch])}
      className="card marked warn"
    >
      <div className="row">
        <h3 className="grow">{stray.sentence}</h3>
        <div className="actions">
          <Fix stray={stray} />
        </div>
      </div>
      {stray.waits?.map(({ host, node, reason, since }) => (
        <p key={host}>
          <code>{node ?? host}</code> first asked <Time at={since} form="distance" />, and waits
          because {reason}.
        </p>
      ))}
      <p>{stray.advice}</p>
      <p className="faint">
        {formatCount(stray.requests)} {plural(stray.requests, "request")}, the last one{" "}
        <Time at={stray.at} form="distance" />. Latest hosts:{" "}
        <code>{stray.hosts.map((host) => host || "unknown").join(", ")}</code>
      </p>
    </article>
  ));
}

function Fix({ stray }: { stray: StrayView }): ReactNode {
  const { apps } = useSession().overview;
  const { reason, appId, track, arch } = stray;
  const app = apps.find(({ id }) => id === appId);
  if (reason === "full")
    return (
      <a href={addressOf("hosts", { sort: "heardAt", silentHours: 2 })}>
        See the hosts that are silent
      </a>
    );
  if (reason === "no-slot") return <a href={addressOf("reboots")}>See the slots</a>;
  if (reason === "reboot-group") {
    return (
      <Opener label="Add reboot group" about={track} needs="put-reboot-group">
        <RebootGroupDialog wanted={track} />
      </Opener>
    );
  }
  if (reason !== undefined) return null;
  if (app === undefined) {
    // Without the key, its open dialog would turn into that for a group as soon as the application exists.
    return (
      <Opener key="app" label="Add application" about={appId} needs="put-app">
        <AppDialog wanted={appId} />
      </Opener>
    );
  }
  return (
    track !== "" && (
      <Opener label="Add group" about={`for ${track} on ${arch}`} needs="put-group">
        <GroupDialog app={app} wanted={stray} />
      </Opener>
    )
  );
}
