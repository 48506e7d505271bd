import { type ReactNode, useState } from "react";
import type { AppView, ChannelView } from "../../../../core/dashboard/index.js";
import {
  ARCHES,
  type Arch,
  type Change,
  type RebootGroupSpec,
} from "../../../../core/operate/update-server/index.js";
import { addressOf } from "../address.js";
import { Confirm, Dialog, type Submit } from "../parts/dialog.js";
import { Choice, Field, Lines, linesIn, newId, textIn } from "../parts/fields.js";
import { Table } from "../parts/layout.js";
import { useSession } from "../session.js";
import { channelName, versionOf } from "../words.js";
import { fits } from "./publish.js";

// Each dialog edits the object that it gets, and without one adds a new one. `wanted` is what refused hosts ask for.

function saving(what: string, change: (form: FormData) => Change): Submit {
  return {
    label: `Save ${what}`,
    done: `Saved the ${what}.`,
    changes: (form) => [change(form)],
  };
}

export function ArchChoice({ initial = "amd64" }: { initial: Arch | undefined }): ReactNode {
  return <Choice label="Processor" name="arch" options={ARCHES} defaultValue={initial} />;
}

export function archIn(form: FormData): Arch {
  return ARCHES.find((arch) => arch === form.get("arch")) ?? "all";
}

const DIALECTS = [
  ["omaha", "Omaha"],
  ["flatcar", "Omaha, as Flatcar speaks it"],
  ["zincati", "Zincati"],
] as const;

export function AppDialog({ app, wanted }: { app?: AppView; wanted?: string }): ReactNode {
  const { apps } = useSession().overview;
  const [suggested] = useState(app?.id ?? wanted ?? newId);
  const submit = saving("application", (form) => {
    const id = textIn(form, "id").replace(/[{}]/g, "").toLowerCase();
    const other = apps.find((one) => one.id === id && one !== app);
    if (other) throw new Error(`${other.name} has the id ${id} already. Choose another.`);
    const dialect =
      DIALECTS.find(([name]) => name === form.get("dialect"))?.[0] ?? app?.dialect ?? "omaha";
    return {
      kind: "put-app",
      app: {
        id,
        dialect,
        name: textIn(form, "name"),
        description: textIn(form, "description"),
        productId: textIn(form, "product") || null,
      },
    };
  });
  return (
    <Dialog name="app" title={app?.name ?? "Add an application"} submit={submit}>
      <Field label="Name" name="name" required defaultValue={app?.name} />
      <Field
        label="Id"
        name="id"
        required
        readOnly={app !== undefined}
        defaultValue={suggested}
        hint="What its hosts send as appid."
      />
      <Field
        label="Product id"
        name="product"
        defaultValue={app?.productId ?? ""}
        hint="An optional second name, such as io.example.app."
      />
      {!app && <Choice label="Protocol" name="dialect" options={DIALECTS} />}
      <Field label="Description" name="description" defaultValue={app?.description} />
      {app && (
        <Confirm
          name="delete-app"
          label="Delete"
          about={app.name}
          look="danger"
          change={{ kind: "delete-app", appId: app.id }}
          ends={app.groups}
          done={`Deleted ${app.name}.`}
          next={addressOf("releases")}
        >
          Its releases, channels, groups and hosts are deleted with it. This cannot be undone.
        </Confirm>
      )}
    </Dialog>
  );
}

export function ChannelDialog({
  app,
  channel,
}: {
  app: AppView;
  channel?: ChannelView;
}): ReactNode {
  const [id] = useState(channel?.id ?? newId);
  const ids = { appId: app.id, channelId: id };
  const groups = app.groups.filter(({ channelId }) => channelId === id);
  const submit = saving("channel", (form) => ({
    kind: "put-channel",
    appId: app.id,
    channel: {
      id,
      name: textIn(form, "name"),
      color: channel?.color ?? "",
      arch: channel?.arch ?? archIn(form),
    },
    releaseId: channel?.releaseId ?? null,
  }));
  return (
    <Dialog
      name="channel"
      title={channel ? `Channel ${channelName(app, channel)}` : "Add a channel"}
      submit={submit}
    >
      <Field label="Name" name="name" required defaultValue={channel?.name} />
      {channel === undefined ? (
        <ArchChoice initial={app.channels[0]?.arch} />
      ) : (
        <div className="actions">
          {channel.releaseId !== null && (
            <Confirm
              name="withdraw"
              label="Withdraw release"
              about={versionOf(app, channel.releaseId)}
              change={{ kind: "publish", ...ids, releaseId: null }}
              ends={groups}
              done="Withdrew the release."
            >
              The channel will offer nothing. Hosts keep the version that they run.
            </Confirm>
          )}
          <Confirm
            name="delete-channel"
            label="Delete"
            about={`the channel ${channel.name}`}
            look="danger"
            change={{ kind: "delete-channel", ...ids }}
            ends={groups}
            done="Deleted the channel."
          >
            Groups that follow it will be offered no release.
          </Confirm>
        </div>
      )}
    </Dialog>
  );
}

export function FloorsDialog({ app, channel }: { app: AppView; channel: ChannelView }): ReactNode {
  const floor = (releaseId: string, reason: string | null): Change => ({
    kind: "set-floor",
    appId: app.id,
    channelId: channel.id,
    releaseId,
    reason,
  });
  const free = app.releases.filter(
    (one) => one.approvedBy !== null && fits(one, channel) && !channel.floors.includes(one.id),
  );
  const submit = saving("floor", (form) => floor(textIn(form, "release"), textIn(form, "reason")));
  return (
    <Dialog name="floors" title={`Floors of ${channelName(app, channel)}`} submit={submit}>
      <p>A floor is an approved release that no host may skip on its way to a newer one.</p>
      <div className="fields">
        <Choice
          label="New floor"
          name="release"
          required
          options={[
            ["", "Choose a release"],
            ...free.map(({ id, version }) => [id, version] as const),
          ]}
        />
        <Field label="Reason" name="reason" />
      </div>
      <Table
        rows={channel.floors}
        keyOf={String}
        columns={{
          Floor: (id) => versionOf(app, id),
          Actions: (id) => (
            <Confirm
              name="remove-floor"
              label="Remove"
              about={`the floor ${versionOf(app, id)}`}
              change={floor(id, null)}
              done="Removed the floor."
            >
              Older hosts may then skip this release.
            </Confirm>
          ),
        }}
      />
    </Dialog>
  );
}

export function RebootGroupDialog({
  group,
  wanted,
}: {
  group?: RebootGroupSpec;
  wanted?: string;
}): ReactNode {
  const { rebootGroups } = useSession().overview;
  const submit = saving("reboot group", (form) => {
    const name = textIn(form, "name");
    if (!group && rebootGroups.some((other) => other.name === name)) {
      throw new Error(`There is a reboot group ${name} already. Edit it, or choose another name.`);
    }
    return {
      kind: "put-reboot-group",
      group: {
        name,
        slots: Number(form.get("slots")),
        gates: linesIn(form, "gates"),
        etcd: linesIn(form, "etcd"),
      },
    };
  });
  return (
    <Dialog
      name="reboot-group"
      title={group ? `Reboot group ${group.name}` : "Add a reboot group"}
      submit={submit}
    >
      <div className="fields">
        <Field
          label="Name"
          name="name"
          required
          readOnly={group !== undefined}
          defaultValue={group?.name ?? wanted}
        />
        <Field
          label="Slots"
          name="slots"
          type="number"
          min={0}
          required
          defaultValue={group?.slots ?? 1}
        />
      </div>
      <Lines
        label="Health gates"
        name="gates"
        defaultValue={group?.gates.join("\n")}
        hint="One URL a line. Each must reply with status 2xx before a host may reboot."
      />
      <Lines
        label="etcd"
        name="etcd"
        defaultValue={group?.etcd.join("\n")}
        hint="One client URL a line. A host may only reboot if the quorum holds without it."
      />
    </Dialog>
  );
}
