import { sum } from "d3";
import { type ReactNode, useState } from "react";
import type { AppView, ChannelView, ReleaseView } from "../../../../core/dashboard/index.js";
import { addressOf } from "../address.js";
import { Dialog, type Submit } from "../parts/dialog.js";
import { Choice } from "../parts/fields.js";
import { Empty, Notice } from "../parts/layout.js";
import { PolicyFacts } from "../parts/policy.js";
import { useSession } from "../session.js";
import { openRollouts } from "../verdict.js";
import { channelName, hostsText, totalOf, versionOf } from "../words.js";
import { Approval, approvalSteps } from "./approve.js";
import { Forecast } from "./forecast.js";
import { EditPolicy } from "./policy.js";

/** Whether a channel may offer a release. */
export function fits(release: ReleaseView, channel: ChannelView): boolean {
  const isOfArch = release.arch === channel.arch || release.arch === "all";
  return isOfArch && !release.channelsBlacklist.includes(channel.id);
}

/** Publishes a release to a channel, after a forecast for each of the channel's groups. */
export function PublishDialog({ app, release }: { app: AppView; release: ReleaseView }): ReactNode {
  const { overview } = useSession();
  const groupsOf = (id: string) => app.groups.filter((group) => group.channelId === id);
  const hostsOf = (id: string) => sum(groupsOf(id), ({ counts }) => totalOf(counts));
  const channels = app.channels.filter((channel) => fits(release, channel));
  // A channel is only suggested if no other could be meant.
  const [only, second] = channels.filter(
    ({ id, releaseId }) => hostsOf(id) > 0 && releaseId !== release.id,
  );
  const [channelId, setChannelId] = useState(only && !second ? only.id : "");
  const present = channels.find(({ id }) => id === channelId)?.releaseId;
  const isOlder = app.releases
    .slice(0, app.releases.indexOf(release))
    .some(({ id }) => id === present);
  const ids = { appId: app.id, releaseId: release.id };
  const isApproved = release.approvedBy !== null;
  const submit: Submit = {
    label: isApproved ? "Start rollout" : "Approve and start rollout",
    done: `Published ${release.version}.`,
    next: addressOf(""),
    changes: (form) => [
      ...(isApproved ? [] : approvalSteps(app.id, release.id, form.has("verifies"))),
      { kind: "publish", channelId, ...ids },
    ],
  };
  const options = channels.map((channel): [string, string] => [
    channel.id,
    `${channelName(app, channel)}: ${hostsText(hostsOf(channel.id))}, has ${versionOf(app, channel.releaseId) ?? "no release"}`,
  ]);
  const groups = groupsOf(channelId);
  const stop = app.stops.find(({ version }) => version === release.version)?.status;
  const wasAbortedHere = overview.rollouts.some(
    ({ appId, groupId, version, status }) =>
      appId === app.id &&
      version === release.version &&
      status === "aborted" &&
      groups.some(({ id }) => id === groupId),
  );
  const replaced = openRollouts(overview.rollouts).filter(
    ({ id, version }) =>
      version !== release.version && groups.some(({ rollout }) => rollout === id),
  );
  return (
    <Dialog
      name="publish"
      title={`Publish ${release.version} for ${release.arch}`}
      hasForecast
      submit={submit}
    >
      {release.description && <p>{release.description}</p>}
      <Choice
        label="Channel"
        hint={
          groups.length > 1
            ? `${groups.length} groups follow it: ${groups.map(({ label }) => label).join(", ")}.`
            : undefined
        }
        required
        value={channelId}
        onChange={({ target }) => setChannelId(target.value)}
        options={[["", "Choose a channel"], ...options]}
      />
      {!isApproved && <Approval app={app} release={release} />}
      {channels.length === 0 && (
        <Notice tone="warn">No channel may offer this release. Add one for {release.arch}.</Notice>
      )}
      {stop && (
        <Notice tone="warn">
          {release.version} is {stop} in every group.{" "}
          {stop === "halted"
            ? "New rollouts of it halt at once, until you resume it."
            : wasAbortedHere
              ? "Publishing it to this channel again ends the abort."
              : "New rollouts of it are aborted at once, unless you publish it where it was aborted."}
        </Notice>
      )}
      {isOlder && (
        <Notice tone="warn">
          The channel has the newer release {versionOf(app, present)}. Hosts that run it are not
          downgraded.
        </Notice>
      )}
      {replaced.map(({ id, version, group, status }) => (
        <Notice key={id} tone="warn">
          This replaces the {status} rollout of {version} to {group}.
        </Notice>
      ))}
      {groups.length === 0 && (
        <Empty>
          {channelId === ""
            ? "Choose a channel to see what will happen."
            : "No group follows this channel, so no host will get the release."}
        </Empty>
      )}
      {groups.map((group) => (
        <section key={group.id} className="beside">
          <div>
            <h3>
              {group.label} <small>{hostsText(totalOf(group.counts))}</small>
            </h3>
            <PolicyFacts policy={group.policy} />
            <EditPolicy appId={app.id} group={group} version={release.version} />
          </div>
          <div className="panel">
            <Forecast appId={app.id} group={group} version={release.version} />
          </div>
        </section>
      ))}
    </Dialog>
  );
}
