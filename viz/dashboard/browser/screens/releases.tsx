import { format, greatest, sum } from "d3";
import { type ReactNode, useState } from "react";
import type { AppView, ReleaseView } from "../../../../core/dashboard/index.js";
import { addressOf, useAddress } from "../address.js";
import { ApproveDialog } from "../forms/approve.js";
import { AppDialog, ChannelDialog, FloorsDialog } from "../forms/catalog.js";
import { PublishDialog } from "../forms/publish.js";
import { ReleaseDialog } from "../forms/release.js";
import { Confirm, Opener } from "../parts/dialog.js";
import { Badge, Empty, Heading, Missing, Section, Table } from "../parts/layout.js";
import { Time } from "../parts/time.js";
import { useSession } from "../session.js";
import { TONES } from "../verdict.js";
import { channelName, totalOf, versionOf } from "../words.js";

const FIRST_RELEASES = 10;

export function ReleasesScreen(): ReactNode {
  const { apps } = useSession().overview;
  const { query, amend } = useAddress();
  const [largest] = useState(
    greatest(apps, ({ groups }) => sum(groups, ({ counts }) => totalOf(counts)))?.id,
  );
  const app = apps.find(({ id }) => id === (query.app ?? largest)) ?? apps[0];
  if (query.app !== undefined && query.app !== app?.id) return <Missing what="application" />;
  const actions = (
    <>
      {app && (
        <Opener key={app.id} label="Edit application" needs="put-app">
          <AppDialog app={app} />
        </Opener>
      )}
      <Opener label="Add application" needs="put-app">
        <AppDialog />
      </Opener>
    </>
  );
  return (
    <>
      <Heading title="Releases" actions={actions}>
        <p className="faint">
          Publishing a release to a channel starts a rollout in each of the channel's groups.
        </p>
      </Heading>
      {apps.length > 1 && (
        <div className="actions">
          {apps.map(({ id, name }) => (
            <button
              key={id}
              type="button"
              aria-pressed={id === app?.id}
              onClick={() => amend({ app: id, all: "" })}
            >
              {name}
            </button>
          ))}
        </div>
      )}
      {app ? (
        <div key={app.id}>
          <Releases app={app} />
          <Channels app={app} />
        </div>
      ) : (
        <Empty>Releases belong to an application, and there is none.</Empty>
      )}
    </>
  );
}

const channelsOf = (app: AppView, { id }: ReleaseView) =>
  app.channels.filter(({ releaseId }) => releaseId === id);

function Releases({ app }: { app: AppView }): ReactNode {
  const { query, amend } = useAddress();
  const showsAll = query.all !== undefined;
  const rows = app.releases.filter(
    (one, index) =>
      showsAll ||
      index < FIRST_RELEASES ||
      one.approvedBy === null ||
      channelsOf(app, one).length > 0,
  );
  return (
    <Section
      title={app.name}
      actions={
        <Opener label="Add release" look="primary" needs="put-release">
          <ReleaseDialog app={app} />
        </Opener>
      }
    >
      <ReleaseTable app={app} releases={rows} />
      {rows.length < app.releases.length && (
        <p>
          <button type="button" onClick={() => amend({ all: 1 })}>
            Show all {app.releases.length} releases
          </button>
        </p>
      )}
    </Section>
  );
}

export function ReleaseTable({
  app,
  releases,
}: {
  app: AppView;
  releases: readonly ReleaseView[];
}): ReactNode {
  const { can } = useSession();
  const stopBadge = (version: string) => {
    const stop = app.stops.find((one) => one.version === version);
    return stop && <Badge tone={TONES[stop.status]}>{stop.status}</Badge>;
  };
  return (
    <Table
      rows={releases}
      keyOf={({ id }) => id}
      empty="No releases yet. An admin adds them here, by hand or from the service's payload folder."
      columns={{
        Version: ({ version, description }) => (
          <>
            <div className="row">
              <a href={addressOf("release", { app: app.id, version })}>{version}</a>
              {stopBadge(version)}
            </div>
            <small>{description}</small>
          </>
        ),
        Payload: ({ arch, sizeBytes }) =>
          sizeBytes > 0
            ? `${arch}, ${format(".3~s")(sizeBytes).replace(/\D?$/, "\u00a0$&B")}`
            : arch,
        Approval: ({ approvedBy }) =>
          approvedBy === null ? <Badge tone="warn">waits for approval</Badge> : `by ${approvedBy}`,
        Channels: (release) =>
          [
            ...channelsOf(app, release).map(({ name }) => name),
            ...app.channels.flatMap(({ name, floors }) =>
              floors.includes(release.id) ? `floor of ${name}` : [],
            ),
          ].join(", ") || "none",
        Added: ({ createdAt, createdBy, foundOn }) => (
          <>
            <Time at={createdAt} />{" "}
            <small>
              by {createdBy}
              {foundOn && `, from ${foundOn}`}
            </small>
          </>
        ),
        Actions: can("publish") && ((release) => <ReleaseActions app={app} release={release} />),
      }}
    />
  );
}

function ReleaseActions({ app, release }: { app: AppView; release: ReleaseView }): ReactNode {
  const { mode } = useSession().overview;
  const ids = { appId: app.id, releaseId: release.id };
  const about = release.arch === "all" ? release.version : `${release.version} for ${release.arch}`;
  return (
    <>
      {release.approvedBy === null && (
        <Opener label="Approve" about={about} needs="approve-release">
          <ApproveDialog app={app} release={release} about={about} />
        </Opener>
      )}
      <Opener label="Publish" about={about} needs="publish">
        <PublishDialog app={app} release={release} />
      </Opener>
      {mode === "service" && (
        <Opener label="Edit" about={about} needs="put-release">
          <ReleaseDialog app={app} release={release} />
        </Opener>
      )}
      <Confirm
        name="delete-release"
        label="Delete"
        about={about}
        look="danger"
        change={{ kind: "delete-release", ...ids }}
        ends={app.groups.filter(({ channelId }) =>
          app.channels.some(({ id, releaseId }) => id === channelId && releaseId === release.id),
        )}
        done={`Deleted ${about}.`}
      >
        Channels that have this release will offer nothing. Hosts keep the version that they run.
      </Confirm>
    </>
  );
}

function Channels({ app }: { app: AppView }): ReactNode {
  const { can } = useSession();
  return (
    <Section
      title="Channels"
      actions={
        <Opener label="Add channel" needs="put-channel">
          <ChannelDialog app={app} />
        </Opener>
      }
    >
      <Table
        rows={app.channels}
        keyOf={({ id }) => id}
        empty="No channels. A channel points to the release that its groups are offered."
        columns={{
          Channel: (channel) => channelName(app, channel),
          Release: ({ releaseId }) => versionOf(app, releaseId) ?? "none",
          Floors: ({ floors }) => floors.map((id) => versionOf(app, id)).join(", ") || "none",
          Groups: ({ id }) =>
            app.groups
              .flatMap(({ channelId, label }) => (channelId === id ? label : []))
              .join(", ") || "none",
          Actions:
            (can("set-floor") || can("put-channel")) &&
            ((channel) => (
              <>
                <Opener label="Floors" about={`of ${channelName(app, channel)}`} needs="set-floor">
                  <FloorsDialog app={app} channel={channel} />
                </Opener>
                <Opener label="Edit" about={channelName(app, channel)} needs="put-channel">
                  <ChannelDialog app={app} channel={channel} />
                </Opener>
              </>
            )),
        }}
      />
    </Section>
  );
}
