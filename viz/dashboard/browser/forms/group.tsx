import { type ReactNode, useState } from "react";
import type { AppView, GroupView, StrayView } from "../../../../core/dashboard/index.js";
import {
  type Change,
  DEFAULT_POLICY,
  type GroupSpec,
} from "../../../../core/operate/update-server/index.js";
import { addressOf } from "../address.js";
import { Dialog } from "../parts/dialog.js";
import { Choice, Field, newId, textIn } from "../parts/fields.js";
import { Notice } from "../parts/layout.js";
import { channelName, versionOf } from "../words.js";
import { Forecast } from "./forecast.js";

/** A group without what the server has added to it. */
export function specOf({
  id,
  name,
  description,
  track,
  channelId,
  policy,
  intervals,
}: GroupSpec): GroupSpec {
  return { id, name, description, track, channelId, policy, ...(intervals && { intervals }) };
}

interface GroupProps {
  readonly app: AppView;
  /** Without it, the dialog adds a group. */
  readonly group?: GroupView;
  /** The refused requests that the new group must match. */
  readonly wanted?: Pick<StrayView, "track" | "arch">;
}

/** A group gets its processor from its channel, and matches no host without one. So a new group needs a channel. */
export function GroupDialog({ app, group, wanted }: GroupProps): ReactNode {
  const [id] = useState(group?.id ?? newId);
  const fitting = app.channels.filter(
    ({ arch }) => arch === "all" || arch === (wanted?.arch ?? arch),
  );
  const namesake = fitting.find(({ name }) => name === wanted?.track);
  const [added] = useState(
    wanted && !namesake && { id: newId(), name: wanted.track, color: "", arch: wanted.arch },
  );
  const channels = fitting.filter((channel) => !added || channel.id !== added.id);
  const suggested = added || namesake || (channels.length === 1 ? channels[0] : undefined);
  const [chosen, setChosen] = useState<string>();
  const channelId = chosen ?? (group ? group.channelId : suggested?.id) ?? "";
  const version = versionOf(app, channels.find((channel) => channel.id === channelId)?.releaseId);
  const starts = version !== undefined && channelId !== group?.channelId;
  const mayHaveNone = group !== undefined;
  const changes = (form: FormData): Change[] => [
    ...(added && added.id === channelId
      ? [{ kind: "put-channel", appId: app.id, channel: added, releaseId: null } as const]
      : []),
    {
      kind: "put-group",
      appId: app.id,
      group: {
        ...(group ? specOf(group) : { id, policy: DEFAULT_POLICY }),
        name: textIn(form, "name"),
        description: textIn(form, "description"),
        track: wanted?.track ?? textIn(form, "track"),
        channelId: channelId || null,
      },
    },
  ];
  return (
    <Dialog
      name="group"
      title={group ? `Group ${group.label}` : `Add a group to ${app.name}`}
      submit={{
        label: "Save group",
        done: "Saved the group.",
        next: addressOf("group", { app: app.id, id }),
        changes,
      }}
      hasForecast={starts && group !== undefined}
    >
      <Field label="Name" name="name" required defaultValue={group?.name ?? wanted?.track} />
      <Field
        label="Track"
        name="track"
        required={!group}
        readOnly={wanted !== undefined}
        defaultValue={group?.track ?? wanted?.track}
        hint="What its hosts send as GROUP, or as their stream."
      />
      <Field label="Description" name="description" defaultValue={group?.description} />
      <Choice
        label="Channel"
        required={!mayHaveNone}
        value={channelId}
        onChange={({ target }) => setChosen(target.value)}
        hint={`The group is for hosts with the channel's processor.${channels.length === 0 && !added ? " Add a channel under Releases first." : ""}`}
        options={[
          ["", mayHaveNone ? "None" : "Choose a channel"],
          ...(added ? [[added.id, `New channel ${added.name} for ${added.arch}`] as const] : []),
          ...channels.map((one) => [one.id, channelName(app, one)] as const),
        ]}
      />
      {mayHaveNone && channelId === "" && (
        <Notice tone="warn">Without a channel, the group's hosts are refused.</Notice>
      )}
      {starts && (
        <Notice tone="warn">
          When you save, the group's hosts are offered {version}
          {!group && " under the default policy"}.
        </Notice>
      )}
      {starts && group && <Forecast appId={app.id} group={group} version={version} />}
    </Dialog>
  );
}
