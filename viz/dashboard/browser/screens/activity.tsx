import type { ReactNode } from "react";
import type { Activity } from "../../../../core/operate/update-server/index.js";
import { addressOf, useAddress } from "../address.js";
import { Field } from "../parts/fields.js";
import { Empty, Heading } from "../parts/layout.js";
import { Time } from "../parts/time.js";
import { useSession } from "../session.js";
import type { Tone } from "../verdict.js";

const TONES: Partial<Record<Activity["kind"], Tone>> = {
  "rollout-halted": "bad",
  "update-failed": "bad",
  "rollout-stalled": "warn",
  "rollout-done": "good",
};

function linkOf({
  kind,
  appId: app,
  host,
  rollout,
  groupId,
  version,
}: Activity): readonly [string, string] | null {
  if (kind.startsWith("delete-") || kind === "forget-host") return null;
  if (app && host) return ["host", addressOf("host", { app, id: host })];
  if (rollout !== undefined) return ["rollout", addressOf("rollout", { id: rollout })];
  if (app && version) return ["release", addressOf("release", { app, version })];
  return app && groupId ? ["group", addressOf("group", { app, id: groupId })] : null;
}

export function ActivityList({ entries }: { entries: readonly Activity[] }): ReactNode {
  if (entries.length === 0)
    return <Empty>No entries. Changes and failed updates are listed here.</Empty>;
  return (
    <ol className="events">
      {entries.map((entry) => {
        const link = linkOf(entry);
        return (
          <li key={entry.id} className={TONES[entry.kind]}>
            <Time at={entry.at} form="exact" />
            <span>
              <b>{entry.author}</b> {entry.text}{" "}
              {link && link[1] !== location.hash && (
                <a className="faint" href={link[1]}>
                  {link[0]}
                </a>
              )}
            </span>
          </li>
        );
      })}
    </ol>
  );
}

export function ActivityScreen(): ReactNode {
  const { activity } = useSession().overview;
  const {
    query: { filter = "" },
    amend,
  } = useAddress();
  const matches = ({ author, text }: Activity) =>
    `${author ?? ""} ${text}`.toLowerCase().includes(filter.toLowerCase());
  return (
    <>
      <Heading title="Activity">
        <p className="faint">The latest changes and events, the newest first.</p>
      </Heading>
      <Field
        type="search"
        label="Filter"
        placeholder="Author or text"
        value={filter}
        onChange={({ target }) => amend({ filter: target.value })}
      />
      <ActivityList entries={activity.filter(matches)} />
    </>
  );
}
