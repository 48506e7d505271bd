import type { ReactNode } from "react";
import type { AppView, GroupView } from "../../../../core/dashboard/index.js";
import { DAY } from "../../../../core/kernel/index.js";
import { formatCount } from "../../../../core/view/index.js";
import { addressOf, useAddress } from "../address.js";
import { VersionsChart } from "../charts/versions.js";
import { GroupDialog } from "../forms/group.js";
import { EditPolicy } from "../forms/policy.js";
import { CountsBar } from "../parts/counts.js";
import { Confirm, Opener } from "../parts/dialog.js";
import { NoHosts } from "../parts/hosts.js";
import { Badge, Empty, Facts, Heading, Missing, Notice, Section, Table } from "../parts/layout.js";
import { PolicyFacts } from "../parts/policy.js";
import { Strays } from "../parts/strays.js";
import { useSession } from "../session.js";
import { channelName, hostsText, readDuration, totalOf } from "../words.js";
import { RolloutTable } from "./rollouts.js";

const disabled = ({ policy }: GroupView) =>
  !policy.updatesEnabled && <Badge tone="warn">updates disabled</Badge>;
const link = (app: AppView, group: GroupView) => (
  <>
    <a href={addressOf("group", { app: app.id, id: group.id })}>{group.label}</a> {disabled(group)}
  </>
);
const summary = ({ stops }: AppView, { counts, version }: GroupView) => {
  const stop = stops.find((one) => one.version === version);
  return `${hostsText(totalOf(counts))}, offered ${version ?? "no release"}${stop ? ` (${stop.status})` : ""}`;
};
const counts = (app: AppView, group: GroupView) => (
  <CountsBar counts={group.counts} filter={{ app: app.id, group: group.id }} />
);

function channelOf(app: AppView, group: GroupView): string {
  const channel = app.channels.find(({ id }) => id === group.channelId);
  return channel === undefined ? "none" : channelName(app, channel);
}

export function GroupCard({ app, group }: { app: AppView; group: GroupView }): ReactNode {
  const troubles = (["failed", "silent"] as const).filter((standing) => group.counts[standing] > 0);
  return (
    <article className="card">
      <div className="row">
        <h3 className="grow">{link(app, group)}</h3>
        <span className="faint">{summary(app, group)}</span>
        {troubles.map((standing) => (
          <a
            key={standing}
            className="badge warn"
            href={addressOf("hosts", { app: app.id, group: group.id, standing })}
          >
            {formatCount(group.counts[standing])} {standing}
          </a>
        ))}
      </div>
      <VersionsChart app={app} group={group} height={110} span={7 * DAY} />
    </article>
  );
}

export function GroupsScreen(): ReactNode {
  const { apps, strays } = useSession().overview;
  const unmatched = strays.filter(({ reason }) => reason === undefined);
  return (
    <>
      <Heading title="Groups">
        <p className="faint">
          A group follows a channel under a policy. Hosts choose their group by its track.
        </p>
      </Heading>
      {unmatched.length > 0 && (
        <Section title="Requests without a group">
          <Strays strays={unmatched} />
        </Section>
      )}
      {apps.length === 0 && (
        <Empty>
          Groups belong to an <a href={addressOf("releases")}>application</a>, and there is none.
        </Empty>
      )}
      {apps.map((app) => (
        <Section
          key={app.id}
          title={app.name}
          actions={
            <Opener label="Add group" about={`to ${app.name}`} needs="put-group">
              <GroupDialog app={app} />
            </Opener>
          }
        >
          <Table
            rows={app.groups}
            keyOf={({ id }) => id}
            empty="No groups. Hosts of this application get no updates until there is one."
            columns={{
              Group: (group) => link(app, group),
              Track: ({ track }) => <code>{track}</code>,
              Channel: (group) => channelOf(app, group),
              Release: ({ version }) => version ?? "none",
              Hosts: (group) => counts(app, group),
            }}
          />
        </Section>
      ))}
    </>
  );
}

const SPANS = ["1h", "1d", "7d", "30d"];

export function GroupScreen(): ReactNode {
  const { apps, rollouts, mode } = useSession().overview;
  const { query, amend } = useAddress();
  const { span = "7d" } = query;
  const app = apps.find(({ id }) => id === query.app);
  const group = app?.groups.find(({ id }) => id === query.id);
  if (app === undefined || group === undefined) return <Missing what="group" />;
  const actions = (
    <>
      <Opener label="Edit group" needs="put-group">
        <GroupDialog app={app} group={group} />
      </Opener>
      <Confirm
        name="delete-group"
        label="Delete"
        about={`the group ${group.label}`}
        look="danger"
        change={{ kind: "delete-group", appId: app.id, groupId: group.id }}
        ends={[group]}
        done="Deleted the group."
        next={addressOf("groups")}
      >
        The service forgets {hostsText(totalOf(group.counts))}, which get no more updates. This
        cannot be undone.
      </Confirm>
    </>
  );
  const spans = SPANS.map((one) => (
    <button
      key={one}
      type="button"
      aria-pressed={one === span}
      onClick={() => amend({ span: one })}
    >
      {one}
    </button>
  ));
  return (
    <>
      <Heading
        title={
          <>
            {group.label} {disabled(group)}
          </>
        }
        actions={actions}
      >
        <p className="answer">{summary(app, group)}.</p>
        <p className="faint">{group.description}</p>
      </Heading>
      {group.channelId === null && mode !== "driver" && (
        <Notice tone="warn">
          The group has no channel, so no host's request matches it. Edit the group, and choose one.
        </Notice>
      )}
      {totalOf(group.counts) > 0 ? (
        counts(app, group)
      ) : (
        <NoHosts track={group.track || group.id} isFlatcar={app.dialect === "flatcar"} />
      )}
      <Section title="Versions" actions={spans}>
        <VersionsChart app={app} group={group} height={220} span={readDuration(span) ?? 7 * DAY} />
      </Section>
      {mode !== "driver" && (
        <div className="cards">
          <Section title="Policy" actions={<EditPolicy appId={app.id} group={group} />}>
            <PolicyFacts policy={group.policy} />
          </Section>
          <Section title="Source of releases">
            <Facts
              of={{
                Application: <a href={addressOf("releases", { app: app.id })}>{app.name}</a>,
                Channel: channelOf(app, group),
                Track: <code>{group.track}</code>,
                "Group id": <code>{group.id}</code>,
              }}
            />
          </Section>
        </div>
      )}
      <Section title="Rollouts">
        <RolloutTable
          rollouts={rollouts.filter(
            ({ appId, groupId }) => appId === app.id && groupId === group.id,
          )}
        />
      </Section>
    </>
  );
}
