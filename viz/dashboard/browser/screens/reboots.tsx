import type { ReactNode } from "react";
import type { RebootGroupView } from "../../../../core/dashboard/index.js";
import { addressOf } from "../address.js";
import { RebootGroupDialog } from "../forms/catalog.js";
import { Confirm, Opener } from "../parts/dialog.js";
import { Empty, Facts, Heading, Section, Table } from "../parts/layout.js";
import { Time } from "../parts/time.js";
import { useSession } from "../session.js";

export function RebootsScreen(): ReactNode {
  const { rebootGroups } = useSession().overview;
  return (
    <>
      <Heading
        title="Reboots"
        actions={
          <Opener label="Add reboot group" needs="put-reboot-group">
            <RebootGroupDialog />
          </Opener>
        }
      >
        <p className="faint">
          A host takes a slot of its reboot group before it reboots, and gives it back afterwards.
          Those that wait for one are among the <a href={addressOf("refused")}>refused hosts</a>.
        </p>
      </Heading>
      {rebootGroups.length === 0 && (
        <Empty>
          No reboot groups. Hosts that use FleetLock need one with the name that they send.
        </Empty>
      )}
      {rebootGroups.map((group) => (
        <RebootGroup key={group.name} group={group} />
      ))}
    </>
  );
}

function RebootGroup({ group }: { group: RebootGroupView }): ReactNode {
  const { can } = useSession();
  const { name, slots, holders, gates, etcd } = group;
  const about = `the reboot group ${name}`;
  const actions = (
    <>
      <Opener label="Edit" about={about} needs="put-reboot-group">
        <RebootGroupDialog group={group} />
      </Opener>
      <Confirm
        name="delete-reboot-group"
        label="Delete"
        about={about}
        look="danger"
        change={{ kind: "delete-reboot-group", name }}
        done={`Deleted ${about}.`}
      >
        Its hosts will get no slot for a reboot.
      </Confirm>
    </>
  );
  return (
    <Section title={name} actions={actions}>
      <Facts
        of={{
          Slots: `${holders.length} of ${slots} taken`,
          "Health gates": gates.join(", ") || "none",
          "Quorum of": etcd.join(", "),
        }}
      />
      <Table
        rows={holders}
        keyOf={({ host }) => host}
        columns={{
          Holder: (holder) => (
            <a href={addressOf("hosts", { search: holder.name })}>{holder.name}</a>
          ),
          Since: ({ since }) => <Time at={since} form="both" />,
          Drain: holders.some(({ drain }) => drain) && (({ drain }) => drain),
          Actions:
            can("free-slot") &&
            ((holder) => (
              <Confirm
                name="free-slot"
                label="Free the slot"
                about={`of ${holder.name}`}
                look="danger"
                change={{ kind: "free-slot", name, host: holder.host }}
                done="Freed the slot."
              >
                Another host may then reboot, even if this one is still down.
              </Confirm>
            )),
        }}
      />
    </Section>
  );
}
